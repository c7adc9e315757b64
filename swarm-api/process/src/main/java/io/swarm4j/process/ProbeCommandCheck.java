package io.swarm4j.process;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.PayloadReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks, before a task starts, whether the commands and callbacks of its health probes exist on
 * this node.
 *
 * <p>For a shell probe, only the first command of the line is checked. A command is not checked if
 * the task itself may provide it: a relative path, a command of the image, a file in a mount, a
 * secret or config, or any command if {@code PATH} contains a template.
 */
final class ProbeCommandCheck {
  /**
   * Matches a shell line that begins with a plain command name, rather than with a variable
   * assignment or a function definition.
   */
  private static final Pattern FIRST_WORD =
      Pattern.compile("\\s*(?<word>[\\w./+-]+)(?:[\\s;&|<>].*)?", Pattern.DOTALL);

  /** The built-in commands and keywords of a POSIX shell, which need no executable file. */
  private static final Set<String> SHELL_WORDS =
      Set.of(
          ("alias bg break case cd command continue echo eval exec exit export false fg for getopts"
                  + " hash if jobs kill local printf pwd read readonly return set shift test times"
                  + " trap true type ulimit umask unalias unset until wait while . !")
              .split(" "));

  private static final Path ROOT = Path.of("/");

  private final ContainerSpec spec;
  private final Set<String> callbacks;
  private final Set<String> ofImage;
  private final String path;
  private final List<Fault> faults = new ArrayList<>();

  /**
   * Creates a check for the probes of one container spec.
   *
   * @param imageEnv the environment variables of the image
   * @param callbacks the names of the registered health callbacks
   * @param ofImage the names of the commands that the image provides
   */
  ProbeCommandCheck(
      ContainerSpec spec,
      Map<String, String> imageEnv,
      Set<String> callbacks,
      Set<String> ofImage) {
    this.spec = spec;
    this.ofImage = ofImage;
    this.callbacks = callbacks;
    this.path = spec.env().getOrDefault("PATH", imageEnv.getOrDefault("PATH", Executables.PATH));
  }

  List<Fault> faults() {
    spec.probesByPath().forEach(this::check);
    return faults;
  }

  private void check(String where, Probe probe) {
    switch (probe) {
      case Probe.Exec exec -> command(where, exec.command().getFirst());
      case Probe.Shell shell -> {
        Matcher line = FIRST_WORD.matcher(shell.line());
        if (line.matches() && !SHELL_WORDS.contains(line.group("word"))) {
          command(where, line.group("word"));
        }
      }
      case Probe.Callback callback when !callbacks.contains(callback.name()) ->
          add(
              where + ".name",
              callback.name(),
              "a health callback that is registered with the node's runtime, which has "
                  + new TreeSet<>(callbacks));
      case Probe.Disabled _, Probe.Http _, Probe.Tcp _, Probe.Callback _ -> {}
    }
  }

  private void command(String where, String name) {
    if (!mayComeWithTheTask(name) && Executables.find(name, ROOT, path).isEmpty()) {
      add(
          where + ".command",
          name,
          name.contains("/")
              ? "an executable file on the node; create the file before you create the service"
              : "a command that is installed on the node; install it, or give its path (PATH is "
                  + path
                  + ")");
    }
  }

  private boolean mayComeWithTheTask(String name) {
    boolean relative = name.contains("/") && !name.startsWith("/");
    return relative
        || ofImage.contains(name)
        || spec.mounts().stream()
            .anyMatch(mount ->
                !mount.target().equals(mount.source()) && Path.of(name).startsWith(mount.target()))
        || path.contains("{{")
        || spec.payloads().stream().map(PayloadReference::path).anyMatch(name::equals);
  }

  private void add(String where, String value, String accepted) {
    faults.add(new Fault(Fault.Code.UNKNOWN_REFERENCE, where, value, accepted));
  }
}
