import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The measurements of the script {@code run}. The argument is the port that the engine publishes.
 */
public class Ports {
  private static final int RUNS = 5;
  private static final int PORT = 7000;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Map<String, List<Double>> RESULTS = new LinkedHashMap<>();

  public static void main(String[] args) throws IOException {
    var ofEngine = new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0]));
    try (Swarm plain = start(false);
        Swarm faulty = start(true)) {
      Map<String, InetSocketAddress> ports = new LinkedHashMap<>();
      ports.put("port of the engine", ofEngine);
      ports.put("published port, faults disabled", published(plain));
      ports.put("published port, faults enabled", published(faulty));
      var direct = new InetSocketAddress(in(faulty, "server", "hostname -i"), PORT);
      for (int run = 0; run <= RUNS; run++) {
        if (run == 1) {
          RESULTS.clear(); // The first run is the warm-up.
        }
        for (var port : ports.entrySet()) {
          add("round trip in us: " + port.getKey(), roundTrip(port.getValue()));
          add("MB/s: " + port.getKey(), download(port.getValue()));
        }
        Faults faults = faulty.faults();
        try (var slow =
            faults.between(Faults.APPLICATION, "server").latency(Duration.ofMillis(1))) {
          add("MB/s under a fault: published port", download(published(faulty)));
          add("MB/s under a fault: address of the container", download(direct));
        }
        try (var slow = faults.between("client", "server").latency(Duration.ofMillis(1))) {
          String rate = in(faulty, "client", "python3 /server.py server");
          add("MB/s under a fault: between containers", Double.parseDouble(rate));
        }
      }
    }
    RESULTS.forEach((name, values) -> {
      values.sort(null);
      System.out.printf(
          Locale.ROOT,
          "%-52s %7.1f (%.1f to %.1f)%n",
          name,
          values.get(RUNS / 2),
          values.get(0),
          values.get(RUNS - 1));
    });
  }

  private static Swarm start(boolean faults) throws IOException {
    var options = ComposeOptions.builder("ports").containers(true).environment(System.getenv());
    var stack = ComposeFile.read(Path.of("compose.yml").toAbsolutePath(), options.build());
    Swarm swarm = Swarm.builder().containers(stack).faults(faults).start();
    swarm.stacks().deploy(stack);
    swarm.stacks().awaitConverged("ports", LIMIT);
    return swarm;
  }

  private static InetSocketAddress published(Swarm swarm) {
    var uri = swarm.services().uri("ports_server", PORT);
    return new InetSocketAddress(uri.getHost(), uri.getPort());
  }

  private static String in(Swarm swarm, String service, String line) {
    var result = swarm.tasks().exec("ports_" + service + ".1", List.of("sh", "-c", line), LIMIT);
    return (result.output() + result.errors()).strip();
  }

  private static void add(String name, double value) {
    RESULTS.computeIfAbsent(name, first -> new ArrayList<>()).add(value);
  }

  /** Returns the median time that the echo of one byte takes, in microseconds. */
  private static double roundTrip(InetSocketAddress server) throws IOException {
    long[] times = new long[5000];
    try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
      socket.setTcpNoDelay(true);
      for (int i = 0; i < times.length; i++) {
        long start = System.nanoTime();
        socket.getOutputStream().write(1);
        if (socket.getInputStream().read() != 1) {
          throw new IOException(server + " does not echo");
        }
        times[i] = System.nanoTime() - start;
      }
    }
    Arrays.sort(times);
    return (times[(times.length - 1) / 2] + times[times.length / 2]) / 2e3;
  }

  /** Returns the rate of a download of one second, in MB/s. */
  private static double download(InetSocketAddress server) throws IOException {
    byte[] buffer = new byte[1 << 16];
    try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
      socket.getOutputStream().write('d');
      long start = System.nanoTime();
      long count = 0;
      while (System.nanoTime() - start < 1_000_000_000L) {
        count += socket.getInputStream().read(buffer);
      }
      return count * 1e3 / (System.nanoTime() - start);
    }
  }
}
