package io.swarm4j.examples.bench;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.kernel.KernelConfig;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.network.internal.kernel.KernelNode;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Benchmarks the kernel data plane in network namespaces that it creates. It measures how long
 * loading 10,000 services and changing one of them takes, and how much a virtual IP address slows
 * down requests. It also compares the throughput of an overlay between two hosts with that of a
 * manually configured VXLAN.
 *
 * <p>The object owns the namespaces, the data planes of two simulated hosts and the helper
 * processes, and removes them when it is closed. The calling thread drives the measurements. Both
 * hosts share one machine, so traffic is reported as a ratio to a baseline measured just before and
 * after.
 */
final class KernelBench implements AutoCloseable {
  private static final int SERVICES = 10_000;
  private static final int ENDPOINTS = 4;
  private static final int CHANGES = 30;
  private static final int SECONDS = 2;
  private static final int VNI = 4097;
  private static final Subnet SUBNET = Subnet.parse("10.0.9.0/24");
  private static final Ip VIP = Ip.parse("10.0.9.2");
  private static final Ip CLIENT = Ip.parse("10.0.9.3");
  private static final Ip NEAR = Ip.parse("10.0.9.4");
  private static final Ip FAR = Ip.parse("10.0.9.5");

  /**
   * A second address of the task at {@link #NEAR}, for the connections that bypass the virtual IP.
   * Connection tracking remembers these direct connections for a while after they close. If they
   * used the same address as the connections through the virtual IP, both kinds would compete for
   * client ports.
   */
  private static final Ip DIRECT = Ip.parse("10.0.9.6");

  private static final Duration START_LIMIT = Duration.ofSeconds(10);
  private static final Pattern REQUESTS = Pattern.compile("Requests/sec:\\s+([0-9.]+)");
  private static final Pattern BITS = Pattern.compile("\"bits_per_second\":\\s*([0-9.e+]+)");

  private final int services;
  private final int changes;
  private final boolean warm;
  private final String seconds;
  private final String prefix = "s4jn" + ProcessHandle.current().pid() + "-";
  private final List<String> namespaces = new ArrayList<>();
  private final List<ComparedProcess> peers = new ArrayList<>();
  private final List<KernelPlane> planes = new ArrayList<>();
  private final List<Measurement> results = new ArrayList<>();

  private KernelBench(Extent extent) {
    this.services = extent.of(SERVICES, 100);
    this.warm = !extent.smallest();
    this.changes = extent.of(CHANGES, 1);
    this.seconds = extent.of(SECONDS, 1) + "s";
  }

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    try (KernelBench bench = new KernelBench(extent)) {
      bench.makeHosts();
      bench.load(samples);
      bench.follow(samples);
      bench.requests(samples);
      bench.throughput(samples);
      return bench.results;
    }
  }

  private void makeHosts() {
    add("sw");
    in("sw", "ip", "link", "add", "br0", "type", "bridge");
    in("sw", "ip", "link", "set", "br0", "up");
    for (int i = 1; i <= 2; i++) {
      String host = "h" + i;
      add(host);
      in(
          "sw",
          "ip",
          "link",
          "add",
          "p" + i,
          "type",
          "veth",
          "peer",
          "name",
          "eth0",
          "netns",
          prefix + host);
      in("sw", "ip", "link", "set", "p" + i, "master", "br0", "up");
      in(host, "ip", "addr", "add", host(i) + "/24", "dev", "eth0");
      in(host, "ip", "link", "set", "eth0", "up");
      planes.add(
          KernelPlane.builder(host(i), new RealTime().newLoop("kernel-" + i))
              .namespace(namespace(host))
              .build());
    }
  }

  private static Ip host(int number) {
    return Ip.v4(10, 77, 0, number);
  }

  private NetworkNamespace namespace(String name) {
    return NetworkNamespace.named(prefix + name);
  }

  private void add(String name) {
    ComparedProcess.run("ip", "netns", "add", prefix + name);
    namespaces.add(prefix + name);
    in(name, "ip", "link", "set", "lo", "up");
  }

  private String in(String name, String... command) {
    List<String> all = new ArrayList<>(List.of("ip", "netns", "exec", prefix + name));
    all.addAll(List.of(command));
    return ComparedProcess.run(all.toArray(String[]::new));
  }

  private void start(String name, String... command) {
    List<String> all = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + prefix + name));
    all.addAll(List.of(command));
    peers.add(ComparedProcess.start(all.toArray(String[]::new)));
  }

  private double apply(int host, KernelConfig config) {
    long start = System.nanoTime();
    planes.get(host).apply(config).toCompletableFuture().join();
    return (System.nanoTime() - start) / 1e6;
  }

  // The following methods measure loading and changing 10,000 services.

  private KernelConfig services(long revision, int changed) {
    List<PublishedPort> ports = new ArrayList<>();
    for (int s = 0; s < services; s++) {
      List<Target> targets = new ArrayList<>();
      for (int e = 0; e < ENDPOINTS; e++) {
        int moved = s == changed && e == 0 ? 100 : 0;
        targets.add(new Target(Ip.v4(10, 2, 0, 0).plus(s * 4L + e + moved), 80));
      }
      ports.add(new PublishedPort(Ip.v4(10, 1, 0, 0).plus(s), Protocol.TCP, 80, targets));
    }
    return new KernelConfig(revision, List.of(), ports, Set.of(), List.of());
  }

  private void load(int samples) {
    double[] load = new double[samples];
    double[] change = new double[samples * changes];
    long revision = 1;
    for (int i = warm ? -1 : 0; i < samples; i++) {
      planes.get(0).remove().toCompletableFuture().join();
      double loaded = apply(0, services(revision++, -1));
      for (int c = 0; c < changes; c++) {
        double changed = apply(0, services(revision++, (c + 1) * (services / 33)));
        if (i >= 0) {
          change[i * changes + c] = changed;
        }
      }
      if (i >= 0) {
        load[i] = loaded;
      }
    }
    planes.get(0).remove().toCompletableFuture().join();
    results.add(new Measurement("kernel: load 10k services of 4", "ms", load, false, 2_000, ""));
    results.add(new Measurement("kernel: two of them changed", "ms", change, false, 15, ""));
  }

  /**
   * Measures loading and changing services along the whole path from the swarm's state to the
   * kernel, including the ingress network and its attachments.
   */
  private void follow(int samples) {
    double[] load = new double[samples];
    double[] change = new double[samples * changes];
    for (int i = warm ? -1 : 0; i < samples; i++) {
      LargeSwarm swarm = new LargeSwarm(services, ENDPOINTS);
      Loop loop = new RealTime().newLoop("node");
      KernelNode node =
          new KernelNode(swarm.firstNode(), planes.get(0), loop, View.EMPTY, overlays -> {});
      double loaded = until(node, 1, () -> loop.execute(() -> node.reset(swarm.view())));
      ChangeFeed.Listener listener = node.listener(() -> {});
      for (int c = 0; c < changes; c++) {
        Commit commit = swarm.end(c * (services / 33));
        double changed =
            until(
                node,
                commit.revision(),
                () -> loop.execute(() -> listener.changed(commit, commit.changes())));
        if (i >= 0) {
          change[i * changes + c] = changed;
        }
      }
      if (i >= 0) {
        load[i] = loaded;
      }
      loop.close();
      planes.get(0).remove().toCompletableFuture().join();
    }
    results.add(new Measurement("kernel: node, 10k services of 4", "ms", load, false, 900, ""));
    results.add(new Measurement("kernel: node, one changed", "ms", change, false, 15, ""));
  }

  private static double until(KernelNode node, long revision, Runnable cause) {
    long start = System.nanoTime();
    cause.run();
    node.inForce(revision).toCompletableFuture().join();
    return (System.nanoTime() - start) / 1e6;
  }

  // The following methods measure requests through a virtual IP address.

  private void requests(int samples) {
    Overlay near =
        new Overlay(
            VNI, SUBNET, Ip.parse("10.0.9.101"), null, List.of(new Remote(FAR, host(2))), false);
    Overlay far =
        new Overlay(
            VNI,
            SUBNET,
            Ip.parse("10.0.9.102"),
            null,
            List.of(new Remote(CLIENT, host(1)), new Remote(NEAR, host(1))),
            false);
    LocalTask client =
        new LocalTask(
            "client",
            namespace("client"),
            List.of(new VirtualService(VIP, List.of(NEAR))),
            null,
            null);
    add("client");
    apply(
        0, new KernelConfig(1_000_000, List.of(near), List.of(), Set.of(CLIENT, NEAR), List.of()));
    apply(1, new KernelConfig(1_000_000, List.of(far), List.of(), Set.of(FAR), List.of()));
    task("client", "h1", CLIENT);
    add("near");
    task("near", "h1", NEAR);
    in("near", "ip", "addr", "add", DIRECT + "/24", "dev", "eth0");
    add("far");
    task("far", "h2", FAR);
    apply(
        0,
        new KernelConfig(
            1_000_001, List.of(near), List.of(), Set.of(CLIENT, NEAR), List.of(client)));
    startNginx("near");
    for (boolean keepAlive : new boolean[] {true, false}) {
      double[] ratio = new double[samples];
      if (warm) {
        wrk(DIRECT, keepAlive);
        wrk(VIP, keepAlive);
      }
      for (int i = 0; i < samples; i++) {
        double direct = wrk(DIRECT, keepAlive);
        double virtual = wrk(VIP, keepAlive);
        double again = wrk(DIRECT, keepAlive);
        ratio[i] = virtual / ((direct + again) / 2);
      }
      results.add(
          new Measurement(
              "kernel: VIP, " + (keepAlive ? "keep-alive" : "connection each"),
              "of direct",
              ratio,
              true,
              keepAlive ? 0.92 : 0.65,
              "HAProxy " + (keepAlive ? "0.82" : "0.62")));
    }
  }

  private void task(String name, String host, Ip address) {
    String link = String.format(Locale.ROOT, "02:42:0a:00:09:%02x", address.lo() & 0xff);
    in(
        host,
        "ip",
        "link",
        "add",
        "v" + name,
        "type",
        "veth",
        "peer",
        "name",
        "eth0",
        "netns",
        prefix + name);
    in(host, "ip", "link", "set", "v" + name, "master", "s4jb" + VNI, "mtu", "1450", "up");
    in(name, "ip", "link", "set", "eth0", "address", link, "mtu", "1450", "up");
    in(name, "ip", "addr", "add", address + "/24", "dev", "eth0");
  }

  private void startNginx(String name) {
    try {
      Path home = Files.createTempDirectory("swarm4j-nginx");
      Files.writeString(home.resolve("index.html"), "x".repeat(1024));
      Path config = home.resolve("nginx.conf");
      Files.writeString(
          config,
          String.format(
              Locale.ROOT,
              """
              daemon off; master_process off; pid %1$s/pid; error_log /dev/null;
              events { worker_connections 4096; }
              http { access_log off; keepalive_requests 100000000;
                server { listen 80; root %1$s; } }
              """,
              home));
      start(name, "/usr/sbin/nginx", "-c", config.toString());
      await(home.resolve("pid")); // nginx writes the pid file once it is listening.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(Path file) {
    long end = System.nanoTime() + START_LIMIT.toNanos();
    while (!Files.exists(file)) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(file + " was not created within " + START_LIMIT);
      }
      LockSupport.parkNanos(10_000_000);
    }
  }

  private double wrk(Ip address, boolean keepAlive) {
    String header = keepAlive ? "X: y" : "Connection: close";
    return number(
        REQUESTS,
        in(
            "client",
            "wrk",
            "-t1",
            "-c64",
            "-d" + seconds,
            "-H",
            header,
            "http://" + address + "/"));
  }

  // The following methods measure the throughput between two hosts.

  private void throughput(int samples) {
    createPlainVxlan();
    start("far", "iperf3", "-s");
    start("mfar", "iperf3", "-s");
    double[] ratio = new double[samples];
    if (warm) {
      iperf("client", FAR.toString());
      iperf("mnear", "10.0.8.5");
    }
    for (int i = 0; i < samples; i++) {
      double byHand = iperf("mnear", "10.0.8.5");
      double ours = iperf("client", FAR.toString());
      double again = iperf("mnear", "10.0.8.5");
      ratio[i] = ours / ((byHand + again) / 2);
    }
    results.add(
        new Measurement("kernel: bytes between hosts", "of a bare VXLAN", ratio, true, 0.95, ""));
  }

  /**
   * Sets up a plain flood-and-learn VXLAN between the two hosts, as the baseline for the overlay.
   */
  private void createPlainVxlan() {
    for (int i = 1; i <= 2; i++) {
      String host = "h" + i;
      String task = i == 1 ? "mnear" : "mfar";
      add(task);
      in(host, "ip", "link", "add", "mbr", "type", "bridge");
      in(host, "ip", "link", "set", "mbr", "mtu", "1450", "up");
      in(
          host,
          "ip",
          "link",
          "add",
          "mvx",
          "type",
          "vxlan",
          "id",
          "99",
          "local",
          host(i).toString(),
          "remote",
          host(3 - i).toString(),
          "dstport",
          "4790");
      in(host, "ip", "link", "set", "mvx", "mtu", "1450", "master", "mbr", "up");
      in(
          host,
          "ip",
          "link",
          "add",
          "v" + task,
          "type",
          "veth",
          "peer",
          "name",
          "eth0",
          "netns",
          prefix + task);
      in(host, "ip", "link", "set", "v" + task, "mtu", "1450", "master", "mbr", "up");
      in(task, "ip", "link", "set", "eth0", "mtu", "1450", "up");
      in(task, "ip", "addr", "add", "10.0.8." + (3 + i) + "/24", "dev", "eth0");
    }
  }

  /**
   * Runs iperf3 and returns the throughput in bits per second. It retries, because the server may
   * not be listening yet.
   */
  private double iperf(String from, String to) {
    String report = "";
    for (int attempt = 0; attempt < 20; attempt++) {
      report = in(from, "iperf3", "-J", "-t", "1", "-c", to);
      double last = 0;
      Matcher matcher = BITS.matcher(report);
      while (matcher.find()) {
        last = Double.parseDouble(matcher.group(1));
      }
      if (last > 0) {
        return last;
      }
      LockSupport.parkNanos(100_000_000);
    }
    throw new IllegalStateException("the output of iperf3 contains no results:\n" + report);
  }

  private static double number(Pattern pattern, String report) {
    Matcher matcher = pattern.matcher(report);
    if (!matcher.find()) {
      throw new IllegalStateException("the output of wrk contains no results:\n" + report);
    }
    return Double.parseDouble(matcher.group(1));
  }

  @Override
  public void close() {
    planes.forEach(KernelPlane::close);
    peers.forEach(ComparedProcess::close);
    namespaces.forEach(name -> ComparedProcess.run("ip", "netns", "del", name));
  }
}
