package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Failure detector for a disk that hangs: a write is pending, and none has completed for a timeout.
 *
 * <p>Ratis commits nothing that its leader has not written, and that leader keeps sending
 * heartbeats, so no follower replaces it. It hands over to one of them, but only if they have shown
 * that they can write: when all disks are slow, an election would be slower still.
 *
 * <p>The watch reads memory only, and counts its own checks, so a pause of the JVM is no stall.
 */
public final class DiskWatch implements AutoCloseable {

  private static final int CHECKS_PER_TIMEOUT = 6;

  private final Member member;
  private final Duration interval;
  private final Loop loop;
  private final Findings findings;
  private @Nullable Written last; // of the loop
  private long checksWithoutProgress; // of the loop

  /** The last entry and the last term that a member has forced to its disk. */
  public record Written(long index, long term) {}

  /** What a member knows of its disk without touching it. */
  public interface Member {

    Written written();

    /** Whether it has an entry or a term beyond these. */
    boolean hasMoreThan(Written written);

    /**
     * The follower that has written most, if this member leads, and followers that are a majority
     * without it have written more than this.
     */
    Optional<String> successor(Written written);
  }

  /** Told on the loop. */
  public interface Findings {

    void stalled();

    /**
     * The member holds up the others; repeated for as long as that is so. To step down is not
     * enough: its followers would elect it again.
     */
    void overtaken(String successor);

    void recovered();
  }

  /**
   * Begins at once.
   *
   * @param loop ends with this; nothing else on it may touch the disk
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
