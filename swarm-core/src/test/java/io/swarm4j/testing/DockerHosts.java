package io.swarm4j.testing;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * A JUnit extension that provides Docker hosts to a test class. Declare it as a static field with
 * {@code @RegisterExtension} in a class that is tagged {@code integration}. The hosts have the
 * sample images {@code swarm4j/*}, including {@code swarm4j/base}, which contains a shell and its
 * tools.
 *
 * <p>The script {@code examples/testbed} creates the hosts. It needs root and installs missing
 * packages. If that is not possible, the tests are skipped, or they fail if {@code CI=true}.
 */
public final class DockerHosts implements BeforeAllCallback, AfterAllCallback {
  private static final long TIMEOUT_SECONDS = 300;

  private final int count;
  private final boolean shared;
  private final List<String> arguments;
  private Bed bed;

  private DockerHosts(int count, boolean shared, List<String> arguments) {
    this.count = count;
    this.shared = shared;
    this.arguments = arguments;
  }

  /**
   * Returns hosts that are reused, one class at a time, by all test classes of this JVM that
   * request the same number.
   */
  public static DockerHosts shared(int count) {
    return new DockerHosts(count, true, List.of());
  }

  /**
   * Returns hosts for the exclusive use of one test class, which may stop or freeze their engines.
   *
   * @param arguments the arguments for each {@code dockerd}, such as {@code --live-restore}
   */
  public static DockerHosts own(int count, String... arguments) {
    return new DockerHosts(count, false, List.of(arguments));
  }

  /**
   * A host with a Docker Engine.
   *
   * @param name the host name
   * @param address the address at which the other hosts and this JVM reach the host
   * @param socket the unix socket of the engine
   * @param network the file of the host's network namespace, for {@code nsenter --net=}
   * @param subnet the subnet of the default bridge, which all hosts and this JVM can reach
   */
  public record Host(String name, String address, Path socket, Path network, String subnet) {

    /** Returns the engine's address, such as {@code unix:///tmp/docker.sock}. */
    public String uri() {
      return "unix://" + socket;
    }

    /** Runs the docker CLI against this engine, and returns its stripped output. */
    public String docker(String... words) {
      List<String> command = new ArrayList<>(List.of("docker", "-H", uri()));
      command.addAll(List.of(words));
      return run(command);
    }

    /** Runs a shell command in this host's network namespace, and returns its stripped output. */
    public String shell(String line) {
      return run(List.of("nsenter", "--net=" + network, "sh", "-c", line));
    }
  }

  /** The operations that the test bed can perform on an engine. */
  public enum EngineAction {
    START,
    STOP,
    KILL,
    FREEZE,
    THAW
  }

  /** Makes the helper image for containers in tests on a host, and returns the image's id. */
  public String helperImage(Host host) {
    return run(List.of(script(), "helper", bed.id, host.name()));
  }

  /** Returns all hosts. */
  public List<Host> all() {
    return bed.hosts;
  }

  /**
   * Returns a /16 range of addresses on which this JVM can listen, and which all hosts and
   * containers can reach.
   */
  public String addresses() {
    return bed.addresses;
  }

  /** Returns the host with the given zero-based index. */
  public Host host(int index) {
    return bed.hosts.get(index);
  }

  /**
   * Starts, stops, kills, freezes or thaws a host's engine. The hosts must have been created with
   * {@link #own}.
   */
  public void engine(Host host, EngineAction action) {
    if (shared) {
      throw new IllegalStateException("other tests use these engines, too");
    }
    run(List.of(script(), "engine", bed.id, host.name(), action.name().toLowerCase(Locale.ROOT)));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    require();
    if (shared) {
      Store store = context.getRoot().getStore(Namespace.create(DockerHosts.class));
      bed = store.getOrComputeIfAbsent(count, key -> Bed.up(count, List.of()), Bed.class);
    } else {
      bed = Bed.up(count, arguments);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (!shared && bed != null) {
      bed.close();
      bed = null; // Another test may now reuse the test bed's id.
    }
  }

  /** Skips the test if this machine cannot run Docker hosts, or fails it if {@code CI=true}. */
  public static void require() {
    Surroundings.require(isPossible(), "Linux and root; see examples/testbed");
    prepare(List.of(script(), "machine"));
  }

  /** Runs an installation command. A failure skips the test, just as missing privileges do. */
  private static void prepare(List<String> command) {
    String lack = "";
    try {
      run(command);
    } catch (IllegalStateException | UncheckedIOException failed) {
      lack = String.valueOf(failed.getMessage()).replaceFirst("(?s).*testbed: ", "").strip();
    }
    Surroundings.require(lack.isEmpty(), lack);
  }

  private static boolean isPossible() {
    return System.getProperty("os.name").startsWith("Linux")
        && Files.isWritable(Path.of("/proc/sys/kernel/hostname"));
  }

  private static String script() {
    for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      Path script = at.resolve("examples").resolve("testbed");
      if (Files.isExecutable(script)) {
        return script.toString();
      }
    }
    throw new IllegalStateException("no examples/testbed above " + Path.of("").toAbsolutePath());
  }

  /** Installs missing Debian packages, and skips the test if that fails. */
  public static void install(String... packages) {
    List<String> command = new ArrayList<>(List.of(script(), "install"));
    command.addAll(List.of(packages));
    prepare(command);
  }

  /**
   * Runs a command on this machine, and returns its stripped output. Throws if the command fails.
   */
  public static String run(List<String> command) {
    try {
      Path errors = Files.createTempFile("swarm4j-", ".err");
      try {
        Process process =
            new ProcessBuilder(command)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectError(errors.toFile())
                .start();
        String output =
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        boolean ended = process.waitFor(TIMEOUT_SECONDS, SECONDS);
        if (!ended || process.exitValue() != 0) {
          throw new IllegalStateException(
              String.join(" ", command) + ": " + output + " " + Files.readString(errors));
        }
        return output;
      } finally {
        Files.delete(errors);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + command, stop);
    }
  }

  /** A running test bed. */
  private record Bed(String id, String addresses, List<Host> hosts) implements AutoCloseable {

    static Bed up(int count, List<String> arguments) {
      String owner = Long.toString(ProcessHandle.current().pid());
      List<String> command =
          new ArrayList<>(
              List.of(script(), "up", "--routed", "--owner", owner, "--hosts", "" + count, "--"));
      command.addAll(arguments);
      String id = "";
      String addresses = "";
      List<Host> hosts = new ArrayList<>();
      for (String line : run(command).lines().toList()) {
        String[] words = line.split("\t");
        if (words[0].equals("bed")) {
          id = words[1];
          addresses = words[2];
        } else {
          hosts.add(new Host(words[1], words[2], Path.of(words[3]), Path.of(words[4]), words[5]));
        }
      }
      return new Bed(id, addresses, List.copyOf(hosts));
    }

    @Override
    public void close() {
      run(List.of(script(), "down", id));
    }
  }
}
