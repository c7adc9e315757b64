package io.swarm4j.compose;

import io.swarm4j.text.internal.TextFile;

/**
 * Limits that prevent a malicious or broken compose file from exhausting memory or processor time.
 */
final class Limits {
  private Limits() {}

  /** The maximum size of a compose file, and of each file that it refers to, in bytes. */
  static final int FILE_BYTES = TextFile.MAX_BYTES;

  /** The maximum nesting depth of lists and mappings. */
  static final int DEPTH = 64;

  /**
   * The maximum amount of data that a compose file may expand to, in characters. The limit applies
   * to a YAML document with its aliases expanded, and separately to everything that is read from
   * the documents, such as values, variables, port ranges and the content of referenced files.
   */
  static final long PRODUCED = 32L << 20;

  /** The number of characters that each value counts as, in addition to its text. */
  static final long PER_OBJECT = 64;

  /** The number of characters that a service counts as, in addition to its values. */
  static final long PER_SERVICE = 1024;

  /** The maximum number of errors, and separately of warnings, that are reported for a file. */
  static final int REPORTS = 100;

  /** The maximum number of characters of a value that an error message quotes. */
  static final int QUOTED = 80;
}
