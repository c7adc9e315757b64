package io.swarm4j;

import java.util.SortedMap;

/**
 * Reconciles the swarm with the desired state that a {@linkplain Records record} describes.
 * Register a controller with {@link Swarm#control}.
 *
 * <pre>{@code
 * Records<String> images = swarm.records("app", Records.Codec.TEXT);
 * swarm.control(
 *     images,
 *     (name, tx) ->
 *         tx.get(images, name)
 *             .ifPresent(image -> tx.apply(ServiceSpec.of(name, image)).ownedBy(images, name)));
 * }</pre>
 *
 * <p>A controller is level-triggered. It receives the name of the record to check, not a
 * description of what has changed, and several changes may result in a single call.
 *
 * <p>See {@code docs/records.md} in the manual.
 *
 * @since 0.3.0
 */
@FunctionalInterface
public interface Controller {

  /**
   * Reconciles the swarm with one record. The leader calls this method for every record when its
   * leadership begins. It calls the method again after each change to the record, to an object that
   * the record owns, or to a task of a service that the record owns.
   *
   * <p>Calls for different records can run concurrently. Within one leadership term, calls for the
   * same record never overlap.
   *
   * <p>This method may block and may read through the {@link Swarm}, but it must write only through
   * {@code tx}. The transaction is committed when the method returns, unless the leadership has
   * ended since the call began. If anything that was read through {@code tx} has changed in the
   * meantime, the method is called again.
   *
   * @param name the name of the record, which may have been removed
   * @param tx the transaction for the controller's reads and writes
   * @throws Exception if reconciliation fails; nothing is written, and the call is retried after a
   *     delay that doubles from 100 milliseconds up to one minute
   */
  void reconcile(String name, SwarmTransaction tx) throws Exception;

  /**
   * A handle to a controller that is registered in this process. Implementations are thread-safe.
   */
  interface Registration extends AutoCloseable {

    /**
     * Returns the records that the controller has trouble reconciling. A record is listed if its
     * last call failed, if its current call has been running for more than 30 seconds, or if the
     * controller's own writes keep triggering further calls.
     *
     * @return a description of the problem for each record name, or an empty map if the manager of
     *     this process is not the leader
     */
    SortedMap<String, String> problems();

    /** Stops the controller. Calls that are in progress are interrupted and can no longer write. */
    @Override
    void close();
  }
}
