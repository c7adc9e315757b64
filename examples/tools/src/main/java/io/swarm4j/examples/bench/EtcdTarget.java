package io.swarm4j.examples.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Runs three etcd processes with default settings on the loopback interface, and writes to their
 * leader over gRPC.
 */
final class EtcdTarget implements CommitTarget {
  private static final int MEMBERS = 3;
  private static final int START_SECONDS = 30;
  private static final int STATUS_ATTEMPTS = 3;
  private static final int RETRY_MILLIS = 10;
  private static final Duration RECEIPT_LIFE = Duration.ofHours(24);
  private static final int FINGERPRINT_BYTES = 16;

  private final BenchFolder folder;
  private final List<Process> processes;
  private final List<EtcdClient> clients;
  private final int leader;
  private final String version;
  private final AtomicLong requests = new AtomicLong();

  private EtcdTarget(BenchFolder folder, List<Process> processes, List<EtcdClient> clients)
      throws InterruptedException {
    this.folder = folder;
    this.processes = processes;
    this.clients = clients;
    this.leader = awaitLeader(clients);
    this.version = clients.get(leader).version();
  }

  static EtcdTarget start() {
    return start(/* peerTls= */ false);
  }

  /** Starts members that use TLS between each other. Clients still connect without TLS. */
  static EtcdTarget startWithPeerTls() {
    return start(/* peerTls= */ true);
  }

  private static EtcdTarget start(boolean peerTls) {
    String peerPrefix = peerTls ? "https://127.0.0.1:" : "http://127.0.0.1:";
    BenchFolder folder = BenchFolder.make();
    List<Process> processes = new ArrayList<>();
    try {
      int[] ports = freePorts(2 * MEMBERS);
      List<String> cluster = new ArrayList<>();
      for (int i = 0; i < MEMBERS; i++) {
        cluster.add("e" + i + "=" + peerPrefix + ports[MEMBERS + i]);
      }
      for (int i = 0; i < MEMBERS; i++) {
        String client = "http://127.0.0.1:" + ports[i];
        String peer = peerPrefix + ports[MEMBERS + i];
        processes.add(
            new ProcessBuilder(
                    Program.ETCD.file(),
                    "--name=e" + i,
                    "--data-dir=" + folder.path().resolve("e" + i),
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=" + String.join(",", cluster),
                    "--peer-auto-tls=" + peerTls,
                    "--log-level=error")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start());
      }
      List<EtcdClient> clients =
          Arrays.stream(ports, 0, MEMBERS)
              .mapToObj(port -> new EtcdClient("127.0.0.1:" + port))
              .toList();
      return new EtcdTarget(folder, processes, clients);
    } catch (IOException | InterruptedException failed) {
      end(processes);
      folder.close();
      throw new IllegalStateException("etcd (Debian: etcd-server) could not be started", failed);
    }
  }

  private static int[] freePorts(int count) throws IOException {
    List<ServerSocket> probes = new ArrayList<>();
    int[] ports = new int[count];
    for (int i = 0; i < count; i++) {
      ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
      probes.add(probe);
      ports[i] = probe.getLocalPort();
    }
    for (ServerSocket probe : probes) {
      probe.close();
    }
    return ports;
  }

  private static int awaitLeader(List<EtcdClient> clients) throws InterruptedException {
    for (int tries = 0; tries < START_SECONDS * 4; tries++) {
      for (int i = 0; i < MEMBERS; i++) {
        // Two members can elect a leader before the third accepts clients.
        if (clients.get(i).leads() && clients.stream().allMatch(EtcdTarget::takesWrites)) {
          return i;
        }
      }
      TimeUnit.MILLISECONDS.sleep(250);
    }
    throw new IllegalStateException("etcd has no leader after " + START_SECONDS + " s");
  }

  private static boolean takesWrites(EtcdClient member) {
    return member
        .put(utf8("ready"), new byte[0])
        .orTimeout(1, TimeUnit.SECONDS)
        .handle((done, failure) -> failure == null)
        .join();
  }

  @Override
  public CompletionStage<?> put(int key, byte[] value) {
    return clients.get(leader).put(utf8("c" + key), value);
  }

  /** Reads a key at the leader or at a follower. */
  CompletionStage<?> get(int key, boolean atLeader) {
    return client(atLeader).get(utf8("c" + key));
  }

  private EtcdClient client(boolean atLeader) {
    return clients.get(atLeader ? leader : (leader + 1) % MEMBERS);
  }

  /** Fails unless the member that was the leader at the start is the leader now. */
  void requireSameLeader() {
    // A busy member can miss the deadline of a status request.
    if (IntStream.range(0, STATUS_ATTEMPTS).noneMatch(attempt -> clients.get(leader).leads())) {
      throw new IllegalStateException(
          "etcd's leader lost the leadership during the run; repeat it on an idle machine");
    }
  }

  /**
   * Returns a target that does the work of a {@link TransactionTarget} in this etcd cluster. Each
   * write checks that its request id is new, and stores the value together with a receipt that
   * expires. Unlike Swarm4J, the client computes no fingerprint of the request, and etcd deletes no
   * receipt during the benchmark.
   */
  CommitTarget transactions(boolean atLeader) {
    EtcdClient client = client(atLeader);
    long lease = client.grantLease(RECEIPT_LIFE);
    return (key, value) -> {
      byte[] receipt = utf8("r" + requests.incrementAndGet());
      return client.putOnce(utf8("c" + key), value, receipt, new byte[FINGERPRINT_BYTES], lease);
    };
  }

  /** Returns the members' processes, beginning with the member that was the leader at the start. */
  List<ProcessHandle> leaderAndFollowers() {
    return IntStream.range(0, MEMBERS)
        .mapToObj(i -> processes.get((leader + i) % MEMBERS).toHandle())
        .toList();
  }

  String version() {
    return version;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Kills the leader, and writes through another member until a write is confirmed. A new write is
   * sent every few milliseconds, because etcd drops writes that are forwarded to the dead leader.
   *
   * @return the seconds from the kill to the first confirmation
   */
  double killLeader() {
    EtcdClient survivor = clients.get((leader + 1) % MEMBERS);
    byte[] key = {'k'};
    survivor.put(key, key).join();
    long begun = System.nanoTime();
    processes.get(leader).destroyForcibly().onExit().join();
    CompletableFuture<Long> confirmed =
        new CompletableFuture<Long>().orTimeout(START_SECONDS, TimeUnit.SECONDS);
    while (!confirmed.isDone()) {
      var _ = survivor.put(key, key).thenRun(() -> confirmed.complete(System.nanoTime()));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
    }
    return (confirmed.join() - begun) / 1e9;
  }

  @Override
  public void close() {
    clients.forEach(EtcdClient::close);
    end(processes);
    folder.close();
  }

  private static void end(List<Process> processes) {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }
}
