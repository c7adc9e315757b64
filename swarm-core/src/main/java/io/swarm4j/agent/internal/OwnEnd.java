package io.swarm4j.agent.internal;

/**
 * A container that knows whether its code had ended before the stop signal. The exit of such a
 * container can follow later, because the container first ends its threads and resources.
 */
public interface OwnEnd {

  /** Checks whether the code ended before any request to stop, and while it held its lease. */
  boolean hasEndedUnasked();
}
