package io.swarm4j.examples.containers;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Compiles Java programs against this checkout or a release, for the machine that runs them. */
final class Programs {
  private static final String RELEASES =
      "../swarm-api/src/test/resources/io/swarm4j/compatibility/released/";
  private static final String LOGGING =
      """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%d{HH:mm:ss.SSS} %level %logger{0} %msg%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="out"/></root>
      </configuration>
      """;

  private final Path examples;
  private final Machine machine;
  private final List<Path> checkout = new ArrayList<>();
  private final List<Path> libraries = new ArrayList<>();
  private final Map<List<String>, Path> compiled = new HashMap<>();

  /** Copies this JVM's class path to the machine, where an ordinary user can read it. */
  Programs(Path examples, Machine machine) throws IOException, InterruptedException {
    this.examples = examples;
    this.machine = machine;
    Path folder = Files.createDirectory(machine.home().resolve("lib"));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      Path source = Path.of(entry);
      String name = String.valueOf(source.getFileName());
      Path copy = folder.resolve((checkout.size() + libraries.size()) + "-" + name);
      new ProcessBuilder("cp", "-rL", "--no-preserve=mode", entry, copy.toString())
          .start()
          .waitFor();
      (name.startsWith("swarm") || Files.isDirectory(source) ? checkout : libraries).add(copy);
    }
    Files.writeString(machine.home().resolve("logback.xml"), LOGGING);
  }

  /** Returns the source of the tutorial's program, as this checkout or a release has it. */
  String tutorial(@Nullable String release) throws IOException {
    return Files.readString(
        examples.resolve(
            release == null
                ? "projects/containers/src/Shop.java"
                : RELEASES + release + "/Shop.java.txt"));
  }

  /** Returns the command that runs a program, which its arguments may follow. */
  List<String> command(String main, String source, @Nullable String release, String... flags)
      throws IOException {
    List<Path> path = new ArrayList<>(release == null ? checkout : List.of(jarOf(release)));
    path.addAll(libraries);
    path.add(compile(main, source, path));
    return command(main, path, flags);
  }

  /** Returns the command that runs a class of this JVM's class path. */
  List<String> command(String main) {
    return command(main, Stream.concat(checkout.stream(), libraries.stream()).toList());
  }

  private List<String> command(String main, List<Path> path, String... flags) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-Duser.home=/srv/user");
    command.add("-Dlogback.configurationFile=" + Machine.HOST + "/logback.xml");
    command.addAll(List.of(flags));
    command.addAll(
        List.of("-cp", joined(path).replace(machine.home().toString(), Machine.HOST), main));
    return command;
  }

  private Path jarOf(String release) throws IOException {
    Path copy = machine.home().resolve("lib/" + release + ".jar");
    return Files.exists(copy)
        ? copy
        : Files.write(
            copy, Files.readAllBytes(examples.resolve(RELEASES + release + "/program.jar")));
  }

  private Path compile(String main, String source, List<Path> path) throws IOException {
    List<String> key = List.of(source, joined(path));
    Path classes = compiled.get(key);
    if (classes == null) {
      classes = Files.createDirectory(machine.home().resolve("classes-" + compiled.size()));
      String file = Files.writeString(classes.resolve(main + ".java"), source).toString();
      if (ToolProvider.getSystemJavaCompiler()
              .run(null, null, null, "-proc:none", "-cp", joined(path), file)
          != 0) {
        throw new IOException(file + " cannot be compiled");
      }
      compiled.put(key, classes);
    }
    return classes;
  }

  private static String joined(List<Path> path) {
    return path.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }
}
