package io.swarm4j.agent.internal.protocol;

import io.swarm4j.agent.LogLine;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.SinceLevel;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UsageReport;
import java.util.List;

/**
 * A message from a node to a manager within a task stream. Every stream ends with exactly one
 * {@link End}.
 */
public sealed interface FromTask {

  /** The flow-control credit, in bytes, that each log line costs in addition to its length. */
  int LINE_COST = 32;

  /**
   * A batch of log lines, in order.
   *
   * @param afterLoss whether earlier lines are missing before this batch
   */
  record Lines(List<LogLine> lines, boolean afterLoss) implements FromTask {
    public Lines {
      lines = List.copyOf(lines);
    }
  }

  /** Signals that all log lines that existed when the stream was opened have been sent. */
  record CaughtUp() implements FromTask {}

  /** A batch of output pieces from a command, attachment or connection, in order. */
  record Output(List<Piece> pieces) implements FromTask {
    public Output {
      pieces = List.copyOf(pieces);
    }
  }

  /** Allows the manager to send the given number of additional input bytes. */
  record InputCredit(long bytes) implements FromTask {}

  /** Signals that the task has accepted the TCP connection. */
  record Connected() implements FromTask {}

  /**
   * A node's usage samples, in answer to the leader's request.
   *
   * @param silent the tasks for which the runtime failed to return a sample in time
   */
  record Measured(List<Sample> samples, List<TaskId> silent) implements FromTask {}

  /**
   * The leader's answer to a resource usage query, which combines the measurements from the nodes.
   */
  record Summed(UsageReport report) implements FromTask {}

  /** The last message of a stream, which carries its outcome. */
  record End(Outcome outcome) implements FromTask {}

  /** A chunk of bytes from stdout or stderr. */
  record Piece(LogSink.Stream stream, byte[] bytes) {}

  /** The result with which a stream ended. */
  sealed interface Outcome {

    /** The request completed successfully. */
    record Done() implements Outcome {}

    /** The command or task exited with the given exit code. */
    record Exited(int code) implements Outcome {}

    /** A {@link TaskRequest.Transfer} completed successfully. */
    @SinceLevel(13)
    record Transferred(FileRequest.Result result) implements Outcome {}

    /** The request could not be started, or was aborted before it completed. */
    record Failed(Cause cause, String text) implements Outcome {
      /** Returns the exception that the caller of the request gets. */
      public SwarmException toException() {
        return switch (cause) {
          case NODE_UNREACHABLE, TIMED_OUT -> new UnavailableException(text);
          case NO_SUCH_TASK -> new NotFoundException(text);
          case REFUSED -> new ConflictException(text);
        };
      }
    }
  }

  /** The reason why a stream failed. */
  enum Cause {
    /** The node has no session with the leader, or lost its session while the stream was open. */
    NODE_UNREACHABLE,
    /**
     * The node has no container for the task, because the container has not been created yet or has
     * been removed. In a transfer, the path or the volume may be missing instead.
     */
    NO_SUCH_TASK,
    /** The runtime rejected the request or failed to carry it out. */
    REFUSED,
    /** The node did not answer in time. */
    TIMED_OUT
  }

  /**
   * Returns the number of bytes of flow-control credit that sending a log line consumes. The
   * receiver grants this credit with {@link ToTask.Credit}.
   */
  static int cost(LogLine line) {
    return line.bytes().length + LINE_COST;
  }
}
