package io.swarm4j.store.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.StoredHistory;
import io.swarm4j.store.internal.codec.RecordCodec;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.SealedState;
import io.swarm4j.testing.Mounts;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class DurableLogTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static final char ARABIC = '\u0660';
  private static final char PERSIAN = '\u06f0';

  @TempDir private Path directory;

  @Test
  void committedEntriesSurviveARestart() throws Exception {
    Copy first = new Copy();
    try (DurableLog log = open(first)) {
      for (int i = 1; i <= 20; i++) {
        first.write(log, "s" + i);
      }
    }

    Copy second = new Copy();
    try (DurableLog log = open(second)) {
      assertThat(second.state.revision()).isEqualTo(20);
      assertThat(names(second.state)).isEqualTo(names(first.state)).hasSize(20);
      assertThat(second.term).isGreaterThan(first.term);
      second.write(log, "later");
    }
    Copy third = new Copy();
    try (DurableLog log = open(third)) {
      assertThat(third.state.serviceNamed("later")).isNotNull();
      assertThat(log.fullEntrySize(third.state)).isPositive();
    }
  }

  @Test
  void snapshotsReplaceTheEntriesThatTheyCover() throws Exception {
    Copy first = new Copy();
    try (DurableLog log =
        new DurableLog(directory, OpenOptions.defaults(), null, new RealTime(), 2_000)) {
      log.open(first);
      for (int i = 1; i <= 200; i++) {
        first.write(log, "s" + i);
      }
    }

    assertThat(files()).anyMatch(name -> name.endsWith(".snap"));
    Copy second = new Copy();
    try (DurableLog log = open(second)) {
      assertThat(names(second.state)).hasSize(200).isEqualTo(names(first.state));
      assertThat(second.replayed).as("entries after the snapshot").isLessThan(200);
    }
  }

  @Test
  @Tag("integration")
  void aDiskThatRunsFullStopsTheHistoryBeforeItStopsCommits() throws Exception {
    Mounts.make("tmpfs", directory, "size=256m");
    try {
      Copy roomy = writeSome("roomy", "", 100);
      assertThat(StoredHistory.since(roomy.state)).as("all that has happened is known").isZero();

      Mounts.resize(directory, "4m");
      Copy scarce = writeSome("scarce", "", 100);
      assertThat(names(scarce.state)).hasSize(200);
      assertThat(StoredHistory.since(scarce.state))
          .as("the history begins anew")
          .isGreaterThan(100);

      Copy full = new Copy();
      try (DurableLog log = openWithSnapshots(full)) {
        assertThatThrownBy(() -> writeSome(full, log, "large", "x".repeat(50_000), 1_000))
            .hasStackTraceContaining("No space left on device");
      }
      Mounts.resize(directory, "256m");
      Copy again = new Copy();
      try (DurableLog log = openWithSnapshots(again)) {
        assertThat(names(again.state)).containsAll(names(full.state));
        again.write(log, "later");
      }
    } finally {
      Mounts.end(directory);
    }
  }

  private DurableLog openWithSnapshots(Copy copy) {
    DurableLog log = new DurableLog(directory, OpenOptions.defaults(), null, new RealTime(), 2_000);
    log.open(copy);
    return log;
  }

  /** Writes more services, restarts the log, and returns the recovered replica. */
  private Copy writeSome(String name, String padding, int count) throws Exception {
    Copy copy = new Copy();
    try (DurableLog log = openWithSnapshots(copy)) {
      writeSome(copy, log, name, padding, count);
    }
    Copy restarted = new Copy();
    openWithSnapshots(restarted).close();
    return restarted;
  }

  private static void writeSome(Copy copy, DurableLog log, String name, String padding, int count)
      throws Exception {
    for (int i = 0; i < count; i++) {
      copy.write(log, ServiceSpec.of(name + i, "image").withLabels(Map.of("padding", padding)));
    }
  }

  /** Renames the log's files as version 0.2.0 named them in a locale with the given zero digit. */
  private void localize(char zero) throws Exception {
    // Version 0.2.0 did not write this file.
    Files.deleteIfExists(directory.resolve(CleanStop.NAME));
    for (String name : files()) {
      if (name.matches("(segment|snapshot)-[0-9]+\\..*")) {
        StringBuilder other = new StringBuilder();
        name.chars().forEach(c -> other.append((char) (c >= '0' && c <= '9' ? zero + c - '0' : c)));
        URI encoded = directory.toUri().resolve(URLEncoder.encode(other.toString(), UTF_8));
        Path target = Path.of(URI.create("file://" + encoded.getRawPath()));
        Files.move(directory.resolve(name), target, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /**
   * Simulates one run of version 0.2.0 in such a locale, where it could not see its existing files.
   */
  private void liveLocalized(char zero, String name, int services, boolean snapshot)
      throws Exception {
    OpenOptions options = OpenOptions.defaults();
    Files.deleteIfExists(directory.resolve(CleanStop.NAME));
    Path hidden = Files.createDirectories(directory.resolve("hidden"));
    try (Stream<Path> all = Files.list(directory)) {
      for (Path file : all.filter(each -> each.toString().matches(".*\\.(log|snap)")).toList()) {
        Files.move(file, hidden.resolve(file.getFileName()));
      }
    }
    Copy copy = new Copy();
    try (DurableLog log =
        new DurableLog(directory, options, null, new RealTime(), Long.MAX_VALUE)) {
      log.open(copy);
      for (int i = 1; i <= services; i++) {
        copy.write(log, name + i);
      }
    }
    if (snapshot) {
      Seal seal = new Seal(KeyVault.open(directory, null).ring(), Chance.secure());
      try (LogFile file = LogFile.open(directory, options, Thread::new, new Replayed())) {
        file.snapshot(services, copy.term, out -> new SealedState(seal).write(copy.state, out));
      }
    }
    localize(zero);
    try (Stream<Path> all = Files.list(hidden)) {
      for (Path file : all.toList()) {
        if (!Files.exists(directory.resolve(file.getFileName()))) {
          Files.move(file, directory.resolve(file.getFileName()));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(chars = {ARABIC, PERSIAN, '\u0966'})
  void aLogWhoseNamesHaveOtherDigitsOpensWhole(char zero) throws Exception {
    liveLocalized(zero, "s", 5, true);

    assertThat(DurableLog.isIn(directory)).isTrue();
    assertThat(names(DurableLog.read(directory, new RealTime()))).hasSize(5);
    assertThat(files()).allMatch(name -> name.matches("\\p{ASCII}+")).doesNotContain("renaming");
  }

  @Test
  void aSnapshotOfAnEarlierStartIsNotMixedIntoTheNewestLog() throws Exception {
    liveLocalized(ARABIC, "earlier", 3, true);
    liveLocalized(ARABIC, "newest", 5, false);

    assertThat(names(DurableLog.read(directory, new RealTime())))
        .hasSize(5)
        .allMatch(name -> name.startsWith("newest"));
    assertThat(files()).contains("snapshot-0000000000000000003.snap.superseded");
  }

  @ParameterizedTest
  @ValueSource(chars = {'0', PERSIAN})
  void theLogsOfTwoLocalesAreRefusedAndKept(char second) throws Exception {
    liveLocalized(ARABIC, "first", 2, false);
    liveLocalized(second, "second", 3, false);
    List<String> before = files();

    assertThatThrownBy(() -> open(new Copy()))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContainingAll("several swarms", "segment-" + ARABIC, "segment-" + second);
    assertThatThrownBy(() -> DurableLog.move(directory, directory.resolve("aside")))
        .hasMessageContaining("two swarms");
    assertThat(files()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void aRenamingThatWasInterruptedIsFinished() throws Exception {
    liveLocalized(ARABIC, "s", 4, true);
    try (Stream<Path> all = Files.list(directory)) {
      Path snapshot = all.filter(file -> file.toString().endsWith(".snap")).findAny().orElseThrow();
      Files.move(snapshot, directory.resolve(FileNames.snapshot(4)));
    }
    Files.createFile(directory.resolve("renaming"));

    assertThat(names(DurableLog.read(directory, new RealTime()))).hasSize(4);
    assertThat(files()).doesNotContain("renaming");
  }

  @Test
  void nothingIsConfirmedOnceTheFilesAreDeleted() throws Exception {
    Copy copy = new Copy();
    try (DurableLog log = open(copy)) {
      copy.write(log, "before");
      for (String name : files()) {
        Files.delete(directory.resolve(name));
      }

      assertThatThrownBy(() -> copy.write(log, "after"))
          .hasMessageContaining("its files were deleted while they were in use");
    }
    assertThat(copy.failure).hasMessageContaining(directory + " cannot be written");
  }

  @Test
  void flippedByteFailsTheStartAndTheErrorSuggestsSalvage() throws Exception {
    Copy first = new Copy();
    try (DurableLog log = open(first)) {
      for (int i = 1; i <= 5; i++) {
        first.write(log, "s" + i);
      }
    }
    Path segment;
    try (Stream<Path> all = Files.list(directory)) {
      segment = all.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(segment);
    bytes[120] ^= 1;
    Files.write(segment, bytes);

    assertThatThrownBy(() -> open(new Copy()))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(segment.getFileName().toString())
        .hasMessageContaining("salvage");
  }

  @Test
  void aStateOfANewerVersionIsRefusedWithBothLevels() throws Exception {
    Seal seal = new Seal(KeyVault.openOrCreate(directory, null).ring(), Chance.secure());
    try (LogFile file =
        LogFile.open(directory, OpenOptions.defaults(), Thread::new, new Replayed())) {
      file.append(1, seal.seal(entryOfLevel(FeatureLevel.LATEST + 1), new byte[] {'E'}))
          .toCompletableFuture()
          .get();
    }

    assertThatThrownBy(() -> open(new Copy()))
        .isInstanceOf(NewerDataException.class)
        .hasMessageContaining(directory.toString())
        .hasMessageContaining("at feature level " + (FeatureLevel.LATEST + 1))
        .hasMessageContaining("knows levels up to " + FeatureLevel.LATEST);
  }

  /**
   * Returns a log entry with a future feature level. The bytes are patched, because this version
   * cannot construct such a state.
   */
  private static byte[] entryOfLevel(int level) {
    byte[] known = entry(FeatureLevel.LATEST);
    int place = Arrays.mismatch(known, entry(FeatureLevel.LATEST - 1));
    known[place] += (byte) (2 * (level - FeatureLevel.LATEST));
    return known;
  }

  private static byte[] entry(int level) {
    Cluster cluster = new Cluster(new ClusterId(1, 1), Meta.NEW, ClusterSpec.DEFAULT);
    return RecordCodec.create()
        .encode(
            LogEntry.class,
            new LogEntry(1, 1, NOW, List.of(cluster.withFeatureLevel(level)), List.of()));
  }

  @Test
  void noFileContainsPlaintextBeforeOrAfterAKeyRotation() throws Exception {
    Copy first = new Copy();
    try (DurableLog log =
        new DurableLog(directory, OpenOptions.defaults(), null, new RealTime(), 2_000)) {
      log.open(first);
      for (int i = 1; i <= 50; i++) {
        first.write(log, "before-it-confidential-" + i);
      }
      log.rotateKeys();
      for (int i = 1; i <= 50; i++) {
        first.write(log, "after-it-confidential-" + i);
      }
    }

    assertThat(KeyVault.open(directory, null).ring().newest()).isEqualTo(2);
    for (String name : files()) {
      byte[] content = Files.readAllBytes(directory.resolve(name));
      assertThat(new String(content, StandardCharsets.ISO_8859_1))
          .as(name)
          .doesNotContain("confidential");
    }
    Copy second = new Copy();
    try (DurableLog log = open(second)) {
      assertThat(names(second.state)).hasSize(100).isEqualTo(names(first.state));
      assertThat(log).isNotNull();
    }
  }

  @Test
  void aDirectoryServesOneLogAtATime() {
    Copy first = new Copy();
    try (DurableLog log = open(first)) {
      assertThatThrownBy(() -> open(new Copy()))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(directory.toString());
      assertThat(log).isNotNull();
    }
  }

  private DurableLog open(Log.Replica replica) {
    DurableLog log = new DurableLog(directory, OpenOptions.defaults(), null, new RealTime());
    log.open(replica);
    return log;
  }

  private List<String> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(file -> file.getFileName().toString()).toList();
    }
  }

  private static List<String> names(View view) {
    return view.services().stream().map(Service::name).sorted(Comparator.naturalOrder()).toList();
  }

  /** A replica that applies entries immediately, on the calling thread. */
  private static final class Copy implements Log.Replica {
    private volatile View state = View.EMPTY;
    private volatile long term;
    private volatile int replayed;
    private volatile UnavailableException failure;

    @Override
    public void failed(UnavailableException why) {
      failure = why;
    }

    /** Commits a new service, and waits for the commit. */
    void write(DurableLog log, String name) throws Exception {
      write(log, ServiceSpec.of(name, "image"));
    }

    void write(DurableLog log, ServiceSpec spec) throws Exception {
      StoreTransaction tx = new StoreTransaction(state, NOW, 100);
      Service service = tx.put(Service.create(new ServiceId(spec.name().hashCode(), 7), spec));
      List<Change> changes = new ArrayList<>(tx.netChanges());
      assertThat(changes).hasSize(1);
      log.propose(new LogEntry(term, tx.revision(), NOW, List.of(service), List.of()))
          .toCompletableFuture()
          .get(10, TimeUnit.SECONDS);
    }

    @Override
    public void restore(View restored) {
      state = restored;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes the field.
    public void committed(LogEntry entry) {
      state = entry.appliedTo(state);
      replayed++;
    }

    @Override
    public void termBegan(long newTerm) {}

    @Override
    public void leadershipGained(long newTerm) {
      term = newTerm;
    }

    @Override
    public void leadershipLost() {}

    @Override
    public View state() {
      return state;
    }
  }
}
