package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.OtherContainers;
import io.swarm4j.docker.internal.helper.BareNamespace;
import io.swarm4j.docker.internal.helper.BareNamespace.Place;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.docker.internal.helper.KafkaAddresses;
import io.swarm4j.docker.internal.helper.NamespaceAccess;
import io.swarm4j.docker.internal.helper.PortBridge;
import io.swarm4j.internal.runtime.PacketFaults;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, hands over and retires the {@link Pod} of each slot. All nodes of the swarm share one
 * instance, because the next task of a slot may run on another node.
 *
 * <p>This class is thread-safe, and its methods block. Each slot has a lock that orders the changes
 * of its pod.
 */
final class Pods {
  private static final Logger LOG = LoggerFactory.getLogger(Pods.class);
  private static final long OWNER_POLL_MILLIS = 50;

  private final ContainerTools tools;
  private final EngineSession session;
  private final Supplier<View> views;
  private final @Nullable PacketFaults faults;
  private final Map<SlotId, Slot> slots = new ConcurrentHashMap<>();
  private final Map<Ip, Pod> byAddress = new ConcurrentHashMap<>();
  private volatile boolean closing;

  private record SlotId(ServiceId service, SlotKey slot) {}

  private static final class Slot {
    private volatile @Nullable Pod pod;
  }

  /**
   * Creates an empty table.
   *
   * @param faults applies network faults, or is null if faults are disabled
   */
  Pods(
      ContainerTools tools,
      EngineSession session,
      Supplier<View> views,
      @Nullable PacketFaults faults) {
    this.tools = tools;
    this.session = session;
    this.views = views;
    this.faults = faults;
  }

  private Slot slotOf(TaskContext task) {
    return slots.computeIfAbsent(
        new SlotId(task.task().serviceId(), task.task().slot()), _ -> new Slot());
  }

  /** Checks whether a task can get its pod before its start without disturbing another task. */
  boolean isFirstOfSlot(TaskContext task) {
    return slotOf(task).pod == null && new PodPlan(task).networkMode().isEmpty();
  }

  /** Returns the pod for a task, which is either the idle pod of its slot or a new one. */
  Pod claim(PodTask task, InspectImageResponse image) throws IOException, InterruptedException {
    TaskContext context = task.context();
    Slot slot = slotOf(context);
    synchronized (slot) {
      Pod former = slot.pod;
      PodTask running = former == null ? null : former.user();
      if (running != null && cannotOverlap(context, image)) {
        running.evict();
      }
      if (former != null && former.suits(context)) {
        if (former.ownAccess() instanceof BareNamespace bare) {
          bare.expectStart();
        }
        task.succeed(former.latest());
        former.use(task);
        return former;
      }
      String disk = former == null ? null : former.diskForSuccessor();
      if (former != null && former.user() == null) {
        retire(former);
      }
      TaskContext named = tools.hostNames().choose(context, new PodPlan(context).hostname());
      Pod pod = create(named, image, disk == null ? context.task().id().toString() : disk);
      pod.use(task);
      slot.pod = pod;
      return pod;
    }
  }

  /**
   * Checks whether a task would write to the same data, or take the same address, as its
   * predecessor. The predecessor can still run, because its node is cut off or an update starts the
   * new task first. On separate machines the two would not meet, but here all nodes share one
   * engine.
   */
  private static boolean cannotOverlap(TaskContext task, InspectImageResponse image) {
    // Under Compose's meaning, the anonymous volumes belong to the slot too.
    boolean keepsDisk = ComposeProject.includes(task.service());
    return !new PodPlan(task).settings().addresses().isEmpty()
        || (keepsDisk && !PodMounts.volumesOf(image).isEmpty())
        || task.service().task().container().mounts().stream()
            .filter(mount -> !mount.readOnly() && mount.type() != Mount.MountType.TMPFS)
            .anyMatch(mount -> keepsDisk || mount.source() != null);
  }

  private Pod create(TaskContext task, InspectImageResponse image, String disk)
      throws IOException, InterruptedException {
    EngineConnection engine = tools.engine();
    PodPlan plan = new PodPlan(task);
    PodMounts mounts = new PodMounts(session, engine, task, image, disk, inheritedMounts(plan));
    CreateContainerCmd command =
        plan.container(
            engine, session, SessionImages.id(image), mounts, new OtherContainers(engine, views));

    Closeables undo = new Closeables();
    Map<SessionNetwork, ContainerNetwork> networks = plan.endpoints(session);
    List<Place> places = plan.worksWithoutHelper(views.get()) ? reserve(networks) : List.of();
    places.forEach(place -> undo.own(place::release));
    Map<String, ContainerNetwork> endpoints = new LinkedHashMap<>();
    networks.forEach((network, endpoint) -> endpoints.put(network.name(), endpoint));

    Pod.Namespace namespace = null;
    if (!places.isEmpty()) {
      plan.standAlone(command, places.getFirst().network().name());
    } else if (plan.ownsNamespace()) {
      namespace = withHelper(plan, command, endpoints);
      undo.own(namespace.access()::close);
    } else {
      namespace = namespaceOf(task.task().scope(), plan.networkOwner());
    }
    try {
      if (namespace != null && !plan.isOnHost()) {
        plan.join(command, namespace.holder(), engine.isPodman());
      }
      String id = tools.onEngine().create(command, places.isEmpty() ? Map.of() : endpoints);
      undo.own(() -> session.remove(id));
      mounts.fill(id);
      mounts.requireVisible(id);
      if (!places.isEmpty()) {
        namespace =
            namespace(
                plan,
                new BareNamespace(
                    tools, id, places, () -> Objects.requireNonNull(session.anchor().contact())),
                id);
      }
      return new Pod(task, disk, id, namespace, plan.ownsNamespace(), mounts);
    } catch (RuntimeException refused) {
      undo.close();
      throw mounts.explain(refused);
    } catch (IOException failure) {
      undo.close();
      throw failure;
    }
  }

  /**
   * Reserves an address on each network, and writes it into the endpoint. Returns no address if one
   * of the networks has none, in which case only a helper can keep the addresses across restarts.
   */
  private static List<Place> reserve(Map<SessionNetwork, ContainerNetwork> endpoints) {
    List<Place> places =
        endpoints.keySet().stream()
            .flatMap(network -> Stream.ofNullable(network.reserve()))
            .toList();
    if (places.size() < endpoints.size()) {
      places.forEach(Place::release);
      return List.of();
    }
    Iterator<Place> next = places.iterator();
    endpoints
        .values()
        .forEach(endpoint ->
            endpoint.withIpamConfig(
                new ContainerNetwork.Ipam().withIpv4Address(next.next().address().toString())));
    return places;
  }

  /** Returns the mounts of the first container of each service that {@code volumes_from} names. */
  private List<Mount> inheritedMounts(PodPlan plan) {
    List<Mount> inherited = new ArrayList<>();
    for (String entry : plan.settings().volumesFrom()) {
      Service owner =
          views.get().in(plan.task().task().scope()).serviceNamed(entry.split(":", -1)[0]);
      Slot first =
          owner == null ? null : slots.get(new SlotId(owner.id(), new SlotKey.Numbered(1)));
      Pod pod = first == null ? null : first.pod;
      if (pod != null) {
        pod.mounts()
            .shareable()
            .forEach(
                mount -> inherited.add(entry.endsWith(":ro") ? mount.withReadOnly(true) : mount));
      }
    }
    return inherited;
  }

  private Pod.Namespace withHelper(
      PodPlan plan, CreateContainerCmd ofTask, Map<String, ContainerNetwork> endpoints)
      throws IOException {
    HelperContainer helper = startHelper(plan, ofTask, endpoints);
    session.losses().watch(helper, plan.task().name(), () -> tasksIn(helper));
    if (faults != null && !plan.isOnHost()) {
      helper.resolveHost(PodPlan.namesOfHost(Objects.requireNonNull(ofTask.getHostConfig())));
    }
    return namespace(plan, helper, helper.id());
  }

  private Pod.Namespace namespace(PodPlan plan, NamespaceAccess access, String holder) {
    PortBridge bridge =
        new PortBridge(
            access,
            tools.work(),
            KafkaAddresses.replacementsFor(plan.task().service(), views.get()));
    return new Pod.Namespace(access, bridge, holder, access.ended());
  }

  /**
   * Starts a helper, with the privileges for network faults if the engine grants them. Engines word
   * that refusal in many ways, so it is recognized by being repeated. A test without those
   * privileges fails only when it injects a network fault.
   */
  private HelperContainer startHelper(
      PodPlan plan, CreateContainerCmd ofTask, Map<String, ContainerNetwork> endpoints)
      throws IOException {
    String name = plan.task().name();
    for (int attempt = 0; faults != null && attempt < 2; attempt++) {
      try {
        return session.start(plan.configure(session.helper(name), ofTask, true), endpoints);
      } catch (DockerException refused) {
        LOG.debug("the engine has refused a helper with privileges for task={}", name, refused);
      }
    }
    return session.start(plan.configure(session.helper(name), ofTask, false), endpoints);
  }

  /**
   * Returns the namespace of a service's pod, or null if no service is named. A task of the service
   * counts as started before its pod exists, so this method waits for the pod.
   */
  private Pod.@Nullable Namespace namespaceOf(String scope, String service)
      throws IOException, InterruptedException {
    if (service.isEmpty()) {
      return null;
    }
    Service owner = views.get().in(scope).serviceNamed(service);
    boolean expected = owner != null && ProgramFronts.isContainer(owner.spec(), views.get());
    long polls = tools.engine().answerLimit().toMillis() / OWNER_POLL_MILLIS;
    for (long i = 0; expected && i < polls && !closing; i++) {
      for (Slot slot : slots.values()) {
        Pod pod = slot.pod;
        if (pod != null
            && pod.creator().task().scope().equals(scope)
            && pod.creator().service().name().equals(service)
            && pod.hasLastingNamespace()) {
          Pod.Namespace joined = forSidecar(pod);
          if (joined != null) {
            return joined;
          }
        }
      }
      Times.sleep(OWNER_POLL_MILLIS);
    }
    throw EngineFailures.startFailed(
        "network_mode names the service "
            + service
            + ", which has no running container with a network; name a service that has one");
  }

  /**
   * Returns the namespace of a pod for a container that joins it, or null if it does not exist yet.
   * The pod has no helper if it is older than the sidecar's service. Its namespace then ends with
   * the current run of its container.
   */
  private static Pod.@Nullable Namespace forSidecar(Pod owner) throws IOException {
    Pod.Namespace namespace = Objects.requireNonNull(owner.namespace());
    if (!(owner.ownAccess() instanceof BareNamespace bare)) {
      return namespace;
    }
    PodTask task = owner.user();
    return task == null || !bare.hasStarted()
        ? null
        : new Pod.Namespace(
            bare,
            namespace.bridge(),
            namespace.holder(),
            task.exit()
                .toCompletableFuture()
                .handle((_, _) -> "the container whose network it shares has exited"));
  }

  /** Puts the current faults in force for a task that is about to start in its pod. */
  void connect(TaskContext task, Pod pod) {
    Pod.Namespace namespace = pod.namespace();
    NamespaceAccess own = pod.ownAccess();
    if (own != null) {
      own.addresses().values().forEach(address -> byAddress.put(address, pod));
    }

    if (faults == null || !(task.names() instanceof Relays relays)) {
      return;
    }
    if (namespace == null
        ? !new PodPlan(task).networkMode().equals("none")
        : namespace.bridge().isOnHost()) {
      relays.hasForeignNetwork(task.task().id());
      return;
    }
    if (own instanceof HelperContainer helper) {
      faults.attach(task.task().id(), helper);
    } else if (namespace != null) {
      faults.share(task.task().id(), Objects.requireNonNull(namespace.helper()));
    }
    relays.covers(task.task().id());
  }

  /**
   * Returns the latest task of each pod in the namespace of a helper.
   *
   * @param helper the helper, or null to select the pods that have none
   */
  Set<TaskId> tasksIn(@Nullable HelperContainer helper) {
    Set<TaskId> tasks = new HashSet<>();
    for (Slot slot : slots.values()) {
      Pod pod = slot.pod;
      PodTask task = pod == null ? null : pod.latest();
      Pod.Namespace namespace = pod == null ? null : pod.namespace();
      if (task != null && Objects.equals(helper, namespace == null ? null : namespace.helper())) {
        tasks.add(task.task());
      }
    }
    return tasks;
  }

  /** Returns the task whose container has an address on the engine, or null if there is none. */
  @Nullable TaskContext at(Ip address) {
    Pod pod = byAddress.get(address);
    PodTask task = pod == null ? null : pod.latest();
    return task == null ? null : task.context();
  }

  /** Retires an idle pod, unless the next task of its slot can use it. */
  void retireIfSpent(Pod pod) {
    Slot slot = slotOf(pod.creator());
    synchronized (slot) {
      if (pod.user() == null && (slot.pod != pod || pod.diskForSuccessor() == null)) {
        retire(pod);
      }
    }
  }

  /**
   * Retires the idle pods of slots that get no further task. Their helpers would otherwise keep
   * answering to the service's name.
   */
  void retireAbandoned(View view) {
    for (Map.Entry<SlotId, Slot> entry : slots.entrySet()) {
      Slot slot = entry.getValue();
      Pod pod = slot.pod;
      if ((pod == null || pod.user() == null) && isAbandoned(entry.getKey(), view)) {
        retireSlot(entry.getKey(), slot, view);
      }
    }
  }

  /** Keeps the next task of a slot from restarting a container, which is about to be removed. */
  void retireContainer(String container) {
    for (Slot slot : slots.values()) {
      Pod pod = slot.pod;
      if (pod != null && pod.container().equals(container)) {
        synchronized (slot) {
          retire(pod);
        }
      }
    }
  }

  private void retireSlot(SlotId id, Slot slot, View view) {
    synchronized (slot) {
      Pod pod = slot.pod;
      if (pod != null && pod.user() != null) {
        return;
      } else if (pod != null) {
        retire(pod);
      }
      // The slot of an existing service stays, because it may get a task again that needs its disk.
      if (view.service(id.service()) == null) {
        slots.remove(id, slot);
      }
    }
  }

  int slotCount() {
    return slots.size();
  }

  private static boolean isAbandoned(SlotId slot, View view) {
    Service service = view.service(slot.service());
    return service == null
        || service.isRemoved()
        || view.tasksIn(slot.service(), slot.slot()).stream().noneMatch(Task::isDesiredAlive);
  }

  private void retire(Pod pod) {
    NamespaceAccess own = pod.ownAccess();
    if (closing || !pod.retire()) {
      return;
    }
    if (own != null) {
      own.drain();
      own.close();
      byAddress.values().remove(pod);
      if (faults != null && own instanceof HelperContainer helper) {
        faults.detach(helper);
      }
    }
    removeIfUnneeded(pod);
  }

  /** Removes the containers of a retired pod once no task needs their log. */
  void removeIfUnneeded(Pod pod) {
    HelperContainer helper = pod.ownHelper();
    if (!closing && pod.isUnneeded() && session.remove(pod.container()) && helper != null) {
      session.remove(helper.id());
    }
  }

  /** Leaves all further removals to the session, which makes them at once when it closes. */
  void prepareToClose() {
    closing = true;
  }

  boolean isClosing() {
    return closing;
  }
}
