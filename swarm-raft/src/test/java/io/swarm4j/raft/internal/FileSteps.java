package io.swarm4j.raft.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.SnapshotManager;
import org.apache.ratis.util.FileUtils;
import org.slf4j.LoggerFactory;

/**
 * Calls a listener between the file operations of Ratis, on the thread that performs them. Ratis
 * has no such hook, but it logs each operation with the file's path.
 */
final class FileSteps implements AutoCloseable {
  private final List<Logger> loggers =
      Stream.of(FileUtils.class, SnapshotManager.class)
          .map(type -> (Logger) LoggerFactory.getLogger(type))
          .toList();
  private final UnsynchronizedAppenderBase<ILoggingEvent> appender;

  FileSteps(Consumer<String> listener) {
    appender =
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            listener.accept(event.getFormattedMessage());
          }
        };
    appender.start();
    for (Logger logger : loggers) {
      logger.setAdditive(false);
      logger.addAppender(appender);
      logger.setLevel(Level.TRACE);
    }
  }

  @Override
  public void close() {
    for (Logger logger : loggers) {
      logger.setLevel(null);
      logger.detachAppender(appender);
      logger.setAdditive(true);
    }
  }
}
