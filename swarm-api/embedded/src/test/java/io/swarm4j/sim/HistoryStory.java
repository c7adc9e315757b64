package io.swarm4j.sim;

import static java.util.Objects.requireNonNull;

import io.swarm4j.model.Node;
import io.swarm4j.sim.registers.Operation;
import io.swarm4j.sim.registers.Operation.Kind;
import io.swarm4j.sim.registers.RegisterClient;
import io.swarm4j.sim.registers.Workload;
import io.swarm4j.time.Chance;
import io.swarm4j.write.internal.Forwarder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Generates the steps of the {@code histories} scenario. Two clients on each manager read and
 * overwrite a few values while followers lag and leaders are replaced. The history of their calls
 * must be linearizable.
 */
final class HistoryStory extends Story {
  static final String INVARIANT = "histories of clients are linearizable";

  private static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  private static final int CLIENTS_PER_MANAGER = 2;

  /**
   * The interval at which all clients start their calls. Starting together makes several calls land
   * in the same iteration of the leader's control loop.
   */
  private static final Duration BEAT = Duration.ofMillis(100);

  private static final Duration WHOLE = Duration.ofSeconds(20);
  private static final Duration EPILOGUE = Duration.ofSeconds(3);

  private HistoryStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static Scenario scenario() {
    return new Scenario(
        "histories",
        "clients on all managers overwrite services, nodes, stacks, scopes and records",
        swarm -> swarm.workers(1),
        (plan, chance) -> new HistoryStory(plan, chance).writeWhole());
  }

  /**
   * Returns the given scenario with an added linearizability check at its end. Once the swarm has
   * settled, clients make a short series of calls. The recorded history of these calls must be
   * linearizable.
   */
  static Scenario after(Scenario story) {
    return new Scenario(
        story.name(),
        story.description(),
        story.swarm(),
        (plan, chance) -> {
          story.author().accept(plan, chance);
          new HistoryStory(plan.epilogue(), chance.fork()).writeEpilogue();
        });
  }

  private void writeWhole() {
    for (int i = 0; i < 8; i++) {
      Duration from = chance.between(Duration.ZERO, WHOLE);
      Duration to = from.plus(chance.between(Duration.ZERO, Duration.ofSeconds(6)));
      plan.during(from, to, i < 3 ? lag() : RandomFaults.draw(chance, MANAGERS));
    }
    writeClients(List.of(any(List.of(Kind.values())), any(List.of(Kind.values()))), WHOLE);
  }

  private void writeEpilogue() {
    plan.during(Duration.ZERO, EPILOGUE, lag());
    if (chance.withProbability(0.3)) {
      plan.at(chance.between(Duration.ZERO, EPILOGUE), InjectedFault.leadershipLoss());
    }
    writeClients(List.of(any(List.of(Kind.values()))), EPILOGUE);
  }

  private void writeClients(List<Kind> kinds, Duration length) {
    long seed = chance.nextLong();
    plan.at(
        Duration.ZERO, "clients overwrite " + kinds, c -> new Clients(c, kinds, seed).run(length));
    plan.at(length, "their history is checked", _ -> {});
  }

  /**
   * Returns a fault that delays log entries on one manager, chosen among those that are followers
   * when the fault begins.
   */
  private InjectedFault lag() {
    Duration delay = Duration.ofMillis(20 + chance.nextInt(400));
    int which = chance.nextInt(MANAGERS.size());
    AtomicReference<String> victim = new AtomicReference<>("");
    return InjectedFault.of(
        "a follower lags by " + delay,
        cluster -> {
          List<String> followers =
              managers(cluster).stream()
                  .filter(name -> !name.equals(cluster.leaderName()))
                  .toList();
          victim.set(followers.isEmpty() ? "" : followers.get(which % followers.size()));
          slowDown(cluster, victim.get(), delay);
        },
        cluster -> slowDown(cluster, victim.get(), Duration.ZERO));
  }

  private static void slowDown(SimulatedCluster cluster, @Nullable String machine, Duration delay) {
    if (machine != null && !machine.isEmpty()) {
      cluster.disk(machine, delay, false);
    }
  }

  private static List<String> managers(SimulatedCluster cluster) {
    return cluster.machines().stream()
        .filter(name -> cluster.machine(name).forwarder != null)
        .toList();
  }

  /**
   * Runs the clients of one swarm. Each client has one call in progress at a time, and starts the
   * next when it has a response or its manager has restarted.
   */
  private static final class Clients {
    private final SimulatedCluster cluster;
    private final Chance chance;
    private final Workload workload;
    private final String node;
    private final Map<Forwarder, RegisterClient> connections = new LinkedHashMap<>();

    /**
     * Maps the name of each client that has a call in progress to the manager that it called. The
     * manager is represented by its {@code Forwarder}, which passes writes to the leader.
     */
    private final Map<String, Forwarder> busy = new LinkedHashMap<>();

    private boolean finished;

    Clients(SimulatedCluster cluster, List<Kind> kinds, long seed) {
      this.cluster = cluster;
      this.chance = Chance.seeded(seed);
      this.workload = new Workload(kinds, chance.fork());
      this.node =
          cluster.view().nodes().stream().map(Node::hostname).sorted().findFirst().orElseThrow();
    }

    void run(Duration length) {
      cluster.users().schedule(length, this::finish);
      beat();
    }

    private void beat() {
      if (!finished && cluster.options().parts() instanceof RegisterClient.Factory factory) {
        managers(cluster).forEach(name -> beat(factory, cluster.machine(name)));
        cluster.users().schedule(BEAT, this::beat);
      }
    }

    private void beat(RegisterClient.Factory factory, SimulatedMachine machine) {
      Forwarder forwarder = requireNonNull(machine.forwarder);
      RegisterClient connection =
          connections.computeIfAbsent(
              forwarder,
              fresh ->
                  factory.connect(
                      cluster.time(),
                      requireNonNull(machine.manager),
                      fresh,
                      requireNonNull(machine.reads),
                      node));
      for (int i = 1; i <= CLIENTS_PER_MANAGER; i++) {
        String client = machine.name + "/" + i;
        if (!forwarder.equals(busy.get(client)) && chance.withProbability(0.5)) {
          busy.put(client, forwarder);
          Workload.Invocation call = workload.begin(client, true);
          connection
              .perform(call.operation())
              .whenComplete((result, failure) -> {
                busy.remove(client, forwarder);
                ended(call, result, failure);
              });
        }
      }
    }

    private void ended(
        Workload.Invocation call, Operation.Result result, @Nullable Throwable failure) {
      String what = call.client() + " " + call.operation().kind() + " " + call.operation();
      if (finished) {
        return;
      } else if (failure == null) {
        cluster.note("users: " + what + " -> " + result);
        workload.end(call, result);
      } else {
        cluster
            .users()
            .execute(() -> cluster.supervision().failNow(INVARIANT, what + ": " + failure));
      }
    }

    private void finish() {
      finished = true;
      connections.values().forEach(RegisterClient::close);
      List<String> violations = workload.violations();
      if (!violations.isEmpty()) {
        cluster.supervision().failNow(INVARIANT, violations.getFirst());
      }
    }
  }
}
