package io.swarm4j.programs.internal;

import io.swarm4j.internal.runtime.ProgramSpec;
import io.swarm4j.internal.runtime.ProgramSpec.Kind;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the command line that starts the JVM of a Java program. Methods may block on file I/O. */
final class JavaCommand {
  static final Path OWN_HOME = Path.of(System.getProperty("java.home"));

  /**
   * The Spring Boot launcher that can run any main class of an executable jar. It is needed because
   * a class path cannot refer to the libraries that are nested in such a jar.
   */
  private static final String BOOT_LAUNCHER =
      "org.springframework.boot.loader.launch.PropertiesLauncher";

  private JavaCommand() {}

  /**
   * Returns the command line of a program. For a Java program, it does not yet contain the options
   * that {@link #prepare} returns.
   */
  static List<String> words(ProgramSpec program) {
    if (program.kind() == Kind.COMMAND) {
      return program.words();
    }
    List<String> words = new ArrayList<>();
    words.add(home(program).resolve("bin/java").toString());
    words.addAll(program.jvmOptions());
    if (program.kind() == Kind.JAR) {
      words.add("-jar");
    } else if (isInBootJar(program)) {
      words.addAll(List.of("-Dloader.main=" + program.words().getFirst(), BOOT_LAUNCHER));
      return words;
    }
    words.addAll(program.words());
    return words;
  }

  private static Path home(ProgramSpec program) {
    return Objects.requireNonNullElse(program.javaHome(), OWN_HOME);
  }

  /**
   * Validates a Java program, and writes the Java agent and the class path file that its JVM needs
   * to the task's folder.
   *
   * @return the JVM options to put first on the command line, so that the program's own options can
   *     override them
   */
  static List<String> prepare(ProgramSpec program, Path folder, Path temporary) throws IOException {
    Path home = home(program);
    if (!Files.isExecutable(home.resolve("bin/java"))) {
      throw ProgramTask.failure(
          home + " has no bin/java: set the program's Java home to the folder of a JDK");
    }
    List<String> options = new ArrayList<>();
    if (program.kind() == Kind.JAR) {
      checkJar(Path.of(program.words().getFirst()));
    } else {
      options.add("@" + classPathFile(program, folder));
    }
    byte[] content;
    try {
      content = AgentJars.forJdk(home);
    } catch (IOException unfit) {
      throw ProgramTask.failure(
          "the Java agent cannot attach to the JDK in " + home + ": " + unfit.getMessage());
    }
    Path agent = folder.resolve("agent-" + Integer.toHexString(home.hashCode()) + ".jar");
    if (!Files.exists(agent)) {
      Files.write(agent, content);
    }
    options.addAll(
        List.of(
            "-Xbootclasspath/a:" + agent,
            "-javaagent:" + agent + "=" + agent,
            "-Djava.io.tmpdir=" + temporary,
            // Without this option, a JVM that is killed leaves a file in /tmp.
            "-XX:+PerfDisableSharedMem",
            // Disables the JVM's DNS cache, because the swarm's DNS server gives the addresses of
            // tasks a TTL of 0.
            "-Dsun.net.inetaddr.ttl=0",
            "-Dreactor.netty.native=false",
            "-Dvertx.disableDnsResolver=true"));
    return options;
  }

  private static void checkJar(Path jar) {
    if (!Files.isRegularFile(jar)) {
      throw ProgramTask.failure(
          "the jar " + jar + " does not exist: build it, or correct the path");
    }
    Manifest manifest;
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      manifest = file.getManifest();
    } catch (IOException damaged) {
      throw ProgramTask.failure(
          jar + " cannot be read as a jar (" + damaged.getMessage() + "): build it again");
    }
    if (manifest == null
        || manifest.getMainAttributes().getValue(Attributes.Name.MAIN_CLASS) == null) {
      throw ProgramTask.failure(
          "the jar "
              + jar
              + " has no main class: add Main-Class to its manifest, or use Program.main with the"
              + " jar as class path");
    }
  }

  /**
   * Writes the program's class path to a JVM argument file and returns that file. A file is used
   * because the class path of a test can exceed the maximum length of an argument.
   */
  private static Path classPathFile(ProgramSpec program, Path folder) throws IOException {
    List<Path> entries = new ArrayList<>();
    for (Path entry : program.classPath()) {
      boolean jars = entry.endsWith("*");
      Path place = jars ? Objects.requireNonNull(entry.getParent()) : entry;
      if (!Files.exists(place)) {
        throw ProgramTask.failure(
            "the class path entry " + place + " does not exist: build it, or correct the path");
      }
      entries.addAll(jars ? jarsIn(place) : List.of(place));
    }
    if (program.classPath().isEmpty()) {
      entries.addAll(classPathOf(program.loader()));
    }
    String path =
        entries.stream()
            .map(entry -> entry.toAbsolutePath().toString())
            .distinct()
            .collect(Collectors.joining(File.pathSeparator));
    String quoted = '"' + path.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    Charset ofLauncher = Charset.forName(System.getProperty("native.encoding", "UTF-8"));
    return Files.writeString(
        Files.createTempFile(folder, "class-path", ""), "-cp " + quoted, ofLauncher);
  }

  private static List<Path> jarsIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  /**
   * Returns the class path of a class loader in delegation order, with the entries of its parents
   * first.
   */
  @SuppressWarnings("ReferenceEquality")
  private static List<Path> classPathOf(@Nullable ClassLoader loader) {
    List<Path> entries = new ArrayList<>();
    if (loader == null || loader == ClassLoader.getSystemClassLoader()) {
      for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator)) {
        entries.add(Path.of(entry));
      }
      ModuleLayer.boot().configuration().modules().stream()
          .flatMap(module -> module.reference().location().stream())
          .filter(location -> "file".equals(location.getScheme()))
          .forEach(location -> entries.add(Path.of(location)));
      return entries;
    }
    if (loader.getParent() != null && loader.getParent() != ClassLoader.getPlatformClassLoader()) {
      entries.addAll(classPathOf(loader.getParent()));
    }
    if (loader instanceof URLClassLoader urls) {
      for (URL url : urls.getURLs()) {
        if (url.getProtocol().equals("file")) {
          entries.add(path(url));
        }
      }
    }
    return entries;
  }

  private static Path path(URL file) {
    try {
      return Path.of(file.toURI());
    } catch (URISyntaxException unescaped) {
      return Path.of(file.getPath());
    }
  }

  private static boolean isInBootJar(ProgramSpec program) {
    ClassLoader loader = program.loader();
    if (loader == null || !program.classPath().isEmpty()) {
      return false;
    }
    URL main = loader.getResource(program.words().getFirst().replace('.', '/') + ".class");
    return main != null && main.toString().startsWith("jar:nested:");
  }
}
