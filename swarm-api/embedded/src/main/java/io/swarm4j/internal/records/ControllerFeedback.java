package io.swarm4j.internal.records;

import io.swarm4j.time.internal.Backoff;
import java.time.Duration;

/**
 * Detects a controller that keeps triggering itself, and computes how long to pause it. Such a
 * feedback loop arises when each call of the controller for a record writes changes that cause
 * another call for that record. This class is not thread-safe.
 *
 * <p>The class counts the calls that may be part of a loop. It counts a call that changes a service
 * or another object that the swarm acts on. It counts a call that changes only records if nothing
 * but the controller's own writes triggered that call. It never counts a call that the controller's
 * timer triggered.
 */
final class ControllerFeedback {
  /**
   * The quiet time after which a feedback loop counts as over. In a feedback loop, a controller's
   * own writes keep triggering further calls of that controller, and the swarm slows it down with
   * pauses. The quiet time is measured from the end of the last pause, and each further call in the
   * loop restarts it.
   */
  static final Duration QUIET_PERIOD = Duration.ofMinutes(1);

  private static final int MAX_CALLS = 20;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  /**
   * The maximum pause for a controller that keeps triggering itself, if it writes only stored
   * records. The pause is short because such writes start no tasks, and may be legitimate work done
   * in small steps.
   */
  private static final Duration MAX_PAUSE_FOR_RECORDS = Duration.ofSeconds(1);

  /**
   * The trigger of a controller call. If several triggers apply, the constant that is declared last
   * takes precedence.
   */
  enum Cause {
    ITSELF,
    OTHER_CHANGE,
    TIMER
  }

  /**
   * Describes what one invocation of a user's controller has changed. It changed either nothing, or
   * only user-defined records in the store, or other objects such as services.
   */
  enum Effect {
    NONE,
    RECORDS,
    OBJECTS
  }

  private int calls;
  private Duration pause = Duration.ZERO;

  /**
   * Records that a controller call has finished, and returns whether the call counts as part of a
   * feedback loop. In a feedback loop, the controller's own writes keep causing the controller to
   * be called again.
   */
  boolean continues(Cause cause, Effect effect) {
    if (cause == Cause.TIMER
        || effect == Effect.NONE
        || (effect == Effect.RECORDS && cause != Cause.ITSELF)) {
      return false;
    }
    if (++calls >= MAX_CALLS) {
      Duration max = effect == Effect.OBJECTS ? MAX_PAUSE : MAX_PAUSE_FOR_RECORDS;
      pause = pause.isZero() ? FIRST_PAUSE : Backoff.doubled(pause, 1, max);
    }
    return true;
  }

  /**
   * Returns how long to wait before calling the controller again. The pause slows down a controller
   * whose own writes keep triggering further calls. It is zero until {@link #MAX_CALLS} such calls
   * have occurred.
   */
  Duration pause() {
    return pause;
  }

  String problem() {
    return "the controller keeps causing its own calls, and is slowed down: "
        + MAX_CALLS
        + " or more consecutive calls have written changes. Make the controller write the same"
        + " values for an unchanged record, or pace it with callAgainAfter";
  }
}
