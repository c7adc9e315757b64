package io.swarm4j;

import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * An embedded swarm under virtual time, with simulated tasks. The manager is named m1, and the
 * workers w1, w2 and so on.
 */
final class SimSwarm implements AutoCloseable {
  static final Duration LONG = Duration.ofSeconds(60);

  final VirtualTime time = new VirtualTime(1);
  final Map<String, SimulatedRuntime> runtimes = new LinkedHashMap<>();
  final Swarm swarm;

  private SimSwarm(int workers) {
    swarm =
        Swarm.builder()
            .workers(workers)
            .time(time)
            .network(false)
            .runtime((node, _, loop) -> {
              SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
              runtimes.put(node.name(), runtime);
              return runtime;
            })
            .start();
  }

  /** Starts a swarm with one manager and the given number of workers. */
  static SimSwarm workers(int workers) {
    return new SimSwarm(workers);
  }

  Services services() {
    return swarm.services();
  }

  Nodes nodes() {
    return swarm.nodes();
  }

  /**
   * Waits until the service converges. There is no stability period, so tests know exactly how much
   * virtual time has passed.
   */
  Service converged(String service) {
    Convergence outcome = services().await(service, LONG, Duration.ZERO);
    if (outcome instanceof Convergence.Converged converged) {
      return converged.service();
    }
    throw new AssertionError(service + " did not converge: " + outcome);
  }

  /** Sets the behaviour of the image's future tasks on all nodes. */
  void behave(String image, SimulatedImage behaviour) {
    runtimes.values().forEach(runtime -> runtime.behave(image, behaviour));
  }

  void pass(Duration span) {
    time.advance(span);
  }

  /** Returns the service's tasks whose desired state is not terminal, ordered by slot. */
  List<Task> wanted(String service) {
    return services().tasks(service).stream().filter(Task::isDesiredAlive).toList();
  }

  /** Returns the service's tasks that are running and should be running, ordered by slot. */
  List<Task> running(String service) {
    return wanted(service).stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }

  /** Returns the name of the task's node, or an empty string if it has none. */
  String host(Task task) {
    Node node = task.nodeId() == null ? null : swarm.view().node(task.nodeId());
    return node == null ? "" : node.hostname();
  }

  /** Returns the names of the nodes on which the service's tasks run. */
  Set<String> hosts(String service) {
    Set<String> hosts = new TreeSet<>();
    running(service).forEach(task -> hosts.add(host(task)));
    return hosts;
  }

  /** Makes the task's application exit with the given code. */
  void crash(Task task, int exitCode) {
    runtimes.get(host(task)).crash(task.id(), exitCode);
    time.settle();
  }

  @Override
  public void close() {
    swarm.close();
  }
}
