package io.swarm4j.store.internal.file;

import io.swarm4j.model.SwarmException;
import java.util.Locale;

/**
 * Options for opening a {@link LogFile}. Instances are immutable, and each setter returns a
 * modified copy.
 */
public final class OpenOptions {
  /** The default size at which a new segment is started, in bytes. */
  public static final int DEFAULT_SEGMENT_BYTES = 16 << 20;

  /** The default number of bytes that are preallocated ahead of a segment's records. */
  public static final int DEFAULT_PREALLOCATED_BYTES = 1 << 20;

  private static final int MIN_SEGMENT_BYTES = 256;
  private static final int MAX_SEGMENT_BYTES = 1 << 30;
  private static final OpenOptions DEFAULTS =
      new OpenOptions(false, DEFAULT_SEGMENT_BYTES, DEFAULT_PREALLOCATED_BYTES);

  private final boolean salvage;
  private final int segmentBytes;
  private final int preallocatedBytes;

  private OpenOptions(boolean salvage, int segmentBytes, int preallocatedBytes) {
    this.salvage = salvage;
    this.segmentBytes = segmentBytes;
    this.preallocatedBytes = preallocatedBytes;
  }

  /**
   * Returns the default options, which reject a damaged log, use segments of 16 MiB, and
   * preallocate 1 MiB.
   */
  public static OpenOptions defaults() {
    return DEFAULTS;
  }

  /**
   * Sets whether a damaged log is truncated before the damage instead of being rejected. The
   * default is false.
   *
   * <p>Salvaging removes all records from the damage onwards from the log. The files that contain
   * them are kept under names that end in {@code .damaged}.
   */
  public OpenOptions salvage(boolean cutOff) {
    return new OpenOptions(cutOff, segmentBytes, preallocatedBytes);
  }

  /**
   * Sets the size at which a new segment is started, in bytes. After a snapshot, disk space is
   * reclaimed in whole segments. The default is 16 MiB.
   *
   * @throws SwarmException if the size is less than 256 bytes or more than 1 GiB
   */
  public OpenOptions segmentBytes(int bytes) {
    if (bytes < MIN_SEGMENT_BYTES || bytes > MAX_SEGMENT_BYTES) {
      throw new SwarmException(
          String.format(
              Locale.ROOT,
              "segmentBytes is %d, but must be between %d and %d",
              bytes,
              MIN_SEGMENT_BYTES,
              MAX_SEGMENT_BYTES));
    }
    return new OpenOptions(salvage, bytes, preallocatedBytes);
  }

  /**
   * Sets how many bytes of a segment are filled with zeros ahead of its records. Writes are faster
   * if the file system does not have to allocate space first. The default is 1 MiB, and 0 disables
   * preallocation.
   *
   * @throws SwarmException if the number is negative
   */
  public OpenOptions preallocatedBytes(int bytes) {
    if (bytes < 0) {
      throw new SwarmException("preallocatedBytes is " + bytes + "; use 0 or more");
    }
    return new OpenOptions(salvage, segmentBytes, bytes);
  }

  boolean salvage() {
    return salvage;
  }

  int segmentBytes() {
    return segmentBytes;
  }

  int preallocatedBytes() {
    return preallocatedBytes;
  }
}
