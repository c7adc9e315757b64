package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that {@link ConfirmedWrites} distinguishes violations from permitted behaviour. */
class ConfirmedWritesTest {
  private final ConfirmedWrites ledger = new ConfirmedWrites();

  @BeforeEach
  void confirm() {
    ledger.confirm("old");
    ledger.confirm("new");
  }

  @Test
  void aReadWithoutTheNewestConfirmedWriteIsStale() {
    ledger.read("m1", write -> "OK " + write.equals("old"));

    assertThat(ledger.isSound()).isFalse();
    assertThat(ledger.report()).contains("stale read: m1 did not show new");
  }

  @Test
  void readMayFailOrMissAWriteThatIsConfirmedConcurrently() {
    ledger.read("m1", write -> "ERR no leader");
    ledger.read(
        "m2",
        write -> {
          ledger.confirm("meanwhile");
          return "OK " + !write.equals("meanwhile");
        });

    assertThat(ledger.report())
        .endsWith("1 reads answered; none lost, no stale read, linearizable");
  }

  @Test
  void aConfirmedWriteThatIsMissingInTheEndIsLost() {
    ledger.check("m1", Set.of("new", "unconfirmed"));

    assertThat(ledger.report()).contains("m1 has lost 1 confirmed writes: [old]");
  }
}
