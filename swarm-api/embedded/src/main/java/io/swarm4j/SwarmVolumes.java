package io.swarm4j;

import io.swarm4j.model.Account;
import io.swarm4j.model.Volume;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The named local volumes of a swarm, and the nodes that have them. Thread-safe.
 *
 * <p>A volume outlives tasks, scaling to zero and its service. The next task of a slot runs where
 * the slot's volume is, as {@link io.swarm4j.model.MovePolicy#localData} says.
 *
 * <p>You can name a volume by id, by name or by unique id prefix. Where several nodes have a volume
 * of one name, add the node: {@code data@w1}.
 */
public interface SwarmVolumes {

  /** All volumes, by name and node. */
  List<Volume> list();

  /**
   * One volume.
   *
   * @throws io.swarm4j.model.NotFoundException if there is none
   * @throws io.swarm4j.model.ConflictException if several nodes have one of that name
   */
  Volume get(String volume);

  /** Where a volume is, whose data it holds, and which tasks use it or wait for it. */
  Account explain(String volume);

  /**
   * Makes the swarm forget a volume: its slots start afresh on any node, also those that wait for
   * it now. The data is not deleted; see {@link Nodes#volumes}.
   *
   * @throws io.swarm4j.model.ConflictException if a task uses it, or before {@link
   *     Swarm#finishUpgrade} in a swarm that an earlier version has created
   */
  void release(String volume);

  /** Asynchronous version of {@link #release}. */
  CompletionStage<Void> releaseAsync(String volume);

  /**
   * The same as {@link #release}, and its node deletes the data: within two heartbeats, or when it
   * returns. A new task with that volume waits for that there.
   */
  default void delete(String volume) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /** Asynchronous version of {@link #delete}. */
  default CompletionStage<Void> deleteAsync(String volume) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }
}
