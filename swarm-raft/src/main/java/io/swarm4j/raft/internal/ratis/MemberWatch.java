package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.LifeCycle;

/**
 * Health check of a running member, for the two failures that Ratis does not report: its directory
 * was deleted, so that it writes to files that cannot be opened any more, or Ratis has closed it.
 */
public final class MemberWatch implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final BooleanSupplier deleted;
  private final Division division;
  private final Loop loop;
  private final Findings findings;

  /** Told of one finding at most, on the loop. */
  public interface Findings {
    void directoryDeleted();

    /** Ratis has closed a member whose configuration names it. */
    void closedInGroup();

    /**
     * Ratis has closed a member whose configuration does not name it, and has released its files.
     * It does so with a newcomer whose leader falls silent just before it is added.
     */
    void closedOutsideGroup();
  }

  /**
   * Begins at once.
   *
   * @param deleted whether the member's directory is gone
   * @param loop ends with this
   */
  public MemberWatch(BooleanSupplier deleted, Division division, Loop loop, Findings findings) {
    this.deleted = deleted;
    this.division = division;
    this.loop = loop;
    this.findings = findings;
    loop.schedule(PERIOD, this::check);
  }

  private void check() {
    LifeCycle.State state = division.state();
    if (deleted.getAsBoolean()) {
      findings.directoryDeleted();
    } else if (state.isClosingOrClosed() && division.isInGroup()) {
      findings.closedInGroup();
    } else if (state == LifeCycle.State.CLOSED) {
      findings.closedOutsideGroup();
    } else {
      loop.schedule(PERIOD, this::check);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
