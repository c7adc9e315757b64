package io.swarm4j.docker;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.internal.Guests;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands for a container of {@link Guests}: has its networks ready on the engine, and ends with it.
 * What runs there is its maker's, and is never ended from here.
 */
final class GuestContainer implements Container {
  private static final Logger LOG = LoggerFactory.getLogger(GuestContainer.class);

  /** How long its maker may take to make it. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final TaskId task;
  private final @Nullable TaskContext context;
  private final DockerRuntime runtime;
  private final CompletableFuture<Exit> exit = new CompletableFuture<>();
  private volatile @Nullable String id;
  private volatile @Nullable Attachments networks;
  private volatile @Nullable Ip address;
  private volatile Consumer<Ip> onAddress = news -> {};

  GuestContainer(TaskContext context, DockerRuntime runtime) {
    this.task = context.task().id();
    this.context = context;
    this.runtime = runtime;
  }

  /** One that was found on the engine. */
  GuestContainer(TaskId task, String id, DockerRuntime runtime) {
    this.task = task;
    this.context = null;
    this.id = id;
    this.runtime = runtime;
  }

  @Override
  public TaskId task() {
    return task;
  }

  @Override
  public CompletionStage<Void> prepare() {
    TaskContext wanted = Objects.requireNonNull(context);
    return runtime
        .work()
        .call(
            () -> {
              networks = runtime.networking().attach(wanted);
              return null;
            });
  }

  @Override
  public CompletionStage<ContainerStatus> start() {
    runtime.loop().schedule(PATIENCE, this::endIfAbsent);
    return CompletableFuture.completedFuture(
        new ContainerStatus(task.toString(), 0, null, List.of()));
  }

  @Override
  public void onAddress(Consumer<Ip> listener) {
    onAddress = listener;
    Ip known = address;
    if (known != null) {
      listener.accept(known);
    }
  }

  private void endIfAbsent() {
    if (id == null) {
      end("no container was made for it");
    }
  }

  private void end(String why) {
    exit.complete(new Exit(0, false, why));
  }

  /** The engine tells of the container. */
  void heard(String container, String action) {
    id = container;
    if (action.equals("destroy")) {
      end("");
    } else if (action.equals("start")) {
      runtime.work().execute(this::look);
    }
  }

  /** Lets it reach services by their addresses if it runs, and ends with it if it is gone. */
  void look() {
    String present = id;
    if (present == null) {
      return;
    }
    try {
      var found = runtime.onEngine().inspect(present);
      Integer pid = found.getState().getPid();
      runtime
          .networking()
          .adopted(task, pid == null ? 0 : pid, found.getNetworkSettings().getNetworks().keySet());
      Ip now = runtime.onEngine().address(found);
      if (now != null) {
        address = now;
        onAddress.accept(now);
      }
    } catch (RuntimeException failure) {
      if (EngineFailures.isNotFound(failure)) {
        end("");
      } else {
        LOG.debug("container={} is looked at again with the next event", present, failure);
      }
    }
  }

  @Override
  public CompletionStage<Exit> exit() {
    return exit.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Void> stop(Duration grace) {
    end("its networks were taken away");
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> remove() {
    end("its networks were taken away");
    return runtime
        .work()
        .call(
            () -> {
              leaveOverlays();
              runtime.removed(this);
              return null;
            });
  }

  /** A container that outlives its place must not keep addresses that others will get. */
  private void leaveOverlays() {
    String present = id;
    try {
      if (present != null) {
        runtime.onEngine().leaveOverlays(present);
      }
    } catch (RuntimeException failure) {
      if (!EngineFailures.isNotFound(failure)) {
        LOG.warn(
            "container={} has lost its place on the swarm's networks; remove it", present, failure);
      }
    }
  }

  @Override
  public CompletionStage<ProbeResult> probe(Probe probe, Duration timeout) {
    return CompletableFuture.completedFuture(new ProbeResult(true, 0, ""));
  }

  @Override
  public AutoCloseable logs(LogOptions options, LogSink sink) {
    sink.end();
    return () -> {};
  }

  /** Reads a request for the container, and writes it as the engine understands it. */
  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    return Interaction.of(runtime.work().call(() -> translate(streams)), () -> {});
  }

  private int translate(ExecStreams streams) throws IOException {
    TaskContext wanted = context;
    Attachments present = networks;
    if (wanted == null || present == null) {
      throw failure("its container is there already: ask the node's engine");
    }
    byte[] request = streams.stdin().readAllBytes();
    streams.stdout().write(new GuestRequest(request).on(present, wanted, runtime.labels(this)));
    return 0;
  }

  @Override
  public CompletionStage<Usage> usage() {
    return CompletableFuture.completedFuture(new Usage(0, 0, 0));
  }

  private static TaskFailure failure(String text) {
    return new TaskFailure(new Reason.StartFailed(text), text);
  }
}
