package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressChangesTest {
  @TempDir Path tables;
  private AddressChanges changes;

  @BeforeEach
  void host() throws IOException {
    Files.writeString(tables.resolve("fib_trie"), "10.0.0.7");
    changes = new AddressChanges(tables);
  }

  private int listingsIn(int checks) {
    AtomicInteger listings = new AtomicInteger();
    IntStream.range(0, checks).forEach(i -> changes.ifChanged(listings::incrementAndGet));
    return listings.get();
  }

  @Test
  void addressesAreListedOnceForEachChangeAndRarelyWithoutOne() throws IOException {
    assertThat(listingsIn(3)).isOne();
    Files.writeString(tables.resolve("fib_trie"), "10.0.0.8");
    assertThat(listingsIn(3)).isOne();
    Files.writeString(tables.resolve("if_inet6"), "fd00");
    assertThat(listingsIn(1)).isOne();
    assertThat(listingsIn(AddressChanges.MAX_SKIPPED)).isZero();
    assertThat(listingsIn(1)).isOne();
  }

  @Test
  void withAHugeTableOrNoneTheyAreAlwaysListed() throws IOException {
    Files.writeString(tables.resolve("fib_trie"), "10.0.0.7".repeat(10_000));
    assertThat(listingsIn(3)).isEqualTo(3);
    Files.delete(tables.resolve("fib_trie"));
    assertThat(listingsIn(3)).isEqualTo(3);
  }

  @Test
  void aListingThatFailedIsRepeated() {
    Runnable failing =
        () -> {
          throw new IllegalStateException();
        };
    assertThatIllegalStateException().isThrownBy(() -> changes.ifChanged(failing));
    assertThat(listingsIn(3)).isOne();
  }
}
