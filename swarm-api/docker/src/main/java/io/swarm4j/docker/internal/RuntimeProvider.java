package io.swarm4j.docker.internal;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDiscovery;
import io.swarm4j.docker.internal.client.IncompatibleLibraries;
import io.swarm4j.docker.internal.pod.PodRuntimes;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.model.SwarmException;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Gives the swarm's builder the runtimes of this artifact, through {@link java.util.ServiceLoader}.
 */
public final class RuntimeProvider implements ContainerRuntimes.Provider {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  @Override
  public Optional<String> obstacle() {
    try {
      IncompatibleLibraries.explaining(() -> connect(ANSWER_LIMIT)).close();
      return Optional.empty();
    } catch (SwarmException absent) {
      return Optional.of(String.valueOf(absent.getMessage()));
    }
  }

  @Override
  public RuntimeFactory docker() {
    return DockerRuntime.factory(_ -> {});
  }

  @Override
  public ContainerRuntimes runtimes(Time time, List<Stack> stacks, boolean withFaults) {
    return new PodRuntimes(
        time,
        stacks,
        withFaults,
        () ->
            IncompatibleLibraries.explaining(() -> connect(EngineConnection.DEFAULT_ANSWER_LIMIT)));
  }

  private static EngineConnection connect(Duration limit) {
    return EngineDiscovery.ofProcess().connect(limit);
  }
}
