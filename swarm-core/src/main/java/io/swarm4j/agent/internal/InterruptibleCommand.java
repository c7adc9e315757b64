package io.swarm4j.agent.internal;

import io.swarm4j.agent.Interaction;

/** A command on another node, whose caller can learn whether stopping it has worked. */
public interface InterruptibleCommand extends Interaction {

  /**
   * Stops the command. Unlike after {@link #close}, the exit stage then completes normally if the
   * command has stopped, and fails if it may still be running.
   */
  void interrupt();
}
