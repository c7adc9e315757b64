package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Encodes log lines in the wire format of the Engine API.
 *
 * @param frames whether each line is framed in Docker's multiplexed stream format
 * @param timestamps whether each line begins with its timestamp
 * @param details whether each line names the node, service and task that produced it
 */
record LogFormat(boolean frames, boolean timestamps, boolean details) {
  private static final DateTimeFormatter NANOSECONDS =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.nnnnnnnnn'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final int HEADER = 8;

  byte[] line(LogEntry entry) {
    LogEntry.Origin from = entry.origin();
    return line(
        entry.at(), entry.stream(), from.node(), from.service(), from.task(), entry.bytes());
  }

  /**
   * Encodes a warning about missing log lines as a standard error line of the affected task,
   * because Docker clients can display only log lines.
   */
  byte[] line(Instant at, ServiceId service, LogGap gap) {
    byte[] text = LogGap.warning(List.of(gap)).getBytes(UTF_8);
    return line(at, Stream.STDERR, gap.node(), service, gap.task(), text);
  }

  private byte[] line(
      Instant at,
      Stream stream,
      @Nullable NodeId node,
      ServiceId service,
      TaskId task,
      byte[] text) {
    ByteArrayOutputStream line = new ByteArrayOutputStream(text.length + 200);
    if (timestamps) {
      line.writeBytes((time(at) + " ").getBytes(UTF_8));
    }
    if (details) {
      String from =
          "com.docker.swarm.node.id="
              + (node == null ? "" : node)
              + ",com.docker.swarm.service.id="
              + service
              + ",com.docker.swarm.task.id="
              + task
              + " ";
      line.writeBytes(from.getBytes(UTF_8));
    }
    line.writeBytes(text);
    line.write('\n');
    byte[] bytes = line.toByteArray();
    return frames ? frame(number(stream), bytes) : bytes;
  }

  static String time(Instant at) {
    return NANOSECONDS.format(at);
  }

  static int number(Stream stream) {
    return stream == Stream.STDOUT ? 1 : 2;
  }

  /**
   * Wraps content in a frame of Docker's multiplexed stream format. The header has the stream
   * number, three zero bytes, and the length as a big-endian 32-bit integer.
   */
  static byte[] frame(int stream, byte[] content) {
    byte[] frame = new byte[HEADER + content.length];
    frame[0] = (byte) stream;
    for (int i = 0; i < 4; i++) {
      frame[4 + i] = (byte) (content.length >>> (24 - 8 * i));
    }
    System.arraycopy(content, 0, frame, HEADER, content.length);
    return frame;
  }
}
