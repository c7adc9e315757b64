package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildContextTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "# a.md             | a.md src/b.md target/app.jar target/x.txt",
        "*.md               | src/b.md target/app.jar target/x.txt",
        "**/*.md            | target/app.jar target/x.txt",
        "/target/;./?.md    | src/b.md",
        "src//b.md;../a.md  | a.md target/app.jar target/x.txt",
        "src/./../target/.  | a.md src/b.md",
        "[[a].md;*/[^a&&].* | target/app.jar",
        "[\\]a].md;[\\w]rc | src/b.md target/app.jar target/x.txt",
        "*;!target/*.jar    | target/app.jar",
        "**;!src;src/[a-c]* | ''"
      })
  void theIgnoreFileSelectsTheFiles(String lines, String expected) throws IOException {
    for (String name : List.of("a.md", "src/b.md", "target/app.jar", "target/x.txt")) {
      Files.createDirectories(folder.resolve(name).getParent());
      Files.writeString(folder.resolve(name), name);
    }
    Files.writeString(folder.resolve(".dockerignore"), lines.replace(";", "\r\n"));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    new BuildContext(folder, folder.resolve("Dockerfile")).write("FROM scratch", archive);

    List<String> files = new ArrayList<>();
    try (var tar = new TarArchiveInputStream(new ByteArrayInputStream(archive.toByteArray()))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        if (entry.isFile() && !entry.getName().startsWith(".")) {
          files.add(entry.getName());
        }
      }
    }
    assertThat(String.join(" ", files)).isEqualTo(expected);
  }
}
