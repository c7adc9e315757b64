package io.swarm4j.stream;

import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.TaskId;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * One line of a task's output.
 *
 * @param at the time at which the line was written, according to the clock of the task's node
 * @param stream the stream to which the line was written, either standard output or standard error
 * @param bytes the content without the line terminator. The array must not be modified
 * @param origin the task that wrote the line
 */
public record LogEntry(Instant at, Stream stream, byte[] bytes, Origin origin) {

  /** Returns the content of this line, decoded as UTF-8. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Returns this line as Docker prints it, in the form {@code web.1.<task id>@<node> | text}. */
  @Override
  public String toString() {
    return origin + " | " + text();
  }

  /**
   * Identifies the task that wrote a log line.
   *
   * @param task the id of the task
   * @param name the name of the task, such as {@code web.4}
   * @param service the id of the task's service
   * @param slot the task's slot
   * @param node the id of the task's node
   * @param hostname the host name of the task's node
   * @param generation the version of the service's spec that the task runs
   * @param iteration the number of the job run that the task belongs to, or 0 if the service is not
   *     a job
   */
  public record Origin(
      TaskId task,
      String name,
      ServiceId service,
      SlotKey slot,
      NodeId node,
      String hostname,
      long generation,
      int iteration) {

    @Override
    public String toString() {
      return name + "." + task + "@" + hostname;
    }
  }
}
