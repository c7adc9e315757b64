package io.swarm4j.agent.internal;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToNode;
import java.util.function.Consumer;

/**
 * The receiver of a connection from the only process that can be its node: a node of an embedded
 * swarm, or that of a swarm's only manager. A copy of its disk would be another swarm, so the
 * leader need not wait for the lease of an earlier process.
 */
public record SoleProcess(Consumer<ToNode> receiver) implements Consumer<ToNode> {

  /** Marks each connection over {@code direct}, which must lead to a dispatcher in this JVM. */
  public static Managers over(Managers direct) {
    return (receiver, closed) -> direct.connect(new SoleProcess(receiver), closed);
  }

  @Override
  public void accept(ToNode message) {
    receiver.accept(message);
  }
}
