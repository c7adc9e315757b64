package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Ports;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.client.EngineConnection.Answer;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Ip;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.GuestServices;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task that represents a standalone container on the swarm's networks. A client creates such a
 * container itself, for example with {@code docker run --network}. See {@link Guests}.
 *
 * <p>The task sets up the networks on the engine, holds the container's addresses, and ends when
 * the container is removed. A container has one such task for the networks that it was created
 * with, and one more for each network that was connected later. The container belongs to the
 * client, so this class never stops or removes it. Removing the task only disconnects the container
 * from the task's networks.
 *
 * <p>The state consists of the container's id, network settings and last exit code, and is updated
 * from the engine's events. Calls to the engine run on the runtime's worker threads, and changes to
 * the container's networks synchronize on this object.
 */
final class StandaloneContainer implements Container {
  private static final Logger LOG = LoggerFactory.getLogger(StandaloneContainer.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * How long a client may take to create its standalone container. After that time, the task that
   * represents the container ends.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * How long to poll for the first process of a container that is about to start. The process is
   * needed to redirect the container's DNS queries before its program runs.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration START_POLL_INTERVAL = Duration.ofMillis(5);

  private final TaskId task;
  private final AtomicReference<@Nullable Instant> seekUntil = new AtomicReference<>();
  private volatile boolean asksEngine;
  private final @Nullable TaskContext context;
  private final ManagedContainers managed;
  private final ServerTools server;
  private final ContainerTools tools;
  private final CompletableFuture<Exit> exit = new CompletableFuture<>();
  private volatile @Nullable String id;
  private volatile boolean added;
  private volatile @Nullable Attachments networks;
  private volatile @Nullable Ip address;
  private volatile @Nullable Integer exitCode;
  private volatile Consumer<@Nullable Integer> onStandstill = _ -> {};
  private volatile Consumer<Ip> onAddress = _ -> {};

  StandaloneContainer(TaskContext context, ManagedContainers managed) {
    this.task = context.task().id();
    this.context = context;
    this.managed = managed;
    this.server = managed.server();
    this.tools = server.common();
  }

  /**
   * Creates the object for an existing standalone container. A restarted node uses this constructor
   * when it finds the container on its container engine.
   *
   * @param addedTo the container's id if the container was connected to the task's network after
   *     its creation, or null if it was created with that network
   */
  StandaloneContainer(TaskId task, @Nullable String addedTo, ManagedContainers managed) {
    this.added = addedTo != null;
    this.task = task;
    this.context = null;
    this.id = addedTo;
    this.managed = managed;
    this.server = managed.server();
    this.tools = server.common();
  }

  @Override
  public TaskId task() {
    return task;
  }

  @Override
  public CompletionStage<Void> prepare() {
    TaskContext wanted = Objects.requireNonNull(context);
    return tools
        .work()
        .call(() -> {
          networks = server.networking().attach(wanted);
          return null;
        });
  }

  @Override
  public CompletionStage<ContainerStatus> start() {
    tools.loop().schedule(TIMEOUT, () -> tools.work().execute(this::endIfAbsent));
    return CompletableFuture.completedFuture(
        new ContainerStatus(task.toString(), 0, null, List.of(), null));
  }

  @Override
  public void onAddress(Consumer<Ip> listener) {
    onAddress = listener;
    Ip known = address;
    if (known != null) {
      listener.accept(known);
    }
  }

  @Override
  public void onStandstill(Consumer<@Nullable Integer> listener) {
    onStandstill = listener;
    listener.accept(exitCode);
  }

  /**
   * Ends this placeholder task if the Docker client has not created the standalone container that
   * the task represents. This method asks the Docker Engine whether the container exists. The
   * runtime is notified only when a container starts, which may be long after its creation.
   */
  private void endIfAbsent() {
    try {
      if (container() == null) {
        end("the client did not create the standalone container in time");
      }
    } catch (RuntimeException unknown) {
      LOG.debug(
          "the search for the standalone container of task={} failed and will be retried",
          task,
          unknown);
      tools.loop().schedule(TIMEOUT, () -> tools.work().execute(this::endIfAbsent));
    }
  }

  /**
   * Returns the id of the standalone container, or null if it does not exist yet. This method may
   * block to query the engine.
   */
  private @Nullable String container() {
    if (id == null) {
      server.owned().findStandaloneContainer(task).ifPresent(found -> id = found);
    }
    return id;
  }

  private void end(String why) {
    exit.complete(new Exit(0, false, why));
  }

  boolean wasAddedTo(String container) {
    return added && container.equals(id);
  }

  /**
   * Handles an event from the container engine, such as {@code start} or {@code die}. The event
   * concerns either the standalone container that this object tracks, or another container that was
   * created with the same labels.
   */
  void onEngineEvent(String action) {
    if (added && action.equals("die")) {
      // Starts searching for the container's next process now, because the container may restart.
      // Its DNS queries must be redirected before its program runs, and newer Docker Engines report
      // a restart only just before that.
      expectStart();
    }
    if (List.of("start", "die", "destroy").contains(action)) {
      tools.work().execute(() -> poll(action.equals("destroy")));
    }
  }

  /**
   * Starts polling for the processes of a container that may be about to start. The aim is to
   * redirect the container's DNS queries to this node before its program runs. Otherwise the
   * container engine would answer the program's first queries, and the engine does not know the
   * swarm's names.
   */
  void expectStart() {
    String container = id;
    Instant end = tools.loop().now().plus(START_TIMEOUT);
    if (container != null && seekUntil.getAndSet(end) == null) {
      tools.work().execute(() -> seek(new StartingContainer(container)));
    }
  }

  private void seek(StartingContainer container) {
    KernelNetworking kernel = server.kernel();
    Instant end = seekUntil.get();
    if (kernel == null
        || end == null
        || exit.isDone()
        || tools.loop().now().isAfter(end)
        || container.processes().stream().anyMatch(pid -> kernel.starting(task, pid, asksEngine))) {
      seekUntil.set(null);
    } else {
      tools.loop().schedule(START_POLL_INTERVAL, () -> tools.work().execute(() -> seek(container)));
    }
  }

  /**
   * Asks the container engine for the state of the standalone container. If the container is
   * running, its networking is set up so that it can reach services. If the container has been
   * removed, the placeholder task that holds its addresses ends. This method blocks.
   */
  void poll() {
    poll(false);
  }

  private void poll(boolean wasMade) {
    try {
      String present = container();
      if (present != null) {
        follow(present);
      } else if (wasMade) {
        end("");
      }
    } catch (RuntimeException failure) {
      if (EngineFailures.isNotFound(failure)) {
        end("");
      } else {
        LOG.debug(
            "container={} could not be inspected; it will be inspected again after its next event",
            id,
            failure);
      }
    }
  }

  /**
   * Inspects the standalone container on the engine. Passes its exit code and address to the node's
   * agent, and its network namespace and ports to the data plane. If the container was connected to
   * the network after its creation, the returned stage completes once the data plane has configured
   * the container.
   */
  private synchronized CompletionStage<Void> follow(String container) {
    InspectContainerResponse found = tools.onEngine().inspect(container);
    int pid = Objects.requireNonNullElse(found.getState().getPid(), 0);
    Set<String> own = own(found);
    KernelNetworking kernel = server.kernel();
    exitCode =
        pid == 0
            ? Math.toIntExact(Objects.requireNonNullElse(found.getState().getExitCodeLong(), 0L))
            : null;
    onStandstill.accept(exitCode);
    if (kernel != null && !exit.isDone()) {
      kernel.proxied(task, publishedPorts(found));
    }
    if (!added || kernel == null) {
      server.networking().adopted(task, pid, own);
      // Asks the engine for the container's address only if the kernel data plane is not in use.
      // That data plane always reaches the container at its overlay addresses, even if the
      // container is also connected to other networks of the engine.
      Ip now = kernel == null ? tools.onEngine().address(found) : null;
      if (now != null) {
        address = now;
        onAddress.accept(now);
      }
    } else if (own.isEmpty() || exit.isDone()) {
      end("the standalone container was disconnected from the network");
    } else {
      Ip server = serverOfNode(found);
      asksEngine = server == null;
      if (pid == 0 && "created".equals(found.getState().getStatus())) {
        // Starts polling for the container's process now, because its DNS queries must be
        // redirected before its program runs. Newer Docker Engines report the start only just
        // before the program runs, which leaves too little time.
        expectStart();
      }
      return kernel.joined(task, pid, own, server);
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Returns the container-side numbers of the ports that the engine publishes on the host. */
  private static Set<Integer> publishedPorts(InspectContainerResponse container) {
    Ports ports = container.getNetworkSettings().getPorts();
    Set<Integer> published = new TreeSet<>();
    if (ports != null) {
      ports
          .getBindings()
          .forEach((port, bindings) -> {
            if (bindings != null && bindings.length > 0) {
              published.add(port.getPort());
            }
          });
    }
    return published;
  }

  /**
   * Returns the address of this node's DNS server if the container was created with that address as
   * one of its DNS servers. Returns null otherwise.
   */
  private static @Nullable Ip serverOfNode(InspectContainerResponse container) {
    Map<String, String> labels = container.getConfig().getLabels();
    String server = labels == null ? null : labels.get(GuestServices.SERVER_LABEL);
    String[] asked = container.getHostConfig().getDns();
    return server != null && asked != null && List.of(asked).contains(server)
        ? Ip.parse(server)
        : null;
  }

  private Set<String> own(InspectContainerResponse container) {
    return StandaloneEndpoints.networks(container, added ? task : null);
  }

  @Override
  public CompletionStage<Exit> exit() {
    return exit.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Void> stop(Duration grace) {
    end("the swarm released the standalone container's network addresses");
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> remove() {
    end("the swarm released the standalone container's network addresses");
    return tools
        .work()
        .call(() -> {
          leaveOverlays();
          managed.removed(this);
          return null;
        });
  }

  /**
   * Disconnects the container from the task's networks, and logs a warning if that fails. The
   * container may outlive the task, and must not keep addresses that will be given to other
   * containers.
   */
  private void leaveOverlays() {
    try {
      leave();
    } catch (RuntimeException failure) {
      if (!EngineFailures.isNotFound(failure)) {
        LOG.warn(
            "container={} could not be disconnected from the swarm's networks, and its addresses"
                + " may be given to other containers; remove the container",
            id,
            failure);
      }
    }
  }

  private synchronized void leave() {
    String present = container();
    if (present != null) {
      new StandaloneEndpoints(tools.engine())
          .disconnect(present, own(tools.onEngine().inspect(present)));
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

  /**
   * Handles one of the commands that {@link Guests} defines, instead of running a program. The
   * command connects the container, disconnects it, or translates a create request for the engine.
   */
  @Override
  public Interaction exec(ExecSpec spec, ExecStreams streams) {
    return Interaction.of(tools.work().call(() -> run(spec.command(), streams)), () -> {});
  }

  private int run(List<String> command, ExecStreams streams) throws IOException {
    byte[] request = streams.stdin().readAllBytes();
    byte[] answer =
        switch (command.get(0)) {
          case Guests.CONNECT -> toJson(connect(command.get(1), JSON.readTree(request)));
          case Guests.DISCONNECT -> toJson(disconnect());
          default ->
              new StandaloneCreateRequest(request)
                  .on(
                      prepared(),
                      Objects.requireNonNull(context),
                      StandaloneLabels.of(server.owned().owner(), task));
        };
    streams.stdout().write(answer);
    return 0;
  }

  private Attachments prepared() {
    Attachments present = networks;
    if (present == null || id != null) {
      throw EngineFailures.startFailed(
          "the standalone container already exists, or its networks have not been prepared; inspect"
              + " the container on the node's engine");
    }
    return present;
  }

  private synchronized Answer connect(String container, JsonNode asked) {
    List<NetworkEndpoint> places = prepared().endpoints();
    if (server.kernel() == null || places.isEmpty()) {
      return refusal(
          501,
          "an existing container can be connected to a swarm network only with the kernel data"
              + " plane; name the network when you create the container: docker run --network"
              + " NETWORK");
    }
    added = true;
    id = container;
    Answer answer =
        new StandaloneEndpoints(tools.engine()).connect(container, places.getFirst(), asked, task);
    if (answer.status() == 200) {
      Objects.requireNonNull(server.kernel())
          .await(follow(container), "access to the virtual IPs of services");
    }
    return answer;
  }

  /**
   * Disconnects the container from the task's network and ends the task. The redirection of the
   * container's DNS queries is undone first, so that the container can still resolve names
   * afterwards.
   */
  private synchronized Answer disconnect() {
    try {
      Objects.requireNonNull(server.kernel()).leaving(task);
      leave();
    } catch (RuntimeException failure) {
      poll();
      return refusal(500, EngineFailures.text(failure));
    }
    end("");
    return new Answer(200, JSON.createObjectNode());
  }

  private static Answer refusal(int status, String message) {
    return new Answer(status, JSON.createObjectNode().put("message", message));
  }

  private static byte[] toJson(Answer answer) throws IOException {
    return JSON.writeValueAsBytes(
        JSON.createObjectNode()
            .put("status", answer.status())
            .put("message", answer.json().path("message").asText()));
  }

  @Override
  public CompletionStage<Usage> usage() {
    return CompletableFuture.completedFuture(new Usage(0, 0, 0));
  }
}
