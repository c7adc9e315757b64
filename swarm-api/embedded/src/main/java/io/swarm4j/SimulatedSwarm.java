package io.swarm4j;

import io.swarm4j.internal.SimulatedEngine;
import io.swarm4j.internal.assembly.SimulatedBackend;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedNetwork;
import io.swarm4j.sim.SimulationOptions;
import io.swarm4j.sim.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A whole swarm that is repeatable from a seed: real managers, a simulated network and simulated
 * nodes, all on virtual time.
 *
 * <pre>{@code
 * try (SimulatedSwarm sim = SimulatedSwarm.builder().managers(3).workers(5).seed(42).start()) {
 *   sim.swarm().services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
 *   sim.faults().at(Duration.ofSeconds(5), InjectedFault.powerOff("w1"));
 *   sim.awaitConverged("web");
 * }
 * }</pre>
 *
 * <p>Time passes only while a call waits, as fast as the machine can compute. The invariants of the
 * engine are checked after each step; the call that waits throws an {@link
 * io.swarm4j.sim.InvariantViolation} if one does not hold. Not thread-safe, but several threads can
 * have a swarm each.
 */
public final class SimulatedSwarm implements AutoCloseable {
  private static final Duration TIME_TO_CONVERGE = Duration.ofMinutes(10);

  private final SimulatedCluster cluster;
  private final Swarm swarm;

  private SimulatedSwarm(SimulatedCluster cluster, List<Admission> admission) {
    this.cluster = cluster;
    this.swarm = new Swarm(SimulatedBackend.host(cluster, admission));
  }

  /** Returns a builder for a swarm; by default with one manager and no workers. */
  public static Builder builder() {
    return new Builder();
  }

  /** The swarm with its usual API. Calls that block in a real swarm let virtual time pass here. */
  public Swarm swarm() {
    return swarm;
  }

  /** Faults by script, or drawn from the seed. */
  public FaultScript faults() {
    return cluster.faults();
  }

  /** The network between the machines. */
  public SimulatedNetwork network() {
    return cluster.network();
  }

  /** The simulated machines, runtimes and managers. */
  public SimulatedCluster cluster() {
    return cluster;
  }

  /** What has happened so far; the same seed gives the same trace. */
  public Trace trace() {
    return cluster.trace();
  }

  /** The seed of this run. */
  public long seed() {
    return cluster.options().seed();
  }

  /** Lets a span of virtual time pass. */
  public void pass(Duration span) {
    cluster.pass(span);
  }

  /** Virtual time since the start. */
  public Duration elapsed() {
    return cluster.time().elapsed();
  }

  /**
   * Lets time pass until a service is what its spec says, for at most ten minutes.
   *
   * @throws AssertionError if it does not, with the cause and the last events
   */
  public Service awaitConverged(String service) {
    Convergence outcome = swarm.services().await(service, TIME_TO_CONVERGE);
    if (outcome instanceof Convergence.Converged converged) {
      return converged.service();
    }
    throw failure("service " + service + " did not converge: " + outcome);
  }

  /** Tasks of a service that run and are wanted, by slot. */
  public List<Task> running(String service) {
    return swarm.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .toList();
  }

  /**
   * Checks every invariant on the whole state.
   *
   * @throws io.swarm4j.sim.InvariantViolation if one does not hold
   */
  public void check() {
    cluster.check();
  }

  /** An error that shows what happened last, and the seed. */
  public AssertionError failure(String text) {
    return new AssertionError(
        text
            + "\n  seed: "
            + seed()
            + ", at "
            + elapsed()
            + " of virtual time; what happened last:\n    "
            + String.join("\n    ", trace().newest()));
  }

  @Override
  public void close() {
    swarm.close();
  }

  /** Configures and starts a simulated swarm. Not thread-safe. */
  public static final class Builder {
    private final SimulationOptions.Builder options = SimulationOptions.of(new SimulatedEngine());
    private final List<Admission> admission = new ArrayList<>();

    private Builder() {}

    /** Decides everything that is random; 1 by default. */
    public Builder seed(long seed) {
      options.seed(seed);
      return this;
    }

    /** Number of managers, m1, m2, …; they run tasks, too. */
    public Builder managers(int count) {
      options.managers(count);
      return this;
    }

    /** Number of workers, w1, w2, …. */
    public Builder workers(int count) {
      options.workers(count);
      return this;
    }

    /** Settings of the swarm. */
    public Builder cluster(ClusterSpec spec) {
      options.cluster(spec);
      return this;
    }

    /** How tasks of an image behave. Tasks of other images start at once and run forever. */
    public Builder image(String image, SimulatedImage behaviour) {
      options.image(image, behaviour);
      return this;
    }

    /** The resources of each node; 4 CPUs and 16 GiB by default. */
    public Builder nodeResources(Resources resources) {
      options.nodeResources(resources);
      return this;
    }

    /** Adds a link to the chain that every request passes. No virtual time passes while it runs. */
    public Builder admission(Admission link) {
      admission.add(Objects.requireNonNull(link, "link"));
      return this;
    }

    /** Number of trace lines to show when something fails; 200 by default. */
    public Builder keptTrace(int lines) {
      options.keptTrace(lines);
      return this;
    }

    /** Starts the swarm, and returns when it has a leader and all nodes are ready. */
    public SimulatedSwarm start() {
      return new SimulatedSwarm(SimulatedCluster.start(options.build()), admission);
    }
  }
}
