package io.swarm4j;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedNetwork;
import io.swarm4j.sim.SimulationOptions;
import io.swarm4j.sim.Trace;
import java.time.Duration;
import java.util.List;

/**
 * A deterministic simulation of a whole swarm, for tests. It runs the real managers against a
 * simulated network and simulated nodes in virtual time, and the same seed always produces the same
 * run.
 *
 * <pre>{@code
 * try (SimulatedSwarm sim = SimulatedSwarm.builder().managers(3).workers(5).seed(42).start()) {
 *   sim.swarm().services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
 *   sim.faults().at(Duration.ofSeconds(5), InjectedFault.powerOff("w1"));
 *   sim.pass(Duration.ofSeconds(30));
 *   sim.awaitConverged("web");
 * }
 * }</pre>
 *
 * <p>Virtual time advances only while a call waits, and as fast as the machine can compute. The
 * simulation checks the engine's invariants after each step. If an invariant is violated, the
 * waiting call throws an {@link io.swarm4j.sim.InvariantViolation}.
 *
 * <p>This class is not thread-safe, but several threads can each run their own simulation. See
 * {@code docs/simulation.md} in the manual.
 */
public final class SimulatedSwarm implements AutoCloseable {
  private static final Duration TIME_TO_CONVERGE = Duration.ofMinutes(10);

  private final SimulatedCluster cluster;
  private final Swarm swarm;

  private SimulatedSwarm(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.swarm = cluster.newSwarm();
  }

  /** {@return a new builder, which by default creates a swarm with one manager and no workers} */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the ordinary API of the simulated swarm. Calls that would block in a real swarm advance
   * the virtual time instead.
   *
   * @return the swarm
   */
  public Swarm swarm() {
    return swarm;
  }

  /**
   * {@return the script that injects faults into this simulation, either as specified or at random
   * from the seed}
   */
  public FaultScript faults() {
    return cluster.faults();
  }

  /** {@return the simulated network that connects the machines} */
  public SimulatedNetwork network() {
    return cluster.network();
  }

  /** {@return low-level access to the simulated machines, runtimes and managers} */
  public SimulatedCluster cluster() {
    return cluster;
  }

  /**
   * {@return the trace of the events so far, which is identical for each run with the same seed}
   */
  public Trace trace() {
    return cluster.trace();
  }

  /** {@return the seed from which all random decisions of this simulation are derived} */
  public long seed() {
    return cluster.options().seed();
  }

  /**
   * Runs the simulation for a span of virtual time.
   *
   * @param span the virtual time to advance
   * @throws io.swarm4j.sim.InvariantViolation if an invariant of the orchestrator is violated
   *     during that time
   */
  public void pass(Duration span) {
    cluster.pass(span);
  }

  /** {@return the virtual time that has elapsed since the simulation started} */
  public Duration elapsed() {
    return cluster.time().elapsed();
  }

  /**
   * Runs the simulation until a service matches its spec, for at most ten minutes of virtual time.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the converged service
   * @throws AssertionError if the service does not converge; the message contains the cause, the
   *     seed and the latest events
   */
  public Service awaitConverged(String service) {
    Convergence outcome = swarm.services().await(service, TIME_TO_CONVERGE);
    if (outcome instanceof Convergence.Converged converged) {
      return converged.service();
    }
    throw failure("service " + service + " did not converge: " + outcome);
  }

  /**
   * Returns the tasks of a service that are running and have not been told to stop.
   *
   * @param service the id, name or unique id prefix of the service
   * @return the tasks, sorted by slot
   * @throws io.swarm4j.model.NotFoundException if there is no such service
   */
  public List<Task> running(String service) {
    return swarm.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .toList();
  }

  /**
   * Checks all invariants of the orchestrator against the whole current state.
   *
   * @throws io.swarm4j.sim.InvariantViolation if an invariant is violated
   */
  public void check() {
    cluster.check();
  }

  /**
   * Creates an assertion error whose message also contains the seed, the virtual time and the
   * latest events, so that the failure can be reproduced.
   *
   * @param text a description of the failure
   * @return the error, for the caller to throw
   */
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

  /**
   * Ends the simulation and closes its swarm.
   *
   * @throws io.swarm4j.model.NotFoundException if the name in a fault has never matched anything
   */
  @Override
  public void close() {
    swarm.close();
  }

  /** Configures and starts a {@link SimulatedSwarm}. A builder is not thread-safe. */
  public static final class Builder {
    private final SimulationOptions.Builder settings = SimulationOptions.builder();

    private Builder() {}

    /**
     * Sets the seed from which all random decisions are derived. The default is 1.
     *
     * @param seed the seed
     * @return this builder
     */
    public Builder seed(long seed) {
      settings.seed(seed);
      return this;
    }

    /**
     * Sets the number of manager nodes, which are named m1, m2 and so on. Managers also run tasks.
     * The default is 1.
     *
     * @param count the number of managers, at least 1
     * @return this builder
     */
    public Builder managers(int count) {
      settings.managers(count);
      return this;
    }

    /**
     * Sets the number of worker nodes, which are named w1, w2 and so on. The default is 0.
     *
     * @param count the number of workers
     * @return this builder
     */
    public Builder workers(int count) {
      settings.workers(count);
      return this;
    }

    /**
     * Sets the settings of the swarm, such as the heartbeat period. The default is {@link
     * ClusterSpec#DEFAULT}.
     *
     * @param spec the settings
     * @return this builder
     */
    public Builder cluster(ClusterSpec spec) {
      settings.cluster(spec);
      return this;
    }

    /**
     * Defines how the simulated tasks of an image behave. By default, a task starts immediately and
     * runs forever.
     *
     * @param image the name of the image
     * @param behaviour the delays, exits and failures of the image's tasks
     * @return this builder
     */
    public Builder image(String image, SimulatedImage behaviour) {
      settings.image(image, behaviour);
      return this;
    }

    /**
     * Sets the resources that each node offers to tasks. The default is 4 CPUs and 16 GiB of
     * memory.
     *
     * @param resources the resources of one node
     * @return this builder
     */
    public Builder nodeResources(Resources resources) {
      settings.nodeResources(resources);
      return this;
    }

    /**
     * Sets the scheduler's strategy, filters and scorers. The default is {@link
     * PlacementOptions#DEFAULT}.
     *
     * @param options the options of all managers
     * @return this builder
     * @since 0.7.0
     */
    public Builder placement(PlacementOptions options) {
      settings.placement(options);
      return this;
    }

    /**
     * Adds an admission hook, which may change or reject every request. Virtual time stands still
     * while a hook runs.
     *
     * @param link the hook, which runs after the hooks that were added before
     * @return this builder
     * @since 0.3.0
     */
    public Builder admission(Admission link) {
      settings.admission(link);
      return this;
    }

    /**
     * Sets how many of the latest trace lines are kept and shown when something fails. The default
     * is 200.
     *
     * @param lines the number of lines
     * @return this builder
     */
    public Builder keptTrace(int lines) {
      settings.keptTrace(lines);
      return this;
    }

    /**
     * Starts the simulation, and runs it until the swarm has a leader and all nodes are ready.
     *
     * @return the running simulation, which the caller must close
     * @throws io.swarm4j.model.InvalidSpecException if there is no manager, or if a count is
     *     negative
     */
    public SimulatedSwarm start() {
      return new SimulatedSwarm(SimulatedCluster.start(settings.build()));
    }
  }
}
