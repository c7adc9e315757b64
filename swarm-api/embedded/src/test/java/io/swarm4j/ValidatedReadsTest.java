package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a request or an admission hook has read is still true when the request commits. */
class ValidatedReadsTest {
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1").withReplicas(0);

  private static Records<String> of(Swarm swarm, String kind) {
    return swarm.records(kind, Records.Codec.TEXT);
  }

  /**
   * A change that the follower has not seen, and a transaction that only reads what it has changed.
   * At the start there are the service {@code web}, and the order {@code o} with its line {@code
   * l}.
   */
  record Race(
      String name,
      BiConsumer<Swarm, SwarmTransaction> unseen,
      BiConsumer<Swarm, SwarmTransaction> call) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Race> races() {
    BiConsumer<Swarm, SwarmTransaction> removeOrder = (s, tx) -> tx.remove(of(s, "order"), "o");
    return Stream.of(
        new Race(
            "a record for an owner that is gone",
            removeOrder,
            (s, tx) -> {
              tx.put(of(s, "line"), "new", "tea").ownedBy(of(s, "order"), "o");
              tx.put(of(s, "charge"), "new", "3 euros");
            }),
        new Race(
            "an existing service for an owner that is gone",
            removeOrder,
            (s, tx) -> tx.apply(WEB).ownedBy(of(s, "order"), "o")),
        new Race(
            "a secret for an owner that is gone",
            removeOrder,
            (s, tx) -> tx.apply(SecretSpec.of("key", "hush")).ownedBy(of(s, "order"), "o")),
        new Race(
            "an owner that is replaced after it has got a dependent",
            (s, tx) -> tx.put(of(s, "line"), "new", "tea").ownedBy(of(s, "order"), "o"),
            (s, tx) -> {
              tx.remove(of(s, "order"), "o");
              tx.put(of(s, "order"), "o", "again");
            }),
        new Race(
            "an owner that is replaced after its dependent has got one",
            (s, tx) -> tx.apply(WEB).ownedBy(of(s, "line"), "l"),
            (s, tx) -> {
              tx.remove(of(s, "order"), "o");
              tx.put(of(s, "line"), "l", "again");
            }));
  }

  @ParameterizedTest
  @MethodSource("races")
  void transactionHasTheSameOutcomeAtALaggingFollowerAsAtTheLeader(Race race) throws Exception {
    assertThat(outcome(race, true)).isEqualTo(outcome(race, false));
  }

  private static List<String> outcome(Race race, boolean atFollower) throws Exception {
    try (LaggingFollower managers = new LaggingFollower(new VirtualTime(1))) {
      Swarm leader = managers.leader;
      leader.transact(
          "start",
          tx -> {
            tx.apply(WEB);
            tx.put(of(leader, "order"), "o", "open");
            tx.put(of(leader, "line"), "l", "milk").ownedBy(of(leader, "order"), "o");
          });
      managers.catchUp();
      leader.transact("unseen", tx -> race.unseen().accept(leader, tx));
      Swarm caller = atFollower ? managers.follower : leader;
      return managers.outcomeOf(
          () -> caller.transact("call", tx -> race.call().accept(caller, tx)));
    }
  }

  /** Gives each host name to one service. */
  private static void oneServicePerHost(Admission.Request request) {
    String host =
        request.after(ServiceSpec.class).map(spec -> spec.labels().get("host")).orElse(null);
    if (host != null
        && request.state().services().stream()
                .filter(each -> host.equals(each.spec().labels().get("host")))
                .count()
            > 1) {
      request.refuse(host + " is taken");
    }
  }

  private static CompletableFuture<Service> create(Swarm swarm, String name, String host) {
    return swarm
        .services()
        .createAsync(WEB.withName(name).withLabels(Map.of("host", host)))
        .toCompletableFuture();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, false"})
  void aHookThatReadsTheStateAdmitsOneOfTwoRivals(boolean firstAtLeader, boolean secondAtLeader)
      throws Exception {
    VirtualTime time = new VirtualTime(1);
    try (LaggingFollower managers =
        new LaggingFollower(time, List.of(ValidatedReadsTest::oneServicePerHost))) {
      managers.catchUp();
      var both =
          List.of(
              create(firstAtLeader ? managers.leader : managers.follower, "a", "shop"),
              create(secondAtLeader ? managers.leader : managers.follower, "b", "shop"));
      time.advance(Duration.ofSeconds(5));

      assertThat(managers.leader.services().list()).hasSize(1);
      assertThat(both)
          .filteredOn(CompletableFuture::isCompletedExceptionally)
          .singleElement()
          .satisfies(
              refused -> assertThatThrownBy(refused::join).hasMessageContaining("shop is taken"));
    }
  }

  @Test
  void requestsWhoseReviewsInvalidateEachOtherTakeTurns() throws Exception {
    VirtualTime time = new VirtualTime(1);
    AtomicInteger reviews = new AtomicInteger();
    Admission counted =
        request -> {
          reviews.incrementAndGet();
          oneServicePerHost(request);
        };
    try (LaggingFollower managers = new LaggingFollower(time, List.of(counted))) {
      reviews.set(0);
      var all =
          IntStream.range(0, 250)
              .mapToObj(i -> create(managers.leader, "s" + i, "host" + i))
              .toList();
      time.advance(Duration.ofSeconds(5));

      assertThat(all).allSatisfy(created -> assertThat(created).isCompleted());
      assertThat(reviews).hasValueLessThanOrEqualTo(3 * all.size());
    }
  }
}
