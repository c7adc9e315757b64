package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeLedgerTest {
  private static final Held DATA = new Held(null, "data");
  private static final NodeId NODE = new Ids(Chance.seeded(1)).node();

  private final VirtualTime time = new VirtualTime(1);
  @TempDir private Path folder;

  private VolumeLedger open() {
    time.settle();
    return new VolumeLedger(folder.resolve("ledger"), () -> time.newLoop("ledger"));
  }

  private static VolumeManifest manifest(long since, Presence presence) {
    List<Claim> claims = List.of(new Claim("db", new SlotKey.Numbered(1), "data", null, ""));
    return new VolumeManifest(
        NODE,
        since,
        List.of(
            new VolumeManifest.Entry(
                DATA, claims, CopyFacts.of(since, Instant.EPOCH).withPresence(presence), true)),
        List.of());
  }

  @Test
  void aVolumeIsExpectedFromItsFirstListingUntilAUserRemovesIt() {
    VolumeLedger ledger = open();
    ledger.receive(manifest(5, Presence.UNSEEN));
    assertThat(open().expects(DATA)).isFalse();
    ledger.beginListing().accept(Set.of(DATA));
    ledger.beginListing().accept(Set.of());
    assertThat(open().expects(DATA)).isTrue();

    Consumer<Set<Held>> outdated = ledger.beginListing();
    ledger.removed(DATA);
    outdated.accept(Set.of(DATA));
    ledger.receive(manifest(5, Presence.PRESENT));
    assertThat(open().expects(DATA)).isFalse();
  }

  @Test
  void aListingFromBeforeAReleaseSaysNothingAboutTheNextVolume() {
    VolumeLedger ledger = open();
    ledger.receive(manifest(5, Presence.PRESENT));
    Consumer<Set<Held>> outdated = ledger.beginListing();
    ledger.receive(manifest(9, Presence.UNSEEN));
    outdated.accept(Set.of(DATA));
    assertThat(ledger.expects(DATA)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 20})
  void aDamagedLedgerProtectsAllVolumesAndIsRebuiltFromTheLeader(int length) throws IOException {
    open().receive(manifest(5, Presence.PRESENT));
    time.settle();
    Path file = folder.resolve("ledger");
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));

    VolumeLedger ledger = open();
    assertThat(ledger.protects(new Held(null, "other"))).isTrue();
    ledger.receive(manifest(5, Presence.PRESENT));
    assertThat(open().expects(DATA)).isTrue();
  }

  @Test
  void aFailedWriteIsReportedAndRepeatedWithoutBlockingTheCaller() throws IOException {
    VolumeLedger ledger = open();
    Files.delete(folder);
    ledger.receive(manifest(5, Presence.PRESENT));
    CompletableFuture<Boolean> recorded = ledger.replace(DATA);
    assertThat(recorded).isNotDone();
    time.settle();
    assertThat(recorded).isCompletedWithValue(false);

    Files.createDirectory(folder);
    ledger.beginListing().accept(Set.of(DATA));
    assertThat(open().isReplacedFor(DATA, "db.1")).isTrue();
  }
}
