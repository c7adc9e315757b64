package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import java.util.function.Consumer;

/**
 * Connects an agent to a dispatcher in the same JVM by direct method calls, without serialization
 * or a network. This record has no state or thread of its own, and passes each message to the
 * dispatcher on the sender's thread. It always connects to the same dispatcher, so it does not
 * follow a change of leader.
 */
public record LocalManagers(Dispatcher dispatcher) implements Managers {

  @Override
  public Link connect(Consumer<ToNode> receiver, Runnable closed) {
    Dispatcher.Peer peer = dispatcher.accept(receiver);
    return new Link() {
      @Override
      public void send(ToManager message) {
        peer.hear(message);
      }

      @Override
      public void close() {
        peer.closed();
      }
    };
  }
}
