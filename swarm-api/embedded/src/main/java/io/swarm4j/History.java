package io.swarm4j;

import io.swarm4j.model.Id;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.List;

/**
 * What has happened to the services, tasks and nodes of a swarm, and why. The managers keep it with
 * the rest of their state, up to an age and size that the swarm's settings limit.
 *
 * <p>Contents of secrets and configs are never part of it, and values of environment variables and
 * registry logins only as far as the service still has them. Thread-safe.
 */
public interface History {

  /**
   * What happened to a service, the oldest first.
   *
   * @param service id or name; it may have been removed since
   */
  List<HistoryEntry> ofService(String service);

  /**
   * What happened to a task, or to all tasks of a slot, the oldest first.
   *
   * @param task id of the task or name of the slot, such as {@code web.2}; it may be gone
   */
  List<HistoryEntry> ofTask(String task);

  /**
   * What happened to a node, the oldest first.
   *
   * @param node id or host name; it may have been removed since
   */
  List<HistoryEntry> ofNode(String node);

  /**
   * What happened to a service, task, node or volume, the oldest first; empty if it is not known.
   */
  List<HistoryEntry> of(Id id);

  /**
   * All that happened in a period, the oldest first.
   *
   * @param after begin of the period, not part of it
   * @param upTo end of the period
   */
  List<HistoryEntry> during(Instant after, Instant upTo);

  /**
   * The services, nodes, tasks and volumes as they were after a revision. Networks, settings and
   * the progress of jobs are those of now, secrets and configs are left out, and so are the
   * addresses of tasks that are gone.
   *
   * @throws io.swarm4j.model.NotFoundException if the history begins later, or the revision is not
   *     reached yet
   */
  View at(long revision);

  /** The same at a point in time. */
  View at(Instant time);

  /** What differs between two revisions: services, nodes, and the task of each slot. */
  List<HistoryDifference> between(long from, long to);

  /** The same between two points in time. */
  List<HistoryDifference> between(Instant from, Instant to);

  /** The first revision that can be asked for. */
  long firstRevision();

  /** The first point in time that can be asked for; {@link Instant#MAX} if nothing is kept. */
  Instant firstTime();
}
