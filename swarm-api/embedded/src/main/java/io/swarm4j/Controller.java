package io.swarm4j;

import java.util.SortedMap;

/**
 * Brings the swarm to what a record says; see {@link Swarm#control}. It is level-triggered: it is
 * told which record to look at, not what has happened, and several changes may lead to one call.
 */
@FunctionalInterface
public interface Controller {

  /**
   * Called on the leader: for each record when leadership begins, and after each change of the
   * record, of what it owns, and of the tasks of services that it owns. Calls for different records
   * can run at the same time; within one leadership, calls for the same record never do.
   *
   * <p>It may block, and read through the {@link Swarm}, but it writes through {@code tx} alone.
   * That is committed when it returns, unless leadership has ended since the call began. If what it
   * read through {@code tx} has changed, it is called again.
   *
   * @param name of the record, which may have been removed
   * @throws Exception to write nothing, and be called again after a pause that doubles from 100 ms
   *     to a minute
   */
  void reconcile(String name, SwarmTransaction tx) throws Exception;

  /** A controller that is registered in this process. Thread-safe. */
  interface Registration extends AutoCloseable {

    /**
     * By name, the records whose last call failed, whose present call has run for over 30 s, or for
     * which the controller keeps causing its own calls, each with the reason. Empty unless this
     * process leads.
     */
    SortedMap<String, String> problems();

    /** Ends the controller: calls in progress are interrupted, and cannot write any more. */
    @Override
    void close();
  }
}
