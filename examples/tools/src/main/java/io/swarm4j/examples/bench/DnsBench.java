package io.swarm4j.examples.bench;

import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.TaskSpecBuilder;
import io.swarm4j.network.internal.dns.AddressHolders;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.network.internal.dns.DnsServer;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Uses dnsperf to compare the Swarm4J name server with dnsmasq and unbound, if they are installed.
 * Each server has 10,000 names and runs with one thread in its own process. The servers are queried
 * over UDP, one after another.
 */
final class DnsBench {
  private static final int NAMES = 10_000;
  // The benchmark uses ports below the operating system's ephemeral port range.
  private static final int FIRST_PORT = 15_353;
  private static final int SECONDS = 3;
  private static final Pattern COMPLETED = Pattern.compile("Queries completed:\\s+(\\d+)");
  private static final Pattern LOST = Pattern.compile("Queries lost:\\s+(\\d+)");
  private static final Pattern RATE = Pattern.compile("Queries per second:\\s+([0-9.]+)");

  private final List<Contender> contenders = new ArrayList<>();
  private final Path directory;
  private final Path questions;
  private final Extent extent;
  private final int names;

  private DnsBench(Path directory, Extent extent) throws IOException {
    this.directory = directory;
    this.extent = extent;
    this.names = extent.of(NAMES, 100);
    this.questions = directory.resolve("questions");
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < names; i++) {
      lines.add(name(i) + " A");
    }
    Collections.shuffle(lines, new Random(1));
    Files.write(questions, lines);
  }

  private static String name(int i) {
    return "service" + i;
  }

  private static Ip address(int i) {
    return Ip.v4(10, 1, 0, 0).plus(i + 2);
  }

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    try {
      DnsBench bench = new DnsBench(Files.createTempDirectory("swarm4j-dns"), extent);
      try {
        bench.start();
        return bench.measure(samples);
      } finally {
        bench.contenders.forEach(each -> each.peer.close());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start() throws IOException {
    add(
        "swarm4j",
        ComparedProcess.java(Server.class, Integer.toString(FIRST_PORT), Integer.toString(names)));
    if (ComparedProcess.isInstalled("/usr/sbin/dnsmasq")) {
      startDnsmasq();
    }
    if (ComparedProcess.isInstalled("/usr/sbin/unbound")) {
      startUnbound();
    }
  }

  private void add(String name, ComparedProcess peer) {
    contenders.add(new Contender(name, FIRST_PORT + contenders.size(), peer));
  }

  /** A name server under test, with its samples. */
  private static final class Contender {
    final String name;
    final int port;
    final ComparedProcess peer;
    final List<Double> perSecond = new ArrayList<>();
    final List<Double> cpuMicros = new ArrayList<>();

    Contender(String name, int port, ComparedProcess peer) {
      this.name = name;
      this.port = port;
      this.peer = peer;
    }

    Measurement rate(double target) {
      return measurement(name + ", 10k names", "queries/s", perSecond, true, target);
    }

    Measurement cpu(double target) {
      return measurement(name + ", CPU", "us/query", cpuMicros, false, target);
    }

    private static Measurement measurement(
        String what, String unit, List<Double> samples, boolean highest, double target) {
      double[] values = samples.stream().mapToDouble(Double::doubleValue).toArray();
      return new Measurement("dns: " + what, unit, values, highest, target, "");
    }
  }

  private void startDnsmasq() throws IOException {
    Path hosts = directory.resolve("hosts");
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < names; i++) {
      lines.add(address(i) + " " + name(i));
    }
    Files.write(hosts, lines);
    add(
        "dnsmasq",
        ComparedProcess.start(
            "/usr/sbin/dnsmasq",
            "--keep-in-foreground",
            "--conf-file=/dev/null",
            "--no-resolv",
            "--no-hosts",
            "--user=root",
            "--pid-file",
            "--addn-hosts=" + hosts,
            "--listen-address=127.0.0.1",
            "--bind-interfaces",
            "--port=" + (FIRST_PORT + contenders.size())));
  }

  private void startUnbound() throws IOException {
    Path config = directory.resolve("unbound.conf");
    List<String> lines =
        new ArrayList<>(
            List.of(
                "server:",
                " interface: 127.0.0.1",
                " port: " + (FIRST_PORT + contenders.size()),
                " num-threads: 1",
                " do-daemonize: no",
                " username: \"\"",
                " chroot: \"\"",
                " pidfile: \"\"",
                " use-syslog: no",
                " directory: \"" + directory + "\""));
    for (int i = 0; i < names; i++) {
      lines.add(" local-data: \"" + name(i) + ". 10 IN A " + address(i) + "\"");
    }
    Files.write(config, lines);
    add("unbound", ComparedProcess.start("/usr/sbin/unbound", "-d", "-c", config.toString()));
  }

  private List<Measurement> measure(int samples) {
    contenders.forEach(this::sample);
    contenders.forEach(warm -> {
      warm.perSecond.clear();
      warm.cpuMicros.clear();
    });
    List<Contender> order = new ArrayList<>(contenders);
    for (int i = 0; i < samples; i++) {
      Collections.shuffle(order, new Random(i));
      order.forEach(this::sample);
    }
    List<Contender> peers = contenders.subList(1, contenders.size());
    double none = Measurement.NO_TARGET;
    double rate = peers.stream().mapToDouble(p -> p.rate(none).median()).max().orElse(none);
    double cpu = peers.stream().mapToDouble(p -> p.cpu(none).median()).min().orElse(none);
    List<Measurement> all =
        new ArrayList<>(List.of(contenders.get(0).rate(rate), contenders.get(0).cpu(cpu)));
    for (Contender peer : peers) {
      if (peer.rate(none).median() == rate) {
        all.set(0, all.get(0).comparedWith(peer.name, peer.rate(none)));
      }
      all.add(peer.rate(none));
      all.add(peer.cpu(none));
    }
    return all;
  }

  private void sample(Contender server) {
    double before = server.peer.cpuSeconds();
    String report =
        ComparedProcess.run(
            "/usr/bin/dnsperf",
            "-s",
            "127.0.0.1",
            "-p",
            Integer.toString(server.port),
            "-d",
            questions.toString(),
            "-c",
            "8",
            "-q",
            "100",
            "-l",
            Integer.toString(extent.of(SECONDS, 1)));
    double used = server.peer.cpuSeconds() - before;
    double lost = number(LOST, report);
    if (lost > 0) {
      System.err.println("bench dns: " + server.name + " lost " + lost + " queries");
    }
    server.perSecond.add(number(RATE, report));
    server.cpuMicros.add(used * 1e6 / number(COMPLETED, report));
  }

  private static double number(Pattern pattern, String report) {
    Matcher matcher = pattern.matcher(report);
    if (!matcher.find()) {
      throw new IllegalStateException("the output of dnsperf contains no results:\n" + report);
    }
    return Double.parseDouble(matcher.group(1));
  }

  /** Runs the Swarm4J name server in its own process. */
  static final class Server {
    private Server() {}

    /**
     * Serves names until standard input ends. The arguments are the port and the number of names.
     */
    public static void main(String[] args) throws Exception {
      Ids ids = new Ids(Chance.seeded(1));
      Network network =
          Network.create(ids.network(), NetworkSpecBuilder.builder().name("backend").build())
              .withPools(List.of(IpPool.of("10.1.0.0/16")), 4096);
      List<StoreObject> objects = new ArrayList<>(List.of(View.EMPTY.cluster(), network));
      for (int i = 0; i < Integer.parseInt(args[1]); i++) {
        ServiceSpec spec = ServiceSpec.of(name(i), "app");
        spec =
            spec.withTask(
                TaskSpecBuilder.builder(spec.task())
                    .networks(List.of(NetworkAttachmentSpec.of("backend")))
                    .build());
        Endpoint endpoint =
            new Endpoint(List.of(), List.of(new Endpoint.VirtualIp(network.id(), address(i))));
        objects.add(Service.create(ids.service(), spec).withEndpoint(endpoint));
      }
      View view = View.of(1, objects);
      try (DnsServer server =
          DnsServer.builder(
                  "bench", new Discovery(() -> view), new AddressHolders(), Chance.secure())
              .build()) {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0]));
        server.listen(Map.of(address, List.of(network.id()))).toCompletableFuture().join();
        System.out.println("ready");
        while (System.in.read() >= 0) {
          // No input is expected. The loop only waits for the end of the stream.
        }
      }
    }
  }
}
