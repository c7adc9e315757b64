package io.swarm4j.store.internal;

import io.swarm4j.model.internal.Trouble;
import io.swarm4j.store.Log;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The health of a replicated log that has not stopped. Nodes read it through this class, because
 * the public methods of the log must not mention internal types.
 *
 * @param catchingUp whether the log is receiving a snapshot, or lags behind its leader
 * @param progress the position of the state in the log, which stays up to date
 */
public record LogHealth(Optional<Trouble> trouble, boolean catchingUp, LogProgress progress) {
  public static final LogHealth WELL = new LogHealth(Optional.empty(), false, new LogProgress());

  private static volatile @Nullable Function<Log, LogHealth> reader;

  /** Sets the function that reads a log's health. The log's class calls this when it is loaded. */
  public static void grant(Function<Log, LogHealth> ofLog) {
    reader = ofLog;
  }

  public static LogHealth of(Log log) {
    return Objects.requireNonNull(reader, "no replicated log exists yet").apply(log);
  }
}
