package io.swarm4j.agent.internal.protocol;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SinceLevel;
import io.swarm4j.model.TaskId;
import java.time.Duration;

/**
 * An operation that a manager requests on one of a node's tasks. Each request opens its own stream.
 */
public sealed interface TaskRequest {

  /** Returns the id of the task to which the request applies. */
  TaskId task();

  /** Requests the task's log, which arrives as {@link FromTask.Lines}. */
  record ReadLogs(TaskId task, LogOptions options) implements TaskRequest {}

  /**
   * Requests that a command be run in the task. The command's output arrives as {@link
   * FromTask.Output}.
   */
  record Exec(TaskId task, ExecSpec spec) implements TaskRequest {}

  /**
   * Requests an attachment to the input and output of the task's main program. The output arrives
   * as {@link FromTask.Output}.
   *
   * @param stdin whether the manager will send input
   */
  record Attach(TaskId task, boolean stdin) implements TaskRequest {}

  /**
   * Requests that the task's container be stopped, so that the task ends as if its program had
   * exited on its own. The stream ends once the container has stopped.
   */
  record Stop(TaskId task, Duration grace) implements TaskRequest {}

  /**
   * Requests that a signal be sent to the task. The stream ends once the signal has been sent.
   *
   * @param name the name of the signal, such as {@code HUP}
   */
  record Signal(TaskId task, String name) implements TaskRequest {}

  /**
   * Asks a node to open a TCP connection to a port of one of its tasks. The node replies with
   * {@link FromTask.Connected} once the task has accepted the connection. It then forwards the
   * task's data in {@link FromTask.Output} messages, and marks the end of the data with an empty
   * chunk.
   *
   * @param drain how long the open connection may delay stopping the task
   */
  record Connect(TaskId task, int port, Duration drain) implements TaskRequest {}

  /**
   * Requests an operation on files. The node grants all credit for input explicitly, and grants 0
   * bytes every few seconds as a sign of life. A successful stream ends with {@link
   * FromTask.Outcome.Transferred}.
   */
  @SinceLevel(13)
  record Transfer(FileRequest request) implements TaskRequest {
    @Override
    public TaskId task() {
      throw new UnsupportedOperationException("a transfer need not refer to a task");
    }
  }

  /**
   * Asks whether the node has opened the published ports of a task's service. The stream ends with
   * the answer of {@link io.swarm4j.agent.internal.PublishedPorts}.
   *
   * @param started whether the task has started on the node that is asked
   */
  @SinceLevel(13)
  record CheckPorts(TaskId task, ServiceId service, boolean started) implements TaskRequest {}

  /**
   * A request about the resource usage of tasks. Because the request is not about a single task,
   * {@link #task} throws an exception.
   */
  record Meter(UsageRequest request) implements TaskRequest {
    @Override
    public TaskId task() {
      throw new UnsupportedOperationException("a usage request does not refer to a single task");
    }
  }
}
