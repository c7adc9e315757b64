package io.swarm4j;

import io.swarm4j.internal.ProgramSpec;
import io.swarm4j.internal.ProgramSpec.Kind;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An image whose tasks are processes of a program that was not written for a swarm. It needs the
 * artifact {@code swarm-programs}.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .image("shop/orders:1", Program.jar(Path.of("orders.jar")))
 *     .image("shop/gateway:1", Program.main(Gateway.class))
 *     .image("redis:7", Program.command("redis-server", "--bind", "${address}"));
 * }</pre>
 *
 * <p>A Java program runs in a JVM of its own, in which a Java agent gives it the network of a
 * container: it binds the wildcard address, and calls services by name. All programs end with this
 * JVM. Immutable.
 */
public final class Program {
  private static final int HIGHEST_PORT = 65_535;

  private final ProgramSpec spec;

  private Program(ProgramSpec spec) {
    this.spec = spec;
  }

  /** An executable jar, as {@code java -jar} runs it. It has to exist when a task starts. */
  public static Program jar(Path jar) {
    return new Program(ProgramSpec.of(Kind.JAR, List.of(jar.toAbsolutePath().toString()), null));
  }

  /** The {@code main} method of a class, on the class path that the class was loaded from. */
  public static Program main(Class<?> mainClass) {
    return new Program(
        ProgramSpec.of(Kind.MAIN, List.of(mainClass.getName()), mainClass.getClassLoader()));
  }

  /** The {@code main} method of a class, on the class path of the calling thread. */
  public static Program main(String mainClass) {
    Check.of("Program")
        .that(mainClass.matches("[^\\s@-]\\S*"), "main", mainClass, "the full name of a class")
        .orThrow();
    return new Program(
        ProgramSpec.of(
            Kind.MAIN, List.of(mainClass), Thread.currentThread().getContextClassLoader()));
  }

  /**
   * Any other program, found on this JVM's {@code PATH} or by its path. It has no agent, so it has
   * to be told where to listen: {@code ${address}} and {@code ${port}} in its arguments and
   * variables are replaced by the task's address and first declared port.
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
      words[0] = Path.of(words[0]).toAbsolutePath().toString(); // a task starts in another folder
    }
    return new Program(ProgramSpec.of(Kind.COMMAND, List.of(words), null));
  }

  /** With the arguments for services that give none. */
  public Program withArgs(String... args) {
    return new Program(spec.withArgs(List.of(args)));
  }

  /** With one more variable, for services that do not set it. */
  public Program withEnv(String name, String value) {
    Check.of("Program").that(name.matches("[^=\0]+"), "env", name, "a name without '='").orThrow();
    Map<String, String> env = new TreeMap<>(spec.env());
    env.put(name, Objects.requireNonNull(value, "value"));
    return new Program(spec.withEnv(env));
  }

  /** With the TCP ports that it listens on. A task is ready once it does. */
  public Program withPorts(int... ports) {
    Check check = Check.of("Program");
    for (int port : ports) {
      check.that(port > 0 && port <= HIGHEST_PORT, "ports", port, "1 to " + HIGHEST_PORT);
    }
    check.orThrow();
    return new Program(spec.withPorts(Arrays.stream(ports).boxed().toList()));
  }

  /**
   * With one more command of the image, such as {@code pg_isready}. Health checks, {@code exec} and
   * shells find it first on the task's {@code PATH}, and a service whose command begins with it
   * runs it in place of this program. A Java program has the network of the task there, too.
   *
   * @param name a plain name, or the absolute path that it has in the image
   */
  public Program withCommand(String name, Program command) {
    Check.of("Program")
        .that(
            name.matches("(/([\\w+-][\\w.+-]*/)*)?[\\w+-][\\w.+-]*"),
            "name",
            name,
            "a plain name or an absolute path")
        .that(command.spec.commands().isEmpty(), "command", command, "one without further commands")
        .orThrow();
    Map<String, ProgramSpec> commands = new TreeMap<>(spec.commands());
    commands.put(name, command.spec);
    return new Program(spec.withCommands(commands));
  }

  /** With the signal that asks it to end, for services that name none; by default SIGTERM. */
  public Program withStopSignal(String signal) {
    ContainerSpec.of("program").withStopSignal(signal); // refuses what is no signal
    return new Program(spec.withStopSignal(signal));
  }

  /** With options for its JVM, such as {@code -Xmx256m}. For Java programs only. */
  public Program withJvmOptions(String... options) {
    requireJava("jvmOptions", List.of(options));
    return new Program(spec.withJvmOptions(List.of(options)));
  }

  /**
   * With the JDK that runs it, 17 or later; by default that of this JVM. For Java programs only.
   */
  public Program withJavaHome(Path home) {
    requireJava("javaHome", home);
    return new Program(spec.withJavaHome(home.toAbsolutePath()));
  }

  /**
   * With a class path of its own: jars, folders of classes, and {@code FOLDER/*} for all jars of a
   * folder. For {@link #main} only.
   */
  public Program withClassPath(Path... entries) {
    Check.of("Program")
        .that(spec.kind() == Kind.MAIN, "classPath", List.of(entries), "none, except with main")
        .that(entries.length > 0, Fault.Code.MISSING, "classPath", List.of(), "a jar or folder")
        .orThrow();
    return new Program(
        spec.withClassPath(Arrays.stream(entries).map(Path::toAbsolutePath).toList()));
  }

  /**
   * Whether names that the swarm does not know go to the machine's resolver. By default they are
   * unknown, so that a test does not call a real system by mistake. For Java programs only.
   */
  public Program withExternalNames(boolean resolved) {
    requireJava("externalNames", resolved);
    return new Program(spec.withExternalNames(resolved));
  }

  private void requireJava(String component, Object value) {
    Check.of("Program")
        .that(spec.kind() != Kind.COMMAND, component, value, "none, except with jar or main")
        .orThrow();
  }

  /**
   * What the runtime is to start.
   *
   * @deprecated only for other parts of this library
   * @hidden
   */
  @Deprecated(since = "0.4.0")
  public ProgramSpec spec() {
    return spec;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Program program && program.spec.equals(spec);
  }

  @Override
  public int hashCode() {
    return spec.hashCode();
  }

  /** Without arguments and variables. */
  @Override
  public String toString() {
    return "Program[" + spec.words().get(0) + "]";
  }
}
