package io.swarm4j.archive.internal;

import java.io.IOException;
import java.io.InputStream;

/**
 * A sequence of files that is streamed once, so that its size does not affect the memory in use.
 */
@FunctionalInterface
public interface Archive {
  /** Passes each entry to a sink. This method blocks, and throws unless the archive is complete. */
  void forEach(Sink sink) throws IOException;

  /** Receives the entries of an archive. */
  @FunctionalInterface
  interface Sink {
    /**
     * Takes one entry.
     *
     * @param content the bytes of a regular file, which are valid only during this call
     */
    void add(TarEntry entry, InputStream content) throws IOException;
  }

  /**
   * Returns this archive with the folder {@code from} renamed to {@code to}. Either may be empty
   * for the root. The result fails at an entry outside of {@code from}.
   */
  default Archive renamed(String from, String to) {
    return sink ->
        forEach((entry, content) -> {
          TarEntry moved = entry.withPath(renamed(entry.path(), from, to));
          sink.add(
              entry.kind() == TarEntry.Kind.HARD_LINK
                  ? moved.withLink(renamed(entry.link(), from, to))
                  : moved,
              content);
        });
  }

  private static String renamed(String path, String from, String to) throws IOException {
    if (!from.isEmpty() && !(path + "/").startsWith(from + "/")) {
      throw new IOException("the entry " + TarEntry.text(path) + " is not in the expected folder");
    }
    return TarEntry.normalized(to + "/" + path.substring(from.length()));
  }
}
