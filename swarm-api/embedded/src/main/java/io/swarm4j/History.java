package io.swarm4j;

import io.swarm4j.model.Id;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.List;

/**
 * The record of what has happened to the services, tasks and nodes of a swarm, and why. Obtain an
 * instance from {@link Swarm#history()}.
 *
 * <pre>{@code
 * swarm.history().ofTask("web.1").forEach(System.out::println);
 * }</pre>
 *
 * <p>The managers store the history with the rest of their state, and the swarm's settings limit
 * its age and size. The history never contains the contents of secrets and configs. It contains the
 * values of environment variables and registry logins only if the service still has those values.
 *
 * <p>Implementations are thread-safe. See {@code docs/observing.md} in the manual.
 *
 * @since 0.2.0
 */
public interface History {

  /**
   * Returns the history of a service.
   *
   * @param service the id or name of the service, which may have been removed
   * @return the entries, oldest first
   * @throws io.swarm4j.model.NotFoundException if the service neither exists nor appears in the
   *     history
   */
  List<HistoryEntry> ofService(String service);

  /**
   * Returns the history of a task, or of all tasks that a slot has had.
   *
   * @param task the id of a task, or the name of a slot such as {@code web.2}; the task or slot may
   *     no longer exist
   * @return the entries, oldest first
   * @throws io.swarm4j.model.NotFoundException if the task or slot neither exists nor appears in
   *     the history
   */
  List<HistoryEntry> ofTask(String task);

  /**
   * Returns the history of a node.
   *
   * @param node the id or host name of the node, which may have been removed
   * @return the entries, oldest first
   * @throws io.swarm4j.model.NotFoundException if the node neither exists nor appears in the
   *     history
   */
  List<HistoryEntry> ofNode(String node);

  /**
   * Returns the history of the service, task, node or volume that has the given id.
   *
   * @param id the id of the object
   * @return the entries, oldest first, or an empty list if the history does not mention the object
   */
  List<HistoryEntry> of(Id id);

  /**
   * Returns everything that happened during a period.
   *
   * @param after the start of the period, exclusive
   * @param upTo the end of the period, inclusive
   * @return the entries, oldest first
   */
  List<HistoryEntry> during(Instant after, Instant upTo);

  /**
   * Reconstructs the services, nodes, tasks and volumes as they were after a revision.
   *
   * <p>The networks, the settings and the progress of jobs in the result are the current ones. The
   * result omits secrets, configs and the addresses of tasks that no longer exist.
   *
   * @param revision the revision of the swarm's state
   * @return a snapshot of the past state
   * @throws io.swarm4j.model.NotFoundException if the history begins after that revision, or if the
   *     swarm has not reached the revision yet
   */
  View at(long revision);

  /**
   * Reconstructs the services, nodes, tasks and volumes as they were at a point in time. The limits
   * of {@link #at(long)} apply, except that each job has the runs that it had at that time.
   *
   * @param time the point in time
   * @return a snapshot of the past state
   * @throws io.swarm4j.model.NotFoundException if the history begins after that time
   */
  View at(Instant time);

  /**
   * Compares the services, the nodes and the task of each slot at two revisions.
   *
   * @param from the earlier revision
   * @param to the later revision
   * @return the differences between the two states
   * @throws io.swarm4j.model.NotFoundException if the history does not cover one of the revisions
   */
  List<HistoryDifference> between(long from, long to);

  /**
   * Compares the services, the nodes and the task of each slot at two points in time.
   *
   * @param from the earlier point in time
   * @param to the later point in time
   * @return the differences between the two states
   * @throws io.swarm4j.model.NotFoundException if the history begins after one of the points in
   *     time
   */
  List<HistoryDifference> between(Instant from, Instant to);

  /** {@return the oldest revision that the history covers} */
  long firstRevision();

  /**
   * {@return the earliest point in time that the history covers, or {@link Instant#MAX} if the
   * history is empty}
   */
  Instant firstTime();
}
