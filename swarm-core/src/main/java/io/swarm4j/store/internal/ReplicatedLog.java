package io.swarm4j.store.internal;

import java.util.List;

/**
 * A log that is replicated among several managers, each of which keeps its own copy.
 *
 * @since 0.2.0
 */
public interface ReplicatedLog extends Log {

  /** Returns all managers and their status, as far as this manager knows. The log must be open. */
  List<? extends Member> members();

  /** The status of one manager of a replicated log, as seen by the local manager. */
  interface Member {

    /** Returns the manager's id. */
    String id();

    /** Returns whether the manager is the leader. */
    boolean leader();

    /**
     * Returns whether a message was recently received from the manager. Only the leader knows this
     * for all managers.
     */
    boolean reachable();
  }
}
