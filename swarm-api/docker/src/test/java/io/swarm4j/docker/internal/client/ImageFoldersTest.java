package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Finds the folder with the images in each way in which an engine can be installed. */
@DisabledOnOs(OS.WINDOWS)
class ImageFoldersTest {
  private static final String SOCKET = "/run/containerd/containerd.sock";

  @TempDir Path machine;
  private final ObjectNode info = new ObjectMapper().createObjectNode();

  @BeforeEach
  void describeEngine() throws IOException {
    info.put("DockerRootDir", folder("docker").toString()).put("Driver", "overlayfs");
    info.putArray("DriverStatus").addArray().add("driver-type").add("io.containerd.snapshotter.v1");
    info.putObject("Containerd").put("Address", SOCKET);
  }

  @Test
  void theClassicStoreIsInTheFolderOfTheStorageDriver() throws IOException {
    info.put("Driver", "overlay2").remove("DriverStatus");
    Path layers = folder("docker/overlay2");

    assertThat(ImageFolders.of(info, machine)).containsExactly(layers);
  }

  @Test
  void theContainerdThatListensOnTheEnginesSocketCounts() throws IOException {
    folder("var/lib/containerd");
    containerd(1, "/run/k3s/containerd.sock", folder("other"));
    containerd(2, SOCKET, folder("images"));

    assertThat(ImageFolders.of(info, machine)).containsExactly(machine.resolve("images"));
  }

  @Test
  void theRootOfAnInvisibleContainerdIsItsDefaultOrTheConfiguredOne() throws IOException {
    Path usual = folder("var/lib/containerd");
    assertThat(ImageFolders.of(info, machine)).containsExactly(usual);

    Path own = folder("images");
    Files.writeString(
        folder("etc/containerd").resolve("config.toml"), "#root = '/a'\nroot = \"" + own + "\"\n");
    assertThat(ImageFolders.of(info, machine)).containsExactly(own);
  }

  private void containerd(int pid, String socket, Path root) throws IOException {
    Path process = folder("proc/" + pid);
    Files.writeString(process.resolve("comm"), "containerd\n");
    Files.writeString(
        folder("proc/" + pid + "/net").resolve("unix"),
        "0: 2 0 1 1 01 71 /run/k3s/containerd.sock\n0: 2 0 1 1 01 72 " + SOCKET + "\n");
    Path open = folder("proc/" + pid + "/fd");
    String inode = socket.equals(SOCKET) ? "72" : "71";
    Files.createSymbolicLink(open.resolve("3"), Path.of("socket:[" + inode + "]"));
    Files.createSymbolicLink(
        open.resolve("4"), root.resolve("io.containerd.metadata.v1.bolt/meta.db"));
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectories(machine.resolve(name));
  }
}
