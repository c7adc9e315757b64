package io.swarm4j.docker.internal.kernel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.Subprocess;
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
 * Runs a child process, such as {@code ip monitor}, that prints changes to the host's network
 * configuration, and notifies a listener of each change. If the process exits or prints too much,
 * it is restarted after a pause. This class is thread-safe.
 *
 * <p>The kernel kills the child process when the thread that started it exits, so the child does
 * not outlive a node that is killed.
 */
final class KernelMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelMonitor.class);

  static final Duration RESTART_DELAY = Duration.ofMinutes(1);

  /**
   * The maximum number of lines within one {@link #BURST}. Above this rate, polling is cheaper than
   * reading the monitor's output.
   */
  private static final int MAX_LINES = 2000;

  private static final Duration BURST = Duration.ofSeconds(10);

  /**
   * How long after its start the child process is assumed to be listening. Neither {@code nft} nor
   * {@code ip} reports when it has subscribed to changes.
   */
  private static final Duration STARTUP = Duration.ofSeconds(3);

  /** Matches the rule changes that the node makes to its own tables when services change. */
  static final Pattern IGNORED_RULES =
      Pattern.compile("add rule \\w+ swarm4j\\w* |delete rule \\w+ swarm4j turns_");

  /**
   * Matches the lines of monitor output that are ignored because they concern the network interface
   * of a container. Such interfaces are recognized by the veth names that Docker generates.
   */
  static final Pattern IGNORED_ROUTES = Pattern.compile(".*\\bveth[0-9a-f]{7}\\b");

  /** Matches a new IPsec state or policy. Other changes begin with a verb, such as "Deleted". */
  private static final Pattern ADDED_IPSEC = Pattern.compile("src ");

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
   * Creates a monitor, which runs nothing until {@link #start} is called.
   *
   * @param ignored matches the beginning of output lines that do not count as changes
   * @param loop the loop that runs the monitor's timers
   */
  KernelMonitor(List<String> command, Pattern ignored, Time time, String thread, Loop loop) {
    this.command = command;
    this.ignored = ignored;
    this.time = time;
    this.thread = thread;
    this.loop = loop;
  }

  /**
   * Returns a monitor for nftables rules, which include iptables rules unless iptables uses its
   * legacy backend.
   *
   * <p>Only rules are monitored, because a monitor for all objects crashes in nftables 1.0.6 when a
   * table is deleted. The deletion of a table is still noticed through its rules.
   */
  static KernelMonitor ofRules(NetworkNamespace host, Time time, String name, Loop loop) {
    List<String> command = in(host, "nft monitor rules");
    return new KernelMonitor(command, IGNORED_RULES, time, name + "-nft", loop);
  }

  /**
   * Returns a monitor for the host's links, addresses, routes and routing rules. Links are included
   * because the kernel removes the IPv4 routes of a link that goes down without a route
   * notification.
   */
  static KernelMonitor ofRoutes(NetworkNamespace host, Time time, String name, Loop loop) {
    List<String> command = in(host, "ip -o monitor link address route rule");
    return new KernelMonitor(command, IGNORED_ROUTES, time, name + "-ip", loop);
  }

  /** Returns a monitor for the removal of IPsec states and policies. It prints no keys. */
  static KernelMonitor ofIpsec(NetworkNamespace host, Time time, String name, Loop loop) {
    List<String> command = in(host, "ip -o xfrm monitor nokeys SA policy");
    return new KernelMonitor(command, ADDED_IPSEC, time, name + "-ipsec", loop);
  }

  private static List<String> in(NetworkNamespace host, String program) {
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL", "--"));
    if (!host.equals(NetworkNamespace.OWN)) {
      command.addAll(List.of("nsenter", "--net=" + host.path(), "--"));
    }
    command.addAll(List.of(program.split(" ", -1)));
    return command;
  }

  /**
   * Starts the child process. {@code onChange} runs on an arbitrary thread after each change, and
   * also when the child process has stopped.
   */
  void start(Runnable onChange) {
    changed = onChange;
    launch();
  }

  /** Returns whether the child process is running and will report all further changes. */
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
    Process child = Subprocess.spawn(builder);
    process = child;
    loop.schedule(STARTUP, () -> started(child));
    return child;
  }

  private synchronized void started(Process child) {
    listening |= child.equals(process);
  }

  /**
   * Reads the output of a monitoring process such as {@code ip monitor}, and notifies the listener
   * of the reported changes. Returns when the output ends or exceeds the rate limit. The process
   * may print a warning that it has lost events. That needs no special handling, because the
   * warning notifies the listener like any other line.
   */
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
          LOG.debug(
              "'{}' reports too many changes, so the node polls the host for a while instead",
              text());
          return;
        }
        if (!ignored.matcher(line).lookingAt()) {
          changed.run();
        }
        last = line;
      }
      report(last.isEmpty() ? "the command exited" : "the command exited after printing: " + last);
    }
  }

  private synchronized void report(String why) {
    if (!closed && !warned) {
      warned = true;
      LOG.info(
          "the node polls the host for network changes because '{}' is not running: {}",
          text(),
          why);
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
