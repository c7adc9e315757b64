package io.swarm4j.examples;

import io.swarm4j.Swarm;
import io.swarm4j.server.internal.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A temporary data directory for a swarm with several managers, used when the user has not
 * specified one. Closing this object deletes the directory.
 *
 * @param temporary the directory, or null if the swarm needs none
 */
public record DataFolder(@Nullable Path temporary) implements AutoCloseable {

  /** Creates a temporary directory. Wrap it in a {@code DataFolder} and close that to delete it. */
  public static Path create() throws IOException {
    return TemporaryFolder.create().path();
  }

  static DataFolder of(SwarmOptions options) throws IOException {
    boolean needed = options.managers() > 1 && options.data() == null;
    return new DataFolder(needed ? create() : null);
  }

  Swarm.Builder applyTo(Swarm.Builder builder) {
    return temporary == null ? builder : builder.dataDirectory(temporary);
  }

  @Override
  public void close() throws IOException {
    if (temporary == null) {
      return;
    }
    new TemporaryFolder(temporary).close();
  }
}
