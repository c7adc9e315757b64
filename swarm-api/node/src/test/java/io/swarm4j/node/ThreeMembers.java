package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.Records;
import io.swarm4j.Workers;
import io.swarm4j.node.internal.ManagerPart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of three members with a ledger of its confirmed writes, for tests that damage one
 * member. The member {@code m0} is the founder.
 */
final class ThreeMembers implements AutoCloseable {
  /** One step may found the cluster in a cold JVM, join two members and restart a failed one. */
  private static final Duration TIMEOUT = TestNodes.LIMIT.multipliedBy(3);

  final TestCluster cluster;
  final SwarmNode[] nodes = new SwarmNode[3];
  private final List<String> confirmed = new ArrayList<>();
  private final IntFunction<Workers> workers;

  ThreeMembers(Path root) {
    this(root, member -> Workers.builder().build());
  }

  ThreeMembers(Path root, IntFunction<Workers> workers) {
    this.cluster = new TestCluster(root, 3);
    this.workers = workers;
  }

  void start(int member) {
    nodes[member] = cluster.start(cluster.builder(member).declare(workers.apply(member)));
  }

  void stop(int member) {
    if (nodes[member] != null) {
      nodes[member].close();
      nodes[member] = null;
    }
  }

  /** Starts the stopped members, restarts those that ask for it, and waits until all take part. */
  void heal() {
    heal(failure -> {});
  }

  /** Heals the cluster, and passes on the reason for each restart. */
  void heal(Consumer<String> restarts) {
    eventually(() -> {
      for (int member = 0; member < nodes.length; member++) {
        if (nodes[member] == null || nodes[member].failure().isPresent()) {
          if (nodes[member] != null) {
            nodes[member].failure().ifPresent(restarts);
          }
          stop(member);
          start(member);
        }
      }
      for (int member = 0; member < nodes.length; member++) {
        assertThat(nodes[member].troubles()).isEmpty();
        assertThat(voters(member))
            .containsExactlyInAnyOrderElementsOf(
                Stream.of(nodes).map(node -> node.id().toString()).toList());
      }
    });
  }

  /** Repeats a step until it succeeds, and fails with its last error after the timeout. */
  static void eventually(Runnable step) {
    Throwable[] last = {null};
    TestCluster.await(
        TIMEOUT,
        () -> {
          last[0] = catchThrowable(step::run);
          return last[0] == null;
        },
        () -> last[0]);
  }

  ManagerPart manager(int member) {
    return nodes[member].member().manager();
  }

  List<String> voters(int member) {
    return manager(member).group().voters();
  }

  int leader() {
    return IntStream.range(0, nodes.length)
        .filter(member -> nodes[member] != null && manager(member).manager().isLeading())
        .findFirst()
        .orElseThrow();
  }

  /** Makes sure that another member leads. */
  void depose(int member) {
    eventually(() -> {
      if (leader() == member) {
        manager(member).giveUpLeadership();
      }
      assertThat(leader()).isNotEqualTo(member);
    });
  }

  private Records<String> records(int member) {
    return nodes[member].swarm().records("ledger", Records.Codec.TEXT);
  }

  void write() {
    String name = "entry-" + confirmed.size();
    eventually(() -> records(leader()).put(name, "confirmed"));
    confirmed.add(name);
  }

  /** Writes more than one segment of the log, and starts a snapshot. */
  void fillSegment() {
    byte[] noise = new byte[45_000];
    for (int i = 0; i < 75; i++) {
      new Random(i).nextBytes(noise);
      eventually(() -> records(leader()).put("filler", Base64.getEncoder().encodeToString(noise)));
    }
    snapshot();
  }

  void snapshot() {
    eventually(() -> manager(leader()).rotateKeys().toCompletableFuture().join());
    write();
  }

  /** Takes snapshots until the member has deleted the closed segments of its log. */
  void compact(int member) {
    Path log =
        cluster
            .directory(member)
            .resolve("raft")
            .resolve(manager(member).group().groupId())
            .resolve("current");
    eventually(() -> {
      snapshot();
      assertThat(log).isDirectoryNotContaining("glob:**/log_[0-9]*");
    });
  }

  void assertLedgerOn(int member) {
    eventually(() -> assertLedgerNowOn(member));
  }

  void assertLedgerNowOn(int member) {
    assertThat(records(member).list()).extracting(each -> each.name()).containsAll(confirmed);
  }

  @Override
  public void close() {
    Stream.of(nodes)
        .filter(Objects::nonNull)
        .map(node -> CompletableFuture.runAsync(node::close, work -> new Thread(work).start()))
        .toList()
        .forEach(CompletableFuture::join);
    cluster.close();
  }
}
