package io.swarm4j.agent.internal.protocol;

import java.util.function.Consumer;

/** The transport through which an agent connects to a manager. */
public interface Managers {

  /**
   * Connects to a manager that can open a session for the node.
   *
   * @param receiver receives the manager's messages in order, on any thread. If messages are lost
   *     or reordered, the agent has to open a new session
   * @param closed runs once, on any thread, if the connection breaks
   * @return the link for sending messages to the manager
   * @throws io.swarm4j.model.UnavailableException if no manager is currently reachable
   */
  Link connect(Consumer<ToNode> receiver, Runnable closed);

  /** A connection from an agent to a manager. Implementations must be thread-safe. */
  interface Link extends AutoCloseable {

    /**
     * Sends a message to the manager without blocking. The message may be lost if the connection
     * breaks.
     */
    void send(ToManager message);

    @Override
    void close();
  }
}
