package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.LogLine;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's end of a stream that sends a task's log lines to a manager. */
final class LogStream implements TaskStreams.OpenStream, LogSink {
  private static final Logger LOG = LoggerFactory.getLogger(LogStream.class);

  private final OutputSender<LogLine> outlet;
  private final LogOptions options;
  private AutoCloseable reading = () -> {};

  LogStream(Loop loop, long credit, Consumer<FromTask> out, LogOptions options) {
    this.outlet =
        new OutputSender<>(
            loop, credit, FromTask::cost, lines -> new FromTask.Lines(lines, false), out);
    this.options = options;
  }

  @Override
  public void start(Container container) {
    try {
      reading = container.logs(options, this);
    } catch (RuntimeException refused) {
      failed(Failures.message(refused));
    }
  }

  @Override
  public void failed(String why) {
    outlet.mark(new FromTask.End(new Outcome.Failed(Cause.REFUSED, why)));
  }

  @Override
  public void line(Instant at, Stream stream, byte[] line) {
    outlet.put(new LogLine(at, stream, line));
  }

  @Override
  public void lost() {
    outlet.mark(new FromTask.Lines(List.of(), true));
  }

  @Override
  public void caughtUp() {
    outlet.mark(new FromTask.CaughtUp());
  }

  @Override
  public void end() {
    outlet.mark(new FromTask.End(new Outcome.Done()));
  }

  @Override
  public void handle(ToTask part) {
    if (part instanceof ToTask.Credit more) {
      outlet.grant(more.bytes());
    }
  }

  @Override
  public void cancel() {
    outlet.close();
    try {
      reading.close();
    } catch (Exception failed) {
      LOG.debug("a log reader could not be closed cleanly", failed);
    }
  }
}
