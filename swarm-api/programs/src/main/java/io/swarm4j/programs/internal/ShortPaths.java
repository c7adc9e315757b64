package io.swarm4j.programs.internal;

import io.swarm4j.os.internal.Folders;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates short symbolic links to the temporary folders of tasks, because the path of a Unix domain
 * socket is limited to about 100 characters. Thread-safe; methods block on file I/O.
 */
final class ShortPaths implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ShortPaths.class);

  private final AtomicLong count = new AtomicLong();
  private final @Nullable Path links = create();

  private static @Nullable Path create() {
    try {
      return Files.createTempDirectory(Path.of("/tmp"), "swarm4j-");
    } catch (IOException unwritable) {
      LOG.debug("the temporary folders of programs keep their long paths", unwritable);
      return null;
    }
  }

  /**
   * Returns the folder that contains the symbolic links to the tasks' temporary folders. Returns an
   * empty optional if that folder could not be created.
   */
  Optional<Path> folder() {
    return Optional.ofNullable(links);
  }

  /**
   * Returns a short path to the given folder, which is valid until it is {@linkplain #release
   * released}. Returns the folder itself if no links can be created.
   */
  Path of(Path folder) throws IOException {
    return links == null
        ? folder
        : Files.createSymbolicLink(
            Folders.createPrivate(links).resolve("" + count.incrementAndGet()), folder);
  }

  void release(Path shortPath) {
    if (links != null) {
      delete(shortPath);
    }
  }

  @Override
  public void close() {
    folder().ifPresent(ShortPaths::delete);
  }

  private static void delete(Path path) {
    try {
      LocalFiles.deleteTree(path);
    } catch (IOException failure) {
      LOG.warn("the temporary path {} could not be deleted", path, failure);
    }
  }
}
