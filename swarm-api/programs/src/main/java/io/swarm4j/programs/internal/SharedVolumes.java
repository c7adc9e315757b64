package io.swarm4j.programs.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Manages the folder in which the programs of Compose projects keep their named volumes, whichever
 * node runs them. The programs therefore share volumes as they would on a single machine.
 *
 * <p>The managers list such a volume once for each node that has used it, and send each deletion to
 * one node. This class records those nodes on disk, and deletes the data with the last of them. A
 * late deletion by a node that was down therefore spares data that another node has used since.
 * This class is thread-safe, and its methods block.
 */
final class SharedVolumes {
  private final Path folder;
  private final Path users;

  /**
   * Creates no folder until a volume is used.
   *
   * @param folder the parent folder of the volumes
   * @param users the folder in which the nodes of each volume are recorded
   */
  SharedVolumes(Path folder, Path users) {
    this.folder = folder;
    this.users = users;
  }

  Path folder() {
    return folder;
  }

  /** Records that a task on the node uses the named volumes among its mounts. */
  synchronized void use(String node, List<Mount> mounts) throws IOException {
    for (Mount mount : mounts) {
      if (mount.isLocalData()) {
        Files.createDirectories(marker(Objects.requireNonNull(mount.source()), node));
      }
    }
  }

  /** Deletes a volume if the node has used it, and every other node that did has deleted it. */
  synchronized void delete(String node, String volume) throws IOException {
    Path marker = marker(volume, node);
    if (!Files.exists(marker)) {
      return;
    }
    if (TaskRoot.entries(usersOf(volume)).size() == 1) {
      // Searching instead of resolving keeps a name such as ".." from acting as a path.
      for (Path each : Files.isDirectory(folder) ? TaskRoot.entries(folder) : List.<Path>of()) {
        if (each.getFileName().toString().equals(volume)) {
          LocalFiles.deleteTree(each);
        }
      }
      LocalFiles.deleteTree(usersOf(volume));
    } else {
      Files.delete(marker);
    }
  }

  private Path usersOf(String volume) {
    return users.resolve("volume-" + URLEncoder.encode(volume, StandardCharsets.UTF_8));
  }

  private Path marker(String volume, String node) {
    return usersOf(volume).resolve("node-" + URLEncoder.encode(node, StandardCharsets.UTF_8));
  }
}
