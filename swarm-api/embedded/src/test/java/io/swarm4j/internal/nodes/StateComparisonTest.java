package io.swarm4j.internal.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.StateDigest;
import io.swarm4j.store.internal.Store;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class StateComparisonTest {
  private static final NodeId PEER = new NodeId(1, 2);

  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("manager");
  private final Store store = new Store(loop, MemoryLog.single());
  private CompletableFuture<StateDigest> answer = new CompletableFuture<>();
  private final StateComparison comparison =
      new StateComparison("m1", store, loop, loop, node -> false, peer -> answer);

  @BeforeEach
  void fill() {
    store.open();
    time.settle();
    commit(tx -> {
      tx.put(new Cluster(new ClusterId(1, 1), Meta.NEW, ClusterSpec.DEFAULT));
      tx.put(
          AgentAssembly.newNode(
              PEER,
              "m2",
              NodeSpec.of(Node.NodeRole.MANAGER),
              "127.0.0.1",
              tx.now(),
              new Node.ManagerStatus(false, true, "")));
      tx.put(note("kept", "1"));
    });
  }

  private static StoredRecord note(String name, String value) {
    return StoredRecord.of("", "note", name, Payload.of(value));
  }

  private void commit(Consumer<Transaction> change) {
    loop.execute(() -> {
      StoreTransaction tx = store.begin();
      change.accept(tx);
      store.commit(tx);
    });
    time.settle();
  }

  /** Returns the digest of the current state after each object was changed, or dropped for null. */
  private StateDigest digestWith(UnaryOperator<StoreObject> change) {
    List<StoreObject> objects = new ArrayList<>();
    store
        .view()
        .objects()
        .forEach(each -> Stream.ofNullable(change.apply(each)).forEach(objects::add));
    return StateDigest.of(View.of(store.view().revision(), objects));
  }

  private StateDigest digest(boolean damaged) {
    return digestWith(each -> damaged && each instanceof StoredRecord ? null : each);
  }

  private boolean reportsWith(CompletableFuture<StateDigest> next) {
    answer = next;
    var diagnoses = comparison.compare().toCompletableFuture();
    time.advance(StateComparison.TIMEOUT);
    assertThat(diagnoses).isCompleted();
    return !diagnoses.join().isEmpty();
  }

  private boolean reportsWith(StateDigest digest) {
    return reportsWith(CompletableFuture.completedFuture(digest));
  }

  private void changeRecords() {
    commit(tx -> tx.put(note("brief", "1")));
    commit(tx -> tx.put(note("kept", "2")));
    commit(tx -> tx.delete(note("brief", "").id()));
  }

  static Stream<UnaryOperator<StoreObject>> damages() {
    return Stream.of(
        record -> null,
        record -> note("kept", "2").withMeta(record.meta()),
        record -> note("other", "1").withMeta(record.meta()),
        record ->
            record.withMeta(
                new Meta(record.meta().version(), Instant.EPOCH, Instant.ofEpochSecond(1))));
  }

  @ParameterizedTest
  @MethodSource("damages")
  void aDifferenceIsFoundUnaskedAndReportedUntilTheStatesAgree(UnaryOperator<StoreObject> damage) {
    long revision = store.view().revision();
    answer.complete(digestWith(each -> each instanceof StoredRecord ? damage.apply(each) : each));

    comparison.start();
    time.advance(Duration.ofMinutes(2));
    assertThat(comparison.differences())
        .singleElement()
        .asString()
        .contains("m1", "m2", "recovery.md");

    answer = CompletableFuture.completedFuture(digest(false));
    time.advance(Duration.ofMinutes(5));
    assertThat(comparison.differences()).isEmpty();
    assertThat(store.view().revision()).isEqualTo(revision);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPeerThatLagsIsComparedAtItsRevision(boolean damaged) {
    assertThat(reportsWith(digest(!damaged))).isEqualTo(!damaged);
    StateDigest earlier = digest(damaged);
    changeRecords();

    assertThat(reportsWith(earlier)).isEqualTo(damaged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPeerThatIsAheadIsComparedAtItsRevision(boolean damaged) {
    assertThat(reportsWith(digest(!damaged))).isEqualTo(!damaged);
    answer = new CompletableFuture<>();
    comparison.compare();
    time.settle();
    changeRecords();
    StateDigest later = digest(damaged);
    changeRecords();

    answer.complete(later);
    time.settle();

    assertThat(comparison.differences()).hasSize(damaged ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aComparisonThatCannotBeCompletedChangesNoFinding(boolean damaged) {
    assertThat(reportsWith(digest(damaged))).isEqualTo(damaged);

    assertThat(reportsWith(new CompletableFuture<>())).isEqualTo(damaged);
    assertThat(
            reportsWith(
                CompletableFuture.failedFuture(new UnavailableException("an older version"))))
        .isEqualTo(damaged);
    assertThat(reportsWith(new StateDigest(1_000, 1))).isEqualTo(damaged);
  }

  @Test
  void aFieldThatAnEarlierReleaseHasSkippedIsNoDifference() {
    assertThat(
            reportsWith(
                digestWith(each ->
                    each instanceof Node node
                        ? node.withDescription(node.description().withFeatureLevel(7))
                        : each)))
        .isFalse();
  }

  @Test
  void theFindingEndsWithTheRemovalOfItsManager() {
    assertThat(reportsWith(digest(true))).isTrue();

    commit(tx -> tx.delete(PEER));

    assertThat(comparison.differences()).isEmpty();
  }

  @Test
  void theDigestStaysTheOneThatOtherVersionsCompute() {
    Meta fixed = new Meta(1, Instant.EPOCH, Instant.ofEpochSecond(1));

    assertThat(digestWith(each -> each.withMeta(fixed)).sum()).isEqualTo(-9139675860669342468L);
  }
}
