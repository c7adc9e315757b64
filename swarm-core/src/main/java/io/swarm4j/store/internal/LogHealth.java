package io.swarm4j.store.internal;

import io.swarm4j.model.internal.Trouble;
import java.util.Optional;

/**
 * The health of a replicated log that has not stopped.
 *
 * @param catchingUp whether the log is receiving a snapshot, or lags behind its leader
 * @param progress the position of the state in the log, which stays up to date
 */
public record LogHealth(Optional<Trouble> trouble, boolean catchingUp, LogProgress progress) {
  public static final LogHealth WELL = new LogHealth(Optional.empty(), false, new LogProgress());
}
