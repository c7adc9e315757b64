package io.swarm4j.docker.internal.image;

import io.swarm4j.model.internal.Printable;
import io.swarm4j.time.Loop;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the latest state of a pull or build at regular intervals, until it is closed. */
public final class ProgressLog implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ProgressLog.class);
  private static final Duration REPORT_PERIOD = Duration.ofSeconds(5);

  private final String work;
  private final Loop loop;
  private volatile String latest = "";
  private volatile boolean closed;

  public ProgressLog(String work, Loop loop) {
    this.work = work;
    this.loop = loop;
    LOG.info("{}", work);
    loop.schedule(REPORT_PERIOD, this::report);
  }

  public void note(String state) {
    latest = state;
  }

  private void report() {
    if (closed) {
      return;
    }
    String line = "still " + work + ": " + Printable.line(latest);
    if (LOG.isInfoEnabled()) {
      LOG.info("{}", line);
    } else {
      // Many test suites have no logger, and a test that is silent for minutes seems to hang.
      System.err.println("swarm4j: " + line);
    }
    loop.schedule(REPORT_PERIOD, this::report);
  }

  @Override
  public void close() {
    closed = true;
  }
}
