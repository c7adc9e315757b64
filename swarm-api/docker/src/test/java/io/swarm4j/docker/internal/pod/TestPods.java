package io.swarm4j.docker.internal.pod;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.store.View;
import io.swarm4j.time.RealTime;
import java.time.Duration;
import java.util.List;

/** Opens the runtimes for the containers of tests without a swarm. */
public final class TestPods {
  private TestPods() {}

  /** Opens a session on an engine, with the given response timeout. */
  public static ContainerRuntimes open(EngineAddress engine, Duration limit, String helperImage) {
    PodRuntimes runtimes =
        new PodRuntimes(
            new RealTime(), List.of(), false, () -> EngineConnection.open(engine, limit));
    System.setProperty("swarm4j.helper-image", helperImage);
    try {
      runtimes.connect();
      runtimes.begin(() -> View.EMPTY, null, null);
      return runtimes;
    } finally {
      System.clearProperty("swarm4j.helper-image");
    }
  }
}
