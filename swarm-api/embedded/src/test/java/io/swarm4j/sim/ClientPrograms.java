package io.swarm4j.sim;

import io.swarm4j.sim.SimulatedCallers.Action;
import io.swarm4j.write.internal.Forwarder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@linkplain SimulatedCallers client programs} in one simulated swarm. It starts a
 * program when a manager starts, and closes the program when that manager stops.
 */
final class ClientPrograms {
  static final List<String> MANAGERS = List.of("m1", "m2", "m3");

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final SimulatedCluster cluster;
  private final @Nullable SimulatedCallers callers;
  private final Map<Forwarder, SimulatedCallers.Program> programs = new LinkedHashMap<>();
  private boolean finished;

  /** Adds the actions of client programs to the plan of a story. */
  static final class Script {
    private final Plan plan;
    private final boolean crashes;
    private int numbers;

    /** The current programs, which a replay of the scenario on a new swarm replaces. */
    private @Nullable ClientPrograms programs;

    /**
     * Creates an empty script.
     *
     * @param crashes whether machines or connections may fail, so that work may be repeated
     */
    Script(Plan plan, boolean crashes) {
      this.plan = plan;
      this.crashes = crashes;
    }

    void begin(Duration when) {
      plan.at(when, "programs start beside the managers", this::on);
    }

    void act(Duration when, String manager, Action action) {
      int number = ++numbers;
      plan.at(
          when, action + " " + number + " at " + manager, c -> on(c).act(manager, action, number));
    }

    void finish(Duration when) {
      plan.at(when, "check the programs at rest", c -> on(c).finish());
    }

    /** Returns the client programs of the given swarm, and starts them on first use. */
    @SuppressWarnings("ReferenceEquality") // A replay uses a new cluster object.
    private ClientPrograms on(SimulatedCluster cluster) {
      if (programs == null || programs.cluster != cluster) {
        programs = new ClientPrograms(cluster, crashes);
        programs.poll();
      }
      return programs;
    }
  }

  private ClientPrograms(SimulatedCluster cluster, boolean crashes) {
    this.cluster = cluster;
    this.callers =
        cluster.options().parts() instanceof SimulatedCallers.Factory factory
            ? factory.callers(cluster.time(), cluster.supervision()::breach)
            : null;
    if (callers != null) {
      SimulatedCallers checks = callers;
      cluster
          .supervision()
          .onCommit(commit -> {
            checks.committed(commit);
            checks.running(environments(cluster));
          });
      if (!crashes) {
        cluster
            .supervision()
            .onStart((_, task) ->
                checks.started(
                    task.context().env(),
                    task.exit().thenApply(exit -> exit.code() == 0 && !task.wasAskedToStop())));
      }
    }
  }

  private static List<Map<String, String>> environments(SimulatedCluster cluster) {
    return cluster.machines().stream()
        .map(cluster::runtime)
        .flatMap(runtime -> runtime.runningTasks().stream().map(runtime::env))
        .toList();
  }

  private void poll() {
    if (!finished) {
      followManagers();
      cluster.users().schedule(POLL_INTERVAL, this::poll);
    }
  }

  private void followManagers() {
    Map<Forwarder, SimulatedCallers.Program> gone = new LinkedHashMap<>(programs);
    for (String name : MANAGERS) {
      SimulatedMachine machine = cluster.machine(name);
      Forwarder forwarder = machine.forwarder;
      if (callers != null
          && forwarder != null
          && machine.manager != null
          && gone.remove(forwarder) == null) {
        programs.put(
            forwarder,
            callers.start(machine.manager, forwarder, Objects.requireNonNull(machine.reads)));
      }
    }
    gone.values().forEach(SimulatedCallers.Program::close);
    programs.keySet().removeAll(gone.keySet());
  }

  private void act(String manager, Action action, int number) {
    SimulatedCallers.Program program = programs.get(cluster.machine(manager).forwarder);
    if (program != null) {
      program.act(action, number);
    }
  }

  private void finish() {
    if (callers != null) {
      callers.atRest(cluster.view());
    }
    finished = true;
    programs.values().forEach(SimulatedCallers.Program::close);
    programs.clear();
  }
}
