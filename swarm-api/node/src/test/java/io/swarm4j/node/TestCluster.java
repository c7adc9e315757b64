package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.store.View;
import io.swarm4j.testing.PortRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A cluster of identically configured members that run in this JVM, on free loopback ports. */
public final class TestCluster implements AutoCloseable {
  public static final String SECRET = "correct horse battery staple";

  private final Path root;
  private final TestNodes nodes;
  final List<String> addresses;

  TestCluster(Path root, int size) {
    this(root, freeAddresses(size));
  }

  TestCluster(Path root, List<String> addresses) {
    this.root = root;
    this.nodes = new TestNodes(root);
    this.addresses = addresses;
  }

  /**
   * Returns sorted loopback addresses whose port and the next port are both free. The ports are
   * below the ephemeral range, so the system does not assign them to other sockets.
   */
  public static List<String> freeAddresses(int count) {
    List<String> found = new ArrayList<>();
    while (found.size() < count) {
      found.add("127.0.0.1:" + PortRange.freePort());
    }
    found.sort(null);
    return found;
  }

  SwarmNodeBuilder builder(int member) {
    return nodes
        .builder("m" + member)
        .listen(addresses.get(member))
        .members(addresses)
        // This gives an election timeout of one second, which tolerates a busy machine.
        .failover(Duration.ofSeconds(12))
        .secret(SECRET);
  }

  SwarmNode start(int member) {
    return start(builder(member));
  }

  SwarmNode start(SwarmNodeBuilder builder) {
    return nodes.own(builder.start());
  }

  /** Starts all members, and waits until they form one healthy swarm. */
  List<SwarmNode> startAll() {
    List<SwarmNode> all = new ArrayList<>();
    for (int member = 0; member < addresses.size(); member++) {
      all.add(start(member));
    }
    awaitWhole(all);
    return all;
  }

  Path directory(int member) {
    return root.resolve("m" + member);
  }

  void loseDisk(int member) {
    try {
      LocalFiles.deleteTree(directory(member));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Waits until the swarm consists of exactly these members, all of them reachable managers. */
  static void awaitWhole(List<SwarmNode> members) {
    for (SwarmNode member : members) {
      await(() -> member.troubles().isEmpty(), member::troubles);
    }
    SwarmNode first = members.get(0);
    await(
        () -> isWhole(first.swarm().knownView(), members), () -> first.swarm().knownView().nodes());
  }

  private static boolean isWhole(View view, List<SwarmNode> members) {
    return view.nodes().size() == members.size()
        && members.stream().map(each -> view.node(each.id())).allMatch(TestCluster::takesPart);
  }

  private static boolean takesPart(Node node) {
    return node != null
        && node.status().state() == NodeState.READY
        && node.manager() != null
        && node.manager().reachable();
  }

  /** Waits until the member reports a problem whose text contains all of {@code parts}. */
  static void awaitTrouble(SwarmNode member, String... parts) {
    await(
        () ->
            member.troubles().stream()
                .anyMatch(trouble -> List.of(parts).stream().allMatch(trouble::contains)),
        member::troubles);
  }

  /**
   * Polls until the condition holds, and fails with the value of {@code otherwise} after the
   * timeout. Polling is needed because {@code troubles()} cannot be watched.
   */
  public static void await(BooleanSupplier condition, Supplier<Object> otherwise) {
    await(TestNodes.LIMIT, condition, otherwise);
  }

  static void await(Duration timeout, BooleanSupplier condition, Supplier<Object> otherwise) {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - end).as(() -> "still " + otherwise.get()).isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
