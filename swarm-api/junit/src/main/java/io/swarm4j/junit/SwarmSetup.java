package io.swarm4j.junit;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import java.net.InetSocketAddress;
import java.util.Map;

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
 * <p>See {@code docs/faults.md} in the manual.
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

  /**
   * Returns the servers outside the swarm that take the place of services of the {@link
   * SwarmTest#stack}, such as containers that Testcontainers has started. The default
   * implementation returns none.
   *
   * <pre>{@code
   * class LocalMongo implements SwarmSetup {
   *   public Map<String, InetSocketAddress> externalServers() {
   *     return Map.of("mongo:27017", new InetSocketAddress("localhost", 32768));
   *   }
   * }
   * }</pre>
   *
   * <p>Such a service keeps its names, networks and dependencies, and its task forwards TCP
   * connections to the server. Network faults therefore apply to those connections. Its command,
   * variables, mounts and health check are not used. The method is called once, before a real swarm
   * starts. The swarm neither starts nor stops the servers.
   *
   * @return the address of a running server for each {@code SERVICE:PORT}
   * @since 0.5.0
   */
  default Map<String, InetSocketAddress> externalServers() {
    return Map.of();
  }

  /** The default setup, which leaves the swarm unchanged. */
  final class None implements SwarmSetup {
    /** Creates the default setup. */
    public None() {}
  }
}
