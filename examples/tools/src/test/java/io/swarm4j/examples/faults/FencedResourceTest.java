package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that the checker of {@code examples/run cluster-faults} detects fencing violations. */
class FencedResourceTest {
  private final FencedResource resource = new FencedResource(Duration.ofSeconds(1));

  private static Instant at(int second) {
    return Instant.ofEpochSecond(second);
  }

  private void write(String member, long token, int second) {
    resource.handle(member, "write billing " + token + " " + at(second));
  }

  private void run(int number, long token, int due) {
    run(number, token, due, due);
  }

  private void run(int number, long token, int due, int started) {
    resource.handle("m1", "run " + number + " " + token + " " + at(due) + " " + at(started));
  }

  @Test
  void holdersMayFollowEachOtherInWhicheverOrderTheirLinesArrive() {
    write("m2", 2, 3);
    write("m1", 1, 1);
    write("m1", 1, 2);

    assertThat(resource.violations()).isEmpty();
  }

  @Test
  void aWriteAfterThatOfASuccessorIsAViolationUnlessTheMemberHasJustWoken() {
    write("m1", 1, 1);
    write("m2", 2, 4);
    write("m1", 1, 6);
    assertThat(resource.violations()).singleElement().asString().contains("two holders");

    resource.paused("m1", at(2), at(6));
    assertThat(resource.violations()).isEmpty();

    write("m1", 1, 8);
    assertThat(resource.violations()).hasSize(1);
  }

  @Test
  void aTokenBelongsToOneMember() {
    write("m1", 1, 1);
    write("m2", 1, 2);

    assertThat(resource.violations()).containsExactly("m1 and m2 both had token 1 of billing");
  }

  @Test
  void aRunMayBeRepeatedButNotLostOrDoubled() {
    run(1, 1, 10);
    run(1, 2, 10);
    assertThat(resource.violations()).isEmpty();

    run(2, 3, 12);
    run(3, 4, 12);
    assertThat(resource.violations())
        .satisfiesExactly(
            lost -> assertThat(lost).contains("lost"),
            doubled -> assertThat(doubled).contains("doubled"));
  }

  @Test
  void runsMayBeDroppedOnlyIfTheOutageExceedsTheBacklog() {
    run(1, 1, 10);
    run(2, 2, 20, 119);
    assertThat(resource.violations()).isEmpty();
    assertThat(resource.report()).contains("9 runs were dropped");

    IntStream.rangeClosed(21, 130).forEach(due -> run(due, due, due, Math.max(due, 119)));
    run(140, 140, 140, 238);
    assertThat(resource.violations()).singleElement().asString().contains("lost");
  }

  @Test
  void runsMayBeDroppedWhileTheQueueIsFull() {
    IntStream.rangeClosed(1, 100).forEach(due -> run(due, due, due, 105));
    run(101, 101, 106);

    assertThat(resource.violations()).isEmpty();
  }
}
