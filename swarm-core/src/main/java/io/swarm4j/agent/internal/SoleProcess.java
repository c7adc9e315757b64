package io.swarm4j.agent.internal;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToNode;
import java.util.function.Consumer;

/**
 * Marks a connection to the dispatcher as coming from the only process that can run its node. This
 * holds for a node of an embedded swarm and for a swarm's only manager, because a copy of their
 * data would form a different swarm.
 *
 * <p>When such a node restarts, the leader need not wait for the lease of its previous process to
 * expire, so fenced tasks are replaced sooner. The record has no state of its own, and forwards
 * each message to {@code receiver} on the calling thread.
 */
public record SoleProcess(Consumer<ToNode> receiver) implements Consumer<ToNode> {

  /**
   * Wraps {@code direct} so that its connections tell the leader that no other process can run this
   * node. After the node restarts, the leader then need not wait for the previous process's lease
   * to expire.
   *
   * @param direct must connect to a dispatcher in this JVM
   */
  public static Managers over(Managers direct) {
    return (receiver, closed) -> direct.connect(new SoleProcess(receiver), closed);
  }

  @Override
  public void accept(ToNode message) {
    receiver.accept(message);
  }
}
