package io.swarm4j.server;

import io.swarm4j.model.SwarmException;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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

  /**
   * How this process was started.
   *
   * @param arguments the arguments of the {@code swarm4j} program
   * @param isRepeatable whether the arguments trigger no one-time action, such as a restore
   */
  record Launch(List<String> arguments, boolean isRepeatable) {}

  /** Tells this process from its successor, which in a container can have the same pid. */
  private final String id = UUID.randomUUID().toString();

  private final SwarmNode node;
  private final Launch launch;
  private final boolean hasContainers;
  private final PrintStream out;
  private final AtomicBoolean restarting = new AtomicBoolean();

  /**
   * The shell that starts the next process when its input ends, which it does with this process.
   */
  private volatile @Nullable Process successor;

  NodeProcess(SwarmNode node, Launch launch, boolean hasContainers, PrintStream out) {
    this.node = node;
    this.launch = launch;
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

  /** Returns the exit status for a node that has been closed. */
  int exitStatus() {
    return restarting.get() && successor == null ? RESTART_STATUS : 0;
  }

  private void handle(
      Properties request, Consumer<Map<String, String>> reply, ShutdownSignal signal) {
    Map<String, String> response = status();
    if (!"restart".equals(request.getProperty("action"))) {
      reply.accept(response);
      return;
    }
    if (signal.isRequested() || !restarting.compareAndSet(false, true)) {
      reply.accept(Map.of("error", "the node is already stopping or restarting"));
      return;
    }
    try {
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
            "process", id,
            "pid", Long.toString(ProcessHandle.current().pid()),
            "version", new Version().getVersion()[0],
            "containers", Boolean.toString(hasContainers),
            "member", Boolean.toString(node.isMember() || node.isLocked()),
            "troubles", String.join("; ", node.troubles())));
  }

  private void prepare(Properties request) throws IOException {
    Duration wait = Duration.parse(request.getProperty("wait", ""));
    if (!Boolean.parseBoolean(request.getProperty("noStart")) && !isSupervised()) {
      successor = startSuccessor(request.getProperty("launcher", ""));
    }
    if (hasContainers && node.isMember()) {
      prepareNode(wait, Boolean.parseBoolean(request.getProperty("force")));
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

  private Process startSuccessor(String launcher) throws IOException {
    String remedy = "; add --no-start, and start the next process yourself";
    if (launcher.isEmpty() || !Files.isExecutable(Path.of(launcher))) {
      throw new IOException("the node's user cannot run the program '" + launcher + "'" + remedy);
    }
    if (!launch.isRepeatable()) {
      throw new IOException(
          "the node was started with an option for its recovery, which must not be repeated"
              + remedy);
    }
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "read -r _; exec \"$@\" < /dev/null", "sh", launcher));
    command.addAll(launch.arguments());
    return new ProcessBuilder(command)
        .redirectOutput(Redirect.INHERIT)
        .redirectError(Redirect.INHERIT)
        .start();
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
      prepareNode(RestartCommand.DEFAULT_WAIT, true);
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
