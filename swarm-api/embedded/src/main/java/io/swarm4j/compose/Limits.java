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
   * The maximum size of a YAML document with all aliases expanded, counted as characters plus
   * nodes.
   */
  static final long EXPANDED = 16L << 20;

  /**
   * The maximum amount of data that a compose file may expand to, in characters. Each substituted
   * variable adds the length of its value. Each generated object, such as one port of a range, adds
   * {@link #PER_OBJECT}.
   */
  static final long PRODUCED = 16L << 20;

  /**
   * The size, in characters, that is charged against the limit {@link #PRODUCED} for each object
   * that the reader generates. For example, a port range generates one object for each port.
   */
  static final long PER_OBJECT = 64;

  /** The maximum number of errors, and separately of warnings, that are reported for a file. */
  static final int REPORTS = 100;

  /** The maximum number of characters of a value that an error message quotes. */
  static final int QUOTED = 80;
}
