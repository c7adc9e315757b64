package io.swarm4j.docker;

import io.swarm4j.NodeOptions;
import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.PortRoutes;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDiscovery;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.EngineInventory;
import io.swarm4j.docker.internal.image.ImageRecords;
import io.swarm4j.docker.internal.server.DeploymentEngine;
import io.swarm4j.docker.internal.server.ManagedContainers;
import io.swarm4j.docker.internal.server.SlotRecords;
import io.swarm4j.docker.internal.server.SwarmOnEngine;
import io.swarm4j.internal.runtime.ApplicationEngine;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.internal.runtime.ContainerRuntimes.Application;
import io.swarm4j.internal.runtime.PacketFaults;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the runtimes of {@code Swarm.Builder.docker()} and {@link DockerRuntime#factory}.
 *
 * @param options changes the default options of the runtimes
 */
record DockerFactory(Consumer<DockerRuntime.Builder> options)
    implements ContainerRuntimes.ForApplications {
  /** The owner of a builder until the options or the swarm provide one. */
  static final String UNSET = "(unset)";

  private DockerRuntime.Builder builder(Time time) {
    DockerRuntime.Builder builder =
        DockerRuntime.builder(time, UNSET).engineBy(() -> EngineDiscovery.ofProcess().findAsCli());
    options.accept(builder);
    return builder;
  }

  /** Creates the runtime of a node that is not part of an embedded swarm. */
  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    DockerRuntime.Builder builder = builder(time);
    return builder.build(builder.connect(), SwarmOnEngine.OF_NODE, null, node.name());
  }

  @Override
  public ContainerRuntimes forSwarm(Application swarm, List<ContainerRuntimes> earlier) {
    ImageRecords records =
        earlier.isEmpty()
            ? new ImageRecords(swarm.dataDirectory(), swarm.nodes())
            : ((OfSwarm) earlier.getFirst()).records;
    SlotRecords slots =
        earlier.isEmpty()
            ? new SlotRecords(swarm.dataDirectory())
            : ((OfSwarm) earlier.getFirst()).slots;
    DockerRuntime.Builder builder = builder(swarm.time());
    builder.shareImageRecord(records);
    return new OfSwarm(builder, swarm.time(), swarm.dataDirectory() != null, records, slots);
  }

  /** The runtimes of one embedded swarm. This class is thread-safe after {@link #begin}. */
  private static final class OfSwarm implements ContainerRuntimes {
    private final DockerRuntime.Builder builder;
    private final Time time;
    private final boolean lasting;
    private final ImageRecords records;
    private final SlotRecords slots;
    private final List<ManagedContainers> nodes = new CopyOnWriteArrayList<>();

    /** The connection that is opened while the managers start, until the first node takes it. */
    private final AtomicReference<@Nullable CompletableFuture<EngineConnection>> early =
        new AtomicReference<>();

    private volatile @Nullable SwarmOnEngine swarm;

    OfSwarm(
        DockerRuntime.Builder builder,
        Time time,
        boolean lasting,
        ImageRecords records,
        SlotRecords slots) {
      this.records = records;
      this.slots = slots;
      this.builder = builder;
      this.time = time;
      this.lasting = lasting;
    }

    @Override
    public void connect() {
      early.set(
          CompletableFuture.supplyAsync(
              this::connectAndDescribe,
              step -> time.newThreads("swarm-docker-connect").newThread(step).start()));
    }

    private EngineConnection connectAndDescribe() {
      EngineConnection engine = builder.connect();
      return Closeables.startOrUndo(
          () -> {
            time.newThreads("swarm-docker-prepare")
                .newThread(EngineConnection::prepareCommands)
                .start();
            var _ = engine.description();
            return engine;
          },
          engine::close);
    }

    @Override
    public void begin(
        Supplier<View> views, @Nullable PortMap ports, @Nullable PacketFaults faults) {
      swarm = new SwarmOnEngine(lasting, views, ports == null ? null : PortRoutes.of(ports), slots);
      await(Objects.requireNonNull(early.get(), "connect has not been called"));
    }

    private static EngineConnection await(CompletableFuture<EngineConnection> connection) {
      try {
        return connection.get();
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new UnavailableException(
            "the connection to the container engine was interrupted", stop);
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof RuntimeException cause
            ? cause
            : new UnavailableException(
                "the container engine cannot be used: " + failed.getCause(), failed);
      }
    }

    @Override
    public Runtime create(NodeOptions node, Time ofNode, Loop loop) {
      SwarmOnEngine known = Objects.requireNonNull(swarm, "begin has not been called");
      CompletableFuture<EngineConnection> first = early.getAndSet(null);
      DockerRuntime runtime =
          builder.build(
              first == null ? builder.connect() : await(first),
              known,
              node.name(),
              known.views().get().cluster().id().toString());
      runtime.managed().server().common().hostNames().follow(known.views());
      if (first != null) {
        try {
          runtime.removeLeftoversOfDeadSwarms();
        } catch (RuntimeException failure) {
          runtime.detach();
          throw new UnavailableException(
              "the containers of ended swarms could not be removed from the engine ("
                  + EngineFailures.text(failure)
                  + "), and may still write to volumes; try again when the engine responds",
              failure);
        }
      }
      nodes.removeIf(each -> !each.isOpen());
      nodes.add(runtime.managed());
      return runtime;
    }

    @Override
    public Optional<CompletionStage<Inventory>> inventory() {
      return nodes.stream()
          .filter(ManagedContainers::isOpen)
          .findFirst()
          .map(node -> EngineInventory.of(node.server().common()));
    }

    @Override
    public Optional<ApplicationEngine> engine() {
      return nodes.stream()
          .filter(ManagedContainers::isOpen)
          .findFirst()
          .map(DeploymentEngine::new);
    }

    @Override
    public Optional<CompletionStage<Boolean>> probePort(String container, int port) {
      return nodes.stream()
          .filter(node -> node.isOpen() && node.knows(container))
          .findFirst()
          .flatMap(node -> node.probePort(container, port));
    }

    @Override
    public void prepareToClose() {
      slots.end();
    }

    @Override
    public boolean isForApplications() {
      return true;
    }

    @Override
    public void close() {
      records.close();
      CompletableFuture<EngineConnection> unused = early.getAndSet(null);
      if (unused != null) {
        Callbacks.thenAccept(unused, EngineConnection::close);
      }
    }
  }
}
