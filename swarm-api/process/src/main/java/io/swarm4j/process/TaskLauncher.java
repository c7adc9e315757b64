package io.swarm4j.process;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Reason;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.process.ProcFs.MarkedProcess;
import io.swarm4j.process.internal.TaskExtension;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the processes of one task: its main process, and auxiliary commands such as health checks
 * and {@code exec}.
 *
 * <p>An instance holds the task's environment variables, working directory and control groups, so
 * that all of these processes share them. A process has no file system or network of its own, so
 * container paths and host names in arguments and variables are rewritten to their equivalents on
 * this machine. Paths and names that are built into the program cannot be rewritten.
 *
 * <p>The methods block, and run on the runtime's worker threads. The environment does not change
 * after construction.
 */
final class TaskLauncher {
  private static final Path NULL_DEVICE = Path.of("/dev/null");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(address|port|SWARM_\\w+)}");

  private final TaskContext context;
  private final ProcessImages.Entry image;
  private final TaskFolder folder;
  private final Optional<TaskCgroup> cgroup;
  private final CommandPrefix freshStart;
  private final String mark;
  private final TaskExtension extension;
  private final KnownPorts ports;
  private final Map<String, String> env;
  private final MountedTexts ownTexts;
  private final MountedTexts auxiliaryTexts;

  /**
   * The values of placeholders such as {@code ${port}}, by name. Placeholders are expanded in the
   * task's arguments and environment variables.
   */
  private final Map<String, String> placeholders = new LinkedHashMap<>();

  @SuppressWarnings("ReferenceEquality")
  TaskLauncher(
      TaskContext context,
      ProcessImages.Entry image,
      TaskFolder folder,
      Optional<TaskCgroup> cgroup,
      CommandPrefix freshStart,
      String mark,
      TaskExtension extension) {
    this.context = context;
    this.image = image;
    this.folder = folder;
    this.cgroup = cgroup;
    this.freshStart = freshStart;
    this.mark = mark;
    this.ports = new KnownPorts(context, image, extension != TaskExtension.NONE);
    this.extension = extension;
    this.env = environment();
    this.ownTexts = mountedTexts(false);
    this.auxiliaryTexts = mountedTexts(true);
  }

  private ContainerSpec spec() {
    return context.service().task().container();
  }

  @SuppressWarnings("ReferenceEquality")
  private Map<String, String> environment() {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("PATH", Executables.PATH);
    all.put("HOME", workingDir().toString());
    all.put("HOSTNAME", context.hostname());
    all.putAll(image.env());
    all.keySet().removeAll(spec().hiddenEnv());
    all.putAll(context.env());
    String given = all.get("PORT");
    boolean asked = given != null && given.contains("${port}");
    String port = ports.toListenOn(asked ? null : given, extension.hasOwnNetwork());
    // Does not add the PORT variable for a Java program from a Compose file, unless the service or
    // image sets it. Without the variable, such a program can choose its own default port.
    boolean unasked =
        given == null && extension.hasOwnNetwork() && ComposeProject.includes(context.service());
    if (port != null && !asked && !unasked) {
      all.put("PORT", port);
    }
    List<String> addresses =
        TaskAddresses.of(context).stream().map(InetAddress::getHostAddress).toList();
    if (extension != TaskExtension.NONE) {
      ports
          .toListenOn(extension.hasOwnNetwork())
          .forEach((declared, actual) -> all.put("SWARM_PORT_" + declared, "" + actual));
    }
    all.put("SWARM_TASK_ADDRESS", addresses.getFirst());
    all.put("SWARM_TASK_ADDRESSES", String.join(" ", addresses));
    all.put("SWARM_TASK_ID", context.task().id().toString());
    all.put("SWARM_TASK_NAME", context.name());
    all.put("SWARM_TASK_SLOT", context.task().slot().toString());
    all.put("SWARM_NODE_ADDRESS", context.nodeAddress());
    all.put("SWARM_SECRETS_DIR", folder.secrets().toString());
    all.put("SWARM_CONFIGS_DIR", folder.configs().toString());
    all.put("SWARM_VOLUMES_DIR", folder.volumes().toString());
    all.put(MarkedProcess.VARIABLE, mark);
    extension.prepare(all);
    placeholders.putAll(all);
    placeholders.compute("PORT", (_, _) -> port);
    all.replaceAll((name, value) ->
        value.equals(context.env().getOrDefault(name, image.env().get(name))) && !isParameter(name)
            ? mapped("its variable " + name, name, value, false)
            : value);
    return all;
  }

  private boolean isParameter(String variable) {
    JobPolicy job = context.service().effectiveJob();
    return job.parameters().containsKey(variable) || job.required().contains(variable);
  }

  /**
   * Adapts a command-line argument or the value of an environment variable, so that it works in a
   * process on this machine. Container paths and placeholders are replaced with their local values.
   * Host names and ports are replaced where necessary.
   *
   * @param origin describes where {@code text} comes from in error messages, such as {@code its
   *     variable PGHOST}
   * @param before the name of the variable, or the preceding argument
   * @param text the argument or value to adapt
   * @param beside whether {@code text} belongs to an additional command of the task, such as a
   *     health check
   */
  private String mapped(String origin, String before, String text, boolean beside) {
    String local = withSecrets(text);
    boolean translated = beside || !extension.hasOwnNetwork();
    return extension.expand(
        translated ? ports.translate(origin, before, local, beside) : local, placeholders);
  }

  @SuppressWarnings("ReferenceEquality")
  private List<String> mapped(List<String> words, boolean beside) {
    boolean copies =
        extension != TaskExtension.NONE
            && ComposeProject.includes(context.service())
            && (beside || !extension.hasOwnNetwork());
    MountedTexts texts = beside ? auxiliaryTexts : ownTexts;
    return IntStream.range(0, words.size())
        .mapToObj(i ->
            mapped(origin(words, i, beside), i == 0 ? "" : words.get(i - 1), words.get(i), beside))
        .map(word -> copies ? texts.withCopies(word) : word)
        .toList();
  }

  /**
   * Returns the description of a command-line argument for error messages. The description gives
   * the argument's position, because its value may be a secret.
   */
  private String origin(List<String> words, int index, boolean beside) {
    if (beside) {
      return "argument " + index + " of its health check";
    }
    int inCommand = spec().args().size() - (words.size() - index);
    return inCommand >= 0 ? "word " + (inCommand + 1) + " of its command" : "its entrypoint";
  }

  /**
   * Creates the object that rewrites container paths and host names in copies of the task's mounted
   * scripts and configuration files. Placeholders such as <code>${port}</code> are not expanded in
   * these files, because in a script that syntax is a shell variable.
   */
  private MountedTexts mountedTexts(boolean beside) {
    return new MountedTexts(
        spec().mounts(),
        folder,
        workingDir(),
        extension,
        text ->
            Stream.of(
                    ports
                        .translate("a mounted file", "", withSecrets(ofSidecar(text)), beside)
                        .split("(?<=\\$)(?=\\{)", -1))
                .map(part -> extension.expand(part, placeholders))
                .collect(Collectors.joining()));
  }

  private String ofSidecar(String text) {
    String host = context.env().get(ComposeProject.NETWORK_HOST);
    return host == null ? text : ComposeProject.withLocalhostAs(host, text);
  }

  private String withSecrets(String text) {
    return text.replace(FileTarget.SECRETS, folder.secrets() + "/");
  }

  /**
   * Returns the socket address on this machine at which the task listens for one of its ports. The
   * port number may differ from {@code port} if tasks share an address.
   */
  InetSocketAddress own(int port) {
    return extension.hasOwnNetwork() ? ports.mapped(port) : TaskAddresses.own(context, port);
  }

  /**
   * Returns the network addresses that occur in the task's arguments and environment variables.
   * Each address maps to a description of where it occurs. Port 0 stands for any port.
   */
  Map<InetSocketAddress, String> destinations() {
    return ports.given();
  }

  /** Releases the task's port mappings after the task has exited. */
  void ended() {
    ports.close();
  }

  private Path workingDir() {
    String wanted = spec().workingDir() != null ? spec().workingDir() : image.workingDir();
    if (wanted == null) {
      return folder.work();
    }
    if (wanted.startsWith("/")) {
      return extension.workingDir(wanted);
    }
    try {
      return Folders.below(folder.work(), wanted);
    } catch (IOException outside) {
      throw failed(
          "working directory "
              + wanted
              + " of "
              + context.name()
              + " leads out of the task's folder; use a relative path inside that folder, or an"
              + " absolute path");
    }
  }

  /**
   * Returns the task's command line, rewritten for this machine. The service's command and
   * arguments override those of the image.
   */
  List<String> command() {
    List<String> words = new ArrayList<>();
    boolean replaced = !spec().command().isEmpty();
    words.addAll(replaced ? spec().command() : image.command());
    words.addAll(!spec().args().isEmpty() || replaced ? spec().args() : image.args());
    if (words.isEmpty()) {
      throw failed(
          "image " + spec().image() + " has no command of its own; set a command in the service");
    }
    return mapped(extension.words(words), false);
  }

  /**
   * Starts the task's main process.
   *
   * @throws TaskFailure if the process cannot be started, for example because its command or
   *     working directory does not exist
   */
  Process start() {
    List<String> command = extension.command(command());
    NativeEncoding.OF_THIS_JVM.requireEncodable(command, env);
    Path dir = workingDir();
    if (!Files.isDirectory(dir) && dir.startsWith(folder.work())) {
      createDirectory(dir);
    }
    if (!Files.isDirectory(dir)) {
      throw failed("working directory " + dir + " of " + context.name() + " does not exist");
    }
    if (find(command.getFirst()).isEmpty()) {
      throw failed("no such command: " + command.getFirst() + " (PATH is " + env.get("PATH") + ")");
    }
    try {
      ProcessBuilder builder = builder(command);
      return Subprocess.spawn(
          spec().openStdin() ? builder : builder.redirectInput(NULL_DEVICE.toFile()));
    } catch (IOException failure) {
      throw new TaskFailure(
          new Reason.StartFailed(command.getFirst() + ": " + failure.getMessage()),
          "command " + command.getFirst() + " cannot be started: " + failure.getMessage(),
          failure);
    }
  }

  private void createDirectory(Path dir) {
    try {
      Files.createDirectories(dir);
    } catch (IOException failure) {
      throw failed("working directory " + dir + " cannot be created: " + failure.getMessage());
    }
  }

  /**
   * Prepares an auxiliary command of the task, such as a health check, which runs in its own
   * session with pipes as its standard streams. Returns an empty optional if the command does not
   * exist.
   *
   * @param terminal the pseudo-terminal to run the command on, or null for none
   */
  Optional<ProcessBuilder> auxiliaryCommand(
      ExecSpec spec, boolean isCheck, @Nullable PseudoTerminal terminal) {
    List<String> given = spec.command();
    List<String> words =
        isCheck
            ? mapped(given, true)
            : Stream.concat(
                    mapped(given.subList(0, 1), true).stream(),
                    given.stream().skip(1).map(this::withPlaceholders))
                .toList();
    NativeEncoding.OF_THIS_JVM.requireEncodable(words, spec.env());
    if (find(words.getFirst()).isEmpty()) {
      return Optional.empty();
    }
    ProcessBuilder builder = builder(terminal == null ? words : terminal.wrap(words, spec.size()));
    if (terminal != null) {
      builder.environment().putIfAbsent("TERM", "xterm");
    }
    if (!isCheck) {
      // The clients of stand-ins look up their hosts in this list, which is never empty.
      Stream<String> names =
          ports.namesIn(Stream.concat(given.stream(), spec.env().values().stream()));
      set(builder, "SWARM_EXEC", names.collect(Collectors.joining(" ", " ", "")));
    }
    spec.env().forEach((name, value) -> set(builder, name, withPlaceholders(value)));
    if (spec.workingDir() != null) {
      builder.directory(workingDir().resolve(spec.workingDir()).toFile());
    }
    return Optional.of(builder);
  }

  /**
   * Replaces only the documented placeholders, because the rest of a command is its caller's text.
   */
  private String withPlaceholders(String text) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement(extension.expand(found.group(), placeholders)));
  }

  private ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(wrapped(command)).directory(workingDir().toFile());
    builder.environment().clear();
    env.forEach((name, value) -> set(builder, name, value));
    return builder;
  }

  /**
   * Sets an environment variable of the process. A value with a NUL character is rejected here,
   * because the JDK's own exception would quote the value, which may be a secret.
   */
  private static void set(ProcessBuilder builder, String name, String value) {
    if (value.indexOf('\0') >= 0) {
      throw failed(
          "variable "
              + name
              + " contains a NUL character, which no process can be given; if it comes from a"
              + " secret or config, save that as UTF-8, not as UTF-16");
    }
    builder.environment().put(name, value);
  }

  private List<String> wrapped(List<String> command) {
    List<String> words = new ArrayList<>(freshStart.words(mark));
    List<Path> entrances = cgroup.map(TaskCgroup::procsFiles).orElse(List.of());
    if (!entrances.isEmpty()) {
      String join = "echo $$ >\"$1\" || exit 125; shift; ".repeat(entrances.size());
      words.addAll(List.of("sh", "-c", join + "exec \"$@\"", "sh"));
      entrances.forEach(entrance -> words.add(entrance.toString()));
    }
    words.addAll(command);
    return words;
  }

  /**
   * Finds the executable for a command name, using the task's working directory and {@code PATH}.
   */
  private Optional<Path> find(String name) {
    return Executables.find(name, workingDir(), String.valueOf(env.get("PATH")));
  }

  private static TaskFailure failed(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }
}
