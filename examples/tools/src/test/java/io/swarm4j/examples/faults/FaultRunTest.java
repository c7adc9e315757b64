package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a short version of {@code examples/run faults}. */
@Tag("slow")
class FaultRunTest {
  @TempDir Path directory;

  @Test
  @Timeout(600)
  @SuppressWarnings("ClosingStandardOutputStreams") // The run only prints to the stream.
  void managersLoseNothingThatTheyHaveConfirmed() throws Exception {
    ConfirmedWrites ledger;
    try (FaultRun run = new FaultRun(directory, 3, 7, false, System.out::println)) {
      ledger = run.run(Duration.ofSeconds(25));
    }

    assertThat(ledger.isSound()).as(ledger.report()).isTrue();
  }

  @Test
  @Tag("integration")
  @Tag("weekly") // ReusedAddressesTest checks the same faults in one JVM.
  @Timeout(1200)
  @SuppressWarnings("ClosingStandardOutputStreams") // The run only prints to the stream.
  void fiveManagersLoseNothingWhenTheyGetEachOthersAddresses() throws Exception {
    ConfirmedWrites ledger;
    try (FaultRun run = new FaultRun(directory, 5, 7, false, System.out::println)) {
      ledger = run.runAddressFaults();
    }

    assertThat(ledger.isSound()).as(ledger.report()).isTrue();
  }
}
