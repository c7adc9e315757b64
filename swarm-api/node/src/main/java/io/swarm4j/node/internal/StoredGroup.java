package io.swarm4j.node.internal;

import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.store.file.StorageException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes a worker's Raft group. A failure is only logged, so it locks no worker out. */
final class StoredGroup {
  private static final Logger LOG = LoggerFactory.getLogger(StoredGroup.class);

  private StoredGroup() {}

  /** Returns the stored group, or null if the file is missing or unreadable. */
  static @Nullable String read(NodeDirectory directory) {
    try {
      return directory.group();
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

  static void write(NodeDirectory directory, @Nullable String group) {
    try {
      directory.saveGroup(group);
    } catch (StorageException failure) {
      LOG.warn(
          "this node could not store its Raft group, so it may follow a restored swarm after a restart: {}",
          failure.getMessage());
    }
  }
}
