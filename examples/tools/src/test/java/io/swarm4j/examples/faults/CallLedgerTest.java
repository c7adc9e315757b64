package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The ledger accepts a sound history, and finds each fault that is planted in one. */
class CallLedgerTest {
  private final CallLedger ledger = new CallLedger();

  private static String at(int second) {
    return Instant.EPOCH.plusSeconds(second).toString();
  }

  private void print(String member, String... lines) {
    Stream.of(lines).forEach(line -> ledger.handle(member, line));
  }

  @Test
  void aRepeatedAttemptAndAWriteThatWasAlreadyOnItsWayAreSound() {
    print("m1", "paid a k1", "paid a k1", "answered a a", "interrupted m1@" + at(1) + " " + at(3));
    print("m2", "watching " + at(0), "seen m2@" + at(2), "seen m1@" + at(1), "seen m2@" + at(4));

    assertThat(ledger.violations()).isEmpty();
    assertThat(ledger.hasSeenSince("m2", Instant.parse(at(3)))).isTrue();
    assertThat(ledger.hasSeenSince("m2", Instant.parse(at(5)))).isFalse();
  }

  @Test
  void aSecondRunARepeatedKeyAndHalfATransactionAreFound() {
    print("m1", "paid a k1", "paid a k2", "paid b k1", "half 7");

    assertThat(ledger.violations())
        .containsExactly(
            "request a had the runs k1 and k2",
            "the requests a and b had the key k1",
            "revision 7 has a charge without its line");
  }

  @Test
  void aWriteThatLandsAfterItsInterruptIsFound() {
    print("m1", "interrupted m1@" + at(1) + " " + at(2));
    print("m2", "seen m2@" + at(3), "seen m1@" + at(1));

    assertThat(ledger.violations()).singleElement().asString().contains("and then overwrote");
  }

  @Test
  void aWatchThatBeginsInThePastIsFound() {
    print("m1", "confirmed m1@" + at(1) + " " + at(2), "confirmed m1@" + at(3) + " " + at(4));
    print("m2", "watching " + at(5), "seen m1@" + at(1));

    assertThat(ledger.violations()).singleElement().asString().contains("had been overwritten");
  }

  @Test
  void aConfirmedRequestIsUnfinishedUntilItCompletesFailsOrIsCancelled() {
    Stream.of("a", "b", "c", "d")
        .forEach(id -> print("m1", "enqueued " + id + " " + at(0) + " " + at(1)));
    print("m2", "mailed a", "cancelling b", "cancelling d", "cancelled d false " + at(2));

    assertThat(ledger.unfinishedRequests(Instant.parse(at(5)), "c")).containsExactly("d");
  }

  @Test
  void twoHoldersAnEarlyStartAndARunAfterACancellationAreFound() {
    print(
        "m1",
        "holds a 1 " + at(1),
        "holds a 1 " + at(3),
        "enqueued b " + at(9) + " " + at(1),
        "cancelled c true " + at(2));
    print("m2", "holds a 2 " + at(2), "holds b 3 " + at(4), "holds c 4 " + at(3));

    assertThat(ledger.violations())
        .hasSize(3)
        .asString()
        .contains("a had two holders", "b started before", "c ran after");
  }
}
