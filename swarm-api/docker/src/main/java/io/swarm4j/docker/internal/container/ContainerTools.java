package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.docker.internal.client.EngineSilence;
import io.swarm4j.docker.internal.client.EngineThreads;
import io.swarm4j.docker.internal.image.EngineImages;
import io.swarm4j.docker.internal.image.PulledImages;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.OpenOperations;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The clients and threads with which a server or a test runs containers on one engine. Closing the
 * tools closes the connection and leaves the containers as they are. This class is thread-safe.
 */
public final class ContainerTools implements AutoCloseable {
  private static final long KILL_LIMIT_SECONDS = 3;
  private final EngineConnection engine;
  private final EngineDescription description;
  private final EngineImages images;
  private final Loop loop;
  private final BlockingWork work;
  private final BlockingWork urgent;
  private final EngineSilence silence;
  private final HostNames hostNames;
  private final OpenOperations<Interaction> commands = new OpenOperations<>();
  private volatile boolean closed;

  /**
   * Takes over a connection, and blocks while it asks the engine for its description.
   *
   * @param record returns the record of the images that were pulled on the described engine
   */
  public ContainerTools(
      Time time,
      EngineConnection engine,
      PullPolicy policy,
      RegistryCredentials credentials,
      Function<EngineDescription, PulledImages> record) {
    this.engine = engine;
    PulledImages pulled;
    try {
      this.description = engine.description();
      pulled = record.apply(description);
    } catch (RuntimeException failure) {
      engine.close();
      throw failure;
    }
    this.images =
        new EngineImages(
            engine, time, policy, credentials, pulled, () -> description.latest().hostname());
    this.loop = time.newLoop("swarm-docker-runtime");
    this.work = EngineThreads.ordinary(time, "swarm-docker-work", loop, engine.address());
    this.urgent = EngineThreads.urgent(time, "swarm-docker-urgent", loop);
    this.hostNames = new HostNames(loop);
    this.silence = new EngineSilence(engine, loop, urgent);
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

  public HostNames hostNames() {
    return hostNames;
  }

  public EngineContainers onEngine() {
    return new EngineContainers(engine);
  }

  /** Starts a command in a running container. */
  public Interaction exec(String container, ExecSpec command, ExecStreams streams) {
    Interaction started = EngineCommand.start(engine, work, container, command, streams);
    commands.add(started);
    Callbacks.whenComplete(started.exit(), (_, _) -> commands.remove(started));
    return started;
  }

  /** Returns the loop that orders the lifecycle steps. */
  public Loop loop() {
    return loop;
  }

  /** Returns the executor for the blocking calls. */
  public BlockingWork work() {
    return work;
  }

  /** Returns the executor for the calls that must not be late. See {@link EngineThreads#urgent}. */
  public BlockingWork urgent() {
    return urgent;
  }

  /**
   * Returns a stage that completes when the engine has not answered for a while. The first call
   * begins to ping the engine.
   */
  public CompletionStage<?> whenSilent() {
    return silence.whenSilent();
  }

  /**
   * Makes all calls to the engine fail as soon as the engine is silent, so that closing does not
   * wait for their timeouts.
   */
  public void giveUpWhenSilent() {
    Callbacks.thenRun(whenSilent(), engine::close);
  }

  /** Kills the commands that still run, which would otherwise get a normal end of input. */
  private void killCommands() {
    List<Interaction> running = commands.snapshot();
    running.forEach(Interaction::close);
    try {
      CompletableFuture.allOf(
              running.stream()
                  .map(each -> each.exit().toCompletableFuture())
                  .toArray(CompletableFuture[]::new))
          .get(KILL_LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException survivors) {
      // Each command logs why it may still be running.
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    killCommands();
    work.close();
    urgent.close();
    loop.close();
    engine.close();
  }
}
