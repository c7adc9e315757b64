package io.swarm4j.raft.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Simulates a hanging disk by blocking a manager's log writer in the debug message that Ratis logs
 * before each sync.
 */
final class HangingDisk extends TurboFilter {
  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final CompletableFuture<Void> hanging = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile String manager;
  private volatile Error error;

  /** Blocks the manager's syncs, and returns a future that completes when the first one hangs. */
  CompletableFuture<Void> hang(String id) {
    manager = id;
    logging.addTurboFilter(this);
    return hanging;
  }

  /** Ends the hanging log writer with an error. */
  void end(Error cause) {
    error = cause;
    release();
  }

  void release() {
    released.complete(null);
    logging.getTurboFilterList().remove(this);
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String text, Object[] args, Throwable failure) {
    if ("{}: flush {}".equals(text) && args[0].toString().startsWith(manager + "@")) {
      hanging.complete(null);
      released.join();
      if (error != null) {
        throw error;
      }
    }
    return FilterReply.NEUTRAL;
  }
}
