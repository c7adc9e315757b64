package io.swarm4j.examples.bench;

import io.swarm4j.Records;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.node.SwarmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Compares linearizable reads of one record with etcd's linearizable reads over gRPC, at the leader
 * and at a follower. The three managers run in this JVM, and call each other with gRPC and TLS.
 */
final class ReadBench implements AutoCloseable {
  private static final int MANAGERS = 3;
  private static final int[] WINDOWS = {1, 64};
  private static final int BYTES = 256;
  private static final double THROUGHPUT_TARGET = 3;
  private static final double LATENCY_TARGET = 1;

  /** The JIT compiler needs this many seconds for gRPC and Ratis on a machine with two CPUs. */
  private static final double WARM_UP_SECONDS = 20;

  private final BenchFolder folder = BenchFolder.make();
  private final List<SwarmNode> nodes = new ArrayList<>();

  /** Runs the concurrent reads, because {@link Records#get} blocks. */
  private final ExecutorService readers = Executors.newCachedThreadPool();

  private ReadBench() {}

  static List<Measurement> run(Extent extent) {
    CommitBench loads = new CommitBench(extent);
    try (ReadBench bench = new ReadBench();
        EtcdTarget etcd = EtcdTarget.start()) {
      bench.start();
      etcd.put(0, new byte[BYTES]).toCompletableFuture().join();
      List<Measurement> all = new ArrayList<>();
      for (boolean atLeader : new boolean[] {true, false}) {
        for (int window : WINDOWS) {
          List<CommitTarget> targets =
              List.of(bench.reader(atLeader, window), repeating(() -> etcd.get(0, atLeader)));
          loads.load(targets.get(0), window, BYTES, window == 1 ? WARM_UP_SECONDS : 2);
          loads.load(targets.get(1), window, BYTES, 1);
          List<List<CommitLoad>> samples = loads.alternate(targets, window, BYTES);
          all.add(
              CommitBench.Cell.inOneJvm(
                      atLeader ? "read at the leader" : "read at a follower",
                      "reads/s",
                      window,
                      BYTES,
                      window == 1 ? LATENCY_TARGET : THROUGHPUT_TARGET,
                      samples.get(0))
                  .comparedWith("of etcd's", etcd.version(), samples.get(1)));
        }
      }
      return all;
    }
  }

  private void start() {
    for (int number = 1; number <= MANAGERS; number++) {
      SwarmNode node =
          SwarmNode.builder(folder.path().resolve("m" + number))
              .hostname("m" + number)
              .listen("127.0.0.1:0")
              .electionTimeout(Duration.ofSeconds(5))
              .start();
      nodes.add(node);
      if (number == 1) {
        node.init();
      } else {
        node.join(nodes.get(0).joinToken(NodeRole.MANAGER), nodes.get(0).address());
      }
    }
    records(nodes.get(0)).put("one", new byte[BYTES]);
  }

  private static Records<byte[]> records(SwarmNode node) {
    return node.swarm().records("bench", Records.Codec.of(value -> value, bytes -> bytes));
  }

  private CommitTarget reader(boolean atLeader, int window) {
    Records<byte[]> records =
        records(
            nodes.stream()
                .filter(node -> node.swarm().counts().leading() == atLeader)
                .findFirst()
                .orElseThrow());
    return repeating(() ->
        CompletableFuture.supplyAsync(
            () -> records.get("one"), window == 1 ? Runnable::run : readers));
  }

  /** Returns a target that makes the same read for each operation of a {@link CommitLoad}. */
  private static CommitTarget repeating(Supplier<CompletionStage<?>> read) {
    return (key, value) -> read.get();
  }

  @Override
  public void close() {
    readers.shutdownNow();
    nodes.forEach(SwarmNode::close);
    folder.close();
  }
}
