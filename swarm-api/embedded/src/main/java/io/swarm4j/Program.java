package io.swarm4j;

import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.runtime.ProgramSpec;
import io.swarm4j.internal.runtime.ProgramSpec.Kind;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NotFoundException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An image whose tasks are operating system processes that run an ordinary, unmodified program.
 * Using programs requires the artifact {@code swarm-programs}.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .image("shop/orders:1", Program.jar(Path.of("orders.jar")).withPorts(8080))
 *     .image("shop/gateway:1", Program.main("com.example.Gateway"))
 *     .image("redis:7", Program.command("redis-server", "--bind", "${address}"));
 * }</pre>
 *
 * <p>A Java program runs in its own JVM, in which a Java agent gives it the network of a container.
 * The program can therefore bind the wildcard address and call other services by name. All programs
 * are stopped when this JVM exits.
 *
 * <p>Instances are immutable. See {@code docs/programs.md} in the manual.
 *
 * @since 0.3.0
 */
public final class Program {
  private static final int HIGHEST_PORT = 65_535;

  private final ProgramSpec spec;

  static {
    ProgramSpec.install(program -> program.spec);
  }

  private Program(ProgramSpec spec) {
    this.spec = spec;
  }

  /**
   * Returns a program that runs an executable jar, as {@code java -jar} does.
   *
   * @param jar the path of the jar, which does not need to exist until a task starts
   * @return the program
   */
  public static Program jar(Path jar) {
    return new Program(ProgramSpec.of(Kind.JAR, List.of(jar.toAbsolutePath().toString()), null));
  }

  /**
   * Returns a program that runs the {@code main} method of a class, with the class path from which
   * the class was loaded.
   *
   * @param mainClass the class that has the {@code main} method
   * @return the program
   */
  public static Program main(Class<?> mainClass) {
    return new Program(
        ProgramSpec.of(Kind.MAIN, List.of(mainClass.getName()), mainClass.getClassLoader()));
  }

  /**
   * Returns a program that runs the {@code main} method of a class, with the class path of the
   * calling thread's context class loader.
   *
   * @param mainClass the fully qualified name of the class
   * @return the program
   * @throws io.swarm4j.model.InvalidSpecException if the name is malformed
   */
  public static Program main(String mainClass) {
    Check.of("Program")
        .that(mainClass.matches("[^\\s@-]\\S*"), "main", mainClass, "the full name of a class")
        .orThrow();
    return new Program(
        ProgramSpec.of(
            Kind.MAIN, List.of(mainClass), Thread.currentThread().getContextClassLoader()));
  }

  /**
   * Returns a program that runs an arbitrary executable.
   *
   * <p>The executable has no Java agent to redirect its sockets, so it must be told where to
   * listen. In its arguments and environment variables, <code>${address}</code> is replaced by the
   * task's address, and <code>${port}</code> by the task's first declared port.
   *
   * @param command the executable, either as a path or as a name on this JVM's {@code PATH},
   *     followed by its arguments
   * @return the program
   * @throws io.swarm4j.model.InvalidSpecException if the command is empty
   */
  public static Program command(String... command) {
    Check.of("Program")
        .that(
            command.length > 0 && !command[0].isBlank(),
            Fault.Code.MISSING,
            "command",
            List.of(command),
            "a command")
        .orThrow();
    String[] words = command.clone();
    if (words[0].contains("/") && !words[0].contains("${")) {
      // A relative path would not work, because tasks start in a different working directory.
      words[0] = Path.of(words[0]).toAbsolutePath().toString();
    }
    return new Program(ProgramSpec.of(Kind.COMMAND, List.of(words), null));
  }

  /**
   * Returns the program that a {@link StandIn} supplies for an image. Use it for an image that is
   * derived from a supported one:
   *
   * <pre>{@code
   * Swarm.builder().image("pgvector/pgvector:pg16", Program.standIn("postgres:16"));
   * }</pre>
   *
   * <p>If the server is not installed, the tasks fail with a message that says how to install it.
   *
   * @param image the name of a supported image, such as {@code postgres:16}
   * @return the program that runs in place of the image
   * @throws io.swarm4j.model.NotFoundException if no stand-in on the class path knows the image
   * @since 0.5.0
   */
  public static Program standIn(String image) {
    ContainerSpec.of(image); // This call only validates the image name.
    return ProgramImages.standIn(ImageNames.normalized(image))
        .map(Program::new)
        .orElseThrow(() ->
            new NotFoundException(
                "no stand-in knows the image "
                    + image
                    + "; add the dependency io.swarm4j:swarm-images, and name an image that it"
                    + " supports, such as postgres"));
  }

  /**
   * Returns a copy of this program with default arguments, which are used for services that do not
   * specify their own.
   *
   * @param args the default arguments
   * @return the modified copy
   */
  public Program withArgs(String... args) {
    return new Program(spec.withArgs(List.of(args)));
  }

  /**
   * Returns a copy of this program with an additional environment variable. A service can override
   * the variable.
   *
   * @param name the name of the variable
   * @param value the value of the variable
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if the name is empty or contains an equals sign
   */
  public Program withEnv(String name, String value) {
    Check.of("Program").that(name.matches("[^=\0]+"), "env", name, "a name without '='").orThrow();
    Map<String, String> env = new TreeMap<>(spec.env());
    env.put(name, Objects.requireNonNull(value, "value"));
    return new Program(spec.withEnv(env));
  }

  /**
   * Returns a copy of this program that declares the TCP ports on which it listens. A task is ready
   * only when it listens on these ports. By default no ports are declared.
   *
   * @param ports the TCP ports
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if a port is not within 1 to 65535
   */
  public Program withPorts(int... ports) {
    Check check = Check.of("Program");
    for (int port : ports) {
      check.that(port > 0 && port <= HIGHEST_PORT, "ports", port, "1 to " + HIGHEST_PORT);
    }
    check.orThrow();
    return new Program(spec.withPorts(Arrays.stream(ports).boxed().toList()));
  }

  /**
   * Returns a copy of this program whose image contains an additional command, such as {@code
   * pg_isready}.
   *
   * <p>Health checks, {@code exec} and shells find the command first on the task's {@code PATH}. A
   * service whose command begins with this name runs the additional command instead of this
   * program. If the additional command is a Java program, it also uses the network of the task.
   *
   * @param name a plain command name, or the absolute path that the command has in the image
   * @param command the program to run under that name
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if the name is malformed, or if {@code command}
   *     has additional commands itself
   * @since 0.4.0
   */
  public Program withCommand(String name, Program command) {
    Check.of("Program")
        .that(
            name.matches("(/([\\w+-][\\w.+-]*/)*)?[\\w+-][\\w.+-]*"),
            "name",
            name,
            "a plain name or an absolute path")
        .that(
            command.spec.commands().isEmpty(),
            "command",
            command,
            "a program that has no commands of its own")
        .orThrow();
    Map<String, ProgramSpec> commands = new TreeMap<>(spec.commands());
    commands.put(name, command.spec);
    return new Program(spec.withCommands(commands));
  }

  /**
   * Returns a copy of this program with one more folder in which it keeps data, like {@code VOLUME}
   * in a Dockerfile. By default, a program has no data folder.
   *
   * <p>Wherever the path occurs in the program's arguments and variables, it is replaced by a real
   * folder. That folder is inside the service's mount if a mount covers the path, and is an
   * anonymous volume otherwise.
   *
   * <p>If the service was deployed with the semantics of {@code docker compose}, the anonymous
   * volume survives restarts and updates. The old task is then killed before its replacement
   * starts, because both use the same folder.
   *
   * @param path the absolute path that the folder has in the image, such as {@code /data}
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if the path is not absolute and normalized
   * @since 0.5.0
   */
  public Program withDataFolder(String path) {
    Check.of("Program")
        .that(
            path.matches("(/(?!\\.\\.?(/|$))[^/\\s]+)+"),
            "dataFolder",
            path,
            "an absolute path such as /var/lib/data")
        .orThrow();
    return new Program(
        spec.withDataFolders(
            Stream.concat(spec.dataFolders().stream(), Stream.of(path)).distinct().toList()));
  }

  /**
   * Returns a copy of this program that declares whether it only accepts connections and never
   * opens any, as is typical of a database. The default is false.
   *
   * <p>This setting matters when a test injects a network {@linkplain Faults fault}. A fault cannot
   * intercept the outgoing connections of a native program, so the fault is rejected if such a
   * program could bypass it. By default, the program is assumed to connect to the hosts and ports
   * that its arguments and variables mention. Passing true disables that assumption. A connection
   * that the program has actually opened still causes the rejection.
   *
   * @param serverOnly true if the program never opens a connection
   * @return the modified copy
   * @since 0.5.0
   */
  public Program withServerOnly(boolean serverOnly) {
    return new Program(spec.withServerOnly(serverOnly));
  }

  /**
   * Returns a copy of this program with a function that adapts it to each service, as the
   * entrypoint of an image does. The function is called before a task starts. It can change ports,
   * options and commands, and add variables:
   *
   * <pre>{@code
   * Program.jar(Path.of("server.jar")).withAdaptation(
   *     (program, env) -> program.withPorts(Integer.parseInt(env.getOrDefault("PORT", "8080"))));
   * }</pre>
   *
   * <p>The function must be thread-safe. If it throws an exception, the task fails.
   *
   * @param adaptation receives this program and the variables of the service, and returns the
   *     program to run
   * @return the modified copy
   * @since 0.5.0
   */
  public Program withAdaptation(BiFunction<Program, Map<String, String>, Program> adaptation) {
    return new Program(spec.withAdaptation(new Adapter(Objects.requireNonNull(adaptation))));
  }

  private record Adapter(BiFunction<Program, Map<String, String>, Program> function)
      implements ProgramSpec.Adaptation {
    @Override
    public ProgramSpec apply(ProgramSpec program, Map<String, String> variables) {
      return function.apply(new Program(program), variables).spec;
    }
  }

  /**
   * Returns a copy of this program with the signal that asks it to stop. The signal is used for
   * services that do not specify their own. The default is SIGTERM.
   *
   * @param signal the signal, such as {@code SIGINT}
   * @return the modified copy
   */
  public Program withStopSignal(String signal) {
    ContainerSpec.of("program").withStopSignal(signal); // This call only validates the signal.
    return new Program(spec.withStopSignal(signal));
  }

  /**
   * Returns a copy of this Java program with options for its JVM.
   *
   * @param options the JVM options, such as {@code -Xmx256m}
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if this program was created by {@link #command}
   */
  public Program withJvmOptions(String... options) {
    requireJava("jvmOptions", List.of(options));
    return new Program(spec.withJvmOptions(List.of(options)));
  }

  /**
   * Returns a copy of this Java program that runs on a different JDK. By default, the JDK of this
   * JVM is used.
   *
   * @param home the home directory of a JDK of version 17 or later
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if this program was created by {@link #command}
   */
  public Program withJavaHome(Path home) {
    requireJava("javaHome", home);
    return new Program(spec.withJavaHome(home.toAbsolutePath()));
  }

  /**
   * Returns a copy of this program with its own class path, instead of the class path of this JVM.
   *
   * @param entries jars, directories of classes, or <code>DIRECTORY/*</code> for all jars in a
   *     directory
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if there are no entries, or if this program was
   *     not created by {@link #main(String)} or {@link #main(Class)}
   */
  public Program withClassPath(Path... entries) {
    Check.of("Program")
        .that(
            spec.kind() == Kind.MAIN,
            "classPath",
            List.of(entries),
            "no class path; this option applies only to a program that is defined by main")
        .that(entries.length > 0, Fault.Code.MISSING, "classPath", List.of(), "a jar or folder")
        .orThrow();
    return new Program(
        spec.withClassPath(Arrays.stream(entries).map(Path::toAbsolutePath).toList()));
  }

  /**
   * Returns a copy of this Java program that may or may not resolve host names outside the swarm.
   * By default such names do not resolve, so that a test cannot call a real system by mistake.
   *
   * @param resolved whether names that the swarm does not know are passed to the machine's resolver
   * @return the modified copy
   * @throws io.swarm4j.model.InvalidSpecException if this program was created by {@link #command}
   */
  public Program withExternalNames(boolean resolved) {
    requireJava("externalNames", resolved);
    return new Program(spec.withExternalNames(resolved));
  }

  private void requireJava(String component, Object value) {
    Check.of("Program")
        .that(
            spec.kind() != Kind.COMMAND,
            component,
            value,
            "no value; this option applies only to a program that is defined by jar or main")
        .orThrow();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Program program && program.spec.equals(spec);
  }

  @Override
  public int hashCode() {
    return spec.hashCode();
  }

  /**
   * Returns a description that names the program but omits its arguments and environment variables.
   */
  @Override
  public String toString() {
    return "Program[" + spec.words().getFirst() + "]";
  }
}
