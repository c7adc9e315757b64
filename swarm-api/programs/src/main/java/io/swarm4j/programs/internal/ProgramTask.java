package io.swarm4j.programs.internal;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.internal.runtime.ProgramSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.process.internal.TaskExtension;
import io.swarm4j.programs.internal.agent.Premain;
import io.swarm4j.programs.internal.agent.Settings;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program as one task of the process runtime, and explains why the program has failed or
 * does not listen.
 *
 * <p>An instance owns the task's path mapping ({@link TaskPaths}), its view of the network ({@link
 * TaskNetwork}), the server for its Java agent, and the last lines of its output. The process
 * runtime calls it from several threads, mostly from its worker threads.
 *
 * <p>A Java program is started with an agent that redirects its sockets and name lookups, so it
 * runs unchanged. Any other program must be configured to listen on the task's address, and its
 * task fails if it binds the wildcard address instead.
 */
final class ProgramTask implements TaskExtension {
  private static final Pattern NEWER_JAVA =
      Pattern.compile("class file version (\\d+)\\.\\d+\\), this version .* up to (\\d+)\\.");

  /** The difference between a class file's major version and the corresponding Java version. */
  static final int CLASS_FILE_OFFSET = 44;

  private static final String LISTEN_ADDRESS_ADVICE =
      "configure the program to listen on ${address} and ${port}, since tasks share this machine";

  private static final String DAEMON =
      "the program has gone into the background, but a task ends with its first process: keep it in"
          + " the foreground";

  /**
   * How long to wait for the program to listen on its declared ports before its latest output is
   * shown in the task's status. The wait doubles each time that the status is updated with new
   * output.
   */
  private static final Duration INITIAL_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The time within which a program's exit counts as a failure, even with exit code 0. This applies
   * only if the program has no ports and its service always restarts it.
   */
  private static final Duration MIN_RUN_TIME = Duration.ofSeconds(10);

  private final TaskContext context;
  private final ProgramHost host;
  private final Time time;
  private final Invocation invocation;
  private final Path folder;
  private final List<String> dataFolders;
  private final Map<String, String> variables;
  private final ImageCommands commands;
  private final Path temporary;
  private final List<String> jvmOptions;

  /**
   * The strings that {@code expand} must leave unchanged, because they refer to files of the host.
   * These are the host's {@code PATH} and the paths of the image's executables. Other paths below
   * the target of a mount are translated to the mount's real location.
   */
  private final Set<String> hostPaths = new HashSet<>();

  private final TaskNetwork network;

  /**
   * The server for the Java agent, or null if neither the program nor any command of its image runs
   * on Java.
   */
  private final @Nullable AgentServer agent;

  /** The beginning of each error message if a stand-in differs from its image, or else empty. */
  private final String difference;

  private final boolean serves;
  private final Redactor redactor;
  private final LastLines lastLines = new LastLines();
  private volatile Consumer<Reason> progress = _ -> {};
  private volatile SlotDisks.@Nullable Disk disk;
  private volatile @Nullable ProgramFiles files;
  private volatile @Nullable TaskPaths paths;
  private volatile boolean evicted;
  private volatile boolean losesDisk;
  private volatile @Nullable Process leader;
  private volatile @Nullable String killReason;
  private volatile boolean listened;
  private volatile Instant start = Instant.MIN;
  private Instant nextReport = Instant.MAX;
  private Duration reportInterval = INITIAL_TIMEOUT;
  private String reported = "";

  /**
   * Prepares a task in the given folder. Blocks on file I/O.
   *
   * @throws TaskFailure if the program is not installed or cannot be run
   */
  ProgramTask(TaskContext context, ProgramSpec registered, Path folder, ProgramHost host)
      throws IOException {
    ProgramSpec image = adapted(registered, context);
    if (image.missing() != null) {
      String name = context.service().task().container().image();
      throw new TaskFailure(new Reason.Image(name, image.missing()), image.missing());
    }
    this.difference = registered.difference() == null ? "" : registered.difference() + "; ";
    this.context = context;
    this.host = host;
    this.time = host.time();
    this.invocation = Invocation.of(image, context.service());
    this.redactor = redactor(context, invocation.program());
    this.folder = folder;
    this.dataFolders =
        Stream.concat(image.dataFolders().stream(), invocation.program().dataFolders().stream())
            .distinct()
            .toList();
    this.variables = new HashMap<>(image.env());
    variables.putAll(invocation.program().env());
    variables.keySet().removeAll(context.service().task().container().hiddenEnv());
    this.commands = new ImageCommands(image.commands(), folder);
    this.temporary = host.shortPaths().of(Folders.createPrivate(folder.resolve("tmp")));
    try {
      this.jvmOptions =
          invocation.isJava()
              ? JavaCommand.prepare(invocation.program(), folder, temporary)
              : List.of();
    } catch (IOException | RuntimeException unfit) {
      host.shortPaths().release(temporary);
      throw unfit;
    }
    hostPaths.add(System.getenv("PATH"));
    Stream.concat(Stream.of(image), image.commands().values().stream())
        .flatMap(
            program -> Stream.of(program.words().getFirst(), JavaCommand.words(program).getFirst()))
        .filter(word -> word.startsWith("/") && Files.exists(Path.of(word)))
        .forEach(hostPaths::add);
    this.network = new TaskNetwork(context, invocation.program().externalNames(), host.peers());
    this.agent = invocation.isJava() || commands.hasJava() ? new AgentServer(network, time) : null;
    // Ports that the image declares suggest that the task is a server. Ignore them for a Compose
    // service that is not always restarted, because it may be a client that merely uses a server's
    // image.
    boolean declared =
        !invocation.program().ports().isEmpty()
            && !(ComposeProject.includes(context.service()) && !restartsAlways());
    this.serves =
        !context.service().mode().isJob()
            && (declared
                || !context.service().task().container().exposedPorts().isEmpty()
                || !context.service().endpoint().ports().isEmpty());
  }

  private static ProgramSpec adapted(ProgramSpec image, TaskContext context) {
    try {
      return image.adaptedTo(context.env());
    } catch (RuntimeException refused) {
      throw failure("the program cannot be adapted to the service's variables: " + refused);
    }
  }

  private static Redactor redactor(TaskContext context, ProgramSpec program) {
    List<String> words = new ArrayList<>(program.words().subList(1, program.words().size()));
    words.addAll(program.args());
    Redactor redactor =
        Redactor.ofImage(context.service())
            .hideArguments("program.args", words)
            .hideArguments("program.jvmOptions", program.jvmOptions());
    new TreeMap<>(program.env())
        .forEach((name, value) -> redactor.hideValue("program.env." + name, value));
    return redactor;
  }

  @Override
  public String redact(String output) {
    return redactor.redact(output);
  }

  private boolean restartsAlways() {
    return context.service().task().effectiveRestart().condition()
        == RestartPolicy.RestartCondition.ANY;
  }

  static TaskFailure failure(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }

  @Override
  public boolean hasOwnNetwork() {
    return invocation.isJava();
  }

  @Override
  public List<String> words(List<String> usual) {
    return invocation.words();
  }

  @Override
  public List<Integer> ports(List<Integer> ofImage) {
    return invocation.program().ports();
  }

  @Override
  public Path workingDir(String path) {
    return paths().workingDir(path);
  }

  @Override
  public Map<String, Path> folders() {
    TaskPaths known = paths;
    return known == null ? Map.of() : known.folders();
  }

  private TaskPaths paths() {
    return Objects.requireNonNull(paths, "the task has not started");
  }

  @Override
  public void starting() throws IOException {
    SlotDisks.Disk claimed =
        host.disks().claim(context, folder, !dataFolders.isEmpty(), this::evict);
    disk = claimed;
    ProgramFiles own = new ProgramFiles(context, folder, claimed, host);
    files = own;
    paths = new TaskPaths(context, own);
    if (context.names() instanceof Relays relays) {
      relays.hasDisk(context.task().id(), erase -> losesDisk = erase);
    }
  }

  private synchronized void evict() {
    evicted = true;
    killReason = "the task was killed, because its successor needs its data";
    Process process = leader;
    if (process != null) {
      process.destroyForcibly();
    }
  }

  @Override
  public Path plainPath(Path file) throws IOException {
    return Objects.requireNonNull(files).plain(file, String.valueOf(file.getFileName()));
  }

  /**
   * Returns whether this task runs a server that never opens connections itself.
   *
   * <p>The image of such a server can also run client tools. If the task's first argument is a
   * command rather than an option, the task may be running such a tool. It then counts as a server
   * only once it has listened on a port.
   */
  @Override
  public boolean isServerOnly() {
    List<String> args = invocation.args();
    return invocation.program().serverOnly()
        && (listened || args.isEmpty() || args.getFirst().startsWith("-"));
  }

  @Override
  public void prepare(Map<String, String> env) {
    try {
      paths().prepare(env, commands.places(), dataFolders);
      List<Path> served = new ArrayList<>();
      for (String path : invocation.program().dataFolders()) {
        served.add(paths().real(path));
      }
      Objects.requireNonNull(disk).serves(served);
      if (!commands.commands().isEmpty()) {
        String searchPath = env.getOrDefault("PATH", "");
        commands.write(temporary, searchPath, text -> expand(text, withPort(env)));
        env.put("PATH", commands.bin() + ":" + searchPath);
      }
      variables.forEach(
          (name, value) -> env.computeIfAbsent(name, _ -> expand(value, withPort(env))));
    } catch (IOException failure) {
      throw failure("the files of the task cannot be prepared: " + failure);
    }
    env.putIfAbsent("TMPDIR", temporary.toString());
    if (agent != null) {
      try {
        env.put(Settings.VARIABLE, agent.open());
      } catch (IOException failure) {
        throw failure(
            "a port for the Java agent cannot be opened on 127.0.0.1: " + failure.getMessage());
      }
    }
    if (invocation.isJava()) {
      env.replace("HOSTNAME", context.hostname(), network.hostName());
    }
    network.open(invocation.isJava());
  }

  /**
   * Returns a copy of the environment variables, with {@code PORT} set to an empty string if it is
   * absent. This lets the image's commands refer to the port even if the task has none.
   */
  private static Map<String, String> withPort(Map<String, String> env) {
    Map<String, String> all = new HashMap<>(env);
    all.putIfAbsent("PORT", "");
    return all;
  }

  @Override
  public String expand(String text, Map<String, String> env) {
    String own =
        ComposeProject.includes(context.service()) ? DeveloperTools.onOwnAddress(text) : text;
    return hostPaths.contains(text) ? text : paths().expand(own, env);
  }

  @Override
  public List<String> command(List<String> words) {
    List<String> all = new ArrayList<>(words);
    if (invocation.isJava()) {
      all.addAll(1, DeveloperTools.options(context));
    }
    all.addAll(1, jvmOptions);
    return all;
  }

  @Override
  public synchronized void started(Process started, String limit) {
    host.guard().add(started.pid(), limit);
    leader = started;
    start = time.now();
    nextReport = start.plus(reportInterval);
    if (evicted) {
      evict();
    }
  }

  @Override
  public OutputStream output(OutputStream log) {
    return lastLines.tee(log);
  }

  @Override
  public boolean listensOn(int port, InetSocketAddress place, BooleanSupplier accepted) {
    // Ignores the port until a Java program has reported binding it. If task ports are mapped to
    // free ports of the machine, an unrelated socket may be listening on the mapped port until
    // then.
    boolean unbound = invocation.isJava() && network.isMapped() && !network.ports().contains(port);
    boolean open = !unbound && accepted.getAsBoolean() && !isOnAllAddresses(place);
    listened |= open;
    if (!open) {
      report();
    }
    return open;
  }

  /**
   * Returns whether any socket listens on the wildcard address at the port of {@code place}. Always
   * returns false if {@code place} is on 127.0.0.1.
   *
   * <p>As a side effect, this method kills the task if the socket is the task's own. Such a socket
   * blocks the port for all other tasks and services on this machine.
   */
  private boolean isOnAllAddresses(InetSocketAddress place) {
    Process process = leader;
    if (process == null || place.getAddress().getHostAddress().equals("127.0.0.1")) {
      return false;
    }
    WildcardListeners listeners = WildcardListeners.on(place.getPort());
    if (!listeners.sockets().isEmpty() && listeners.belongTo(process)) {
      killReason =
          "the program listens on port "
              + place.getPort()
              + " of the wildcard address"
              + (!invocation.isJava() ? "" : " with native code, which the Java agent does not see")
              + ": "
              + LISTEN_ADDRESS_ADVICE;
      process.destroyForcibly();
    }
    return !listeners.sockets().isEmpty();
  }

  private synchronized void report() {
    if (time.now().isBefore(nextReport)) {
      return;
    }
    nextReport = time.now().plus(reportInterval);
    List<Integer> others = network.ports();
    String text =
        difference
            + (others.isEmpty() ? "" : "the program has opened the ports " + others + ", and ")
            + redact("" + lastLines);
    // Report only changes, because each report is a write to the cluster state.
    if (!text.equals(reported)) {
      reported = text;
      reportInterval = reportInterval.multipliedBy(2);
      progress.accept(new Reason.AwaitingHealth(text));
    }
  }

  @Override
  public void onPort(Consumer<Integer> listener) {
    network.onPort(listener);
  }

  @Override
  public void onProgress(Consumer<Reason> listener) {
    progress = listener;
  }

  @Override
  public Exit explain(Exit exit, boolean abandoned) {
    boolean early = serves && !listened && network.ports().isEmpty();
    boolean job = context.service().mode().isJob();
    boolean soon = time.now().isBefore(start.plus(MIN_RUN_TIME));
    boolean atOnce = !serves && !job && restartsAlways() && soon;
    boolean daemon =
        abandoned
            && exit.code() == 0
            && !job
            && (early
                || atOnce
                || (soon && (serves || ComposeProject.includes(context.service()))));
    if (exit.outOfMemory() || (exit.code() == 0 && !early && !atOnce && !daemon)) {
      return exit;
    }
    String lines = lastLines.toString();
    String known = daemon ? DAEMON : cause(lines, early);
    String cause =
        known.isEmpty() && exit.code() == 0
            ? "the program exited right after it started, although it is meant to keep running"
            : known;
    String text = difference + (cause.isEmpty() ? "" : cause + "; ") + redact(lines);
    return exit.code() == 0
        ? new Exit(0, false, text, new Reason.StartFailed(cause), null)
        : new Exit(exit.code(), false, text);
  }

  private String cause(String lines, boolean early) {
    String known = killReason;
    boolean inUse =
        early && lines.toLowerCase(Locale.ROOT).matches("(?s).*(already in use|eaddrinuse).*");
    Integer taken = early ? portOfOtherProgram() : null;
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
      return "the program cannot run, because the Java agent could not attach";
    } else if (invocation.isJava() && lines.contains("Could not find or load main class")) {
      return "the program's main class is not on its class path: correct the name, or build it";
    } else if (taken != null) {
      return "the program's port is taken, because another program on this machine, such as an"
          + " installed server, listens on port "
          + taken
          + " of all addresses: stop the other program, or make it listen on 127.0.0.1 only";
    } else if (inUse) {
      return !invocation.isJava()
          ? "the program's port is taken, which happens if the program binds the wildcard address: "
              + LISTEN_ADDRESS_ADVICE
          : "the program's port is taken: stop the other program on this machine that listens on"
              + " the port";
    }
    return early ? "the program exited before it listened on a declared port" : "";
  }

  /**
   * Returns a port of the task, which has exited, on which another process listens at the wildcard
   * address. Returns null if there is none, or if the task's ports are mapped to free ones.
   */
  private @Nullable Integer portOfOtherProgram() {
    return network.isMapped()
        ? null
        : Stream.of(
                invocation.program().ports().stream(),
                context.service().task().container().exposedPorts().stream(),
                context.service().endpoint().ports().stream().map(PortSpec::target))
            .flatMap(ports -> ports)
            .filter(port -> !WildcardListeners.on(port).sockets().isEmpty())
            .findFirst()
            .orElse(null);
  }

  @Override
  public void close() {
    Process process = leader;
    if (process != null) {
      host.guard().remove(process.pid());
    }
    if (agent != null) {
      agent.close();
    }
    network.close();
    host.shortPaths().release(temporary);
    ProgramFiles own = files;
    SlotDisks.Disk claimed = disk;
    if (own != null) {
      own.close(losesDisk);
    } else if (claimed != null) {
      claimed.release();
    }
  }
}
