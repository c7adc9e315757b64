package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.VolumesFrom;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineSettings;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ContainerPlan;
import io.swarm4j.docker.internal.container.DockerHealthChecks;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.docker.internal.container.OtherContainers;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dns.ResolvConf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and finds the containers of one node on a container engine.
 *
 * <p>A container belongs to the node if its labels have the node's owner or the node's id. The id
 * outlasts a change of the node's name or data directory, and the owner outlasts a rejoin or a
 * restore, which changes the id. The owner does not count while the {@link NodeClaim} of the
 * container's node stands, because nodes of different swarms can have the same name.
 *
 * <p>All methods that call the engine block, and must not run on a loop. They do not retry, but are
 * written so that a caller can repeat them after a lost response.
 */
public final class OwnedContainers {
  private static final Logger LOG = LoggerFactory.getLogger(OwnedContainers.class);

  private final String owner;
  private final NodeClaim claim;
  private final EngineConnection engine;
  private final EngineContainers containers;
  private final TaskFiles files;
  private final ContainerNetworking networking;
  private final Supplier<EngineSettings> settings;
  private final Supplier<LogDriver> logDriver;
  private final @Nullable SocketMounts socket;
  private final Map<String, String> moreLabels;
  private final boolean mayCopyFiles;
  private final OtherContainers others;
  private volatile @Nullable NodeId node;

  /**
   * Creates the containers' factory of one node.
   *
   * @param moreLabels labels that each container gets in addition to those of its task
   * @param mayCopyFiles whether secrets and configs become {@link CopiedFiles} where they cannot be
   *     mounted from this machine's memory
   */
  public OwnedContainers(
      String owner,
      NodeClaim claim,
      EngineConnection engine,
      TaskFiles files,
      ContainerNetworking networking,
      Supplier<EngineSettings> settings,
      Supplier<LogDriver> logDriver,
      @Nullable SocketMounts socket,
      Map<String, String> moreLabels,
      boolean mayCopyFiles,
      OtherContainers others) {
    this.others = others;
    this.moreLabels = moreLabels;
    this.mayCopyFiles = mayCopyFiles;
    this.owner = owner;
    this.claim = claim;
    this.engine = engine;
    this.containers = new EngineContainers(engine);
    this.files = files;
    this.networking = networking;
    this.settings = settings;
    this.logDriver = logDriver;
    this.socket = socket;
  }

  OtherContainers others() {
    return others;
  }

  String owner() {
    return owner;
  }

  public void identify(NodeId id) {
    node = id;
    claim.take(id, "");
  }

  public NodeClaim claim() {
    return claim;
  }

  @Nullable NodeId node() {
    return node;
  }

  public boolean isOwn(Map<String, String> labels) {
    NodeId creator = ContainerLabels.node(labels).orElse(null);
    return (creator != null && creator.equals(node))
        || (owner.equals(labels.get(ContainerLabels.OWNER))
            && (creator == null || !claim.otherNodes().contains(creator.toString())));
  }

  /** Returns the containers that any node has labeled, in any state, newest first. */
  public List<Container> ofAnyNode() {
    return engine
        .calls()
        .listContainersCmd()
        .withShowAll(true)
        .withLabelFilter(List.of(ContainerLabels.OWNER))
        .exec();
  }

  /**
   * Returns the containers that are labeled as belonging to this node, in any state, newest first.
   */
  List<Container> all() {
    return ofAnyNode().stream()
        .filter(found -> isOwn(found.getLabels()) || isOwnStandalone(found))
        .toList();
  }

  /**
   * Checks whether a standalone container, whose labels have no node id, is on an overlay network
   * of this node. Only one node of a host can run the kernel's data plane.
   */
  private boolean isOwnStandalone(Container found) {
    return networking instanceof KernelNetworking
        && StandaloneEndpoints.isOnOverlay(found)
        && StandaloneLabels.task(found.getLabels()) != null;
  }

  /**
   * Creates a task's container and returns its id. If an earlier attempt whose response was lost
   * has already created a container for the task, that container is replaced.
   *
   * @param mounts the task's mounts, with its {@link UnnamedVolumes}
   */
  String create(TaskContext task, List<Mount> mounts) {
    ContainerMounts.requireSupported(mounts, task.files(), engine, settings.get());
    if (engine.isPodman()) {
      requireNoLogTag(task.service().task().logDriver());
    }
    ExistingVolumes.requireAsDefined(ContainerMounts.of(task), engine);
    if (ComposeProject.includes(task.service())) {
      ContainerMounts.of(task).stream()
          .filter(ComposeProject::isExternal)
          .forEach(mount -> ContainerMounts.requireExternal(mount, engine));
    }
    try {
      return createWith(task, socket == null ? mounts : socket.inPlace(mounts));
    } catch (TaskFailure refused) {
      if (socket == null
          || !String.valueOf(refused.getMessage()).contains(socket.file().toString())) {
        throw refused;
      }
      LOG.warn(
          "task={} mounts the container engine's own socket, which does not serve the swarm API,"
              + " because the engine cannot see the node's directory {}. If the node runs in a"
              + " container, mount that directory from the host",
          task.name(),
          MemoryFolder.MEMORY);
      return createWith(task, mounts);
    }
  }

  /**
   * Fails the task if it sets the log option {@code tag} for a driver other than journald. Podman
   * does not support that, and its own error would say only that its monitor process failed.
   */
  private void requireNoLogTag(@Nullable LogDriver log) {
    if (log != null && log.options().containsKey("tag")) {
      String driver = log.name().isEmpty() ? settings.get().logDriver() : log.name();
      if (!driver.equals("journald")) {
        throw EngineFailures.startFailed(
            "Podman supports the log option tag only with journald, not with "
                + driver
                + "; remove the option, or use the journald driver");
      }
    }
  }

  /**
   * Returns whether a running container mounts the API socket of a previous run of this node, on
   * which nothing listens any more.
   */
  boolean hasDeadSocket(InspectContainerResponse found) {
    return socket != null && EngineContainers.runs(found) && SocketMounts.isMountedBy(found);
  }

  private String createWith(TaskContext task, List<Mount> mounts) {
    Network ofNode = NetworkLookup.ofNode(task.task(), task.service());
    String mode =
        others.namespace(
            task,
            "network_mode",
            task.service().task().container().effectiveEngine().networkMode());
    Attachments networks =
        mode != null
            ? ContainerPlan.onNetwork(mode)
            : ofNode == null
                ? networking.attach(task)
                : networking.attachLocally(task, ofNode.name());
    boolean mayCopy = mayCopyFiles && !task.files().isEmpty();
    if (mayCopy && !files.canProvide(task, settings.get(), engine.isPodman())) {
      return createWithCopies(task, networks, mounts);
    }
    List<String> exposed = mayCopy ? files.exposed(task, settings.get()) : List.of();
    String obstacle =
        exposed.isEmpty() ? "" : new CopiedFiles(engine, task, mounts).obstacleToChanges();
    if (!exposed.isEmpty() && obstacle.isEmpty()) {
      try {
        return createWithCopies(task, networks, mounts);
      } catch (DockerException | TaskFailure refused) {
        obstacle =
            "the engine has refused to copy the task's files ("
                + EngineFailures.text(refused)
                + ")";
      }
    }
    Map<String, Path> written = files.write(task, resolver(task, networks), settings.get());
    try {
      String id =
          create(
              new ContainerPlan(owner, task, logDriver.get(), networks, mounts, written, others),
              List.of());
      if (!exposed.isEmpty()) {
        LOG.warn(
            "task={} has the files {} with the owner of this JVM instead of root, because {}. A user with that id in the container can read them, and root without capabilities cannot. Remove the cause, or run the JVM as root.",
            task.name(),
            exposed,
            obstacle);
      }
      return id;
    } catch (TaskFailure refused) {
      // An engine in a virtual machine has a local socket too, and names the file that it lacks.
      if (!mayCopy
          || written.values().stream()
              .noneMatch(file ->
                  String.valueOf(refused.getMessage())
                      .contains(String.valueOf(file.getParent())))) {
        throw refused;
      }
      files.delete(task.task().id());
      return createWithCopies(task, networks, mounts);
    }
  }

  private String createWithCopies(TaskContext task, Attachments networks, List<Mount> mounts) {
    return new CopiedFiles(engine, task, mounts)
        .create(
            labels(task),
            (more, volumes) ->
                create(
                    new ContainerPlan(
                        owner,
                        task,
                        logDriver.get(),
                        networks,
                        Stream.concat(mounts.stream(), more.stream()).toList(),
                        Map.of(),
                        others),
                    volumes));
  }

  private Map<String, String> labels(TaskContext task) {
    Map<String, String> labels = ContainerLabels.of(owner, task);
    labels.putAll(moreLabels);
    labels.putAll(EngineRestarts.labels(engine));
    return labels;
  }

  /** Replaces secrets and configs of a running container. */
  void replaceFiles(TaskId task, String container, List<TaskFile> news) throws IOException {
    if (mayCopyFiles && !files.provides(task, news)) {
      CopiedFiles.replace(engine, container, news);
    } else {
      files.replace(task, news);
    }
  }

  private String create(ContainerPlan plan, List<VolumesFrom> volumes) {
    TaskContext task = plan.context();
    String image = task.service().task().container().image();
    CreateContainerCmd command = plan.command(engine, image).withLabels(labels(task));
    if (!volumes.isEmpty()) {
      Objects.requireNonNull(command.getHostConfig()).withVolumesFrom(volumes);
    }
    if (task.scope() != null) {
      DockerHealthChecks.keepMinimumInterval(
          command, engine.calls().inspectImageCmd(image).exec().getConfig());
    }
    if (engine.isPodman()) {
      // With Podman, the agent runs health checks itself (see DockerContainer.followHealth).
      command.withHealthcheck(DockerHealthChecks.none());
    }
    Map<String, ContainerNetwork> places = new LinkedHashMap<>();
    plan.networks()
        .endpoints()
        .forEach(each -> places.put(each.network(), NamedNetworks.place(each)));
    try {
      return create(command, places, task);
    } catch (RuntimeException failure) {
      throw EngineFailures.isOutage(failure) ? failure : EngineFailures.startFailed(failure);
    }
  }

  /**
   * Returns the content of the container's {@code resolv.conf}, or null if this node does not
   * generate the file. The node does not generate it if the spec mounts its own file, or if the
   * node cannot pass files to the container engine. In the second case, the engine generates a file
   * that uses the DNS servers that this node would have listed.
   */
  private @Nullable String resolver(TaskContext task, Attachments networks) {
    ContainerSpec spec = task.service().task().container();
    boolean own =
        spec.mounts().stream().anyMatch(mount -> mount.target().equals(ResolverFile.PATH));
    return own || !files.isPossible()
        ? null
        : ResolverFile.of(
                networks,
                spec.dns(),
                settings.get().options().resolverSettings(ResolvConf.settings()))
            .orElse(null);
  }

  private String create(
      CreateContainerCmd command, Map<String, ContainerNetwork> places, TaskContext task) {
    try {
      return containers.create(command, places);
    } catch (ConflictException taken) {
      InspectContainerResponse holder = holderOfName(task);
      Map<String, String> labels =
          Objects.requireNonNullElse(holder.getConfig().getLabels(), Map.of());
      boolean ours =
          isOwn(labels)
              && ContainerLabels.task(labels).filter(task.task().id()::equals).isPresent();
      if (!ours) {
        throw taken;
      }
      containers.remove(holder.getId());
      return containers.create(command, places);
    }
  }

  /**
   * Inspects the container that has a task's name. The engine reserves the name before it shows the
   * container, so a missing one counts as an outage, after which the caller tries again.
   */
  private InspectContainerResponse holderOfName(TaskContext task) {
    try {
      return containers.inspect(ContainerNames.of(task));
    } catch (NotFoundException _) {
      throw new UncheckedIOException(
          new IOException("the engine is still creating the container for an earlier request"));
    }
  }

  /**
   * Returns the task that a container runs, or an empty result if the container is not a task of
   * this node.
   *
   * <p>The labels are not sufficient, because {@code docker commit} and tools that clone containers
   * copy them. The container must also have the task's name, be connected to an overlay network of
   * the swarm, or be named in the task's {@link ContainerNote}.
   */
  Optional<TaskId> task(Container found) {
    boolean hasPlaceOfTask =
        StandaloneLabels.task(found.getLabels()) == null && StandaloneEndpoints.isOnOverlay(found);
    return ContainerLabels.task(found.getLabels())
        .filter(_ -> isOwn(found.getLabels()))
        .filter(task ->
            hasPlaceOfTask
                || Stream.of(found.getNames()).anyMatch(name -> name.endsWith("." + task))
                || files.note(task, found.getId(), found.getLabels()).isPresent());
  }

  /**
   * Returns the id of the standalone container that belongs to the given task. A standalone
   * container is started directly on the engine, and a placeholder task represents it in the swarm.
   * If several containers have the task's label, the oldest is returned, because the others are
   * copies.
   */
  Optional<String> findStandaloneContainer(TaskId task) {
    return all().stream()
        .filter(
            found -> task.equals(StandaloneLabels.task(found.getLabels())) && task(found).isEmpty())
        .map(Container::getId)
        .reduce((_, older) -> older);
  }

  /**
   * Searches the engine for a task's container. This is needed when the response to the create
   * request was lost.
   *
   * @return the container's id, or an empty result if the container does not exist
   */
  Optional<String> find(TaskId task) {
    return all().stream()
        .filter(found -> task(found).filter(task::equals).isPresent())
        .map(Container::getId)
        .findFirst();
  }
}
