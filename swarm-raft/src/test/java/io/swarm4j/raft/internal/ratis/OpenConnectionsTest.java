package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {
  private final VirtualTime time = new VirtualTime(3);
  private final FakeWires wires = new FakeWires();
  private final OpenConnections.Inbound inbound = new OpenConnections.Inbound();
  private final OpenConnections connections =
      new OpenConnections(wires, inbound, time.newLoop("peers"));

  @AfterEach
  void close() {
    connections.close();
  }

  @Test
  void workingConnectionsAreProbedAtFirstAndThenEveryFifteenSeconds() {
    time.advance(Duration.ofSeconds(1));
    assertThat(wires.touched).containsExactly("b", "c");

    time.advance(Duration.ofSeconds(30));

    assertThat(wires.touched).containsExactly("b", "c", "b", "c", "b", "c");
    assertThat(wires.dropped).isEmpty();
  }

  @Test
  void peerThatExitsIsNoticedWithinHalfASecond() {
    time.advance(Duration.ofSeconds(1));
    wires.down.add("b");

    inbound.transportTerminated(Attributes.EMPTY);
    time.advance(Duration.ofMillis(500));

    assertThat(wires.dropped).containsExactly("b");
  }

  @Test
  void connectionsAreProbedWhenAPeerReturnsFromAnUnnoticedFailure() {
    time.advance(Duration.ofSeconds(1));
    wires.touched.clear();

    assertThat(inbound.transportReady(Attributes.EMPTY)).isSameAs(Attributes.EMPTY);
    time.advance(Duration.ofMillis(500));

    assertThat(wires.touched).containsExactly("b", "c");
  }

  @Test
  void formerLeaderAndMovedMemberAreProbedWithinHalfASecond() {
    time.advance(Duration.ofSeconds(1));
    wires.touched.clear();

    wires.voters = List.of("a", "b");
    connections.moved("b");
    time.advance(Duration.ofMillis(500));

    assertThat(wires.touched).containsExactly("a", "b");
  }

  @Test
  void brokenConnectionIsReopenedUntilItWorks() {
    wires.down.add("b");
    time.advance(Duration.ofSeconds(2));

    assertThat(wires.dropped).hasSizeGreaterThan(1).containsOnly("b");

    wires.down.clear();
    time.advance(Duration.ofSeconds(1));
    wires.dropped.clear();
    time.advance(Duration.ofSeconds(5));
    assertThat(wires.dropped).isEmpty();
  }

  @Test
  void leaderReplacesAConnectionThatCanNeverWorkAgain() {
    wires.voters = List.of();
    wires.unusable.add("b");

    time.advance(Duration.ofSeconds(5));

    assertThat(wires.dropped).containsExactly("b");
  }

  @Test
  void nothingIsTouchedOnceItIsClosed() {
    time.settle();
    connections.close();
    wires.touched.clear();

    time.advance(Duration.ofSeconds(5));

    assertThat(wires.touched).isEmpty();
  }

  private static final class FakeWires implements OpenConnections.Connections {
    final List<String> touched = new ArrayList<>();
    final List<String> dropped = new ArrayList<>();
    final Set<String> down = new TreeSet<>();
    final Set<String> unusable = new TreeSet<>();
    List<String> voters = List.of("b", "c");

    @Override
    public List<String> unusable() {
      return List.copyOf(unusable);
    }

    @Override
    public List<String> voters() {
      return voters;
    }

    @Override
    public CompletionStage<?> touch(String member) {
      touched.add(member);
      return down.contains(member)
          ? CompletableFuture.failedFuture(new IOException("connection refused"))
          : CompletableFuture.completedFuture(member);
    }

    @Override
    public void drop(String member, Throwable why) {
      dropped.add(member);
      unusable.remove(member);
    }
  }
}
