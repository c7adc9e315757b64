package io.swarm4j.raft;

import io.swarm4j.raft.internal.ratis.Division;
import io.swarm4j.time.Loop;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.util.LifeCycle;

/**
 * Health check of a running member, for the two failures that nothing reports: its directory was
 * deleted, so that it writes to files that cannot be opened any more, or Ratis has closed it.
 */
final class MemberWatch implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final Path directory;
  private final Division division;
  private final Loop loop;
  private final Findings findings;

  /** Told of one finding at most, on the loop. */
  interface Findings {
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
   * @param loop ends with this
   */
  MemberWatch(Path directory, Division division, Loop loop, Findings findings) {
    this.directory = directory;
    this.division = division;
    this.loop = loop;
    this.findings = findings;
    loop.schedule(PERIOD, this::look);
  }

  private void look() {
    LifeCycle.State state = division.state();
    if (MemberFile.isMissing(directory)) {
      findings.directoryDeleted();
    } else if (state.isClosingOrClosed() && division.isInGroup()) {
      findings.closedInGroup();
    } else if (state == LifeCycle.State.CLOSED) {
      findings.closedOutsideGroup();
    } else {
      loop.schedule(PERIOD, this::look);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
