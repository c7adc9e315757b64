package io.swarm4j.internal;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A factory for runtimes that run the tasks of all nodes of an embedded swarm on one container
 * engine. The JVM reaches the containers only through the engine's API, and maps their ports to
 * ports of 127.0.0.1. The artifact {@code swarm-docker} implements this interface.
 */
public interface ContainerRuntimes extends RuntimeFactory, AutoCloseable {

  /** The service provider interface through which a builder finds the implementation. */
  interface Provider {
    /** Returns why no container engine can be used, or an empty result if an engine answers. */
    Optional<String> obstacle();

    /**
     * Returns the factory for one swarm. No resources are opened until {@link #connect}.
     *
     * @param stacks the stacks whose images {@link #prepareImages} pulls or builds
     */
    ContainerRuntimes runtimes(Time time, List<Stack> stacks);
  }

  /**
   * Returns the provider on the class path.
   *
   * @throws UnavailableException if there is none
   */
  static Provider provider() {
    return ServiceLoader.load(Provider.class, ContainerRuntimes.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () ->
                new UnavailableException(
                    "containers need the dependency io.swarm4j:swarm-docker; add it to the project"));
  }

  /** Returns why containers cannot be run here, or an empty result if they can. */
  static Optional<String> obstacle() {
    try {
      return provider().obstacle();
    } catch (UnavailableException missing) {
      return Optional.of(String.valueOf(missing.getMessage()));
    }
  }

  /** Begins to connect to the engine in the background, so that the swarm can start meanwhile. */
  void connect();

  /**
   * Waits for the connection that {@link #connect} has begun. This method must be called before a
   * runtime is created.
   *
   * @param faults applies network faults between containers, or is null if faults are disabled
   * @throws UnavailableException if no engine answers
   */
  void begin(Supplier<View> views, @Nullable PacketFaults faults);

  /**
   * Pulls or builds the images that no node has registered as a program or as Java code. This
   * method blocks.
   *
   * @throws UnavailableException if an image cannot be obtained. The message names the service
   */
  void prepareImages();

  /** Returns the record of lost helper containers. It can be requested before {@link #connect}. */
  Losses losses();

  /** Shortens the default grace period of containers, because the swarm is about to close. */
  void prepareToClose();

  /** Removes all containers, networks and volumes. Must be called after the runtimes are closed. */
  @Override
  void close();
}
