package io.swarm4j;

import io.swarm4j.model.Account;
import io.swarm4j.model.Volume;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Lists, moves and releases the named local volumes of all nodes of a swarm. Obtain an instance
 * from {@link Swarm#volumes()}.
 *
 * <p>A volume outlives its tasks and its service, and also survives scaling to zero. A task runs on
 * the node that has its volumes, or it waits.
 *
 * <pre>{@code
 * swarm.volumes().accept("data", "w2"); // The files have been copied to w2.
 * swarm.volumes().release("cache"); // The next task starts with an empty volume.
 * }</pre>
 *
 * <p>Methods identify a volume by its id, its name or a unique prefix of its id. If several nodes
 * have a volume with the same name, append the node, as in {@code data@w1}.
 *
 * <p>Implementations are thread-safe. See {@code docs/volumes.md} in the manual.
 *
 * @since 0.3.0
 */
public interface SwarmVolumes {

  /** {@return all volumes, sorted by name and then by node} */
  List<Volume> list();

  /**
   * Returns a volume by its id or name.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @return the volume
   * @throws io.swarm4j.model.NotFoundException if there is no such volume
   * @throws io.swarm4j.model.ConflictException if several nodes have a volume with this name
   */
  Volume get(String volume);

  /**
   * Returns a status report for a volume. The report names the node that has the volume, the
   * service replicas whose data it holds, and the tasks that use it or are waiting for it.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @return the status report
   * @throws io.swarm4j.model.NotFoundException if there is no such volume
   */
  Account explain(String volume);

  /**
   * Makes the swarm forget a volume and the node that stores it. The replicas that used the volume
   * then start with an empty volume on a node that has no copy. This also works while a task waits
   * for the volume. The released copy is used again only if you {@linkplain #accept accept} it.
   *
   * <p>The data stays on the node. Use {@link #delete} to delete the data as well.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @throws io.swarm4j.model.NotFoundException if there is no such volume
   * @throws io.swarm4j.model.ConflictException if a task uses the volume
   */
  void release(String volume);

  /**
   * Removes the swarm's record of a volume asynchronously. See {@link #release} for the details and
   * the possible failures.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> releaseAsync(String volume);

  /**
   * {@linkplain #release Removes the swarm's record} of a volume and also deletes the volume's
   * data. The volume's node deletes the data within two heartbeats or, if it is down, when it
   * returns. A new task that mounts the volume on that node waits until the data has been deleted.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @throws io.swarm4j.model.NotFoundException if there is no such volume
   * @throws io.swarm4j.model.ConflictException if the record cannot be removed, for example because
   *     a task uses the volume, or the record is that of a bind folder
   * @since 0.4.0
   */
  default void delete(String volume) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Removes the swarm's record of a volume and deletes the volume's data asynchronously. See {@link
   * #delete} for the details and the possible failures.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @return a stage that completes when the change is committed
   * @since 0.4.0
   */
  default CompletionStage<Void> deleteAsync(String volume) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Makes a node's copy of a volume the data of the volume's slots. Use this method after you have
   * copied a volume to another node, or to choose one of several copies for the tasks that wait.
   * Tasks that wait for the volume then start on that node. No other copy is deleted.
   *
   * <p>The node first confirms that it has the copy, which takes up to one heartbeat.
   *
   * @param volume the name of the volume. If replicas have different volumes of that name, append
   *     the node from which the data was copied, as in {@code data@w1}
   * @param node the id or host name of the node that has the copy
   * @throws io.swarm4j.model.NotFoundException if there is no such volume or node, or the node has
   *     no copy
   * @throws io.swarm4j.model.ConflictException if a task uses another copy of the data, or the
   *     node's copy holds the data of another slot
   * @throws io.swarm4j.model.UnavailableException if the node or its engine does not answer
   * @since 0.10.0
   */
  default void accept(String volume, String node) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Accepts a node's copy of a volume asynchronously. See {@link #accept} for the details and the
   * possible failures.
   *
   * @param volume the name of the volume, or {@code name@node}
   * @param node the id or host name of the node that has the copy
   * @return a stage that completes when the change is committed
   * @since 0.10.0
   */
  default CompletionStage<Void> acceptAsync(String volume, String node) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Lists what an operator should check before {@linkplain #confirmRestore confirming a restore}.
   * These are the nodes that have not reported, and the volumes of which nodes have further copies.
   *
   * @return one sentence for each finding, or an empty list if there is none or nothing is to be
   *     confirmed
   * @throws io.swarm4j.model.PermissionDeniedException if this is the view of a tenant
   * @since 0.13.0
   */
  default List<String> checkRestore() {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Lets tasks start with local volumes again after a restore or a forced new cluster. The restored
   * records may be outdated, so first {@linkplain #accept accept} the current copy of each volume
   * that {@link #checkRestore} names. This method does nothing if nothing is to be confirmed.
   *
   * @throws io.swarm4j.model.PermissionDeniedException if this is the view of a tenant
   * @since 0.13.0
   */
  default void confirmRestore() {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Confirms a restore asynchronously. See {@link #confirmRestore} for the details and the possible
   * failures.
   *
   * @return a stage that completes when the change is committed
   * @since 0.13.0
   */
  default CompletionStage<Void> confirmRestoreAsync() {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }
}
