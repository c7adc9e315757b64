package io.swarm4j.internal.records;

import java.time.Duration;

/**
 * Notices that a controller keeps causing its own calls for one record, and says how long it has to
 * pause. Not thread-safe.
 *
 * <p>A call continues such a loop if it changes a service or another object that the swarm acts on,
 * or if it changes records although only its own writes have caused it. A call that the
 * controller's timer has caused never does.
 */
final class ControllerFeedback {
  /** A loop is over when no call has continued it for this long after its pause. */
  static final Duration CALM = Duration.ofMinutes(1);

  private static final int MAX_CALLS = 20;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  /** Such a loop starts no tasks, and may be a long piece of work in small steps. */
  private static final Duration MAX_PAUSE_FOR_RECORDS = Duration.ofSeconds(1);

  /** Why a controller is called; of several, the last one here counts. */
  enum Cause {
    ITSELF,
    OTHER_CHANGE,
    TIMER
  }

  /** What a call has changed. */
  enum Effect {
    NONE,
    RECORDS,
    OBJECTS
  }

  private int calls;
  private Duration pause = Duration.ZERO;

  /** Takes note of a call; whether it continues a loop. */
  boolean continues(Cause cause, Effect effect) {
    if (cause == Cause.TIMER
        || effect == Effect.NONE
        || (effect == Effect.RECORDS && cause != Cause.ITSELF)) {
      return false;
    }
    if (++calls >= MAX_CALLS) {
      Duration max = effect == Effect.OBJECTS ? MAX_PAUSE : MAX_PAUSE_FOR_RECORDS;
      Duration doubled = pause.isZero() ? FIRST_PAUSE : pause.multipliedBy(2);
      pause = doubled.compareTo(max) < 0 ? doubled : max;
    }
    return true;
  }

  /** Zero unless the loop has lasted too long. */
  Duration pause() {
    return pause;
  }

  String problem() {
    return "the controller keeps causing its own calls, and is slowed down: "
        + MAX_CALLS
        + " or more in a row have written something new. Make it write the same for the same"
        + " record, or pace it with callAgainAfter";
  }
}
