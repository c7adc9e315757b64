package io.swarm4j.archive.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.archive.internal.TarEntry.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TarTest {
  private static final Instant TIME = Instant.ofEpochSecond(1_700_000_000);

  private static TarEntry entry(String path, Kind kind) {
    return TarEntry.of(path, kind, 0644, TIME);
  }

  private static TarEntry link(String path, Kind kind, String target) {
    return entry(path, kind).withLink(target);
  }

  private static Archive of(List<TarEntry> entries) {
    return sink -> {
      for (TarEntry entry : entries) {
        sink.add(entry, new ByteArrayInputStream(new byte[(int) entry.size()]));
      }
    };
  }

  private static byte[] tar(List<TarEntry> entries) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TarWriter.write(of(entries), out);
    return out.toByteArray();
  }

  private static List<TarEntry> read(byte[] tar) throws IOException {
    List<TarEntry> entries = new ArrayList<>();
    ConfinedEntries.of(new TarReader(new ByteArrayInputStream(tar)))
        .forEach((entry, _) -> entries.add(entry));
    return entries;
  }

  @Test
  void namesOfEveryLengthLargeIdsAndOddTimesSurviveWritingAndReading() throws IOException {
    List<TarEntry> entries = new ArrayList<>();
    for (int length = 1; length < 1100; length++) {
      String name = (length % 7 == 0 ? "\u00ff" : "u") + "n".repeat(length - 1);
      entries.add(
          entry("", Kind.FILE)
              .withPath(name)
              .withMode(04750)
              .withUid(4_000_000L * length)
              .withSize(length - 1)
              .withModified(Instant.ofEpochSecond((length - 500) * 99_999_999L, length % 3)));
      entries.add(link("link", Kind.SYMBOLIC_LINK, "../" + name));
    }
    entries.add(entry("folder", Kind.FOLDER).withExtras(Map.of("SCHILY.xattr.user.a", "b=\n")));

    assertThat(read(tar(entries))).isEqualTo(entries);
  }

  @Test
  void anArchiveThatIsCutOffAnywhereBeforeItsEndMarkerIsRejected() throws IOException {
    byte[] whole = tar(List.of(entry("n".repeat(200), Kind.FILE).withSize(700)));

    for (int length = 0; length < whole.length - 512; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> read(part)).hasMessageContaining("truncated");
    }
  }

  @Test
  void aCompressedArchiveIsReadAndItsChecksumIsChecked() throws IOException {
    List<TarEntry> entries = List.of(entry("a", Kind.FILE).withSize(3));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(tar(entries));
    }
    byte[] compressed = out.toByteArray();

    assertThat(read(compressed)).isEqualTo(entries);
    compressed[compressed.length - 6]++;
    assertThatThrownBy(() -> read(compressed)).isInstanceOf(IOException.class);
  }

  @Test
  void aCompressedArchiveThatEndsEarlyIsReportedAsTruncated() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(tar(List.of(entry("a", Kind.FILE).withSize(3))));
    }

    for (int length = 0; length < out.size(); length++) {
      byte[] part = Arrays.copyOf(out.toByteArray(), length);
      assertThatThrownBy(() -> read(part)).hasMessageContaining("truncated");
    }
  }

  @Test
  void otherBytesAreNoArchive() {
    assertThatThrownBy(() -> read("text ".repeat(500).getBytes(UTF_8)))
        .hasMessageContaining("neither a tar nor a tar.gz");
  }

  @ParameterizedTest
  @ValueSource(strings = {"../x", "a/../../x", "/.."})
  void aPathOrAHardLinkThatLeadsUpwardsIsRejected(String path) {
    assertThatThrownBy(() -> read(tar(List.of(entry(path, Kind.FILE)))))
        .hasMessageContaining("'..'");
    assertThatThrownBy(() -> read(tar(List.of(link("a", Kind.HARD_LINK, path)))))
        .hasMessageContaining("'..'");
  }

  @Test
  void anAbsolutePathCountsFromTheTarget() throws IOException {
    assertThat(read(tar(List.of(entry("/etc/./passwd", Kind.FILE)))))
        .extracting(TarEntry::path)
        .containsExactly("etc/passwd");
  }

  @Test
  void nothingIsReachedThroughASymbolicLinkOfTheArchive() {
    TarEntry link = link("a", Kind.SYMBOLIC_LINK, "/etc");

    for (List<TarEntry> entries :
        List.of(
            List.of(link, entry("a/passwd", Kind.FILE)),
            List.of(entry("a", Kind.FOLDER), link, entry("a/b/c", Kind.FOLDER)),
            List.of(link, link("b", Kind.HARD_LINK, "a/shadow")),
            List.of(link, link("b", Kind.HARD_LINK, "a"), entry("b/passwd", Kind.FILE)))) {
      assertThatThrownBy(() -> read(tar(entries)))
          .hasMessageContaining("through the symbolic link");
    }
  }

  @Test
  void aTreeMayHaveAnyNumberOfSymbolicLinksButTheyHideNoEscape() throws IOException {
    List<TarEntry> entries = new ArrayList<>(List.of(entry("links", Kind.FOLDER)));
    for (int i = 0; i < 3000; i++) {
      entries.add(link("links/" + "n".repeat(1000) + i, Kind.SYMBOLIC_LINK, "/etc"));
    }

    assertThat(read(tar(entries))).hasSameSizeAs(entries);
    entries.add(entry(entries.getLast().path() + "/passwd", Kind.FILE));
    assertThatThrownBy(() -> read(tar(entries))).hasMessageContaining("too many symbolic links");
  }

  @Test
  void aFileThatHasShrunkIsAnError() {
    TarWriter tar = new TarWriter(OutputStream.nullOutputStream());

    assertThatThrownBy(
            () -> tar.add(entry("log", Kind.FILE).withSize(5), InputStream.nullInputStream()))
        .hasMessageContaining("log has changed");
  }

  @Test
  void theDigestIgnoresTheOrderAndTheDirectionOfHardLinksButNotTheContent() throws IOException {
    TarEntry a = entry("a", Kind.FILE).withSize(4);
    String digest = ContentDigest.of(of(List.of(a, link("b", Kind.HARD_LINK, "a")))).toString();

    assertThat(ContentDigest.of(of(List.of(a.withPath("b"), link("a", Kind.HARD_LINK, "b")))))
        .hasToString(digest);
    assertThat(
            ContentDigest.of(of(List.of(a.withSize(5), link("b", Kind.HARD_LINK, "a")))).toString())
        .isNotEqualTo(digest);
  }
}
