package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;

class TarWriterTest {
  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
  private final TarWriter tar = new TarWriter(archive);

  @Test
  void anotherImplementationReadsNamesAndContentsOfEveryLengthAndLargeIds() throws IOException {
    for (int length = 1; length < 1100; length++) {
      tar.addFile(
          new TarWriter.Entry(name(length), 04750, 4_000_000L * length, length, 77),
          new byte[length - 1]);
      tar.addLink(new TarWriter.Entry("link", 0, 0, 0, 0), name(length));
    }
    tar.finish();

    try (var in = new TarArchiveInputStream(new ByteArrayInputStream(archive.toByteArray()))) {
      for (int length = 1; length < 1100; length++) {
        TarArchiveEntry file = in.getNextEntry();
        assertThat(file.isCheckSumOK()).isTrue();
        assertThat(file)
            .extracting(
                TarArchiveEntry::getName,
                TarArchiveEntry::getMode,
                TarArchiveEntry::getLongUserId,
                TarArchiveEntry::getLongGroupId)
            .containsExactly(name(length), 04750, 4_000_000L * length, (long) length);
        assertThat(in.readAllBytes()).hasSize(length - 1);
        assertThat(in.getNextEntry().getLinkName()).isEqualTo(name(length));
      }
      assertThat(in.getNextEntry()).isNull();
    }
  }

  private static String name(int length) {
    return (length % 7 == 0 ? "ü" : "u") + "n".repeat(length - 1);
  }

  @Test
  void aFileWhoseSizeHasChangedIsAnError() {
    assertThatThrownBy(() ->
            tar.addFile(new TarWriter.Entry("log", 0, 0, 0, 0), 5, InputStream.nullInputStream()))
        .hasMessageContaining("log has changed");
  }
}
