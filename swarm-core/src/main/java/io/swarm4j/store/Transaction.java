package io.swarm4j.store;

import io.swarm4j.model.Id;
import io.swarm4j.model.StoreObject;
import java.time.Instant;

/**
 * A set of uncommitted changes on top of the latest state. Reads see the transaction's own writes.
 *
 * <p>A transaction holds its writes until they are committed together or discarded. It is not
 * thread-safe, and may be used only during the call to which it was passed. That call normally runs
 * on the loop of the leader, or of a follower that forwards the changes to the leader, so it must
 * not block.
 */
public interface Transaction extends State {

  /**
   * Returns this transaction confined to one scope. New objects belong to that scope, and the
   * objects of other scopes can be neither read nor changed.
   *
   * @param scope the name of the scope, or an empty string for the default scope
   * @since 0.3.0
   */
  @Override
  default Transaction in(String scope) {
    return this;
  }

  /** Returns the timestamp that is recorded on all objects written by this transaction. */
  Instant now();

  /**
   * Creates or replaces an object. The store sets the object's {@code meta}.
   *
   * @return the object as it was stored
   * @throws IllegalStateException if a task's state or desired state would move backwards, or a
   *     service would lose a spec version that a task still uses
   * @throws io.swarm4j.model.InvalidSpecException if the transaction would become too large for one
   *     log entry
   * @throws io.swarm4j.model.ConflictException if the object needs a feature level that some nodes
   *     do not support
   */
  <T extends StoreObject> T put(T object);

  /** Deletes the object with the given id. Does nothing if the object does not exist. */
  void delete(Id id);

  /**
   * Returns the number of writes and deletions so far. An object that was written twice counts
   * twice.
   */
  int size();

  /**
   * Returns whether this transaction has reached the size of one log entry. Remaining work should
   * then be deferred to the next transaction.
   */
  boolean isFull();
}
