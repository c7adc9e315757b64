package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how a follower that loses its connection to the leader finds out whether the leader has
 * died.
 */
class LeaderWatchTest {
  private final VirtualTime time = new VirtualTime(1);
  private final List<String> stoodAgainst = new ArrayList<>();
  private final LeaderWatch watch = new LeaderWatch();
  private ServerSocket port;
  private LeaderWatch.Leader leader;
  private int rank;

  @BeforeEach
  void follow() throws IOException {
    port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    leader = new LeaderWatch.Leader("a", new InetSocketAddress("127.0.0.1", port.getLocalPort()));
    LeaderWatch.Follower follower =
        new LeaderWatch.Follower() {
          @Override
          public Optional<LeaderWatch.Leader> leader() {
            return Optional.ofNullable(leader);
          }

          @Override
          public int rank() {
            return rank;
          }

          @Override
          public void stand(String ended) {
            stoodAgainst.add(ended);
          }
        };
    watch.begin(follower, time.newLoop("watch"));
  }

  @AfterEach
  void close() throws IOException {
    watch.close();
    port.close();
  }

  @Test
  void followerStartsAnElectionWhenTheLeadersPortRefusesConnections() throws IOException {
    port.close();
    watch.onStreamClosed();
    time.settle();

    assertThat(stoodAgainst).containsExactly("a");
  }

  @Test
  void aLeaderThatStillListensHasOnlyLostAConnection() {
    watch.onStreamClosed();
    time.advance(Duration.ofMinutes(1));

    assertThat(stoodAgainst).isEmpty();
  }

  @Test
  void aPortThatClosesAfterTheConnectionsIsNoticedToo() throws IOException {
    watch.onStreamClosed();
    watch.onStreamClosed();
    time.advance(Duration.ofMillis(50));
    port.close();
    time.advance(Duration.ofMillis(100));

    assertThat(stoodAgainst).containsExactly("a");
  }

  @Test
  void theSecondFollowerWaitsAndStandsOnlyIfTheFirstWasNotElected() throws IOException {
    rank = 1;
    port.close();
    watch.onStreamClosed();
    time.settle();
    assertThat(stoodAgainst).isEmpty();
    time.advance(Duration.ofSeconds(1));
    assertThat(stoodAgainst).containsExactly("a");

    watch.onStreamClosed();
    time.settle();
    leader = null; // The first follower has been elected, or is about to be.
    time.advance(Duration.ofSeconds(1));
    assertThat(stoodAgainst).hasSize(1);
  }
}
