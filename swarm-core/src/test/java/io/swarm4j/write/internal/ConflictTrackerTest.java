package io.swarm4j.write.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which changes on the leader conflict with a request that ran on an earlier revision. */
class ConflictTrackerTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "nginx");

  private final Ids ids = new Ids(Chance.seeded(1));
  private final ConflictTracker tracker = new ConflictTracker(change -> true);
  private final StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, 100);

  @BeforeEach
  void setUp() {
    tracker.reset(10);
  }

  private static Write request(long base, StoreObject put) {
    return new Write(
        base,
        new LogEntry(0, base + 1, Instant.EPOCH, List.of(put), List.of()),
        List.of(0L),
        1,
        null,
        List.of(),
        List.of(),
        List.of());
  }

  private void created(StoreObject object, long revision) {
    tracker.note(List.of(new Change(null, object)), revision);
  }

  private boolean isCurrent(long base, StoreObject put) {
    return tracker.noneSince(request(base, put), tx);
  }

  private boolean isGroupCurrent(long base, StoreObject put) {
    return tracker.noneInGroupSince(put, request(base, put), tx);
  }

  private Service service(ServiceSpec spec) {
    return Service.create(ids.service(), spec);
  }

  private Secret secret(Map<String, String> labels, int version) {
    SecretSpec spec = new SecretSpec("key", labels, SecretSpec.of("key", "x").data(), false);
    return new Secret(ids.secret(), Meta.NEW, spec, version);
  }

  private Scope scope(String name) {
    return new Scope(ids.scope(), Meta.NEW, name, ScopeQuota.NONE, 1, null);
  }

  private static StoreObject in(String scope, StoreObject object) {
    return object.withMeta(Meta.NEW.in(scope));
  }

  /** Returns an object of each kind that a stack can have. */
  private List<StoreObject> stack(String name) {
    Map<String, String> labels = Map.of(Quota.NAMESPACE, name);
    ConfigSpec config = new ConfigSpec("file", labels, ConfigSpec.of("file", "x").data(), false);
    return List.of(
        service(WEB.withLabels(labels)),
        Network.create(ids.network(), NetworkSpec.overlay("back").withLabels(labels)),
        secret(labels, 1),
        new Config(ids.config(), Meta.NEW, config, 1));
  }

  @Test
  void everythingCountsAsChangedAtTheRevisionOfAReset() {
    StoreObject member = stack("shop").get(0);
    created(member, 11);
    created(tx.cluster(), 11);

    tracker.reset(20);

    assertThat(isCurrent(19, member)).isFalse();
    assertThat(isCurrent(20, member)).isTrue();
    assertThat(isGroupCurrent(19, member)).isFalse();
    assertThat(isGroupCurrent(20, member)).isTrue();
  }

  @Test
  void changeOfAnyObjectOfAStackConflictsWithThatStackOnly() {
    long revision = 10;
    for (StoreObject changed : stack("shop")) {
      created(changed, ++revision);

      for (StoreObject written : stack("shop")) {
        assertThat(isGroupCurrent(revision - 1, written)).isFalse();
        assertThat(isGroupCurrent(revision, written)).isTrue();
      }
      assertThat(stack("blog")).allMatch(written -> isGroupCurrent(10, written));
    }
  }

  @Test
  void onlyANewVersionOfASecretConflictsWithTheServicesThatUsePayloads() {
    var container = WEB.task().container();
    created(service(WEB), 11);
    assertThat(isGroupCurrent(10, secret(Map.of(), 2))).isTrue();

    long revision = 11;
    for (var user :
        List.of(
            container.withSecrets(List.of(SecretReference.of("key"))),
            container.withConfigs(List.of(ConfigReference.of("file"))))) {
      created(service(WEB.withTask(WEB.task().withContainer(user))), ++revision);

      assertThat(isGroupCurrent(revision - 1, secret(Map.of(), 2))).isFalse();
      assertThat(isGroupCurrent(revision - 1, secret(Map.of(), 1))).isTrue();
      assertThat(isGroupCurrent(revision - 1, in("acme", secret(Map.of(), 2)))).isTrue();
    }
  }

  @Test
  void uncommittedWritesOfTheSameTurnConflictToo() {
    tx.put(stack("shop").get(0));

    assertThat(isCurrent(10, service(WEB))).isFalse();
    assertThat(isCurrent(10, in("acme", service(WEB)))).isTrue();
    assertThat(isGroupCurrent(10, stack("shop").get(1))).isFalse();
    assertThat(isGroupCurrent(10, stack("blog").get(1))).isTrue();
  }

  @Test
  void scopesConflictWithEachOtherOnlyOverPortsAndSubnets() {
    Network plain = Network.create(ids.network(), NetworkSpec.overlay("back"));
    Network ingress = Network.create(ids.network(), plain.spec().withIngress(true));
    created(in("acme", service(WEB.withPort(8080, 80))), 11);

    assertThat(isCurrent(10, in("acme", plain))).isFalse();
    assertThat(isCurrent(10, plain)).isTrue();
    assertThat(isCurrent(10, service(WEB))).isTrue();
    assertThat(isCurrent(10, service(WEB.withPort(0, 80)))).isTrue();
    assertThat(isCurrent(10, ingress)).isFalse();
    assertThat(isCurrent(10, service(WEB.withPort(8081, 80)))).isFalse();
  }

  @Test
  void changeOfTheSettingsConflictsWithEveryScope() {
    created(tx.cluster(), 11);

    assertThat(isCurrent(10, in("acme", service(WEB)))).isFalse();
  }

  @Test
  void changeOfAScopeConflictsWithItsObjectsAndItsDeletionWithNewScopes() {
    Scope acme = scope("acme");
    tracker.note(List.of(new Change(acme, acme)), 11);
    assertThat(isCurrent(10, in("acme", service(WEB)))).isFalse();
    assertThat(isCurrent(10, scope("other"))).isTrue();

    tracker.note(List.of(new Change(acme, null)), 12);

    assertThat(isCurrent(11, scope("acme"))).isFalse();
    assertThat(isCurrent(12, scope("acme"))).isTrue();
  }

  @Test
  void allGroupsCountAsChangedOnceTheTrackerHasTooManyOfThem() {
    for (int i = 0; i <= 10_000; i++) {
      created(secret(Map.of(Quota.NAMESPACE, "s" + i), 1), 11);
    }
    StoreObject untouched = stack("shop").get(0);
    assertThat(isGroupCurrent(10, untouched)).isTrue();

    tracker.note(List.of(), 12);

    assertThat(isGroupCurrent(11, untouched)).isFalse();
    assertThat(isGroupCurrent(11, stack("s0").get(0))).isFalse();
  }
}
