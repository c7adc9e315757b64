package io.swarm4j.server.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.internal.config.RestartDeadline;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ends the process of an installed node so that another process can take its place. This is the
 * node's side of {@link RestartCommand}.
 *
 * <p>A node with containers halts without closing anything, and its successor takes over as after a
 * crash. A restart in place thus needs no second way to start. The tasks of other runtimes end with
 * the process, so such a node stops in the usual way.
 *
 * <p>Under a supervisor such as systemd, the exit status asks for the next process. Otherwise this
 * process starts its successor, which inherits its environment, namespaces and output. This class
 * is thread-safe.
 */
final class NodeProcess {
  /** The exit status that asks a supervisor to start the node again. It is {@code EX_TEMPFAIL}. */
  static final int RESTART_STATUS = 75;

  /** Tells this process from its successor, which in a container can have the same pid. */
  private final String id = UUID.randomUUID().toString();

  private final SwarmNode node;
  private final Launch launch;
  private final String configAtStart;
  private final RestartDeadline deadline;
  private final boolean hasContainers;
  private final PrintStream out;
  private final AtomicBoolean restarting = new AtomicBoolean();

  /**
   * The shell that starts the next process when its input ends, which it does with this process.
   */
  private volatile @Nullable Process successor;

  NodeProcess(
      SwarmNode node,
      Launch launch,
      RestartDeadline deadline,
      boolean hasContainers,
      PrintStream out) {
    this.node = node;
    this.launch = launch;
    this.configAtStart = launch.readConfig();
    this.deadline = deadline;
    this.hasContainers = hasContainers;
    this.out = out;
  }

  /** Serves {@code swarm4j restart} until the result is closed. */
  AutoCloseable serve(Path engine, ShutdownSignal signal) {
    try {
      return new RestartSocket(engine, (request, reply) -> handle(request, reply, signal));
    } catch (IOException | UnsupportedOperationException failure) {
      out.println(
          "warning: swarm4j restart cannot reach this node, because the socket "
              + RestartSocket.beside(engine)
              + " cannot be created: "
              + failure.getMessage());
      return () -> {};
    }
  }

  /** Records that the node has started, and lets SIGHUP apply changed settings from now on. */
  void started(ShutdownSignal signal) {
    deadline.clear();
    HangupSignal.handle(() -> reload(signal));
  }

  private void reload(ShutdownSignal signal) {
    if (launch.readConfig().equals(configAtStart)) {
      out.println("the node has received SIGHUP, and its configuration file is unchanged");
    } else if (!hasContainers || Image.runsThisProcess()) {
      out.println(
          "the changed settings were not applied, because that would stop this node; run 'swarm4j restart'");
    } else {
      Properties request = new Properties();
      request.putAll(
          RestartCommand.request(Launch.ownLauncher(), RestartCommand.DEFAULT_WAIT, false, false));
      handle(
          request,
          response -> {
            if (response.containsKey("error")) {
              out.println("the changed settings were not applied: " + response.get("error"));
            }
          },
          signal);
    }
  }

  /** Returns the exit status for a node that has been closed. */
  int exitStatus() {
    return restarting.get() && successor == null ? RESTART_STATUS : 0;
  }

  private void handle(
      Properties request, Consumer<Map<String, String>> reply, ShutdownSignal signal) {
    Map<String, String> response = status();
    if (!"restart".equals(request.getProperty("action"))) {
      if (request.containsKey("writers")) {
        response.put("writers", String.join("\n", writers()));
      }
      reply.accept(response);
      return;
    }
    if (signal.isRequested() || !restarting.compareAndSet(false, true)) {
      reply.accept(Map.of("error", "the node is already stopping or restarting"));
      return;
    }
    try {
      response.put("warnings", check(request));
      prepare(request);
    } catch (IOException | RuntimeException refused) {
      cancelSuccessor();
      restarting.set(false);
      reply.accept(Map.of("error", String.valueOf(refused.getMessage())));
      return;
    }
    if (signal.isRequested()) {
      cancelSuccessor();
      reply.accept(Map.of("error", "the node was stopped before it could restart"));
      return;
    }
    Process next = successor;
    response.put("successor", next == null ? "" : Long.toString(next.pid()));
    reply.accept(response);
    if (hasContainers) {
      out.println("this process ends for a restart in place; the containers keep running");
      halt(exitStatus());
    } else {
      signal.request();
    }
  }

  private Map<String, String> status() {
    return new HashMap<>(
        Map.of(
            "process",
            id,
            "checks",
            "true",
            "drain",
            launch.settings().getOrDefault("drain", "0"),
            "pid",
            Long.toString(ProcessHandle.current().pid()),
            "version",
            new Version().getVersion()[0],
            "containers",
            Boolean.toString(hasContainers),
            "member",
            Boolean.toString(node.isMember() || node.isLocked()),
            "troubles",
            String.join("; ", node.troubles())));
  }

  private List<String> writers() {
    try {
      if (!node.isMember()) {
        return List.of();
      }
      View view = Confinement.whole(node.local().knownView());
      Node self = view.node(node.id());
      return self == null ? List.of(RestartedWriters.UNKNOWN) : RestartedWriters.of(view, self);
    } catch (UnavailableException unknown) {
      return List.of(RestartedWriters.UNKNOWN);
    }
  }

  /** Checks that the next process could take over, and returns warnings for the operator. */
  private String check(Properties request) throws IOException {
    Map<String, String> facts = new HashMap<>(RestartCheck.describe(node));
    facts.put("force", request.getProperty("force", ""));
    facts.put("noStart", request.getProperty("noStart", ""));
    String launcher = request.getProperty("launcher", "");
    if (!Launch.canRun(launcher)) {
      return "warning: nothing was checked, because the node's user cannot run the program '"
          + launcher
          + "'";
    }
    String level = request.getProperty("level", "0");
    if (Integer.parseInt(level) < Integer.parseInt(facts.getOrDefault("level", "0"))) {
      throw new IOException(
          launcher
              + " supports feature level "
              + level
              + ", but the swarm's data has level "
              + facts.get("level")
              + "; install a newer version");
    }
    return launch.check(launcher, facts);
  }

  private void prepare(Properties request) throws IOException {
    Duration wait = Duration.parse(request.getProperty("wait", ""));
    if (!Boolean.parseBoolean(request.getProperty("noStart")) && !isSupervised()) {
      successor = launch.startSuccessor(request.getProperty("launcher", ""));
    }
    if (hasContainers && node.isMember()) {
      prepareNode(wait, Boolean.parseBoolean(request.getProperty("force")));
      deadline.set(wait);
    }
  }

  private void prepareNode(Duration wait, boolean force) {
    try {
      node.prepareRestart(wait);
    } catch (SwarmException unconfirmed) {
      if (!force) {
        throw new SwarmException(unconfirmed.getMessage() + ", or add --force", unconfirmed);
      }
      node.prepareRestart(Duration.ZERO);
    }
  }

  private static boolean isSupervised() {
    return System.getenv("NOTIFY_SOCKET") != null || Image.runsThisProcess();
  }

  private void cancelSuccessor() {
    Process next = successor;
    successor = null;
    if (next != null) {
      next.toHandle().destroyForcibly(); // Process.destroy would also close the shell's input.
    }
  }

  /**
   * Halts this process after its start has failed, if it may have taken over containers. Closing
   * the node would remove them, although the previous version could still take them over.
   */
  void abandonStart(Throwable failure) {
    if (!hasContainers || !node.isMember()) {
      return;
    }
    if (failure instanceof SwarmException) {
      System.err.println(failure.getMessage());
    } else {
      failure.printStackTrace();
    }
    out.println("the node could not start; its containers keep running");
    try {
      prepareNode(deadline.remainingOrBegin(RestartCommand.DEFAULT_WAIT), true);
    } finally {
      halt(1);
    }
  }

  private void halt(int status) {
    out.flush();
    System.err.flush();
    Runtime.getRuntime().halt(status);
  }
}
