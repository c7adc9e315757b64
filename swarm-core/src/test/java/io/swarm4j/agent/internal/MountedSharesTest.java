package io.swarm4j.agent.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Mount;
import io.swarm4j.testing.TestJvm;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the check of a single writer's storage with unusual names of folders. */
class MountedSharesTest {
  @ParameterizedTest
  @CsvSource({"share, share", "my share, my\\040share", "a\\b, a\\134b", "b\u00fcro, b\u00fcro"})
  void aShareIsRecognizedWhateverTheNameOfItsMountPoint(String name, String escaped) {
    String mounts =
        "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:40 / /mnt/" + escaped + " rw - nfs4 nas:/ rw\n";
    String asRead = new String(mounts.getBytes(UTF_8), ISO_8859_1);

    assertThat(MountedShares.typeOf("/mnt/" + name + "/db", asRead)).isEqualTo("nfs4");
    assertThat(MountedShares.typeOf("/mnt/" + name + "2/db", asRead)).isEqualTo("ext4");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void folderCountsAsLocalIfTheMountsCannotBeRead() {
    assertThat(MountedShares.isLocal(Long.MAX_VALUE, "/data")).isTrue();
  }

  @Test
  @Tag("slow")
  @Timeout(120)
  @EnabledOnOs(OS.LINUX)
  void aNodeWithoutALocaleFindsDataInAFolderWhoseNameIsNotAscii(@TempDir Path share)
      throws Exception {
    Path folder = Files.createDirectory(Path.of(URI.create(share.toUri() + "b%C3%BCro")));
    Files.createFile(folder.resolve("data"));
    ProcessBuilder builder = TestJvm.of(StorageCheck.class).arguments(share.toString()).process();
    builder.environment().put("LC_ALL", "C");

    Process child = builder.redirectErrorStream(true).start();

    String output = new String(child.getInputStream().readAllBytes(), UTF_8);
    assertThat(child.waitFor()).as(output).isZero();
  }

  static final class StorageCheck {
    private StorageCheck() {}

    public static void main(String[] args) {
      String folder = args[0] + "/b\u00fcro";
      MountedShares.requireData(Mount.bind(folder, "/data"), ProcessHandle.current().pid(), folder);
    }
  }
}
