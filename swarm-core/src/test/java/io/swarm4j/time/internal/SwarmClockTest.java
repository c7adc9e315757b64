package io.swarm4j.time.internal;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SwarmClockTest {
  private static final Set<String> THREE = Set.of("a", "b", "c");

  private final VirtualTime time = new VirtualTime(1);
  private final Loop own = time.newLoop("a");
  private final SwarmClock clock = new SwarmClock(own);

  private void vote(String manager, Duration error) {
    clock.vote(manager, time.now().plus(error), THREE);
  }

  private Duration error() {
    return Duration.between(time.now(), clock.now());
  }

  @Test
  void singleWrongClockIsOutvotedEvenIfItIsTheLocalClock() {
    THREE.forEach(manager -> vote(manager, Duration.ZERO));

    time.skew(own, ofHours(1));
    assertThat(error()).as("before its next reading").isZero();
    vote("a", ofHours(1));
    assertThat(error()).isZero();

    vote("b", ofHours(1));
    assertThat(error()).isEqualTo(ofHours(1));
  }

  @Test
  void lateReadingsDoNotSetItBackButClocksThatStayBehindDo() {
    THREE.forEach(manager -> vote(manager, Duration.ZERO));
    THREE.forEach(manager -> vote(manager, ofSeconds(-8)));
    assertThat(error()).isZero();

    time.advance(ofSeconds(10));
    THREE.forEach(manager -> vote(manager, ofSeconds(-8)));
    assertThat(error()).isEqualTo(ofSeconds(-8));
  }

  @Test
  void firstReadingsThatHaveWaitedDoNotSetItBack() {
    THREE.forEach(manager -> vote(manager, ofSeconds(-4)));

    assertThat(error()).isZero();
  }

  @Test
  void newLeaderKeepsTheFormerLeadersTimeUntilOtherManagersHaveVoted() {
    time.skew(own, ofHours(1));
    clock.follow(time.now());
    assertThat(error()).isZero();

    vote("a", ofHours(1));
    assertThat(error()).isZero();
  }

  @Test
  void ofTwoClocksThatDifferTheEarlierCountsUnlessTheOtherDidBefore() {
    vote("a", Duration.ZERO);
    vote("b", ofHours(-1));
    assertThat(error()).isEqualTo(ofHours(-1));

    clock.follow(time.now());
    clock.vote("b", time.now().minus(ofHours(1)), Set.of("a", "b"));
    assertThat(error()).isZero();
  }

  @Test
  void withoutAMajorityThatAgreesTheTimeIsARangeAndTheReasonIsGiven() {
    vote("a", ofHours(1));
    assertThat(clock.bounds(3)).isEmpty();
    assertThat(clock.disagreement()).isEmpty();
    time.advance(ofSeconds(31));
    assertThat(clock.disagreement().orElseThrow()).contains("schedules wait", "only 1 of 3");

    vote("b", Duration.ZERO);
    assertThat(clock.bounds(3))
        .contains(new SwarmClock.Bounds(time.now(), time.now().plus(ofHours(1))));

    vote("c", Duration.ZERO);
    time.advance(ofSeconds(11));
    List.of("b", "c").forEach(manager -> vote(manager, Duration.ZERO));
    assertThat(clock.bounds(3)).contains(new SwarmClock.Bounds(time.now(), time.now()));
    assertThat(clock.disagreement()).isEmpty();
  }

  @Test
  void aLeaderDoesNotTakeItsOwnAnnouncementForTheSwarmsFormerTime() {
    time.skew(own, ofHours(1));
    vote("a", ofHours(1));
    clock.followOwn(clock.now());

    vote("b", Duration.ZERO);

    assertThat(error()).isZero();
    assertThat(clock.disagreement().orElseThrow()).contains("differ by 3600 s", "schedules wait");
  }

  @Test
  void theOnlyManagerGoesByItsOwnClock() {
    clock.vote("a", time.now(), Set.of("a"));
    time.skew(own, ofHours(-1));

    assertThat(error()).isEqualTo(ofHours(-1));
  }
}
