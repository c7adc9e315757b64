package io.swarm4j.examples.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import io.swarm4j.network.internal.lb.Backend;
import io.swarm4j.network.internal.lb.Balancer;
import io.swarm4j.network.internal.lb.BalancerConfig;
import io.swarm4j.network.internal.lb.Frontend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Compares the user-space load balancer with HAProxy in TCP mode and with nginx's stream module.
 * Each proxy runs with one thread in its own process, in front of the same nginx server. wrk
 * requests a 1 KB page over keep-alive connections and with one connection per request, and
 * downloads an 8 MB file.
 *
 * <p>The object owns the child processes and the samples, and the calling thread drives all
 * measurements. The proxies share one machine with the client and the server, so they are measured
 * one at a time, in a different order in each round.
 */
final class LbBench {
  private static final int SERVER_PORT = 16_080; // The port is below the ephemeral range.
  private static final int FIRST_PORT = SERVER_PORT + 1;
  private static final int CONNECTIONS = 64;
  private static final int BULK_CONNECTIONS = 4;
  private static final int SECONDS = 2;
  private static final String HAPROXY = "/usr/sbin/haproxy";
  private static final String NGINX = "/usr/sbin/nginx";
  private static final String STREAM = "/usr/lib/nginx/modules/ngx_stream_module.so";
  private static final int WARM_UP = 2;

  /**
   * The number of idle connections. It is 10,000 unless the limit on open files is too low, because
   * a proxy needs two file descriptors per connection.
   */
  private static final int IDLE = Math.min(10_000, (openFiles() - 1_000) / 2);

  private static final double MAX_KIB = 8;
  private static final double IDLE_COST = 1.2;
  private static final Pattern REQUESTS = Pattern.compile("(\\d+) requests in ([0-9.]+)(m?)s");
  private static final Pattern P99 = Pattern.compile("99%\\s+([0-9.]+)(us|ms|s)");

  private final Path directory;
  private final List<Load> loads;
  private final int warmUp;
  private final int idle;
  private final String duration;
  private final List<ComparedProcess> peers = new ArrayList<>();
  private final List<Contender> contenders = new ArrayList<>();

  private LbBench(Path directory, Extent extent) {
    this.directory = directory;
    this.loads = extent.smallest() ? List.of(Load.KEPT) : List.of(Load.values());
    this.warmUp = extent.of(WARM_UP, 0);
    this.idle = extent.of(IDLE, 10);
    this.duration = "-d" + extent.of(SECONDS, 1) + "s";
  }

  private static int openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? (int) Math.min(Integer.MAX_VALUE, system.getMaxFileDescriptorCount())
        : 1024;
  }

  private enum Load {
    KEPT("keep-alive", CONNECTIONS, "X: y", "/"),
    NEW("connection each", CONNECTIONS, "Connection: close", "/"),
    BULK("bulk", BULK_CONNECTIONS, "X: y", "/bulk");

    final String name;
    final int connections;
    final String header;
    final String path;

    Load(String name, int connections, String header, String path) {
      this.name = name;
      this.connections = connections;
      this.header = header;
      this.path = path;
    }
  }

  /**
   * The result of one run of wrk.
   *
   * @param perSecond the requests per second
   * @param cpuMicros the proxy's CPU time per request
   * @param p99Millis the 99th percentile of the latency
   */
  private record Sample(double perSecond, double cpuMicros, double p99Millis) {}

  private static final class Contender {
    final String name;
    final int port;
    final ComparedProcess peer;
    final Map<Load, List<Sample>> samples = new EnumMap<>(Load.class);

    Contender(String name, int port, ComparedProcess peer) {
      this.name = name;
      this.port = port;
      this.peer = peer;
    }

    boolean isOurs() {
      return name.equals("swarm4j");
    }

    /**
     * Returns the value that a measurement of this proxy is expected to reach, or {@code NO_TARGET}
     * if there is none. Only the Swarm4J load balancer is expected to reach {@code target}, and
     * only if {@code target} is positive.
     */
    double targetFor(double target) {
      return isOurs() && target > 0 ? target : Measurement.NO_TARGET;
    }

    double[] of(Load load, ToDoubleFunction<Sample> figure) {
      return samples.getOrDefault(load, List.of()).stream().mapToDouble(figure).toArray();
    }
  }

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    try {
      LbBench bench = new LbBench(Files.createTempDirectory("swarm4j-lb"), extent);
      try {
        bench.start();
        return bench.measure(samples);
      } finally {
        bench.peers.forEach(ComparedProcess::close);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start() throws IOException {
    Files.writeString(directory.resolve("index.html"), "x".repeat(1024));
    Files.write(directory.resolve("bulk"), new byte[8 << 20]);
    ComparedProcess server =
        nginx(
            "server",
            "http { access_log off; keepalive_requests 100000000; sendfile on; server { listen"
                + " 127.0.0.1:%d backlog=4096; root %s; } }",
            SERVER_PORT,
            directory);
    await(SERVER_PORT);
    add("direct", SERVER_PORT, server);
    add(
        "swarm4j",
        FIRST_PORT,
        start(ComparedProcess.java(Proxy.class, Integer.toString(FIRST_PORT))));
    add("haproxy", FIRST_PORT + 1, haproxy(FIRST_PORT + 1));
    add(
        "nginx",
        FIRST_PORT + 2,
        nginx(
            "stream",
            "stream { server { listen 127.0.0.1:%d backlog=4096; proxy_pass 127.0.0.1:%d; } }",
            FIRST_PORT + 2,
            SERVER_PORT));
    contenders.forEach(each -> await(each.port));
  }

  private ComparedProcess start(ComparedProcess peer) {
    peers.add(peer);
    return peer;
  }

  private void add(String name, int port, ComparedProcess peer) {
    contenders.add(new Contender(name, port, peer));
  }

  private ComparedProcess nginx(String name, String format, Object... values) throws IOException {
    Path config = directory.resolve(name + ".conf");
    String load = name.equals("stream") ? "load_module " + STREAM + ";\n" : "";
    Files.writeString(
        config,
        load
            + String.format(
                Locale.ROOT,
                "daemon off; master_process off; pid %s/%s.pid; error_log /dev/null;\n",
                directory,
                name)
            + "events { worker_connections 16384; }\n"
            + String.format(Locale.ROOT, format, values));
    return start(ComparedProcess.start(NGINX, "-c", config.toString()));
  }

  private ComparedProcess haproxy(int port) throws IOException {
    Path config = directory.resolve("haproxy.cfg");
    Files.writeString(
        config,
        String.format(
            Locale.ROOT,
            """
            global
              nbthread 1
              maxconn %d
            defaults
              mode tcp
              timeout connect 5s
              timeout client 60s
              timeout server 60s
            listen web
              bind 127.0.0.1:%d backlog 4096
              server a 127.0.0.1:%d
            """,
            idle + 4 * CONNECTIONS,
            port,
            SERVER_PORT));
    return start(ComparedProcess.start(HAPROXY, "-db", "-f", config.toString()));
  }

  private static void await(int port) {
    for (int attempt = 0; attempt < 300; attempt++) {
      try (Socket probe = new Socket("127.0.0.1", port)) {
        return;
      } catch (IOException notYet) {
        LockSupport.parkNanos(20_000_000);
      }
    }
    throw new IllegalStateException("no program listens on port " + port);
  }

  private List<Measurement> measure(int samples) {
    List<Contender> crowded =
        contenders.stream()
            .filter(each -> List.of("swarm4j", "haproxy").contains(each.name))
            .toList();
    List<Measurement> memory = crowded.stream().map(this::idleMemory).toList();
    List<Contender> order = new ArrayList<>(contenders);
    for (int round = -warmUp; round < samples; round++) {
      Collections.shuffle(order, new Random(round));
      for (Load load : loads) {
        for (Contender contender : order) {
          Sample sample = sample(contender, load);
          if (round >= 0) {
            contender.samples.computeIfAbsent(load, any -> new ArrayList<>()).add(sample);
          }
        }
      }
    }
    List<Measurement> all = results();
    all.addAll(memory);
    crowded.forEach(each -> all.add(besideIdle(each, samples)));
    return all;
  }

  /**
   * Measures a proxy's memory per idle connection. The proxy's process must be newly started. A
   * process that has already handled traffic would reuse its earlier allocations, and the result
   * would be too low.
   */
  private Measurement idleMemory(Contender contender) {
    long before = contender.peer.residentKib();
    ComparedProcess crowd = crowd(contender);
    try {
      double each = (double) (contender.peer.residentKib() - before) / idle;
      return new Measurement(
          idleName(contender),
          "KiB each",
          new double[] {each},
          false,
          contender.targetFor(MAX_KIB),
          "");
    } finally {
      crowd.close();
    }
  }

  /**
   * Measures the latency of active connections while the proxy also holds many idle connections.
   */
  private Measurement besideIdle(Contender contender, int samples) {
    ComparedProcess crowd = crowd(contender);
    try {
      double[] p99 = new double[samples];
      for (int i = 0; i < samples; i++) {
        p99[i] = sample(contender, Load.KEPT).p99Millis();
      }
      double usual = median(contender.name, Load.KEPT, Sample::p99Millis);
      return new Measurement(
          idleName(contender), "ms p99", p99, false, contender.targetFor(usual * IDLE_COST), "");
    } finally {
      crowd.close();
    }
  }

  private ComparedProcess crowd(Contender contender) {
    return ComparedProcess.java(
        Crowd.class, Integer.toString(contender.port), Integer.toString(idle));
  }

  private String idleName(Contender contender) {
    return "lb: " + contender.name + ", " + idle + " idle";
  }

  private Sample sample(Contender contender, Load load) {
    double before = contender.peer.cpuSeconds();
    String report =
        ComparedProcess.run(
            "/usr/bin/wrk",
            "-t1",
            "-c" + load.connections,
            duration,
            "--latency",
            "-H",
            load.header,
            "http://127.0.0.1:" + contender.port + load.path);
    double used = contender.peer.cpuSeconds() - before;
    Matcher requests = REQUESTS.matcher(report);
    Matcher slowest = P99.matcher(report);
    if (!requests.find() || !slowest.find()) {
      throw new IllegalStateException("the output of wrk contains no results:\n" + report);
    }
    if (report.contains("Socket errors")) {
      System.err.println("bench lb: " + contender.name + ", " + load.name + ":\n" + report);
    }
    double count = Double.parseDouble(requests.group(1));
    double seconds =
        Double.parseDouble(requests.group(2)) / (requests.group(3).isEmpty() ? 1 : 1000);
    double millis =
        Double.parseDouble(slowest.group(1))
            * switch (slowest.group(2)) {
              case "us" -> 0.001;
              case "ms" -> 1;
              default -> 1000;
            };
    return new Sample(count / seconds, used * 1e6 / count, millis);
  }

  private List<Measurement> results() {
    List<Measurement> all = new ArrayList<>();
    double most =
        loads.contains(Load.BULK)
            ? Math.max(
                median("haproxy", Load.BULK, Sample::perSecond),
                median("nginx", Load.BULK, Sample::perSecond))
            : 0;
    for (Contender each : contenders) {
      for (Load load : loads) {
        double rate = load == Load.KEPT ? median("haproxy", load, Sample::perSecond) : 0;
        all.add(
            result(
                each,
                load,
                "requests/s",
                Sample::perSecond,
                true,
                load == Load.BULK ? most : rate));
        if (load == Load.NEW && !each.name.equals("direct")) {
          all.add(result(each, load, "CPU us/request", Sample::cpuMicros, false, 0));
        }
        if (load != Load.BULK && !each.name.equals("direct")) {
          double peer = median("haproxy", load, Sample::p99Millis);
          all.add(result(each, load, "ms p99", Sample::p99Millis, false, peer));
        }
      }
    }
    if (loads.contains(Load.NEW)) {
      all.add(connectionCost());
    }
    return all;
  }

  /**
   * Returns the balancer's CPU time per new connection, relative to that of nginx in the same
   * round.
   */
  private Measurement connectionCost() {
    double[] ours = named("swarm4j").of(Load.NEW, Sample::cpuMicros);
    double[] theirs = named("nginx").of(Load.NEW, Sample::cpuMicros);
    return new Measurement(
        "lb: CPU time of a new connection",
        "of nginx's",
        IntStream.range(0, ours.length).mapToDouble(i -> ours[i] / theirs[i]).toArray(),
        false,
        1,
        "nginx "
            + Measurement.rounded(median("nginx", Load.NEW, Sample::cpuMicros))
            + " µs, Swarm4J "
            + Measurement.rounded(median("swarm4j", Load.NEW, Sample::cpuMicros))
            + " µs");
  }

  private Contender named(String name) {
    return contenders.stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow();
  }

  private double median(String name, Load load, ToDoubleFunction<Sample> figure) {
    return new Measurement("", "", named(name).of(load, figure), true, 0, "").median();
  }

  private Measurement result(
      Contender contender,
      Load load,
      String unit,
      ToDoubleFunction<Sample> figure,
      boolean higherIsBetter,
      double target) {
    Measurement own =
        new Measurement(
            "lb: " + contender.name + ", " + load.name,
            unit,
            contender.of(load, figure),
            higherIsBetter,
            contender.targetFor(target),
            "");
    double haproxy = median("haproxy", load, figure);
    double nginx = median("nginx", load, figure);
    boolean nginxLeads = higherIsBetter ? nginx > haproxy : nginx < haproxy;
    double[] best = {nginxLeads ? nginx : haproxy};
    return contender.isOurs()
        ? own.comparedWith(
            nginxLeads ? "nginx" : "HAProxy",
            new Measurement("", unit, best, higherIsBetter, Measurement.NO_TARGET, ""))
        : own;
  }

  /**
   * A program that opens many connections and sends only the first byte of a request on each, so
   * that they stay idle.
   */
  static final class Crowd {
    private Crowd() {}

    /**
     * Opens the connections, prints "ready", and keeps them open until standard input ends. The
     * arguments are the port and the number of connections.
     */
    public static void main(String[] args) throws Exception {
      List<Socket> clients = new ArrayList<>();
      for (int i = 0; i < Integer.parseInt(args[1]); i++) {
        Socket client = new Socket("127.0.0.1", Integer.parseInt(args[0]));
        client.getOutputStream().write('G');
        clients.add(client);
      }
      System.out.println("ready");
      while (System.in.read() >= 0) {
        // No input is expected. The loop only waits for the end of the stream.
      }
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  /** Runs the Swarm4J load balancer in its own process. */
  static final class Proxy {
    private Proxy() {}

    /** Forwards connections from the port given as the argument until standard input ends. */
    public static void main(String[] args) throws Exception {
      InetSocketAddress here = new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0]));
      InetSocketAddress there = new InetSocketAddress("127.0.0.1", SERVER_PORT);
      Frontend web = Frontend.tcp("web", here, List.of(new Backend("a", there, false)));
      try (Balancer balancer = Balancer.builder("bench").build()) {
        balancer.apply(new BalancerConfig(1, List.of(web))).toCompletableFuture().join();
        System.out.println("ready");
        while (System.in.read() >= 0) {
          // No input is expected. The loop only waits for the end of the stream.
        }
      }
    }
  }
}
