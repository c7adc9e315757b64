package io.swarm4j;

import io.swarm4j.model.Account;
import io.swarm4j.model.Volume;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * Lists, moves, archives and releases the named local volumes of all nodes of a swarm. Obtain an
 * instance from {@link Swarm#volumes()}.
 *
 * <p>A volume outlives its tasks and its service, and also survives scaling to zero. A task runs on
 * the node that has its volumes, or it waits.
 *
 * <pre>{@code
 * swarm.volumes().move("data", "w2"); // The tasks stop, and start on w2 with their files.
 * swarm.volumes().release("cache"); // The next task starts with an empty volume.
 * }</pre>
 *
 * <p>Methods identify a volume by its id, its name or a unique prefix of its id. If several nodes
 * have a volume with the same name, append the node, as in {@code data@w1}. To move, archive or
 * restore a volume of a tenant, the operator can prepend the scope, as in {@code acme/data}.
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
   * Moves a volume to another node with its tasks. The swarm stops the tasks, copies and verifies
   * the files, and then starts the tasks on that node. The other volumes of those tasks move too.
   * The former copies stay listed until you {@linkplain #delete delete} them.
   *
   * <p>The move continues without its caller. If it fails, the volume stays where it was, and its
   * tasks start there again. This method does nothing if the node has the volume already.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @param node the id or host name of the node to move the volume to
   * @throws io.swarm4j.model.NotFoundException if there is no such volume or node
   * @throws io.swarm4j.model.ConflictException if the tasks cannot run on that node, the node has
   *     another volume of that name, a container outside the swarm uses the volume, or the files
   *     cannot be copied
   * @throws io.swarm4j.model.UnavailableException if a node or the leader is lost
   * @throws io.swarm4j.model.PermissionDeniedException if this is the view of a tenant, or the
   *     access policy does not allow the call
   * @since 0.13.0
   */
  default void move(String volume, String node) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Moves a volume asynchronously. See {@link #move} for the details and the possible failures.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @param node the id or host name of the node to move the volume to
   * @param progress receives the number of bytes that have been copied, about once a second
   * @return a stage that completes when the volume is on that node
   * @since 0.13.0
   */
  default CompletionStage<Void> moveAsync(String volume, String node, LongConsumer progress) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Reads the files of a volume as a tar archive, with their owners, modes, times and links. A task
   * that would write to the volume waits until the archive has been read.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @return the archive, which the caller must close. Reading it throws an {@link
   *     java.io.IOException} if the transfer breaks, or if the caller reads nothing for a minute
   * @throws io.swarm4j.model.NotFoundException if there is no such volume
   * @throws io.swarm4j.model.ConflictException if a task or another container can write to the
   *     volume
   * @throws io.swarm4j.model.UnavailableException if the volume's node is unreachable
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy does not allow the call
   * @since 0.13.0
   */
  default InputStream archive(String volume) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Reads a volume as {@link #archive} does, and pauses the tasks that write to it meanwhile. The
   * archive shows the files of one instant, as after a crash. The tasks resume when the archive has
   * been read or closed, or when the transfer breaks. Their health checks do not count meanwhile.
   *
   * @param volume the id, name, {@code name@node} or unique id prefix of the volume
   * @return the archive, which the caller must close
   * @since 0.13.0
   */
  default InputStream archivePausingWriters(String volume) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Replaces the files of a volume with those of a tar archive, or creates a missing volume from
   * it. The former files stay in use unless the whole archive has been unpacked and verified. From
   * then on, the swarm completes the restore even after a crash, and the volume's tasks wait for
   * that.
   *
   * @param volume the name, {@code name@node} or id of the volume. If the swarm has no record of
   *     it, a service must mount it, and the swarm chooses the node
   * @param tar the archive, which may be compressed with gzip. This method does not close it
   * @throws io.swarm4j.model.NotFoundException if there is no such volume
   * @throws io.swarm4j.model.ConflictException if a task uses the volume, the archive is damaged,
   *     or the files cannot be written
   * @throws io.swarm4j.model.UnavailableException if the volume's node or the leader is lost
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy does not allow the call
   * @throws java.io.UncheckedIOException if the archive cannot be read
   * @since 0.13.0
   */
  default void restore(String volume, InputStream tar) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Restores a volume onto a given node, as {@link #restore(String, InputStream)} does. If the
   * volume's node is down or removed, or has lost the volume, the given node becomes its home.
   *
   * @param volume the name, {@code name@node} or id of the volume
   * @param node the id or host name of the node that gets the files
   * @param tar the archive, which may be compressed with gzip. This method does not close it
   * @throws io.swarm4j.model.ConflictException if another node still has the volume, the tasks
   *     cannot run on the given node, or that node has another volume of that name
   * @throws io.swarm4j.model.PermissionDeniedException if this is the view of a tenant
   * @since 0.13.0
   */
  default void restore(String volume, String node, InputStream tar) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Lists what an operator should check before {@linkplain #confirmRestore confirming a restore}.
   * These are the nodes that have not reported, the volumes of which nodes have further copies, and
   * the client certificates and nodes of a backup that the swarm trusts again.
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
   * Lets tasks start with local volumes again after a restore or a forced new cluster, and accepts
   * the client certificates of the backup again. The restored records may be outdated, so first
   * {@linkplain #accept accept} the current copy of each volume that {@link #checkRestore} names.
   * This method does nothing if nothing is to be confirmed.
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
