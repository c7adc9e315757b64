package io.swarm4j.docker;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Collects the warnings that any thread of the product logs, until it is closed. */
public final class Warnings implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j");
  private final Semaphore events = new Semaphore(0);
  private final ListAppender<ILoggingEvent> appender =
      new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
          super.append(event);
          events.release();
        }
      };

  public Warnings() {
    appender.list = new CopyOnWriteArrayList<>();
    appender.start();
    logger.addAppender(appender);
  }

  /** Returns the warnings that contain a text. */
  public List<String> containing(String text) {
    return appender.list.stream()
        .filter(event -> event.getLevel().equals(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.contains(text))
        .toList();
  }

  /** Waits for a warning with a text, and returns false if nothing is logged for the given time. */
  public boolean await(String text, Duration silence) throws InterruptedException {
    while (containing(text).isEmpty()) {
      if (!events.tryAcquire(silence.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
  }
}
