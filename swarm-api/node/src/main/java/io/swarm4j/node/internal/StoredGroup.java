package io.swarm4j.node.internal;

import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.store.internal.file.StorageException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes a worker's Raft group, and the managers of its former group. The file has the
 * group in its first line, and one address in each further line. A failure is only logged, so it
 * locks no worker out.
 */
final class StoredGroup {
  private static final Logger LOG = LoggerFactory.getLogger(StoredGroup.class);

  private StoredGroup() {}

  /**
   * Restores the former managers, and returns the group, or null if the file is missing or
   * unreadable.
   */
  static @Nullable String read(NodeDirectory directory, KnownManagers known) {
    try {
      List<String> lines = directory.group().lines().toList();
      known.restoreFormer(lines.stream().skip(1).toList());
      return lines.stream().findFirst().orElse(null);
    } catch (NoSuchFileException missing) {
      LOG.info(
          "this worker has no stored Raft group, so it follows the first leader that accepts it");
    } catch (IOException damaged) {
      LOG.warn(
          "the stored Raft group of this worker is unreadable, so it follows the first leader that accepts it: {}",
          damaged.getMessage());
    }
    return null;
  }

  static void write(NodeDirectory directory, @Nullable String group, KnownManagers known) {
    try {
      directory.saveGroup(group == null ? null : group + "\n" + String.join("\n", known.former()));
    } catch (StorageException failure) {
      LOG.warn(
          "this node could not store its Raft group, so it may follow a restored swarm after a restart: {}",
          failure.getMessage());
    }
  }
}
