package io.swarm4j.store.internal.seal;

import io.swarm4j.store.internal.NewerDataException;

/**
 * Checks the eight-byte magic number at the start of a file. The first seven bytes identify the
 * file type, and the last byte is the format version as an ASCII digit.
 */
final class Magic {
  private Magic() {}

  /**
   * Throws {@link NewerDataException} if the magic number has the expected file type but a newer
   * format version.
   *
   * @param file the name of the file, for the error message
   */
  static void requireKnownVersion(String file, long found, long known) {
    if (found >>> Byte.SIZE == known >>> Byte.SIZE && version(found) > version(known)) {
      throw NewerDataException.format(file, version(found), version(known));
    }
  }

  private static int version(long magic) {
    return (int) (magic & 0xFF) - '0';
  }
}
