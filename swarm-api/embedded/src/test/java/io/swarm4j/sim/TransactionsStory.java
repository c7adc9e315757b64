package io.swarm4j.sim;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.Forwarder;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Generates the steps of the {@code transactions} scenario. Clients send transactions to random
 * managers and repeat them at other managers, while managers fail in the middle of them. A
 * controller on each manager keeps the services in line with the stored records.
 */
final class TransactionsStory extends Story {
  private static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  private static final List<String> ACCOUNTS = List.of("a", "b", "c");
  private static final List<String> APPS = List.of("shop", "blog", "wiki");
  private static final int BURSTS = 12;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TO_RECOVER = Duration.ofMinutes(3);
  private static final String INVARIANT = "transactions take effect whole, in order and once";

  private int requests;

  /**
   * The state of the current simulation run. It is replaced whenever a failed scenario is replayed
   * on a new swarm in order to minimize its steps.
   */
  private @Nullable Run run;

  private TransactionsStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static Scenario scenario() {
    return new Scenario(
        "transactions",
        "clients send and retry transactions through all managers while a controller runs and"
            + " managers fail",
        swarm -> swarm,
        (plan, chance) -> new TransactionsStory(plan, chance).write());
  }

  private void write() {
    for (int i = 0; i < BURSTS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(12)));
      for (int n = chance.nextInt(6); n >= 0; n--) {
        request();
      }
      if (chance.withProbability(0.6)) {
        Duration from = at.plusMillis(chance.nextInt(20));
        plan.during(from, from.plusMillis(100 + chance.nextInt(20_000)), anyFault());
      }
    }
    plan.at(at.plus(TO_RECOVER), "check the records at rest", c -> on(c).finish());
  }

  private InjectedFault anyFault() {
    String manager = any(MANAGERS);
    return any(
        List.of(
            InjectedFault.leaderLoss(),
            InjectedFault.leadershipLoss(),
            InjectedFault.kill(manager),
            InjectedFault.isolation(manager),
            InjectedFault.muteness(manager),
            InjectedFault.deafness(manager)));
  }

  private void request() {
    int number = ++requests;
    String id = "r" + number;
    String app = any(APPS);
    String from = any(ACCOUNTS);
    String to = any(ACCOUNTS);
    switch (chance.nextInt(6)) {
      case 0, 1 -> send(id, "deploy " + app, platform -> platform.deploy(id, app, number));
      case 2 -> send(id, "remove " + app, platform -> platform.remove(id, app));
      default ->
          send(id, from + " pays " + to, platform -> platform.transfer(id, from, to, number));
    }
  }

  private void send(
      String id, String what, Function<ScenarioApplication, CompletionStage<Long>> request) {
    Duration when = at.plusMillis(chance.nextInt(10));
    for (int n = chance.nextInt(3); n >= 0; n--) {
      String manager = any(MANAGERS);
      plan.at(when, id + " at " + manager + ": " + what, c -> on(c).send(manager, id, request));
      when = when.plusMillis(chance.nextInt(any(List.of(5, 500, 30_000))));
    }
  }

  @SuppressWarnings("ReferenceEquality") // The run belongs to one specific swarm instance.
  private Run on(SimulatedCluster cluster) {
    if (run == null || run.cluster != cluster) {
      run = new Run(cluster);
      run.poll();
    }
    return run;
  }

  /**
   * Runs one application next to each manager of a swarm, and records which transactions were
   * confirmed to clients.
   */
  private static final class Run {
    private final SimulatedCluster cluster;
    private final boolean enabled;
    private final Map<Forwarder, ScenarioApplication> programs = new LinkedHashMap<>();
    private final Map<String, Long> confirmed = new HashMap<>();
    private boolean finished;

    Run(SimulatedCluster cluster) {
      this.cluster = cluster;
      this.enabled = cluster.options().parts() instanceof ScenarioEngine;
    }

    /**
     * Starts the scenario's test application on each newly started manager, and closes the
     * applications whose manager has stopped. Then checks the records that the applications have
     * stored. This method repeats every second.
     */
    void poll() {
      if (finished || !enabled) {
        return;
      }
      Map<Forwarder, ScenarioApplication> gone = new LinkedHashMap<>(programs);
      for (String name : MANAGERS) {
        SimulatedMachine machine = cluster.machine(name);
        Forwarder forwarder = machine.forwarder;
        if (forwarder != null && machine.manager != null && gone.remove(forwarder) == null) {
          programs.put(
              forwarder,
              new ScenarioApplication(
                  cluster.time(),
                  new ReplicaBackend(
                      machine.manager, forwarder, Objects.requireNonNull(machine.reads))));
        }
      }
      gone.forEach((forwarder, program) -> {
        programs.remove(forwarder);
        program.close();
      });
      check(Set.of(), false);
      cluster.users().schedule(POLL_INTERVAL, this::poll);
    }

    void send(
        String manager, String id, Function<ScenarioApplication, CompletionStage<Long>> request) {
      ScenarioApplication program = programs.get(cluster.machine(manager).forwarder);
      if (program != null) {
        request.apply(program).whenComplete((revision, failure) -> answered(id, revision, failure));
      }
    }

    private void answered(String id, @Nullable Long revision, @Nullable Throwable failure) {
      Throwable cause = failure == null ? null : Failures.cause(failure);
      cluster.note("users: " + id + (cause == null ? " is at " + revision : " failed: " + cause));
      if (revision != null) {
        confirmed.put(id, revision);
      } else if (!(cause instanceof UnavailableException)) {
        cluster.users().execute(() -> cluster.supervision().failNow(INVARIANT, id + ": " + cause));
      }
    }

    void finish() {
      check(confirmed.keySet(), true);
      finished = true;
      programs.values().forEach(ScenarioApplication::close);
      programs.clear();
    }

    private void check(Set<String> known, boolean atRest) {
      List<String> wrong =
          enabled ? ScenarioApplication.problems(cluster.view(), known, atRest) : List.of();
      if (!wrong.isEmpty()) {
        cluster.supervision().failNow(INVARIANT, wrong.toString());
      }
    }
  }
}
