package io.swarm4j.time.internal;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/** Unwraps the exceptions with which futures fail. */
public final class Failures {

  private Failures() {}

  /** Returns a failure without the {@link CompletionException}s that futures wrap around it. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /** Returns the message of the unwrapped failure, or its class name if it has no message. */
  public static String message(Throwable failure) {
    Throwable cause = cause(failure);
    return Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
  }
}
