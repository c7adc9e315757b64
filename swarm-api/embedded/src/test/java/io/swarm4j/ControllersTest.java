package io.swarm4j;

import static io.swarm4j.Records.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ControllersTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimulatedSwarm sim = SimulatedSwarm.builder().managers(3).start();
  private final Swarm swarm = sim.swarm();
  private final Records<String> apps = swarm.records("app", TEXT);
  private final Records<String> notes = swarm.records("note", TEXT);
  private final List<String> calls = new ArrayList<>();

  @AfterEach
  void close() {
    sim.close();
  }

  private void reconcile(String name, SwarmTransaction tx) {
    calls.add(name);
    tx.get(apps, name)
        .ifPresent(image -> tx.apply(ServiceSpec.of(name, image)).ownedBy(apps, name));
  }

  @Test
  void controllerRunsOnChangesToRecordsOrOwnedObjectsAndIsOtherwiseIdle() {
    apps.put("shop", "web:1");
    apps.put("wiki", "web:1");
    swarm.control(apps, this::reconcile);
    sim.pass(Duration.ofMinutes(1));
    calls.clear();

    swarm.services().scale("shop", 5);
    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("shop")).hasSize(1);

    swarm.services().remove("shop");
    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("shop")).hasSize(1);
    assertThat(calls).containsOnly("shop");

    calls.clear();
    sim.pass(Duration.ofMinutes(10));
    assertThat(calls).isEmpty();

    sim.faults().now(InjectedFault.crash("wiki", 1));
    sim.pass(Duration.ofMinutes(1));
    assertThat(calls).containsOnly("wiki");

    calls.clear();
    apps.remove("shop");
    sim.pass(SECOND);
    assertThat(calls).containsOnly("shop");
    assertThat(swarm.history().ofService("wiki").get(0).actor()).isEqualTo("controller app");
  }

  @Test
  void aControllerThatWritesItsRecordInEveryCallIsSlowedDownUntilAnotherWriterChangesIt() {
    Controller.Registration counting =
        swarm.control(
            apps,
            (name, tx) -> {
              calls.add(name);
              tx.get(apps, name)
                  .filter(text -> !text.equals("done"))
                  .ifPresent(text -> tx.put(apps, name, "" + calls.size()));
            });
    apps.put("loop", "0");
    sim.pass(Duration.ofMinutes(1));

    assertThat(calls).hasSizeBetween(60, 90);
    assertThat(counting.problems().get("loop")).contains("its own calls", "callAgainAfter");

    apps.put("loop", "done");
    sim.pass(SECOND);
    assertThat(counting.problems()).isEmpty();
  }

  @Test
  void aControllerThatReleasesAfterEveryChangeOfItsTasksIsSlowedDownUntilItStops() {
    AtomicInteger releases = new AtomicInteger();
    AtomicInteger last = new AtomicInteger(Integer.MAX_VALUE);
    Controller.Registration restless =
        swarm.control(
            apps,
            (name, tx) -> {
              int release = Math.min(releases.incrementAndGet(), last.get());
              tx.apply(ServiceSpec.of(name, "web:" + release)).ownedBy(apps, name);
            });
    apps.put("shop", "");
    sim.pass(Duration.ofMinutes(5));

    assertThat(releases).hasValueBetween(20, 40);
    assertThat(restless.problems()).containsOnlyKeys("shop");

    last.set(releases.get());
    sim.pass(Duration.ofMinutes(3));
    assertThat(restless.problems()).isEmpty();
  }

  @Test
  void aControllerThatPacesItselfIsNotSlowedDown() {
    Controller.Registration paced =
        swarm.control(
            apps,
            (name, tx) -> {
              long second = tx.now().getEpochSecond();
              tx.apply(ServiceSpec.of(name, "web:" + second).withReplicas(0));
              tx.callAgainAfter(SECOND);
            });
    apps.put("shop", "");
    sim.pass(Duration.ofMinutes(1));

    assertThat(swarm.services().get("shop").specVersion()).isGreaterThan(55);
    assertThat(paced.problems()).isEmpty();
  }

  @Test
  void controllerBecomesIdleEvenIfAdmissionChangesTheAppliedSpecs() {
    Map<String, String> labels = Map.of("checked", "yes");
    Admission labelling =
        request -> {
          request.change(ServiceSpec.class, spec -> spec.withLabels(labels));
          request.change(NetworkSpec.class, spec -> spec.withLabels(labels));
          request.change(SecretSpec.class, spec -> spec.withLabels(labels));
          request.change(ConfigSpec.class, spec -> spec.withLabels(labels));
        };
    VirtualTime time = new VirtualTime(1);
    time.limitActivity(100_000);
    try (Swarm admitting =
        Swarm.builder()
            .time(time)
            .network(false)
            .runtime((node, _, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
            .admission(labelling)
            .start()) {
      Records<String> records = admitting.records("app", TEXT);
      admitting.control(
          records,
          (name, tx) -> {
            calls.add(name);
            tx.apply(NetworkSpec.overlay(name)).ownedBy(records, name);
            tx.apply(SecretSpec.of(name, "1")).ownedBy(records, name);
            tx.apply(ConfigSpec.of(name, "1")).ownedBy(records, name);
            tx.apply(ServiceSpec.of(name, "web").withReplicas(0)).ownedBy(records, name);
            tx.put(records, name, tx.service(name).orElseThrow().name());
          });
      records.put("shop", "1");
      time.advance(Duration.ofMinutes(1));

      assertThat(calls).hasSizeLessThan(5);
      assertThat(admitting.services().get("shop").spec().labels()).isEqualTo(labels);
      assertThat(admitting.secrets().list()).hasSize(1);
      assertThat(admitting.configs().list()).hasSize(1);
    }
  }

  @Test
  void newLeaderRunsTheControllerForEveryRecord() {
    swarm.control(apps, (name, tx) -> calls.add(name));
    apps.put("shop", "1");
    apps.put("wiki", "1");
    sim.pass(SECOND);
    calls.clear();

    sim.faults().now(InjectedFault.leaderLoss());
    sim.pass(Duration.ofMinutes(1));

    assertThat(calls).containsExactlyInAnyOrder("shop", "wiki");
  }

  @Test
  void aFailingControllerWritesNothingAndIsCalledLessAndLessOften() {
    AtomicBoolean broken = new AtomicBoolean(true);
    Controller.Registration controller =
        swarm.control(
            apps,
            (name, tx) -> {
              reconcile(name, tx);
              if (broken.get()) {
                throw new IOException("no answer");
              }
            });
    apps.put("shop", "web:1");

    sim.pass(Duration.ofMinutes(5));
    assertThat(calls).hasSizeBetween(12, 16);
    assertThat(swarm.services().list()).isEmpty();
    assertThat(controller.problems().get("shop")).contains("no answer");

    broken.set(false);
    sim.pass(Duration.ofMinutes(1));
    assertThat(swarm.services().list()).hasSize(1);
    assertThat(controller.problems()).isEmpty();
  }

  @Test
  void aControllerIsCalledAgainWhenItAsksUntilItIsClosed() {
    Controller.Registration controller =
        swarm.control(
            apps,
            (name, tx) -> {
              calls.add(name);
              tx.callAgainAfter(Duration.ofSeconds(10));
            });
    apps.put("shop", "1");

    sim.pass(Duration.ofSeconds(35));
    controller.close();
    sim.pass(Duration.ofMinutes(1));

    assertThat(calls).hasSize(4);
  }

  @Test
  void aCallThatOutlastsItsLeadershipWritesNothing() {
    for (InjectedFault fault :
        List.of(InjectedFault.leadershipLoss(), InjectedFault.leaderLoss())) {
      AtomicInteger count = new AtomicInteger();
      apps.put("shop", "1");
      Controller.Registration controller =
          swarm.control(
              apps,
              (name, tx) -> {
                if (count.incrementAndGet() == 1) {
                  sim.faults().now(fault);
                  sim.pass(Duration.ofSeconds(20));
                  tx.put(notes, "late", "1");
                }
              });

      sim.pass(Duration.ofMinutes(1));
      controller.close();

      assertThat(count).as("calls, the second by the next leader").hasValue(2);
      assertThat(notes.list()).isEmpty();
    }
  }

  @Test
  void aLeaderThatIsCutOffAndDoesNotKnowItWritesNothing() {
    String old = sim.cluster().leaderName();
    swarm.control(
        apps,
        (name, tx) -> {
          if (calls.isEmpty()) {
            calls.add(name);
            sim.faults().now(InjectedFault.isolation(old));
            assertThat(
                    sim.cluster()
                        .await(() -> isLeading(other -> !other.equals(old)), Duration.ofMinutes(1)))
                .isTrue();
            tx.put(notes, "late", "1");
          }
        });
    swarm.transactAsync("r1", tx -> tx.put(apps, "shop", "1"));

    sim.pass(Duration.ofMinutes(1));

    assertThat(calls).containsExactly("shop");
    assertThat(notes.list()).isEmpty();
  }

  private boolean isLeading(Predicate<String> manager) {
    String leader = sim.cluster().leaderName();
    return leader != null && manager.test(leader);
  }

  @Test
  void thousandsOfCallsCanWaitForTheSwarmUnderVirtualTime() {
    for (String batch : List.of("a", "b", "c")) {
      swarm.transact(
          batch, tx -> IntStream.range(0, 1_000).forEach(i -> tx.put(apps, batch + i, "1")));
    }
    swarm.control(
        apps,
        (name, tx) -> {
          assertThat(swarm.await(view -> false, Duration.ofMillis(1))).isFalse();
          calls.add(name);
        });

    sim.pass(Duration.ofSeconds(25));

    assertThat(calls).hasSize(3_000);
  }

  @Test
  void aControllerThatHangsIsReportedAndHoldsUpNoOtherRecord() {
    List<String> reported = new ArrayList<>();
    List<Controller.Registration> controller = new ArrayList<>();
    controller.add(
        swarm.control(
            apps,
            (name, tx) -> {
              if (name.equals("stuck")) {
                sim.pass(Duration.ofSeconds(40));
                reported.add(controller.get(0).problems() + " " + notes.list().size());
              } else {
                tx.put(notes, name, "done");
              }
            }));

    swarm.transact("r1", tx -> List.of("stuck", "web").forEach(name -> tx.put(apps, name, "1")));
    sim.pass(Duration.ofMinutes(1));

    assertThat(reported).containsExactly("{stuck=the controller has not returned within 30 s} 1");
    assertThat(controller.get(0).problems()).isEmpty();
  }

  @Test
  @Timeout(120)
  void onRealThreadsAHangingCallHoldsUpNoOtherRecordAndIsInterruptedAtTheEnd() throws Exception {
    CountDownLatch hanging = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    try (Swarm real = Swarm.builder().network(false).start()) {
      Records<String> records = real.records("app", TEXT);
      real.control(
          records,
          (name, tx) -> {
            if (name.equals("stuck")) {
              try {
                hanging.countDown();
                new CountDownLatch(1).await();
              } finally {
                interrupted.countDown();
              }
            }
            tx.apply(ConfigSpec.of(name, "done"));
          });
      records.put("stuck", "1");
      hanging.await();

      records.put("shop", "1");

      assertThat(real.await(view -> view.configNamed("shop") != null, Duration.ofMinutes(1)))
          .isTrue();
    }
    interrupted.await();
  }

  @Test
  void aControllerCannotWritePastItsTransaction() {
    swarm.services().create(ServiceSpec.of("web", "web:1"));
    swarm.networks().create(NetworkSpec.overlay("net"));
    List<Runnable> writes =
        List.of(
            () -> notes.put("a", "1"),
            () -> swarm.transactAsync("r1", tx -> tx.put(notes, "a", "1")),
            () -> swarm.services().applyAsync(ServiceSpec.of("new", "web:1")),
            () -> swarm.services().createAsync(ServiceSpec.of("new", "web:1")),
            () -> swarm.services().scaleAsync("web", 2),
            () -> swarm.services().removeAsync("web"),
            () -> swarm.networks().removeAsync("net"),
            () -> swarm.stacks().removeAsync("shop"),
            () -> swarm.secrets().create(SecretSpec.of("key", "1")));
    List<Throwable> refusals = new ArrayList<>();
    swarm.control(apps, (name, tx) -> writes.forEach(w -> refusals.add(catchThrowable(w::run))));

    apps.put("shop", "1");
    sim.pass(SECOND);

    assertThat(refusals)
        .hasSameSizeAs(writes)
        .allSatisfy(each -> assertThat(each).hasMessageContaining("only through its transaction"));
  }

  @Test
  void aTenantsControllerSeesAndWritesItsScopeAlone() {
    Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    Records<String> own = acme.records("app", TEXT);
    acme.control(own, (name, tx) -> tx.apply(ServiceSpec.of(name, "web:1")));

    apps.put("wiki", "1");
    own.put("shop", "1");
    sim.pass(SECOND);

    assertThat(swarm.view().services())
        .extracting(service -> service.scope() + "/" + service.name())
        .containsExactly("acme/shop");
  }
}
