package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToNode;
import java.util.function.Consumer;

/**
 * Tells the dispatcher that a connection comes from the only process that can have this node's
 * identity. This is true for the nodes of an embedded swarm and for a swarm's only manager. A
 * second process that started from a copy of their data would form a separate swarm.
 *
 * <p>When such a node restarts, its previous process is certain to be gone. The leader can then
 * replace the node's fenced tasks without waiting for their leases to expire. Fenced tasks are
 * those that must never overlap with their replacement.
 *
 * <p>The record has no state of its own, and forwards each message to {@code receiver} on the
 * calling thread.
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
