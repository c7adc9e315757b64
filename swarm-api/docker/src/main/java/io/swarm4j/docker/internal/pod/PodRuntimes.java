package io.swarm4j.docker.internal.pod;

import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.OpenContainers;
import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.AdmissionPolicy;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDiscovery;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerAdmission;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.EngineInventory;
import io.swarm4j.docker.internal.helper.HelperImage;
import io.swarm4j.docker.internal.image.PulledImages;
import io.swarm4j.internal.runtime.BuildOrder;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.internal.runtime.FormerEngineLabels;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.internal.runtime.PacketFaults;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Secret;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of all nodes of an embedded swarm as {@link Pod}s on the engine that {@link
 * EngineDiscovery} finds. This class owns the connection to the engine and the swarm's {@link
 * EngineSession}. It is thread-safe after {@link #begin}.
 */
public final class PodRuntimes implements ContainerRuntimes {
  private static final Logger LOG = LoggerFactory.getLogger(PodRuntimes.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

  private final Time time;
  private final List<ServiceSpec> services;
  private final List<Stack> stacks;
  private final boolean withFaults;
  private final Map<String, Payload> secrets = new HashMap<>();
  private final Supplier<EngineConnection> engines;
  private final CompletableFuture<Connected> connected = new CompletableFuture<>();
  private volatile @Nullable Thread connecting;
  private final Closeables resources = new Closeables();
  private final PodLosses losses = new PodLosses();
  private volatile @Nullable Parts parts;

  private record Connected(ContainerTools tools, SessionImages images, EngineSession session) {}

  /** The collaborators that all tasks share. */
  record Parts(
      ContainerTools tools,
      Supplier<View> views,
      EngineSession session,
      SessionImages images,
      Pods pods,
      ProgramFronts fronts,
      DiskErasure erasure) {}

  /**
   * Creates the runtimes without opening any resources.
   *
   * @param withFaults whether the swarm has faults, for which each container needs a helper
   */
  public PodRuntimes(
      Time time, List<Stack> stacks, boolean withFaults, Supplier<EngineConnection> engines) {
    this.withFaults = withFaults;
    this.time = time;
    this.engines = engines;
    this.services = stacks.stream().flatMap(stack -> BuildOrder.of(stack).stream()).toList();
    this.stacks = stacks;
    stacks.forEach(
        stack -> stack.secrets().forEach(secret -> secrets.put(secret.name(), secret.data())));
  }

  private Parts parts() {
    return Objects.requireNonNull(parts, "begin has not been called");
  }

  @Override
  public void connect() {
    Thread thread = time.newThreads("swarm-docker-connect").newThread(this::openSession);
    // The settings of Testcontainers are a resource of the caller's class loader.
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    connecting = thread;
    thread.start();
  }

  private void openSession() {
    try {
      String id = HexFormat.of().toHexDigits(time.newChance().nextLong()).substring(0, 10);
      ContainerTools tools = resources.own(newTools());
      SessionImages images = new SessionImages(tools, this::secret);
      stacks.forEach(images::expect);
      connected.complete(
          new Connected(
              tools,
              images,
              resources.own(
                  new EngineSession(
                      tools, id, images.helper(), Anchor.GRACE, !withFaults, losses))));
    } catch (InterruptedException | RuntimeException | Error failure) {
      connected.completeExceptionally(failure);
    }
  }

  /** Returns the content of a build's secret, whose stack may not have been deployed yet. */
  private Payload secret(String name) {
    Secret deployed = parts().views().get().secretNamed(name);
    Payload content = deployed == null ? secrets.get(name) : deployed.spec().data();
    if (content == null) {
      throw EngineFailures.startFailed(
          "the secret " + name + " of the build does not exist; deploy the whole stack");
    }
    return content;
  }

  @Override
  public void begin(Supplier<View> views, @Nullable PortMap ports, @Nullable PacketFaults faults) {
    Connected engine = awaitConnection();
    EngineSession session = engine.session();
    engine.tools().hostNames().follow(views);
    Pods pods = new Pods(engine.tools(), session, views, faults);
    losses.watch(session.anchor(), () -> pods.tasksIn(null));
    ProgramFronts fronts = resources.own(new ProgramFronts(session, views, pods));
    parts =
        new Parts(
            engine.tools(),
            views,
            session,
            engine.images(),
            pods,
            fronts,
            new DiskErasure(session, engine.tools().engine()));
    follow(-1);
  }

  private Connected awaitConnection() {
    try {
      return connected.get();
    } catch (InterruptedException stop) {
      throw interrupted(stop);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new UnavailableException("the containers cannot start: " + failed.getCause(), failed);
    }
  }

  private ContainerTools newTools() {
    try {
      return new ContainerTools(
          time,
          engines.get(),
          PullPolicy.MISSING,
          RegistryCredentials.STORED,
          _ -> new PulledImages(null));
    } catch (UnavailableException absent) {
      if (services.isEmpty()) {
        throw absent;
      }
      throw new UnavailableException(
          "the services "
              + services.stream().map(ServiceSpec::name).toList()
              + " cannot run as containers: "
              + absent.getMessage(),
          absent);
    }
  }

  private static UnavailableException interrupted(InterruptedException stop) {
    Thread.currentThread().interrupt();
    return new UnavailableException("the start of the containers was interrupted", stop);
  }

  /** Adapts the fronts and the idle pods to each new state of the swarm, until the swarm closes. */
  private void follow(long handled) {
    Parts own = parts();
    if (own.pods().isClosing()) {
      return;
    }
    View view = own.views().get();
    if (view.revision() == handled && !own.fronts().hasLostFront()) {
      own.tools().loop().schedule(POLL_INTERVAL, () -> follow(handled));
      return;
    }
    Callbacks.whenComplete(
        own.tools()
            .work()
            .call(() -> {
              own.fronts().refresh();
              own.pods().retireAbandoned(own.views().get());
              return true;
            }),
        (_, failure) -> {
          if (failure != null && !own.pods().isClosing()) {
            LOG.warn("containers may be unable to reach the programs of the swarm", failure);
            own.tools().loop().schedule(RETRY_INTERVAL, () -> follow(-1));
          } else {
            own.tools().loop().schedule(POLL_INTERVAL, () -> follow(view.revision()));
          }
        });
  }

  @Override
  public void prepareImages() {
    Parts own = parts();
    View view = own.views().get();
    Map<Boolean, List<ServiceSpec>> byBuild =
        services.stream()
            .filter(service -> ProgramFronts.isContainer(service, view))
            .collect(Collectors.partitioningBy(own.images()::isBuilt));
    List<ServiceSpec> built = byBuild.getOrDefault(true, List.of());
    Set<String> builtImages = built.stream().map(PodRuntimes::image).collect(Collectors.toSet());
    Map<ServiceSpec, Future<?>> pulls = new LinkedHashMap<>();
    for (ServiceSpec service : byBuild.getOrDefault(false, List.of())) {
      if (!builtImages.contains(image(service))) {
        pulls.put(service, own.tools().work().call(() -> own.images().of(service)));
      }
    }
    try {
      awaitAnchor(own.session());
      for (Map.Entry<ServiceSpec, Future<?>> pull : pulls.entrySet()) {
        await(
            pull.getKey(),
            pull.getValue(),
            "; correct the image's name, or log in to its registry");
      }

      for (ServiceSpec service : built) {
        await(service, own.tools().work().call(() -> own.images().of(service)), "");
      }
    } catch (InterruptedException stop) {
      throw interrupted(stop);
    }
  }

  private static String image(ServiceSpec service) {
    return ImageSupport.normalized(service.task().container().image());
  }

  private void awaitAnchor(EngineSession session) throws InterruptedException {
    try {
      session.awaitAnchor();
    } catch (ExecutionException failed) {
      throw new UnavailableException(
          "the helper image "
              + parts().images().helperName()
              + " does not work ("
              + EngineFailures.text(failed)
              + "); "
              + HelperImage.CHOOSE,
          failed);
    }
  }

  private static void await(ServiceSpec service, Future<?> image, String remedy)
      throws InterruptedException {
    try {
      image.get();
    } catch (ExecutionException failed) {
      Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
      String place = "service " + service.name() + ": ";
      throw cause instanceof TaskFailure
          ? new UnavailableException(place + cause.getMessage() + remedy)
          : new UnavailableException(place + EngineFailures.text(cause), cause);
    }
  }

  @Override
  public Runtime create(NodeOptions node, Time ofNode, Loop loop) {
    return new OfNode(parts());
  }

  @Override
  public Optional<CompletionStage<Inventory>> inventory() {
    return Optional.of(EngineInventory.of(parts().tools()));
  }

  @Override
  public void expect(Stack stack) {
    parts().images().expect(stack);
  }

  @Override
  public Losses losses() {
    return losses;
  }

  @Override
  public void prepareToClose() {
    losses.prepareToClose();
    Parts own = parts;
    if (own != null) {
      own.pods().prepareToClose();
      own.tools().giveUpWhenSilent();
    }
  }

  @Override
  public void close() {
    Thread thread = connecting;
    if (thread != null && !connected.isDone()) {
      thread.interrupt();
      connected.handle((_, _) -> true).join();
    }
    prepareToClose();
    resources.close();
  }

  /** The runtime of one node, which owns only that node's tasks. */
  private static final class OfNode implements Runtime, VolumeStorage.Provider {
    private final Parts parts;
    private final VolumeStorage storage;
    private final OpenContainers<PodTask> tasks = new OpenContainers<>("the container runtime");

    OfNode(Parts parts) {
      this.parts = parts;
      this.storage = SessionVolumes.storage(parts);
    }

    @Override
    public NodeDescription describe() {
      NodeDescription engine = parts.tools().description().latest();
      Map<String, String> labels = new TreeMap<>(engine.engineLabels());
      labels.put(VolumeSites.ENGINE, parts.session().name("volumes"));
      return engine.withEngineLabels(labels);
    }

    @Override
    public Container create(TaskContext context) {
      // The author of a test may choose any privileges, as with docker compose, but a tenant may
      // not.
      if (context.scope() != null) {
        ContainerAdmission.admit(AdmissionPolicy.STANDARD, context);
      }
      // A tenant's labels are ignored, because they would let it choose privileges.
      ServiceSpec spec =
          context.scope() != null
              ? context.service()
              : FormerEngineLabels.applyTo(
                  context.service(), context.networks().stream().map(Network::spec).toList());
      PodTask task =
          new PodTask(
              new TaskContext(
                  context.task(),
                  spec,
                  context.name(),
                  context.env(),
                  context.hostname(),
                  context.files(),
                  context.names(),
                  context.nodeAddress(),
                  context.scope(),
                  context.checksImage(),
                  context.networks()),
              parts,
              tasks::remove);
      tasks.add(task);
      return task;
    }

    @Override
    public List<VolumeStorage> storages(String image, boolean ofProject) {
      return List.of(storage);
    }

    @Override
    public CompletionStage<List<Container>> recover() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public void close() {
      if (tasks.shut()) {
        tasks.removeAll(parts.tools().loop(), CLOSE_LIMIT);
      }
    }
  }
}
