package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.docker.internal.image.EngineImages;
import io.swarm4j.docker.internal.image.PulledImages;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;

/**
 * The clients and threads with which a server or a test runs containers on one engine. Closing the
 * tools closes the connection and leaves the containers as they are. This class is thread-safe.
 */
public final class ContainerTools implements AutoCloseable {
  private final EngineConnection engine;
  private final EngineDescription description;
  private final EngineImages images;
  private final Loop loop;
  private final BlockingWork work;
  private volatile boolean closed;

  /** Takes over a connection, and blocks while it asks the engine for its description. */
  public ContainerTools(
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

  public EngineConnection engine() {
    return engine;
  }

  public EngineDescription description() {
    return description;
  }

  public EngineImages images() {
    return images;
  }

  public EngineContainers onEngine() {
    return new EngineContainers(engine);
  }

  /** Starts a command in a running container. */
  public Interaction exec(String container, ExecSpec command, ExecStreams streams) {
    return EngineCommand.start(engine, work, container, command, streams);
  }

  /** Returns the loop that orders the lifecycle steps. */
  public Loop loop() {
    return loop;
  }

  /** Returns the executor for the blocking calls. */
  public BlockingWork work() {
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
