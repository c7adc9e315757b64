package io.swarm4j.docker;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;

/**
 * The clients and threads with which a server or a test runs containers on one engine. Closing the
 * tools closes the connection and leaves the containers as they are. This class is thread-safe.
 */
final class ContainerTools implements AutoCloseable {
  private final EngineConnection engine;
  private final EngineDescription description;
  private final EngineImages images;
  private final Loop loop;
  private final BlockingWork work;
  private volatile boolean closed;

  /** Takes over a connection, and blocks while it asks the engine for its description. */
  ContainerTools(
      Time time,
      EngineConnection engine,
      PullPolicy policy,
      RegistryCredentials credentials,
      PulledImages pulled) {
    this.engine = engine;
    try {
      this.description = new EngineDescription(engine);
    } catch (RuntimeException failure) {
      engine.close();
      throw failure;
    }
    this.images =
        new EngineImages(
            engine, time, policy, credentials, pulled, () -> description.latest().hostname());
    this.loop = time.newLoop("swarm-docker-runtime");
    this.work = new BlockingWork(time, "swarm-docker-work", loop);
  }

  EngineConnection engine() {
    return engine;
  }

  EngineDescription description() {
    return description;
  }

  EngineImages images() {
    return images;
  }

  EngineContainers onEngine() {
    return new EngineContainers(engine);
  }

  /** Returns the loop that orders the lifecycle steps. */
  Loop loop() {
    return loop;
  }

  /** Returns the executor for the blocking calls. */
  BlockingWork work() {
    return work;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    work.close();
    loop.close();
    engine.close();
  }
}
