package io.swarm4j.node;

import static io.swarm4j.Records.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Admission;
import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ScopeQuota;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the guarantees about state for a tenant whose calls enter at cluster members with real
 * connections. The tests share three managers, and each test has its own scope.
 */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantStateTest {
  private final List<SwarmNode> managers = new ArrayList<>();
  private final Set<String> reviewed = ConcurrentHashMap.newKeySet();
  private TestCluster cluster;

  @BeforeAll
  void start(@TempDir Path root) {
    cluster = new TestCluster(root, 3);
    for (int i = 0; i < 3; i++) {
      int member = i;
      managers.add(
          cluster.start(cluster.builder(i).admission(request -> admitOneRival(member, request))));
    }
    TestCluster.awaitWhole(managers);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /**
   * Holds back the leader's reviews until all three rivals have read a state without the others.
   */
  private void admitOneRival(int member, Admission.Request request) {
    if (request.name().startsWith("rival-")) {
      long rivals =
          request.state().services().stream()
              .filter(each -> each.name().startsWith("rival-"))
              .count();
      if (managers.get(member).member().manager().manager().isLeading()) {
        reviewed.add(request.name());
        TestCluster.await(() -> reviewed.size() == 3, () -> reviewed);
      }
      if (rivals > 1) {
        request.refuse("the place is taken");
      }
    }
  }

  /** Creates a scope, and opens it on each manager. */
  private List<Swarm> tenant(String name) {
    managers.get(0).swarm().scopes().create(name, ScopeQuota.NONE);
    return managers.stream().map(manager -> manager.swarm().scopes().open(name)).toList();
  }

  private static Records<String> notes(Swarm swarm) {
    return swarm.records("note", TEXT);
  }

  private static Map<String, String> contents(Swarm swarm) {
    Map<String, String> all = new TreeMap<>();
    notes(swarm).list().forEach(note -> all.put(note.name(), note.value()));
    return all;
  }

  @Test
  void everyManagerReadsAWriteAsSoonAsItIsConfirmed() {
    List<Swarm> tenant = tenant("reads");
    for (int i = 0; i < 30; i++) {
      notes(tenant.get(i % 3)).put("counter", "v" + i);
      for (Swarm reader : tenant) {
        assertThat(notes(reader).get("counter")).isEqualTo("v" + i);
      }
    }
  }

  @Test
  void labelsThatDifferOnlyInHalfAnEmojiReachEveryManager() {
    List<Swarm> tenant = tenant("labels");
    for (int i = 0; i < 3; i++) {
      tenant
          .get(i)
          .services()
          .create(TestNodes.idle("web" + i, 0).withLabels(Map.of("a\uD83C", "1", "a\uD83D", "2")));
    }
    assertThat(tenant).allSatisfy(swarm -> assertThat(swarm.services().list()).hasSize(3));
  }

  @Test
  void aHookThatReadsTheStateAdmitsOneOfThreeRivals() {
    List<Swarm> tenant = tenant("hooks");
    var calls =
        IntStream.range(0, 3)
            .mapToObj(i ->
                tenant
                    .get(i)
                    .services()
                    .createAsync(TestNodes.idle("rival-" + i, 0))
                    .handle((created, failure) -> String.valueOf(failure))
                    .toCompletableFuture())
            .toList();

    assertThat(calls.stream().map(CompletableFuture::join))
        .filteredOn(outcome -> outcome.contains("the place is taken"))
        .hasSize(2);
    assertThat(tenant.get(0).services().list()).hasSize(1);
  }

  @Test
  void theLargestTransactionTakesEffectOnceAndIsInABackup(@TempDir Path other) {
    List<Swarm> tenant = tenant("large");
    Map<String, String> ledger = new TreeMap<>();
    for (int i = 0; i < 1_000; i++) {
      ledger.put("注".repeat(251) + (1_000 + i), i < 16 ? "ä".repeat(32 << 10) : "");
    }
    long revision = putAll(tenant.get(1), ledger);
    String key = managers.get(2).backup(other.resolve("backup"));

    try (SwarmNode restored =
        TestNodes.builder(other.resolve("n"), "n").restore(other.resolve("backup"), key)) {
      for (Swarm swarm :
          List.of(tenant.get(0), tenant.get(2), restored.swarm().scopes().open("large"))) {
        assertThat(contents(swarm)).isEqualTo(ledger);
        assertThat(putAll(swarm, ledger)).isEqualTo(revision);
        assertThat(notes(swarm).list()).allMatch(note -> note.version() == revision);
      }
    }
  }

  private static long putAll(Swarm swarm, Map<String, String> values) {
    return swarm.transact(
        "文".repeat(255), tx -> values.forEach((name, value) -> tx.put(notes(swarm), name, value)));
  }

  @Test
  void aWatchReportsTheRemovalOfItsScope() throws Exception {
    List<Swarm> tenant = tenant("removed");
    notes(tenant.get(0)).put("old", "x");
    Map<String, String> cache = new ConcurrentHashMap<>();
    try (var _ = watch(tenant.get(1), cache)) {
      TestCluster.await(() -> cache.containsKey("old"), () -> cache);
      managers.get(0).swarm().scopes().remove("removed");
      TestCluster.await(cache::isEmpty, () -> cache);
    }
  }

  @Test
  void aWatchReportsWhatChangedWhileItsNodeWasAWorker() throws Exception {
    List<Swarm> tenant = tenant("demoted");
    notes(tenant.get(0)).put("old", "x");
    Map<String, String> cache = new ConcurrentHashMap<>();
    try (var _ = watch(tenant.get(2), cache)) {
      TestCluster.await(() -> cache.containsKey("old"), () -> cache);
      setRoleOfLastNode(NodeRole.WORKER);
      notes(tenant.get(0)).remove("old");
      notes(tenant.get(0)).put("new", "y");
      assertThat(cache).containsOnlyKeys("old");
      setRoleOfLastNode(NodeRole.MANAGER);
      TestCluster.awaitWhole(managers);

      TestCluster.await(() -> cache.equals(Map.of("new", "y")), () -> cache);
    }
  }

  private static AutoCloseable watch(Swarm swarm, Map<String, String> cache) {
    return notes(swarm)
        .watch((name, value) -> cache.compute(name, (key, old) -> value.orElse(null)));
  }

  private void setRoleOfLastNode(NodeRole role) {
    ThreeMembers.eventually(
        () -> managers.get(0).swarm().nodes().update("m2", spec -> spec.withRole(role)));
    ThreeMembers.eventually(
        () -> assertThat(managers.get(2).identity().orElseThrow().role()).isEqualTo(role));
  }
}
