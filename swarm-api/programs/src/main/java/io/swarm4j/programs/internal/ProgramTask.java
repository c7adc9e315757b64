package io.swarm4j.programs.internal;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.internal.ProgramSpec;
import io.swarm4j.internal.ProgramSpec.Kind;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.process.internal.TaskExtension;
import io.swarm4j.programs.internal.agent.Premain;
import io.swarm4j.programs.internal.agent.Settings;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A task that runs a program: starts Java with the agent, and says why a program has failed. */
final class ProgramTask implements TaskExtension {
  private static final Pattern NEWER_JAVA =
      Pattern.compile("class file version (\\d+)\\.\\d+\\), this version .* up to (\\d+)\\.");

  /** A class file's version less this is that of its Java. */
  private static final int CLASS_FILE_OFFSET = 44;

  private static final String TELL_ADDRESS =
      "have it listen on ${address} and ${port}, since tasks share this machine";

  /** How long a port stays closed before the task's status says more; then twice as long. */
  private static final Duration FIRST_PATIENCE = Duration.ofSeconds(1);

  /** A program without ports that is meant to keep running has failed if it ends sooner. */
  private static final Duration AT_ONCE = Duration.ofSeconds(10);

  private final TaskContext context;
  private final Time time;
  private final Guard guard;
  private final TaskPaths paths;
  private final List<String> jvmOptions;
  private final @Nullable AgentServer agent;
  private final boolean serves;
  private final LastLines lastLines = new LastLines();
  private volatile Consumer<Reason> progress = reason -> {};
  private volatile @Nullable Process leader;
  private volatile @Nullable String verdict;
  private volatile boolean listened;
  private volatile Instant start = Instant.MIN;
  private Instant nextReport = Instant.MAX;
  private Duration patience = FIRST_PATIENCE;
  private String reported = "";

  private ProgramTask(
      TaskContext context,
      ProgramSpec program,
      Time time,
      Guard guard,
      List<String> jvmOptions,
      @Nullable AgentServer agent) {
    this.context = context;
    this.time = time;
    this.guard = guard;
    this.paths = new TaskPaths(context);
    this.jvmOptions = jvmOptions;
    this.agent = agent;
    this.serves =
        !context.service().mode().isJob()
            && !(program.ports().isEmpty()
                && context.service().task().container().exposedPorts().isEmpty()
                && context.service().endpoint().ports().isEmpty());
  }

  /**
   * Prepares a task. One whose service replaces the image's command runs that without the agent.
   *
   * @param peers the Java programs of the swarm in this JVM, by address
   */
  static ProgramTask prepare(
      TaskContext context,
      ProgramSpec program,
      Path folder,
      Time time,
      Guard guard,
      Map<Ip, TaskNetwork> peers)
      throws IOException {
    if (program.kind() == Kind.COMMAND
        || !context.service().task().container().command().isEmpty()) {
      return new ProgramTask(context, program, time, guard, List.of(), null);
    }
    List<String> options = JavaCommand.prepare(program, folder);
    TaskNetwork network = new TaskNetwork(context, program.externalNames(), peers);
    return new ProgramTask(context, program, time, guard, options, new AgentServer(network, time));
  }

  static TaskFailure failure(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }

  @Override
  public boolean hasOwnNetwork() {
    return agent != null;
  }

  @Override
  public String expand(String text, Map<String, String> env) {
    return paths.expand(text, env);
  }

  @Override
  public List<String> command(List<String> words, Map<String, String> env) {
    if (agent == null) {
      return words;
    }
    try {
      env.put(Settings.VARIABLE, agent.open());
    } catch (IOException failure) {
      throw failure("the Java agent needs a port of 127.0.0.1: " + failure.getMessage());
    }
    env.replace("HOSTNAME", context.hostname(), agent.network().hostName());
    List<String> all = new ArrayList<>(words);
    all.addAll(1, jvmOptions);
    return all;
  }

  @Override
  public synchronized void started(Process started) {
    guard.add(started.pid());
    leader = started;
    start = time.now();
    nextReport = start.plus(patience);
  }

  @Override
  public OutputStream output(OutputStream log) {
    return lastLines.tee(log);
  }

  @Override
  public boolean listensOn(int port, InetSocketAddress place, BooleanSupplier accepted) {
    boolean open = accepted.getAsBoolean() && !isOnAllAddresses(place);
    listened |= open;
    if (!open) {
      report();
    }
    return open;
  }

  /** Ends a task that has taken a port of every task and service of the machine. */
  private boolean isOnAllAddresses(InetSocketAddress place) {
    Process process = leader;
    if (process == null || place.getAddress().getHostAddress().equals("127.0.0.1")) {
      return false;
    }
    WildcardListeners listeners = WildcardListeners.on(place.getPort());
    if (!listeners.sockets().isEmpty() && listeners.areOf(process)) {
      verdict =
          "the program listens on port "
              + place.getPort()
              + " of the wildcard address"
              + (agent == null ? "" : " with native code, which the Java agent does not see")
              + ": "
              + TELL_ADDRESS;
      process.destroyForcibly();
    }
    return !listeners.sockets().isEmpty();
  }

  private synchronized void report() {
    if (time.now().isBefore(nextReport)) {
      return;
    }
    nextReport = time.now().plus(patience);
    List<Integer> others = agent == null ? List.of() : agent.network().ports();
    String text = (others.isEmpty() ? "" : "it has opened " + others + ", and ") + lastLines;
    if (!text.equals(reported)) { // each report is a write to the swarm's state
      reported = text;
      patience = patience.multipliedBy(2);
      progress.accept(new Reason.AwaitingHealth(text));
    }
  }

  @Override
  public void onPort(Consumer<Integer> listener) {
    if (agent != null) {
      agent.network().onPort(listener);
    }
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    progress = listener;
  }

  @Override
  public Exit explain(Exit exit) {
    boolean early = serves && !listened && (agent == null || agent.network().ports().isEmpty());
    boolean atOnce =
        !serves
            && !context.service().mode().isJob()
            && context.service().task().effectiveRestart().condition()
                == RestartPolicy.RestartCondition.ANY
            && time.now().isBefore(start.plus(AT_ONCE));
    if (exit.outOfMemory() || (exit.code() == 0 && !early && !atOnce)) {
      return exit;
    }
    String lines = lastLines.toString();
    String known = cause(lines, early);
    String cause = known.isEmpty() && exit.code() == 0 ? "the program has ended at once" : known;
    String text = (cause.isEmpty() ? "" : cause + "; ") + lines;
    return exit.code() == 0
        ? new Exit(0, false, text, new Reason.StartFailed(cause))
        : new Exit(exit.code(), false, text);
  }

  private String cause(String lines, boolean early) {
    String known = verdict;
    Matcher newer = NEWER_JAVA.matcher(lines);
    if (known != null) {
      return known;
    } else if (newer.find()) {
      return "the program needs Java "
          + (Integer.parseInt(newer.group(1)) - CLASS_FILE_OFFSET)
          + ", but runs on Java "
          + (Integer.parseInt(newer.group(2)) - CLASS_FILE_OFFSET)
          + ": name a newer JDK with Program.withJavaHome";
    } else if (lines.contains(Premain.FAILURE)) {
      return "the program does not run without the Java agent";
    } else if (agent != null && lines.contains("Could not find or load main class")) {
      return "the program's main class is not on its class path: correct the name, or build it";
    } else if (early
        && lines.toLowerCase(Locale.ROOT).matches("(?s).*(already in use|eaddrinuse).*")) {
      return agent == null
          ? "the program's port is taken, as it is for a program that binds the wildcard address: "
              + TELL_ADDRESS
          : "the program's port is taken: end the program of this machine that listens on it";
    }
    return early ? "the program has ended before it listened" : "";
  }

  @Override
  public void close() {
    Process process = leader;
    if (process != null) {
      guard.remove(process.pid());
    }
    if (agent != null) {
      agent.close();
    }
  }
}
