package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ScopeId;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the nodes of an embedded swarm share and merge their records of pulled images. */
class ImageRecordsTest {
  private static final ScopeId ACME = new ScopeId(1, 1);
  private static final ScopeId BOLT = new ScopeId(1, 2);
  private static final ScopeId OTHER = new ScopeId(1, 3);
  private static final String NAME = "registry.test/app:1";
  private static final ImageStore.Image IMAGE =
      new ImageStore.Image(ImageStoreStub.id(1), Set.of(NAME), Instant.MIN);

  @TempDir Path folder;

  private Path base() {
    return folder.resolve("images.json");
  }

  /** Writes a node's record as version 0.11.0 did, after a pull of a scope, or without a login. */
  private void stored(String node, ScopeId scope, boolean removable) throws IOException {
    Files.writeString(
        folder.resolve("images.json." + node),
        """
        {"format":2,"images":[{"id":"%s","public":%s,"removable":%s,"doubtful":false,
        "lastUsed":"2027-01-04T10:00:00Z","lastPulled":"2027-01-04T10:00:00Z","unneededSince":"",
        "references":["%s"],"permittedScopes":[%s],"uses":[{"scope":"","image":"%4$s"}]}],"pulls":[]}
        """
            .formatted(
                IMAGE.id(),
                scope == null,
                removable,
                NAME,
                scope == null ? "" : "\"" + scope + "\""));
  }

  private ImageRecords records(Path dataDirectory, Path... bases) {
    ImageRecords records = new ImageRecords(dataDirectory, List.of("m1", "w1"));
    Stream.of(bases).forEach(records::addFactory);
    return records;
  }

  private PulledImages open() {
    return records(null, base()).of("engine", "m1", base());
  }

  private static List<ScopeId> permitted(PulledImages record) {
    return Stream.of(ACME, BOLT, OTHER)
        .filter(scope -> record.permits(scope, NAME, IMAGE))
        .toList();
  }

  private static void pull(PulledImages record, ScopeId scope) {
    PulledImages.Pull pull = record.begin(NAME, scope, true, null, Instant.EPOCH);
    record.listed(pull, List.of());
    record.succeeded(pull, IMAGE.id(), PulledImages.Proof.LOGIN, Instant.EPOCH);
  }

  @Test
  void mergingUnitesThePermissionsOfCurrentAndFormerNodesAndIsStored() throws IOException {
    stored("w1", ACME, true);
    stored("gone", BOLT, true);

    assertThat(permitted(open())).containsExactly(ACME, BOLT);
    assertThat(permitted(new PulledImages(folder.resolve("images.json.m1"))))
        .containsExactly(ACME, BOLT);
  }

  @ParameterizedTest
  @CsvSource({"m1, w1", "w1, m1"})
  void mergingKeepsTheProofThatAnImageIsPublic(String anonymous, String withLogin)
      throws IOException {
    stored(anonymous, null, true);
    stored(withLogin, ACME, true);

    assertThat(permitted(open())).containsExactly(ACME, BOLT, OTHER);
  }

  @Test
  void mergingKeepsAPullThatACrashHasLeftWithoutAResult() {
    PulledImages ofWorker = new PulledImages(folder.resolve("images.json.w1"));
    ofWorker.listed(ofWorker.begin(NAME, ACME, true, null, Instant.EPOCH), List.of());

    assertThat(permitted(open())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "w1, true, , true",
    "w1, true, true, true",
    "w1, true, false, false",
    "w1, false, true, false",
    "gone, true, , false"
  })
  void anImageStaysRemovableOnlyIfTheRecordsOfItsEngineAgree(
      String node, boolean ofNode, Boolean ofManager, boolean removable) throws IOException {
    stored(node, ACME, ofNode);
    if (ofManager != null) {
      stored("m1", BOLT, ofManager);
    }

    assertThat(open().isRemovable(IMAGE.id())).isEqualTo(removable);
  }

  @Test
  void aFileIsMergedAgainOnlyAfterItHasChanged() throws IOException {
    stored("w1", ACME, true);
    open().forget(id -> true);
    assertThat(open().isEmpty()).isTrue();

    stored("w1", BOLT, true);
    assertThat(permitted(open())).containsExactly(BOLT);
  }

  @Test
  void theDataDirectoryHasTheRecordByDefaultAndKeepsItWhenAFileIsChosen() {
    ImageRecords first = records(folder, (Path) null);
    pull(first.of("engine", "m1", null), ACME);

    assertThat(permitted(first.of("engine", "w1", null))).containsExactly(ACME);
    assertThat(permitted(new PulledImages(folder.resolve("pulled-images.json"))))
        .containsExactly(ACME);
    assertThat(permitted(records(folder, base()).of("engine", "m1", base()))).containsExactly(ACME);
  }

  @Test
  void anotherEngineNeverRemovesAnImageBecauseOfThisEnginesPull() {
    ImageRecords first = records(folder, null, null);
    pull(first.of("one", "m1", null), ACME);

    ImageRecords next = records(folder, null, null);
    assertThat(next.of("one", "m1", null).isRemovable(IMAGE.id())).isTrue();
    assertThat(next.of("two", "w1", null).isRemovable(IMAGE.id())).isFalse();
    assertThat(records(folder, null, null).of("one", "m1", null).isRemovable(IMAGE.id())).isTrue();
  }

  @Test
  void aDamagedRecordOfANodeFailsTheStartButAnUnrelatedFileDoesNot() throws IOException {
    Files.writeString(folder.resolve("images.json.notes"), "text");
    assertThat(open().isEmpty()).isTrue();

    Files.writeString(folder.resolve("images.json.w1"), "text");
    assertThatThrownBy(this::open)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("images.json.w1", "Restore the file");
  }

  @Test
  void aPullThatEndsAfterTheSwarmHasClosedWritesNothing() {
    ImageRecords records = records(null, base());
    PulledImages record = records.of("engine", "m1", base());
    records.close();

    pull(record, ACME);

    assertThat(folder).isEmptyDirectory();
  }
}
