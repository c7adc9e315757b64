package io.swarm4j.docker;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the warnings that any thread of the product logs, until it is closed. */
public final class Warnings implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j");
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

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

  @Override
  public void close() {
    logger.detachAppender(appender);
  }
}
