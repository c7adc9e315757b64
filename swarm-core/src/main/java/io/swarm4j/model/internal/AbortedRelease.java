package io.swarm4j.model.internal;

import io.swarm4j.model.UpdateStatus;
import org.jspecify.annotations.Nullable;

/**
 * The abort of a release that was waiting for jobs, canaries or approval. An abort is stored only
 * as the message of the {@link UpdateStatus}, and only this class writes and interprets that
 * message. Released nodes interpret the message too, so never reword it.
 *
 * @param cause the failure that has aborted the release, or null if a user has requested the abort
 * @param isRollingBack whether the status is still that of the rollback which the abort has started
 */
public record AbortedRelease(@Nullable String cause, boolean isRollingBack) {
  /** The status message of a release that a user has aborted. */
  public static final String ON_REQUEST = "release aborted on request";

  private static final String ABORTED = "release aborted";
  private static final String DUE_TO = " due to ";
  private static final String ABORTED_DUE_TO = ABORTED + DUE_TO;

  /** Returns the status message of a release that a failure has aborted. */
  public static String dueTo(String cause) {
    return ABORTED_DUE_TO + cause;
  }

  /** Returns the abort that a status reports, or null if it reports none. */
  public static @Nullable AbortedRelease of(@Nullable UpdateStatus status) {
    String message = status == null ? "" : status.message();
    if (!message.contains(ABORTED)) {
      return null;
    }
    int cause = message.indexOf(DUE_TO);
    return new AbortedRelease(
        cause < 0 ? null : message.substring(cause + DUE_TO.length()), message.startsWith(ABORTED));
  }
}
