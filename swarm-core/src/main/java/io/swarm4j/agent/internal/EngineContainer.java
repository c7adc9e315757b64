package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import java.util.concurrent.CompletionStage;

/**
 * A container that a separate engine runs. Nothing can stop it while that engine does not answer.
 */
public interface EngineContainer extends Container {

  /**
   * Returns a stage that completes when the engine has been silent for so long that closing should
   * not wait for it.
   */
  CompletionStage<?> whenOutOfReach();

  /** Returns the name by which an operator finds the container on its engine. */
  String nameOnEngine();
}
