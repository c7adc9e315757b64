package io.swarm4j.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

  /** Copies a directory that is in use, as a killed process would have left it. */
  static void copyAsAfterCrash(Path directory, Path copy) {
    Map<Path, ByteBuffer> files = read(directory);
    for (Map<Path, ByteBuffer> again = read(directory);
        !again.equals(files);
        again = read(directory)) {
      files = again;
    }
    try {
      for (var file : files.entrySet()) {
        Path target = copy.resolve(directory.relativize(file.getKey()));
        if (file.getValue() == null) {
          Files.createDirectories(target);
        } else {
          byte[] bytes = new byte[file.getValue().remaining()];
          file.getValue().get(bytes);
          Files.write(target, bytes);
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the content of each file, and null for each folder. */
  private static Map<Path, ByteBuffer> read(Path directory) {
    for (int attempt = 0; ; attempt++) {
      try (Stream<Path> paths = Files.walk(directory)) {
        Map<Path, ByteBuffer> files = new TreeMap<>();
        for (Path path : paths.toList()) {
          files.put(
              path, Files.isDirectory(path) ? null : ByteBuffer.wrap(Files.readAllBytes(path)));
        }
        return files;
      } catch (IOException | UncheckedIOException renamed) {
        if (attempt == 1000) {
          throw new AssertionError(directory + " cannot be read", renamed);
        }
      }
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
