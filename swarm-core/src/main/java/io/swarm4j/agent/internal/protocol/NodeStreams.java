package io.swarm4j.agent.internal.protocol;

import io.swarm4j.model.NodeId;
import java.util.function.Consumer;

/**
 * Opens streams to tasks, for example to read logs or run commands, regardless of the node on which
 * a task runs. Implementations must be thread-safe.
 */
public interface NodeStreams {

  /**
   * Opens a stream that carries a request to a task. This method neither blocks nor throws, and
   * every failure is delivered as a {@link FromTask.End}.
   *
   * @param node the node on which the task runs
   * @param credit the number of output bytes that the node may send initially, as described in
   *     {@link ToTask}
   * @param receiver receives the node's messages one at a time, on any thread, and must not block
   */
  Stream open(NodeId node, TaskRequest request, long credit, Consumer<FromTask> receiver);

  /** The manager's end of a stream. Implementations must be thread-safe and must not block. */
  interface Stream {

    /** Sends a message to the node. The message is dropped if the stream has ended. */
    void send(ToTask message);
  }
}
