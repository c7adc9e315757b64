package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints how long programs take to start with and without a swarm. The build does not run this
 * class. Run it with {@code mvn verify -Dtest=StartTimes -Dsurefire.failIfNoSpecifiedTests=false
 * -Drounds=5}.
 */
class StartTimes {
  private static final int ROUNDS = Integer.getInteger("rounds", 3);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String JAVA = System.getProperty("java.home") + "/bin/java";
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path folder;

  /**
   * A server that tells each client how many milliseconds passed from the start of its JVM until it
   * was listening.
   */
  public static final class Stopwatch {
    public static void main(String[] args) throws IOException {
      try (ServerSocket server = new ServerSocket(Integer.parseInt(args[0]))) {
        InetAddress.getByName("localhost");
        long listening = System.nanoTime();
        long uptime = ManagementFactory.getRuntimeMXBean().getUptime();
        long millis = uptime - (System.nanoTime() - listening) / 1_000_000;
        while (true) {
          try (Socket client = server.accept()) {
            client.getOutputStream().write(Long.toString(millis).getBytes(UTF_8));
          }
        }
      }
    }
  }

  @Test
  void ofOneJvm() throws Exception {
    List<Long> plain = new ArrayList<>();
    List<Long> withAgent = new ArrayList<>();
    Program program = Program.main(Stopwatch.class).withArgs("7000");
    try (Swarm swarm = Swarm.builder().image("stopwatch", program).start()) {
      for (int round = 0; round < 3 * ROUNDS; round++) {
        int port = freePort();
        Process alone = java(Map.of(), "-cp", CLASS_PATH, Stopwatch.class.getName(), "" + port);
        try {
          awaitPort(port);
          plain.add(read("localhost", port));
        } finally {
          alone.destroyForcibly().waitFor();
        }
        String name = "stopwatch" + round;
        swarm.services().create(ServiceSpec.of(name, "stopwatch").withPort(0, 7000));
        swarm.services().awaitConverged(name, LIMIT);
        URI uri = swarm.services().uri(name, 7000);
        withAgent.add(read(uri.getHost(), uri.getPort()));
        swarm.services().remove(name);
      }
    }
    System.out.printf(
        "until a JVM listens, ms: alone %s, with the agent %s: %d more%n",
        plain, withAgent, median(withAgent) - median(plain));
  }

  /**
   * Compares the start time of the whole stack in a swarm with that of the same programs started
   * directly. The first round includes the cost of a cold JVM, as the first test of a build does.
   */
  @Test
  void ofTheStack() throws Exception {
    List<Long> inSwarm = new ArrayList<>();
    List<Long> sideBySide = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      inSwarm.add(inSwarm());
      sideBySide.add(sideBySide());
    }
    System.out.printf(
        Locale.ROOT,
        "until all programs listen, ms: side by side %s, in a swarm %s: %.2f times as long%n",
        sideBySide,
        inSwarm,
        (double) median(inSwarm) / median(sideBySide));
  }

  private long inSwarm() {
    long start = System.nanoTime();
    Path file = Path.of("shop.yml");
    ComposeOptions options = ComposeOptions.builder("shop").build();
    Swarm.Builder builder = Swarm.builder().workers(2);
    ComposeFile.programs(List.of(file), options).forEach(builder::image);
    try (Swarm swarm = builder.start()) {
      swarm.stacks().deploy(file, options);
      swarm.stacks().awaitConverged("shop", LIMIT);
      return (System.nanoTime() - start) / 1_000_000;
    }
  }

  /**
   * Starts the programs of shop.yml as plain processes on free ports, and returns the milliseconds
   * until all of them listen.
   */
  private long sideBySide() throws Exception {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      ports.add(freePort());
    }
    String ensemble = "";
    for (int id = 1; id <= 3; id++) {
      ensemble +=
          "server.%d=127.0.0.1:%d:%d;%d ".formatted(id, freePort(), freePort(), ports.get(4 + id));
    }
    List<Process> all = new ArrayList<>();
    long start = System.nanoTime();
    try {
      String db = "" + ports.get(0);
      all.add(
          small(
              Map.of(),
              "-cp",
              CLASS_PATH,
              "org.h2.tools.Server",
              "-tcp",
              "-tcpPort",
              db,
              "-ifNotExists",
              "-baseDir",
              "."));
      all.add(
          small(Map.of("PRICES_PORT", "" + ports.get(1)), "-cp", CLASS_PATH, "shop.prices.Prices"));
      all.add(small(Map.of("GATEWAY_PORT", "" + ports.get(2)), "-jar", jar("gateway")));
      for (int id = 1; id <= 3; id++) {
        Map<String, String> env =
            Map.of("ZOO_MY_ID", "" + id, "ZOO_SERVERS", ensemble, "ZOO_TICK_TIME", "1000");
        all.add(small(env, "-cp", CLASS_PATH, ZooKeeperImage.class.getName()));
      }
      awaitPort(ports.get(0)); // Wait for the database, as depends_on does in the stack.
      for (int port : ports.subList(3, 5)) {
        String url = "--spring.datasource.url=jdbc:h2:tcp://localhost:" + db + "/shop";
        all.add(small(Map.of(), "-jar", jar("orders"), "--server.port=" + port, url));
      }
      ports.forEach(StartTimes::awaitPort);
      return (System.nanoTime() - start) / 1_000_000;
    } finally {
      for (Process process : all) {
        process.destroyForcibly().waitFor();
      }
    }
  }

  private static String jar(String module) {
    return Path.of("..", module, "target", module + ".jar").toAbsolutePath().toString();
  }

  private Process small(Map<String, String> env, String... args) throws IOException {
    List<String> words =
        new ArrayList<>(List.of("-Xmx192m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    words.addAll(List.of(args));
    return java(env, words.toArray(String[]::new));
  }

  private Process java(Map<String, String> env, String... args) throws IOException {
    Path own = Files.createTempDirectory(folder, "program");
    List<String> words =
        new ArrayList<>(List.of(JAVA, "-XX:+PerfDisableSharedMem", "-Djava.io.tmpdir=" + own));
    words.addAll(List.of(args));
    ProcessBuilder builder = new ProcessBuilder(words).directory(own.toFile());
    builder.environment().putAll(env);
    return builder.redirectErrorStream(true).redirectOutput(own.resolve("log").toFile()).start();
  }

  private static void awaitPort(int port) {
    Callable<Boolean> accepts =
        () -> {
          new Socket("localhost", port).close();
          return true;
        };
    Awaitility.await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions()
        .until(accepts);
  }

  private static long read(String host, int port) throws IOException {
    try (Socket socket = new Socket(host, port)) {
      return Long.parseLong(new String(socket.getInputStream().readAllBytes(), UTF_8));
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  private static long median(List<Long> values) {
    List<Long> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }
}
