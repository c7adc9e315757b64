package io.swarm4j.internal.services;

import io.swarm4j.Secrets;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.StackOwnership;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.store.State;
import io.swarm4j.time.Ids;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link Secrets} as transactions on the leader. */
public final class SecretsApi extends VersionedApi<Secret, SecretSpec> implements Secrets {

  public SecretsApi(Host host) {
    super(host, "secret");
  }

  @Override
  String nameOf(SecretSpec spec) {
    return spec.name();
  }

  @Override
  @Nullable Secret latest(State state, String name) {
    return state.secretNamed(name);
  }

  @Override
  Secret find(Lookup lookup, State state, String key) {
    return lookup.secret(state, key);
  }

  @Override
  List<Secret> all(State state) {
    return state.secrets();
  }

  @Override
  Secret newVersion(SecretSpec spec, int version, Ids ids) {
    return new Secret(ids.secret(), Meta.NEW, spec, version);
  }

  @Override
  SecretSpec inStack(SecretSpec spec, @Nullable String stack) {
    return spec.withLabels(StackOwnership.labels(spec.labels(), stack));
  }

  @Override
  Secret relabelled(Secret secret, Map<String, String> labels) {
    return secret.withSpec(secret.spec().withLabels(labels));
  }

  @Override
  Secret shown(Secret secret) {
    return secret.masked();
  }

  @Override
  ContainerSpec repinned(
      ContainerSpec container, PayloadVersion news, Predicate<PayloadReference> pinned) {
    return container.withSecrets(
        container.secrets().stream()
            .map(reference ->
                pinned.test(reference)
                    ? new SecretReference(
                        news.name() + "@" + news.version(), reference.file(), reference.onChange())
                    : reference)
            .toList());
  }
}
