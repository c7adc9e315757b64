package io.swarm4j.examples.bench;

import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A {@link BenchNode} that runs on a {@link SimulatedHost} and supports the additional commands of
 * {@link SessionsBench}.
 */
final class SessionsNode {
  private final SwarmNode node;
  private final SimulatedHost host;
  private final Losses losses = new Losses();
  private final Map<Long, Long> nanosByThread = new HashMap<>();

  private SessionsNode(SwarmNode node, SimulatedHost host) {
    this.node = node;
    this.host = host;
  }

  /** Starts the node. The arguments are the data directory and the host name. */
  public static void main(String[] args) throws IOException {
    SimulatedHost host = new SimulatedHost();
    SwarmNode node = BenchNode.builder(args).runtime(host).start();
    BenchNode.serve(node, new SessionsNode(node, host)::execute);
  }

  private String execute(String[] words) {
    return switch (words[0]) {
      case "ready" -> count(view().nodes(), each -> isWorker(each, NodeState.READY));
      case "running" -> count(view().tasks(), task -> task.state() == TaskState.RUNNING);
      case "successors" ->
          count(view().nodes(), each -> leads(each) && !each.hostname().equals(words[1]));
      case "known" -> String.valueOf(host.view().nodes().size());
      case "deploy" -> deploy(words[1], Integer.parseInt(words[2]), Integer.parseInt(words[3]));
      case "update" -> update(words[1]);
      case "heap" -> liveHeap();
      case "work" -> threadNanos();
      case "watch" -> watch();
      case "losses" -> losses.counts();
      case "managerDown" -> String.valueOf(losses.managerDownMillis());
      default -> new BenchNode(node).execute(words);
    };
  }

  private View view() {
    return node.swarm().view();
  }

  private static <T> String count(List<T> objects, Predicate<T> which) {
    return String.valueOf(objects.stream().filter(which).count());
  }

  private static boolean isWorker(Node node, NodeState state) {
    return node.role() == NodeRole.WORKER && node.status().state() == state;
  }

  private static boolean leads(Node node) {
    return node.manager() != null && node.manager().leader();
  }

  /**
   * Creates a service on its own overlay network. A port of 0 means that the service publishes no
   * port.
   */
  private String deploy(String name, int tasks, int port) {
    node.swarm().networks().create(NetworkSpec.overlay(name));
    ServiceSpec spec =
        ServiceSpec.of(name, "idle")
            .withReplicas(tasks)
            .withNetwork(name)
            .withConstraint("node.role==worker")
            .withLabels(Map.of("swarm4j.lb.drain", "0s"))
            .withUpdate(UpdatePolicy.DEFAULT.withParallelism(0).withMonitor(Duration.ZERO));
    return node.swarm().services().create(port == 0 ? spec : spec.withPort(port, 80)).name();
  }

  /** Replaces all tasks of a service, and waits until the new ones are running. */
  private String update(String name) {
    String mark = String.valueOf(view().revision());
    Service updated = node.swarm().services().update(name, spec -> spec.withEnv("MARK", mark));
    Waits.until(
        node.swarm(),
        view ->
            view.tasksOf(updated.id()).stream()
                .allMatch(task ->
                    task.specVersion() == updated.specVersion()
                        ? task.state() == TaskState.RUNNING
                        : task.state().isTerminal()),
        Duration.ofMinutes(1));
    return "";
  }

  private static String liveHeap() {
    System.gc();
    return String.valueOf(Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
  }

  /**
   * Returns the total CPU time of the application's threads in nanoseconds, excluding the JVM's
   * compiler and garbage collector.
   */
  private synchronized String threadNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    for (long id : threads.getAllThreadIds()) {
      nanosByThread.merge(id, threads.getThreadCpuTime(id), Math::max);
    }
    return String.valueOf(nanosByThread.values().stream().mapToLong(Long::longValue).sum());
  }

  private String watch() {
    node.swarm().watch(view().revision(), change -> true, losses);
    return "";
  }

  /** Counts the workers that are marked as down and the tasks that are created. */
  private static final class Losses implements ChangeFeed.Listener {
    private final Set<NodeId> down = new HashSet<>();
    private int newTasks;
    private long managerDownMillis;
    private boolean incomplete;

    @Override
    public synchronized void changed(Commit commit, List<Change> changes) {
      for (Change change : changes) {
        if (change.after() instanceof Node changed && isWorker(changed, NodeState.DOWN)) {
          down.add(changed.id());
        } else if (change.after() instanceof Node changed
            && changed.status().state() == NodeState.DOWN
            && managerDownMillis == 0) {
          managerDownMillis = System.currentTimeMillis();
        } else if (change.before() == null && change.after() instanceof Task) {
          newTasks++;
        }
      }
    }

    @Override
    public synchronized void lost(long revision) {
      incomplete = true;
    }

    /**
     * Returns the wall-clock time in epoch milliseconds at which a manager was first marked as
     * down, or 0 if none was.
     */
    synchronized long managerDownMillis() {
      return managerDownMillis;
    }

    synchronized String counts() {
      if (incomplete) {
        throw new IllegalStateException("the watch for lost nodes has fallen behind");
      }
      return down.size() + " " + newTasks;
    }
  }
}
