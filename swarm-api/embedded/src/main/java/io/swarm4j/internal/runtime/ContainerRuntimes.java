package io.swarm4j.internal.runtime;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.PortMap;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A factory for runtimes that run the tasks of all nodes of an embedded swarm on one container
 * engine. The nodes share 127.0.0.1, and a {@link PortMap} leads to the ports of the containers.
 * The artifact {@code swarm-docker} implements this interface for tests and for applications.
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
     * @param withFaults whether {@link #begin} will receive faults
     */
    ContainerRuntimes runtimes(Time time, List<Stack> stacks, boolean withFaults);

    /** Returns the factory of {@code Swarm.Builder.docker()}. */
    RuntimeFactory docker();
  }

  /** A factory that an embedded swarm replaces by runtimes of its own. */
  interface ForApplications extends RuntimeFactory {
    /**
     * Returns the factory for one swarm. No resources are opened until {@link #connect}.
     *
     * @param earlier the factories that were already made for other nodes of the same swarm
     */
    ContainerRuntimes forSwarm(Application swarm, List<ContainerRuntimes> earlier);
  }

  /**
   * The settings of an embedded swarm that the runtimes of {@code docker()} need.
   *
   * @param dataDirectory the swarm's data directory, or null if it has none
   * @param nodes the names of the nodes with which the swarm starts
   */
  record Application(Time time, @Nullable Path dataDirectory, List<String> nodes) {}

  /**
   * Returns the provider on the class path.
   *
   * @throws UnavailableException if there is none
   */
  static Provider provider() {
    return ServiceLoader.load(Provider.class, ContainerRuntimes.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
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
   * @param ports the map of the swarm's load balancer, or null if there is none
   * @param faults applies network faults between containers, or is null if faults are disabled
   * @throws UnavailableException if no engine answers
   */
  void begin(Supplier<View> views, @Nullable PortMap ports, @Nullable PacketFaults faults);

  /**
   * Pulls or builds the images that no node has registered as a program or as Java code. This
   * method blocks.
   *
   * @throws UnavailableException if an image cannot be obtained. The message names the service
   */
  default void prepareImages() {}

  /**
   * Checks whether these are the runtimes of {@code docker()}, whose containers can outlast the
   * JVM.
   */
  default boolean isForApplications() {
    return false;
  }

  /**
   * The objects of an engine.
   *
   * @param networks the subnets of each network, by its name
   */
  record Inventory(Set<String> volumes, Map<String, List<Subnet>> networks) {}

  /** Lists the objects of the engine, if a node runs. This method does not block. */
  Optional<CompletionStage<Inventory>> inventory();

  /** Announces a stack that is about to be deployed, whose images the nodes may have to build. */
  default void expect(Stack stack) {}

  /** Returns the engine of {@code docker()}, if a node that uses this factory is running. */
  default Optional<ApplicationEngine> engine() {
    return Optional.empty();
  }

  /**
   * Tries a TCP connection to a port of a container of {@code docker()}. This method does not
   * block.
   *
   * @return a stage that tells whether the container has accepted the connection, or an empty
   *     result if these runtimes have no such container or it has no address
   */
  default Optional<CompletionStage<Boolean>> probePort(String container, int port) {
    return Optional.empty();
  }

  /** Returns the record of lost helper containers. It can be requested before {@link #connect}. */
  default Losses losses() {
    return Losses.NONE;
  }

  /** Announces that the swarm is about to close. Tests then shorten the default grace period. */
  default void prepareToClose() {}

  /**
   * Releases what the runtimes share, which for tests includes the volumes. Must be called after
   * the runtimes are closed.
   */
  @Override
  void close();
}
