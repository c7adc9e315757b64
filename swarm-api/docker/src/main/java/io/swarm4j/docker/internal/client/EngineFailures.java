package io.swarm4j.docker.internal.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Classifies the exceptions of calls to the container engine, and converts them to task failures.
 */
public final class EngineFailures {
  private static final Pattern MESSAGE =
      Pattern.compile("\"message\"\\s*:\\s*\"((?:[^\"\\\\]|\\\\.)*)\"");

  /**
   * Matches the status prefix of a docker-java error message. It accepts any Unicode digits,
   * because the library formats the status in the default locale.
   */
  private static final Pattern STATUS = Pattern.compile("^Status \\p{Nd}+: ");

  private static final Pattern REMOVED =
      Pattern.compile("marked for removal|network (\\S+ )?not found");

  private static final int NOT_IMPLEMENTED = 501;

  private EngineFailures() {}

  /**
   * Returns whether a call failed because the engine was unreachable or its response was cut off.
   * In that case, it is unknown whether the call took effect.
   */
  public static boolean isOutage(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof DockerException || each instanceof TaskFailure) {
        return false;
      }
      if (isCutShort(each)) {
        return true;
      }
      if (each instanceof IOException && !(each instanceof JsonProcessingException)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isCutShort(Throwable answer) {
    return answer instanceof JsonEOFException
        || (answer instanceof MismatchedInputException empty
            && empty.getOriginalMessage().startsWith("No content"));
  }

  /**
   * Returns whether the engine reported an internal error (HTTP 5xx), after which a retry may
   * succeed.
   */
  public static boolean isServerError(Throwable failure) {
    return failure instanceof DockerException refused && refused.getHttpStatus() >= 500;
  }

  /**
   * Returns whether the failure may be temporary, because the engine was unreachable or reported an
   * internal error.
   */
  static boolean isRetryable(Throwable failure) {
    return isOutage(failure) || isServerError(failure);
  }

  /**
   * Returns whether the engine reported an internal error that may be temporary. Status 501 (Not
   * Implemented) does not count, because that error is permanent.
   */
  public static boolean isTransientServerError(Throwable failure) {
    return isServerError(failure) && ((DockerException) failure).getHttpStatus() != NOT_IMPLEMENTED;
  }

  public static boolean isNotFound(Throwable failure) {
    return failure instanceof NotFoundException;
  }

  /**
   * Returns whether a container failed to start because the container or one of its networks has
   * been removed.
   */
  public static boolean isRemoved(Throwable failure) {
    return isNotFound(failure) || REMOVED.matcher(text(failure)).find();
  }

  /**
   * Returns the engine's own error message, without the status prefix and the JSON around it. For
   * other failures, returns the message of the root cause.
   */
  @SuppressWarnings("ReferenceEquality")
  public static String text(Throwable failure) {
    Throwable root = failure;
    while (!(root instanceof DockerException)
        && root.getCause() != null
        && root.getCause() != root) {
      root = root.getCause();
    }
    String text = Objects.requireNonNullElse(root.getMessage(), root.toString());
    if (root instanceof DockerException) {
      text = STATUS.matcher(text).replaceFirst("").strip();
      Matcher message = MESSAGE.matcher(text);
      if (message.find()) {
        text = message.group(1).replace("\\\"", "\"").replace("\\n", "\n").replace("\\\\", "\\");
      }
    }
    return text;
  }

  /** Converts an error from creating or starting a container into a task failure. */
  public static TaskFailure startFailed(Throwable failure) {
    if (failure instanceof TaskFailure known) {
      return known;
    }
    String text = text(failure);
    return new TaskFailure(new Reason.StartFailed(text), text, failure);
  }

  /** Returns a task failure for a problem that the node itself has detected. */
  public static TaskFailure startFailed(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }
}
