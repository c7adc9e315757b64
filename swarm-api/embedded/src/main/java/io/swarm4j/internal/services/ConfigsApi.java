package io.swarm4j.internal.services;

import io.swarm4j.Configs;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.StackOwnership;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.store.State;
import io.swarm4j.time.Ids;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link Configs} as transactions on the leader. */
public final class ConfigsApi extends VersionedApi<Config, ConfigSpec> implements Configs {

  public ConfigsApi(Host host) {
    super(host, "config");
  }

  @Override
  String nameOf(ConfigSpec spec) {
    return spec.name();
  }

  @Override
  @Nullable Config latest(State state, String name) {
    return state.configNamed(name);
  }

  @Override
  Config find(Lookup lookup, State state, String key) {
    return lookup.config(state, key);
  }

  @Override
  List<Config> all(State state) {
    return state.configs();
  }

  @Override
  Config newVersion(ConfigSpec spec, int version, Ids ids) {
    return new Config(ids.config(), Meta.NEW, spec, version);
  }

  @Override
  ConfigSpec inStack(ConfigSpec spec, @Nullable String stack) {
    return spec.withLabels(StackOwnership.labels(spec.labels(), stack));
  }

  @Override
  Config relabelled(Config config, Map<String, String> labels) {
    return config.withSpec(config.spec().withLabels(labels));
  }

  @Override
  Config shown(Config config) {
    return config;
  }

  @Override
  ContainerSpec repinned(
      ContainerSpec container, PayloadVersion news, Predicate<PayloadReference> pinned) {
    return container.withConfigs(
        container.configs().stream()
            .map(reference ->
                pinned.test(reference)
                    ? new ConfigReference(
                        news.name() + "@" + news.version(), reference.file(), reference.onChange())
                    : reference)
            .toList());
  }
}
