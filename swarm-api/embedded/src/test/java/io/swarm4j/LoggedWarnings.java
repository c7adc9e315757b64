package io.swarm4j;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings that the current thread logs, which are all warnings of a simulation. */
public final class LoggedWarnings implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j");
  private final Thread owner = Thread.currentThread();
  private final ListAppender<ILoggingEvent> appender =
      new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (Thread.currentThread().equals(owner) && event.getLevel().equals(Level.WARN)) {
            super.append(event);
          }
        }
      };

  public LoggedWarnings() {
    appender.start();
    logger.addAppender(appender);
  }

  public List<String> warnings() {
    return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
  }
}
