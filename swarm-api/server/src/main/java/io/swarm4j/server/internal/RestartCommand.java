package io.swarm4j.server.internal;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.os.internal.ProcessStat;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code swarm4j restart} command, which asks a node to replace its process, and waits until
 * the new process is ready. {@link NodeProcess} is the node's side.
 */
@Command(
    name = "restart",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Replaces the process of the node on this machine while its containers keep running, and"
            + " waits until the node is ready. The node keeps running if this program rejects its"
            + " settings. Under systemd, the unit starts the new process."
            + " Otherwise the node starts this program with its former arguments.")
public final class RestartCommand implements Callable<Integer> {
  static final Duration DEFAULT_WAIT = Duration.ofMinutes(3);
  private static final long POLL_MILLIS = 250;
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(15);

  /** The time that a node has to stop its tasks, in addition to the wait. */
  private static final Duration TIME_TO_STOP = Duration.ofMinutes(2);

  @Mixin private NodeSocket node = new NodeSocket();

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = Readers.RestartWait.class,
      description =
          "How long the managers and this command wait for the new process, from 1s to 1h. The"
              + " managers then move the node's tasks (default: 3m).")
  private Duration wait = DEFAULT_WAIT;

  @Option(
      names = "--force",
      description =
          "Restarts the node even if no leader confirms that it will wait, or if a new"
              + " address or list of members may cut the node off.")
  private boolean force;

  @Option(
      names = "--no-start",
      description =
          "Only ends the process, with exit status 75, and leaves its start to you or to a"
              + " supervisor other than systemd.")
  private boolean noStart;

  @Spec
  @SuppressWarnings("NullAway.Init") // Picocli injects this field.
  private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    // A process that hangs must not find a request to restart long after this command has failed.
    Properties before = ask(Map.of("action", "status", "writers", "true"), statusTimeout());
    String pid = before.getProperty("pid", "");
    SystemdUnit unit = SystemdUnit.of(pid);
    if (!before.containsKey("checks")) {
      throw new SwarmException(
          "the node was not restarted, because it runs "
              + before.getProperty("version")
              + ", which this version cannot replace in place; stop all nodes, and then start them with this version");
    }
    before.getProperty("writers", RestartedWriters.UNKNOWN).lines().forEach(out::println);
    out.flush();
    String launcher = Objects.requireNonNullElse(System.getenv("SWARM4J_LAUNCHER"), "");
    Properties old =
        ask(
            request(launcher, wait, force, noStart),
            wait.plus(Launch.CHECK_TIMEOUT).plus(TIME_TO_STOP));
    old.getProperty("warnings", "").lines().forEach(out::println);
    boolean hasContainers = Boolean.parseBoolean(old.getProperty("containers"));
    out.println(
        hasContainers
            ? "the node's process ends, and its containers keep running"
            : "the node's tasks are not containers, so they stop with its process");
    out.flush();
    awaitEnd(old, hasContainers);
    if (noStart) {
      out.println("start the node within " + Durations.exact(wait));
      return 0;
    }
    Properties next = awaitSuccessor(old, unit, out);
    out.println("the node is ready, and runs " + next.getProperty("version"));
    return 0;
  }

  static Map<String, String> request(
      String launcher, Duration wait, boolean force, boolean noStart) {
    return Map.of(
        "action", "restart",
        "wait", wait.toString(),
        "force", Boolean.toString(force),
        "noStart", Boolean.toString(noStart),
        "launcher", launcher,
        "level", Integer.toString(FeatureLevel.LATEST));
  }

  private Duration statusTimeout() {
    return wait.compareTo(STATUS_TIMEOUT) < 0 ? wait : STATUS_TIMEOUT;
  }

  private void awaitEnd(Properties old, boolean hasContainers) throws InterruptedException {
    String pid = old.getProperty("pid", "");
    Duration limit =
        hasContainers
            ? wait
            : wait.plus(TIME_TO_STOP).plusSeconds(Long.parseLong(old.getProperty("drain", "0")));
    long end = System.nanoTime() + limit.toNanos();
    while (isSame(old, status(old)) || (!hasContainers && isRunning(pid))) {
      if (System.nanoTime() - end > 0) {
        throw new UnavailableException(
            "the node's process "
                + pid
                + " has not ended within "
                + Durations.exact(limit)
                + "; see the node's log, and kill the process if it hangs");
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private Properties ask(Map<String, String> request, Duration timeout) {
    Properties response;
    try {
      response = RestartSocket.ask(node.path(), request, timeout);
    } catch (SocketTimeoutException silent) {
      throw new UnavailableException(
          silent.getMessage() + "; see the node's log, and kill the process if it hangs", silent);
    } catch (IOException unreached) {
      NodeSocket.ask(node.path(), "GET", "/_ping"); // Throws the usual error if no node runs.
      throw new UnavailableException(
          "the node does not answer at "
              + RestartSocket.beside(node.path())
              + " ("
              + unreached.getMessage()
              + "); run this command as root or as the node's user",
          unreached);
    }
    if (!response.containsKey("process")) {
      throw new SwarmException(
          "the node was not restarted: " + response.getProperty("error", "it gave no response"));
    }
    return response;
  }

  /**
   * Returns the status of the process that serves the socket, which is empty if none does. A
   * process that does not respond may still be the old one.
   */
  private Properties status(Properties old) {
    try {
      return RestartSocket.ask(node.path(), Map.of("action", "status"), statusTimeout());
    } catch (SocketTimeoutException silent) {
      return old;
    } catch (IOException absent) {
      return new Properties();
    }
  }

  private static boolean isSame(Properties one, Properties other) {
    return Objects.equals(one.getProperty("process"), other.getProperty("process"));
  }

  private Properties awaitSuccessor(Properties old, @Nullable SystemdUnit unit, PrintWriter out)
      throws InterruptedException {
    long end = System.nanoTime() + wait.toNanos();
    String successor = old.getProperty("successor", "");
    boolean wasMember = Boolean.parseBoolean(old.getProperty("member"));
    boolean announced = false;
    while (true) {
      Properties now = status(old);
      boolean answers = !now.isEmpty() && !isSame(old, now);
      String troubles = now.getProperty("troubles", "");
      if (answers && (troubles.isEmpty() || !wasMember)) {
        return now;
      } else if (answers && !announced) {
        announced = true;
        out.println("the new process has started, and is not ready yet: " + troubles);
        out.flush();
      }
      if (!answers && !successor.isEmpty() && !isRunning(successor)) {
        throw failure(old, "the new process has ended during its start", false);
      } else if (!answers && unit != null && unit.hasFailedToStart()) {
        throw failure(
            old, "the new process of " + unit.name() + " has ended during its start", false);
      } else if (System.nanoTime() - end > 0) {
        String within = " within " + Durations.exact(wait);
        throw answers
            ? failure(old, "the new process was not ready" + within + " (" + troubles + ")", true)
            : failure(old, "no new process has started" + within, false);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private SwarmException failure(Properties old, String what, boolean isRunning) {
    String containers =
        Boolean.parseBoolean(old.getProperty("containers"))
            ? " The node's containers keep running, but the managers replace their tasks "
                + Durations.exact(wait)
                + " after the restart began."
            : "";
    return new UnavailableException(
        what
            + "; the node's log says why."
            + containers
            + " Correct the cause, or install "
            + old.getProperty("version")
            + " again. Then "
            + (isRunning ? "run 'swarm4j restart --force'." : "start the node as usual."));
  }

  /** Checks whether a process exists and is not a zombie, which Java counts as alive. */
  private static boolean isRunning(String pid) {
    if (!pid.matches("\\d{1,18}") || ProcessHandle.of(Long.parseLong(pid)).isEmpty()) {
      return false;
    }
    return ProcessStat.of(Long.parseLong(pid)).filter(ProcessStat::hasExited).isEmpty();
  }
}
