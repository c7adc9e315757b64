package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.model.ServiceId;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.time.Time;
import java.util.List;

/** Streams log lines to a client, with backpressure. */
final class LogSender implements LogReceiver {
  private final Sink sink;
  private final LogFormat format;
  private final ServiceId service;
  private final Time time;

  /**
   * Creates a sender for one client.
   *
   * @param service the service whose task logs are sent
   * @param time the clock for the timestamps of warnings about missing lines
   */
  LogSender(Sink sink, LogFormat format, ServiceId service, Time time) {
    this.sink = sink;
    this.format = format;
    this.service = service;
    this.time = time;
  }

  @Override
  public void entry(LogEntry entry) {
    if (!sink.write(format.line(entry))) {
      sink.awaitReady();
    }
  }

  @Override
  public void gap(LogGap gap) {
    sink.write(format.line(time.now(), service, gap));
  }

  @Override
  public void end(List<LogGap> gaps) {
    sink.end();
  }
}
