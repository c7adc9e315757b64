package io.swarm4j.store.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import org.jspecify.annotations.Nullable;

/** Reports that a log has stopped for a known cause. */
public final class LogStoppedException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  private final Cause reason;

  public LogStoppedException(Trouble trouble, Throwable cause) {
    super(trouble.message(), cause);
    this.reason = trouble.cause();
  }

  /** Returns the trouble of a log that has stopped with the given failure. */
  public static Trouble troubleOf(Throwable failure) {
    return new Trouble(
        failure instanceof LogStoppedException known ? known.reason : Cause.LOG_FAILED,
        String.valueOf(failure.getMessage()));
  }

  /** Checks whether a log that has stopped with the failure resumes when its disk has room. */
  public static boolean resumes(@Nullable Throwable failure) {
    return failure instanceof LogStoppedException known
        && (known.reason == Cause.DISK_FULL || known.reason == Cause.NO_INODES);
  }
}
