package io.swarm4j.sim;

import io.swarm4j.model.internal.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;

/**
 * The event log of a simulated swarm, with one line per event. The same seed produces the same
 * lines, and therefore the same hash, on every machine.
 *
 * <p>The hash covers all lines, but only the most recent lines are kept in memory. This class is
 * not thread-safe.
 */
public final class Trace {
  private static final int PIECE = 16 * 1024;

  private final MessageDigest digest;
  private final StringBuilder undigested = new StringBuilder(PIECE + 1024);
  private final ArrayDeque<String> newest = new ArrayDeque<>();
  private final int kept;
  private long count;

  /** Creates an empty trace that keeps its most recent {@code kept} lines. */
  Trace(int kept) {
    this.kept = kept;
    this.digest = Sha256.newDigest();
  }

  void add(Duration at, String what) {
    int from = undigested.length();
    appendTime(at);
    undigested.append(' ').append(what).append('\n');
    count++;
    if (kept > 0) {
      if (newest.size() == kept) {
        newest.removeFirst();
      }
      newest.addLast(undigested.substring(from, undigested.length() - 1));
    }
    if (undigested.length() >= PIECE) {
      digestRest();
    }
  }

  private void appendTime(Duration at) {
    undigested.append(at.getSeconds()).append('.');
    String micros = Integer.toString(at.getNano() / 1_000);
    undigested.append("000000", 0, 6 - micros.length()).append(micros).append('s');
  }

  private void digestRest() {
    digest.update(undigested.toString().getBytes(StandardCharsets.UTF_8));
    undigested.setLength(0);
  }

  /** Returns the total number of lines, including those that are no longer kept. */
  public long count() {
    return count;
  }

  /** Returns the most recent lines, oldest first. By default up to 200 lines are kept. */
  public List<String> newest() {
    return List.copyOf(newest);
  }

  /** Returns the SHA-256 hash of all lines so far, in hexadecimal. */
  public String hash() {
    digestRest();
    try {
      return HexFormat.of().formatHex(((MessageDigest) digest.clone()).digest());
    } catch (CloneNotSupportedException unsupported) {
      throw new IllegalStateException("SHA-256 of this JVM cannot be cloned", unsupported);
    }
  }
}
