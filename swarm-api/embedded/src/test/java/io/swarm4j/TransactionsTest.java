package io.swarm4j;

import static io.swarm4j.Records.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransactionsTest {
  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(3)
          .image("web", SimulatedImage.builder().stopDelay(Duration.ofSeconds(5)).build())
          .image("migrate", SimulatedImage.builder().exitAfter(Duration.ofSeconds(1)).build())
          .start();
  private final Swarm swarm = sim.swarm();
  private final Records<String> apps = swarm.records("app", TEXT);

  @AfterEach
  void close() {
    sim.close();
  }

  private static ServiceSpec web() {
    TaskSpec task = ServiceSpec.of("web", "web:1").task();
    return ServiceSpec.of("web", "web:1")
        .withTask(
            task.withNetworks(List.of(NetworkAttachmentSpec.of("net")))
                .withContainer(task.container().withSecrets(List.of(SecretReference.of("key")))));
  }

  private void deploy(SwarmTransaction tx) {
    tx.put(apps, "shop", "1");
    tx.apply(NetworkSpec.overlay("net")).ownedBy(apps, "shop");
    tx.apply(SecretSpec.of("key", "1")).ownedBy(apps, "shop");
    tx.apply(ConfigSpec.of("conf", "1")).ownedBy(apps, "shop");
    tx.apply(web()).ownedBy(apps, "shop");
  }

  private void append(SwarmTransaction tx) {
    tx.put(apps, "log", tx.get(apps, "log").orElse("") + "x");
  }

  private List<String> networks() {
    return swarm.networks().list().stream().map(Network::name).toList();
  }

  private void awaitAll(List<CompletableFuture<Long>> calls) {
    sim.pass(Duration.ofMinutes(1));
    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
  }

  @Test
  void errorAfterEndlessConflictsNamesTheRecordAndTheCheck() throws Exception {
    VirtualTime time = new VirtualTime(1);
    try (LaggingFollower cluster = new LaggingFollower(time)) {
      Records<String> counters = cluster.follower.records("counter", TEXT);
      CompletableFuture<Long> call =
          cluster
              .follower
              .transactAsync(
                  "r1",
                  tx -> {
                    tx.put(counters, "hits", tx.get(counters, "hits").orElse("") + "x");
                    cluster.holdWrites();
                  })
              .toCompletableFuture();

      for (int second = 0; second < 60 && !call.isDone(); second++) {
        time.settle();
        cluster.leader.records("counter", TEXT).put("hits", "written at " + second);
        cluster.heal();
        time.advance(Duration.ofSeconds(1));
      }

      assertThat(call)
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withMessageContainingAll("the check ", "-changed refused", "record counter/hits");
    }
  }

  @Test
  void recordsAndObjectsChangeInOneRevision() {
    long revision = swarm.transact("r1", this::deploy);

    assertThat(apps.find("shop").orElseThrow().version()).isEqualTo(revision);
    assertThat(swarm.secrets().get("key").meta().version()).isEqualTo(revision);
    assertThat(swarm.history().at(revision - 1).services()).isEmpty();
    sim.awaitConverged("web");
  }

  @Test
  void applyingTheSameAgainChangesNothing() {
    swarm.transact("r1", this::deploy);
    sim.awaitConverged("web");
    List<String> changed = new ArrayList<>();
    swarm.watch(event -> changed.add(event.toString()));

    swarm.transact("r2", this::deploy);

    assertThat(changed).isEmpty();
  }

  @Test
  void aRefusedWriteOrAnExceptionLeavesNothingAndKeepsTheIdFree() {
    RuntimeException own = new IllegalStateException("no credit");
    Consumer<SwarmTransaction> deploy = this::deploy;
    Consumer<SwarmTransaction> failing =
        tx -> {
          throw own;
        };

    assertThatThrownBy(() -> swarm.transact("r1", deploy.andThen(failing))).isSameAs(own);
    assertThatThrownBy(() -> swarm.transact("r1", tx -> tx.apply(web()).ownedBy(apps, "shop")))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("an existing network");
    assertThatThrownBy(() -> swarm.transact("r1", deploy.andThen(tx -> tx.run("web", Map.of()))))
        .hasMessageContaining("is not a job");
    assertThatThrownBy(
            () -> swarm.transact("r1", deploy.andThen(tx -> tx.apply(web()).ownedBy(apps, "no"))))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("app no does not exist");

    assertThat(apps.list()).isEmpty();
    assertThat(swarm.services().list()).isEmpty();
    assertThat(swarm.secrets().list()).isEmpty();
    assertThat(networks()).doesNotContain("net");
    swarm.transact("r1", deploy);
    assertThat(apps.get("shop")).isEqualTo("1");
  }

  @Test
  void aTransactionReadsItsOwnWrites() {
    AtomicReference<Service> read = new AtomicReference<>();
    apps.put("old", "0");

    swarm.transact(
        "r1",
        tx -> {
          deploy(tx);
          tx.remove(apps, "old");
          read.set(tx.service("web").orElseThrow());
          tx.put(apps, "seen", tx.list(apps).toString());
        });

    assertThat(apps.get("seen")).isEqualTo("{shop=1}");
    assertThat(swarm.services().get("web").id()).isEqualTo(read.get().id());
  }

  @Test
  void concurrentTransactionsAreSerializableAlsoOverLists() {
    Records<String> seats = swarm.records("seat", TEXT);
    List<CompletableFuture<Long>> calls = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String name = "s" + i;
      Consumer<SwarmTransaction> book =
          tx -> {
            if (tx.list(seats).size() < 3) {
              tx.put(seats, name, "taken");
            }
          };
      calls.add(swarm.transactAsync("append" + i, this::append).toCompletableFuture());
      calls.add(swarm.transactAsync("book" + i, book).toCompletableFuture());
    }

    awaitAll(calls);

    assertThat(apps.get("log")).hasSize(10);
    assertThat(seats.list()).hasSize(3);
  }

  @Test
  void aRequestTakesEffectOnceWhereverTheLeaderIsLost() {
    for (int millis = 0; millis < 12; millis++) {
      String id = "r" + millis;
      CompletableFuture<Long> first = swarm.transactAsync(id, this::append).toCompletableFuture();
      Duration at = Duration.ofMillis(millis).dividedBy(2);
      sim.faults().during(at, Duration.ofSeconds(10), InjectedFault.leaderLoss());
      awaitAll(List.of(first));

      assertThat(swarm.transact(id, this::append)).isEqualTo(first.join());
      assertThat(apps.get("log")).hasSize(millis + 1);
    }
  }

  @Test
  void aRequestIdWithOtherContentIsRefused() {
    swarm.transact("r1", tx -> tx.put(apps, "shop", "1"));
    swarm.transact("r2", "pay 10", this::append);

    List<Consumer<SwarmTransaction>> others =
        List.of(
            tx -> tx.put(apps, "shop", "2"),
            tx -> tx.put(apps, "wiki", "1"),
            tx -> tx.remove(apps, "shop"),
            this::deploy,
            this::append);
    for (Consumer<SwarmTransaction> other : others) {
      assertThatThrownBy(() -> swarm.transact("r1", other))
          .isInstanceOf(ConflictException.class)
          .hasMessageContainingAll("request id r1", "other content");
    }
    assertThatThrownBy(() -> swarm.transact("r2", "pay 20", this::append))
        .hasMessageContaining("other content");
    swarm.transact("r2", "pay 10", this::deploy);

    assertThat(apps.list()).extracting(Records.Entry::value).containsExactly("x", "1");
  }

  @Test
  void aRepeatedRequestSucceedsAlthoughItsFunctionNowRefuses() {
    Consumer<SwarmTransaction> create =
        tx -> {
          if (tx.get(apps, "shop").isPresent()) {
            throw new IllegalStateException("taken");
          }
          tx.put(apps, "shop", "1");
        };

    assertThat(swarm.transact("r1", create)).isEqualTo(swarm.transact("r1", create));
    assertThatThrownBy(() -> swarm.transact("r2", create)).hasMessage("taken");
  }

  @Test
  void aJobRunsOnceForARequest() {
    swarm
        .services()
        .create(ServiceSpec.of("job", "migrate").withMode(new ServiceMode.ReplicatedJob(1, 1)));
    sim.pass(Duration.ofSeconds(10));

    for (int i = 0; i < 2; i++) {
      swarm.transact("r1", tx -> tx.put(apps, "run", "" + tx.run("job", Map.of())));
      sim.pass(Duration.ofSeconds(10));
    }

    List<JobRun> runs = swarm.jobs().runs("job");
    assertThat(runs).hasSize(2);
    assertThat(apps.get("run"))
        .isEqualTo("" + runs.stream().mapToInt(JobRun::iteration).max().orElseThrow());
  }

  @Test
  void aTransactionHasLimitsAndEndsWithItsFunction() {
    String large = "x".repeat(65_536);
    AtomicReference<SwarmTransaction> kept = new AtomicReference<>();
    swarm.transact("r1", kept::set);

    assertThatThrownBy(() -> kept.get().put(apps, "late", "1")).hasMessageContaining("has ended");
    assertThatThrownBy(() -> putMany(1_001, "1")).hasMessageContaining("at most 1000");
    assertThatThrownBy(() -> putMany(17, large)).hasMessageContaining("at most 1048576 bytes");
    assertThatThrownBy(() -> swarm.transact("r2", tx -> apps.put("nested", "1")))
        .hasMessageContaining("a blocking call is not allowed");
    assertThat(apps.list()).isEmpty();
  }

  private void putMany(int count, String value) {
    swarm.transact(
        "many", tx -> IntStream.range(0, count).forEach(i -> tx.put(apps, "a" + i, value)));
  }

  @Test
  void ownedObjectsGoWithTheirRecordEachWhenItIsNotNeededAlsoUnderANewLeader() {
    swarm.transact("r1", this::deploy);
    swarm.transact("r2", tx -> tx.put(apps, "child", "1").ownedBy(apps, "shop"));
    swarm.secrets().addVersion(SecretSpec.of("key", "2"));
    swarm.services().scale("web", 3);
    sim.awaitConverged("web");

    apps.remove("shop");

    assertThat(apps.list()).isEmpty();
    assertThat(swarm.services().list()).isEmpty();
    assertThat(swarm.configs().list()).isEmpty();
    assertThat(networks()).as("while tasks stop").contains("net");
    assertThat(swarm.secrets().list()).isNotEmpty();

    sim.faults().now(InjectedFault.leadershipLoss());
    sim.pass(Duration.ofMinutes(1));
    assertThat(networks()).doesNotContain("net");
    assertThat(swarm.secrets().list()).isEmpty();
  }

  @Test
  void anOwnedNetworkStaysWhileAnotherServiceUsesIt() {
    swarm.transact("r1", this::deploy);
    swarm.services().create(web().withName("other"));

    apps.remove("shop");
    sim.pass(Duration.ofMinutes(1));
    assertThat(networks()).contains("net");

    swarm.services().remove("other");
    sim.pass(Duration.ofMinutes(1));
    assertThat(networks()).doesNotContain("net");
  }

  @Test
  void anObjectHasOneOwner() {
    swarm.transact("r1", this::deploy);
    apps.put("wiki", "1");

    assertThatThrownBy(() -> swarm.transact("r2", tx -> tx.apply(web()).ownedBy(apps, "wiki")))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("service web is owned by app shop");
  }

  @Test
  void aSignUpCreatesAScopeWithAServiceThatBothGoWithTheRecord() {
    swarm.transact(
        "r1",
        tx -> {
          tx.put(apps, "acme", "1");
          tx.applyScope("acme", ScopeQuota.NONE).ownedBy(apps, "acme");
          tx.in("acme").apply(ServiceSpec.of("web", "web:1"));
          tx.put(apps, "scope", tx.in("acme").service("web").orElseThrow().scope());
        });
    assertThat(apps.get("scope")).isEqualTo("acme");
    assertThat(swarm.scopes().open("acme").services().list()).hasSize(1);
    assertThat(swarm.services().list()).isEmpty();

    apps.remove("acme");
    sim.pass(Duration.ofMinutes(1));

    assertThat(swarm.scopes().list()).isEmpty();
    assertThat(swarm.view().services()).isEmpty();
  }
}
