package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects a stalled disk, which means that a write is pending and no write has completed within a
 * timeout.
 *
 * <p>Ratis commits only entries that the leader has written to its own disk. A leader with a
 * stalled disk keeps sending heartbeats, so no follower replaces it. It therefore transfers
 * leadership, but only if the followers have shown that they can write. If all disks are slow, an
 * election would make things worse.
 *
 * <p>The checks run on a dedicated loop and do not access the disk. The timeout is measured by
 * counting checks, so a JVM pause is not mistaken for a stall.
 */
public final class DiskWatch implements AutoCloseable {

  private static final int CHECKS_PER_TIMEOUT = 6;

  private final Member member;
  private final Duration interval;
  private final Loop loop;
  private final Findings findings;
  private @Nullable Written last; // Accessed only on the loop.
  private long checksWithoutProgress; // Accessed only on the loop.

  /** The last entry index and the last term that a member has synced to disk. */
  public record Written(long index, long term) {}

  /** Reports a Raft member's write progress from memory, without accessing the disk. */
  public interface Member {

    Written written();

    /**
     * Returns whether this Raft member is waiting for a disk write. This is the case if it has a
     * log entry or a term that is newer than {@code written}.
     *
     * @param written the last entry index and term that the member has synced to disk
     */
    boolean hasMoreThan(Written written);

    /**
     * Returns the follower to which this leader should transfer leadership because the leader's
     * disk has stalled. This is the follower that has written the most log entries. The result is
     * empty if this member is not the leader, or if the followers that are ahead of {@code written}
     * do not form a majority without the leader.
     */
    Optional<String> successor(Written written);
  }

  /** Receives the results of the disk checks. The methods are called on the watch's loop. */
  public interface Findings {

    void stalled();

    /**
     * Called when this member is the leader and its disk has stalled, so that the Raft group cannot
     * commit. Leadership should then be transferred to {@code successor}. The call is repeated for
     * as long as the stall blocks the group. Merely stepping down is not enough, because the
     * followers would elect the same member again.
     */
    void overtaken(String successor);

    void recovered();
  }

  /**
   * Creates the watch, which immediately starts checking whether the disk has stalled.
   *
   * @param loop the loop on which the checks run. It is closed together with this watch. No other
   *     work on this loop may access the disk, because a stalled disk would then block the checks
   */
  public DiskWatch(Member member, Duration timeout, Loop loop, Findings findings) {
    this.member = member;
    this.interval = timeout.dividedBy(CHECKS_PER_TIMEOUT);
    this.loop = loop;
    this.findings = findings;
    loop.schedule(interval, this::check);
  }

  private void check() {
    loop.schedule(interval, this::check);
    Written written = member.written();
    boolean pending = member.hasMoreThan(written);
    if (pending && written.equals(last)) {
      if (++checksWithoutProgress == CHECKS_PER_TIMEOUT) {
        findings.stalled();
      }
      if (checksWithoutProgress >= CHECKS_PER_TIMEOUT) {
        member.successor(written).ifPresent(findings::overtaken);
      }
      return;
    }
    if (checksWithoutProgress >= CHECKS_PER_TIMEOUT) {
      findings.recovered();
    }
    checksWithoutProgress = 0;
    last = pending ? written : null;
  }

  @Override
  public void close() {
    loop.close();
  }
}
