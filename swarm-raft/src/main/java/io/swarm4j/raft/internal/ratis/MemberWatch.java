package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.LifeCycle;

/**
 * Periodically checks a running member for two failures that Ratis does not report. The member's
 * directory may have been deleted, so that it writes to files that can never be reopened, or Ratis
 * may have closed the member. Each check also reports the progress of the log, and starts the
 * threads that the member lacks.
 */
public final class MemberWatch implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final BooleanSupplier deleted;
  private final Division division;
  private final RoleThreads threads;
  private final Loop loop;
  private final Findings findings;

  /**
   * A listener for failures of the local Raft member. Only the first failure is reported, on the
   * event loop of the {@link MemberWatch}.
   */
  public interface Findings {
    /** Called after each check that finds no failure, with the last synced and committed index. */
    void committedUpTo(long index);

    void directoryDeleted();

    /**
     * Called when Ratis has closed this manager's Raft server although the manager, according to
     * its own copy of the Raft configuration, still belongs to the group.
     */
    void closedInGroup();

    /**
     * Called when Ratis has shut down this member while the member was not part of the Raft group's
     * configuration. Ratis has already released the member's files. This happens to a joining
     * member if the leader becomes unresponsive just before it adds the member.
     */
    void closedOutsideGroup();
  }

  /**
   * Creates the watch and starts checking immediately.
   *
   * @param deleted checks whether the member's directory has been deleted
   * @param loop the loop on which the checks run; it is closed together with this watch
   */
  public MemberWatch(
      BooleanSupplier deleted,
      Division division,
      RoleThreads threads,
      Loop loop,
      Findings findings) {
    this.deleted = deleted;
    this.division = division;
    this.threads = threads;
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
      threads.startMissing();
      findings.committedUpTo(
          Math.min(division.lastCommitted(), division.ratis().getRaftLog().getFlushIndex()));
      loop.schedule(PERIOD, this::check);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
