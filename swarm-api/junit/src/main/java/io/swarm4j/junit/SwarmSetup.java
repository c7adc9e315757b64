package io.swarm4j.junit;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;

/**
 * Customizes the swarm of a {@link SwarmTest} before the swarm starts. Name the implementing class
 * in {@link SwarmTest#setup}. The class must have a constructor without parameters.
 *
 * <pre>{@code
 * class WebImages implements SwarmSetup {
 *   public void inJvm(Swarm.Builder builder) {
 *     builder.image("web", task -> task.awaitStop());
 *   }
 * }
 * }</pre>
 *
 * <p>See {@code docs/testing.md} in the manual.
 */
public interface SwarmSetup {

  /**
   * Customizes a simulated swarm, for example to define how the tasks of an image behave. The
   * default implementation does nothing.
   *
   * @param swarm the builder, which already has the node counts and the seed of the test
   */
  default void simulated(SimulatedSwarm.Builder swarm) {}

  /**
   * Customizes a real swarm, for example to register the code of an image. The default
   * implementation does nothing.
   *
   * @param swarm the builder, which already has the node counts and the programs of the test
   */
  default void inJvm(Swarm.Builder swarm) {}

  /** The default setup, which leaves the swarm unchanged. */
  final class None implements SwarmSetup {}
}
