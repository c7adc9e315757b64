package io.swarm4j.engine.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientConnectionsTest {
  private final AtomicLong now = new AtomicLong();
  private final ClientConnections connections =
      new ClientConnections(new ClientBudget(8, 4, 2, 1000, 1000), now::get);
  private final List<String> closed = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "128, 1048576, 512, 128, 64, 21",
    "128, 1024, 341, 128, 64, 8",
    "1024, 16384, 4096, 1024, 256, 128",
    "16384, 1048576, 6144, 1536, 256, 2730"
  })
  void theBudgetFollowsFromHeapAndOpenFiles(
      long heapMiB, int files, int all, int ofScope, int streams, long bufferedMiB) {
    ClientBudget budget = ClientBudget.of(heapMiB << 20, files, 8192, 1);

    assertThat(List.of(budget.connections(), budget.connectionsOfScope(), budget.streamsOfScope()))
        .containsExactly(all, ofScope, streams);
    assertThat(budget.bufferedBytes() >> 20).isEqualTo(bufferedMiB);
  }

  @Test
  void aScopeAtItsLimitIsRefusedUntilOneOfItsConnectionsIsForgotten() {
    IntStream.range(0, 5).forEach(i -> open("acme", i));
    assertThat(closed).containsExactly("acme4");

    now.addAndGet(Duration.ofMinutes(1).toNanos());
    open("acme", 5);

    assertThat(closed).containsExactly("acme4", "acme0");
  }

  @Test
  void theLargestOwnerGivesUpAnIdleConnectionForANewScope() {
    open("acme", 0).busy();
    IntStream.range(1, 4).forEach(i -> open("acme", i));
    IntStream.range(0, 3).forEach(i -> open("bolt", i));
    open("quiet", 0);
    open("quiet", 1);

    assertThat(closed).containsExactly("acme1");
  }

  @Test
  void aFloodWithoutCredentialsDisplacesOnlyItself() {
    open("quiet", 0);
    connections.accept("10.0.0.2", () -> closed.add("handshake"));
    IntStream.range(0, 100).forEach(i -> connections.accept("10.0.0.3", () -> closed.add("flood")));

    assertThat(closed).hasSize(94).containsOnly("flood");
  }

  @Test
  void connectionsOfTheOperatorAndClosedConnectionsDoNotCount() {
    for (int i = 0; i < 100; i++) {
      connections.accept("10.0.0.1", () -> closed.add("operator")).belongsToOperator();
      open("acme", i).closed();
    }
    assertThat(closed).isEmpty();
  }

  @Test
  void aStalledUploadGivesWayToASmallerOneOfAnotherScope() {
    assertThat(open("acme", 0).upload(900)).isTrue();
    assertThat(open("acme", 1).upload(200)).isFalse();
    assertThat(closed).isEmpty();

    assertThat(open("quiet", 0).upload(200)).isTrue();
    assertThat(closed).containsExactly("acme0");
  }

  @Test
  void aRequestThatIsBeingAnsweredKeepsItsRoomUntilTheAnswerIsComplete() {
    ClientConnections.Connection answered = open("acme", 0);
    assertThat(answered.upload(900)).isTrue();
    answered.busy();
    assertThat(open("quiet", 0).upload(200)).isFalse();

    answered.idle();

    assertThat(open("quiet", 1).upload(200)).isTrue();
    assertThat(closed).isEmpty();
  }

  private ClientConnections.Connection open(String scope, int number) {
    now.incrementAndGet();
    ClientConnections.Connection connection =
        connections.accept("10.0.0.1", () -> closed.add(scope + number));
    connection.busy();
    assertThat(connection.belongsTo(scope)).isEqualTo(!closed.contains(scope + number));
    connection.idle();
    return connection;
  }

  @Test
  void anOperatorWhoConnectsAtTheLimitDisplacesNoOtherConnection() {
    IntStream.range(0, 4).forEach(i -> open("acme", i));
    IntStream.range(0, 4).forEach(i -> open("bolt", i));

    connections.acceptOperator(() -> closed.add("operator"));
    assertThat(closed).isEmpty();

    connections.accept("10.0.0.2", () -> closed.add("unknown"));
    assertThat(closed).hasSize(1);
  }
}
