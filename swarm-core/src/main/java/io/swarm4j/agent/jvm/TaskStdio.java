package io.swarm4j.agent.jvm;

import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.agent.TaskLog;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The standard input, output and error of a task. Each stream is created on first use, because a
 * {@link PrintStream} holds 24 KB of buffers and most tasks log by other means. This class is
 * thread-safe.
 */
final class TaskStdio {
  private final TaskLog log;
  private final Map<Stream, PrintStream> outputs = new EnumMap<>(Stream.class);
  private @Nullable TaskInput input;
  private boolean inputClosed;
  private boolean outputClosed;

  TaskStdio(TaskLog log) {
    this.log = log;
  }

  synchronized TaskInput input() {
    if (input == null) {
      input = new TaskInput();
      if (inputClosed) {
        input.close();
      }
    }
    return input;
  }

  synchronized PrintStream output(Stream stream) {
    PrintStream output = outputs.get(stream);
    if (output == null) {
      output = new PrintStream(log.writer(stream), true, StandardCharsets.UTF_8);
      outputs.put(stream, output);
      if (outputClosed) {
        output.close();
      }
    }
    return output;
  }

  synchronized void closeInput() {
    inputClosed = true;
    if (input != null) {
      input.close();
    }
  }

  /** Flushes any incomplete output lines to the task's log, and then ends the log. */
  void closeOutput() {
    List<PrintStream> open;
    synchronized (this) {
      outputClosed = true;
      open = List.copyOf(outputs.values());
    }
    // Close outside this object's lock, because the task's code may hold a stream's lock.
    open.forEach(PrintStream::close);
    log.end();
  }
}
