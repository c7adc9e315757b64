package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.network.dataplane.kernel.NetworkNamespace;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A child process that prints the changes of a host's kernel. If it ends, or prints more than is
 * worth reading, it is started again after a pause. Thread-safe.
 *
 * <p>The kernel kills the child when the thread that started it ends, so it does not outlive a node
 * that is killed.
 */
final class KernelMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelMonitor.class);

  static final Duration RESTART_DELAY = Duration.ofMinutes(1);

  /** More lines than this in a {@link #BURST} cost more than polling does. */
  private static final int MAX_LINES = 2000;

  private static final Duration BURST = Duration.ofSeconds(10);

  /** Neither program says when it has subscribed. */
  private static final Duration STARTUP = Duration.ofSeconds(3);

  /** What the node itself does to its tables as services change. */
  static final Pattern IGNORED_RULES =
      Pattern.compile("add rule \\w+ swarm4j\\w* |delete rule \\w+ swarm4j turns_");

  /** What concerns the interface of a container, by the names that Docker gives them. */
  static final Pattern IGNORED_ROUTES = Pattern.compile(".*\\bveth[0-9a-f]{7}\\b");

  private final List<String> command;
  private final Pattern ignored;
  private final Time time;
  private final String thread;
  private final Loop loop;
  private volatile Runnable changed = () -> {};
  private @Nullable Process process;
  private boolean listening;
  private boolean warned;
  private boolean closed;

  /**
   * Runs nothing before {@link #start}.
   *
   * @param ignored how the lines begin that are of no importance
   * @param loop for its timers
   */
  KernelMonitor(List<String> command, Pattern ignored, Time time, String thread, Loop loop) {
    this.command = command;
    this.ignored = ignored;
    this.time = time;
    this.thread = thread;
    this.loop = loop;
  }

  /**
   * Of nftables, and so of iptables unless that has the legacy back end. A table that goes is told
   * by its rules; a monitor of everything crashes at that in nftables 1.0.6.
   */
  static KernelMonitor ofRules(NetworkNamespace host, Time time, String name, Loop loop) {
    List<String> command = in(host, "nft monitor rules");
    return new KernelMonitor(command, IGNORED_RULES, time, name + "-nft", loop);
  }

  /** With links, because a link that goes down takes its routes of IPv4 along without notice. */
  static KernelMonitor ofRoutes(NetworkNamespace host, Time time, String name, Loop loop) {
    List<String> command = in(host, "ip -o monitor link address route rule");
    return new KernelMonitor(command, IGNORED_ROUTES, time, name + "-ip", loop);
  }

  private static List<String> in(NetworkNamespace host, String program) {
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", "--"));
    if (!host.equals(NetworkNamespace.OWN)) {
      command.addAll(List.of("nsenter", "--net=" + host.path(), "--"));
    }
    command.addAll(List.of(program.split(" ", -1)));
    return command;
  }

  /** Runs {@code onChange} on any thread after each change, and when the listening has ended. */
  void start(Runnable onChange) {
    changed = onChange;
    launch();
  }

  /** Whether each change from now on will be told. */
  synchronized boolean isListening() {
    return listening;
  }

  private void launch() {
    time.newThreads(thread).newThread(this::run).start();
  }

  private void run() {
    try {
      Process child = spawn();
      if (child != null) {
        read(child);
      }
    } catch (IOException failed) {
      report(String.valueOf(failed.getMessage()));
    } finally {
      end();
      changed.run();
      loop.schedule(RESTART_DELAY, this::launch);
    }
  }

  private synchronized @Nullable Process spawn() throws IOException {
    if (closed) {
      return null;
    }
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C");
    Process child = builder.start();
    process = child;
    loop.schedule(STARTUP, () -> started(child));
    return child;
  }

  private synchronized void started(Process child) {
    listening |= child.equals(process);
  }

  /** A complaint about lost events is a line like any other. */
  private void read(Process child) throws IOException {
    try (BufferedReader lines = child.inputReader(ISO_8859_1)) {
      MonotonicTime since = MonotonicTime.now(loop);
      int count = 0;
      String last = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        MonotonicTime now = MonotonicTime.now(loop);
        if (now.isAfter(since.plus(BURST))) {
          since = now;
          count = 0;
        }
        if (++count > MAX_LINES) {
          LOG.debug("'{}' tells of too many changes; polling for a while", text());
          return;
        }
        if (!ignored.matcher(line).lookingAt()) {
          changed.run();
        }
        last = line;
      }
      report(last.isEmpty() ? "it has ended" : "it has ended after: " + last);
    }
  }

  private synchronized void report(String why) {
    if (!closed && !warned) {
      warned = true;
      LOG.info("the host is polled for changes while '{}' does not run: {}", text(), why);
    }
  }

  private String text() {
    return String.join(" ", command);
  }

  private synchronized void end() {
    if (process != null) {
      process.toHandle().destroyForcibly();
    }
    process = null;
    listening = false;
  }

  @Override
  public synchronized void close() {
    closed = true;
    end();
  }
}
