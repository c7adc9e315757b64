package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventActor;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.OpenContainers;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the containers that a server's runtime has created or adopted, and routes the engine's
 * events to them. This class is thread-safe.
 */
public final class ManagedContainers {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

  private final ServerTools server;
  private final WriterGate gate;
  private final Map<String, DockerContainer> byId = new ConcurrentHashMap<>();
  private final Map<TaskId, StandaloneContainer> guests = new ConcurrentHashMap<>();
  private final OpenContainers<DockerContainer> containers =
      new OpenContainers<>("the Docker runtime");
  private volatile boolean keepsEnded;
  private volatile boolean detached;
  private volatile boolean closed;

  /**
   * Creates an empty registry.
   *
   * @param swarm the swarm of {@code docker()}, or null for any other runtime
   */
  public ManagedContainers(ServerTools server, @Nullable SwarmOnEngine swarm) {
    this.server = server;
    this.gate = new WriterGate(this, swarm == null ? () -> View.EMPTY : swarm.views());
  }

  WriterGate gate() {
    return gate;
  }

  @Nullable DockerContainer find(String id) {
    return byId.get(id);
  }

  public ServerTools server() {
    return server;
  }

  public Container create(TaskContext task) {
    if (GuestServices.isGuest(task.service())) {
      StandaloneContainer guest = new StandaloneContainer(task, this);
      guests.put(guest.task(), guest);
      return guest;
    }
    DockerContainer container = new DockerContainer(task, server, this);
    containers.add(container);
    return container;
  }

  /** Returns a snapshot of the containers of tasks, by their ids on the engine. */
  Map<String, DockerContainer> byId() {
    return new HashMap<>(byId);
  }

  void created(String id, DockerContainer container) {
    byId.put(id, container);
  }

  /** Forgets an id whose container has disappeared before its start, and is created again. */
  void forget(String id) {
    byId.remove(id);
  }

  /**
   * Returns the {@link StandaloneContainer} of a task, and creates it if necessary. Such a task
   * represents a standalone container that was found on the container engine.
   *
   * @param addedTo the container's id if the container was connected to the task's network only
   *     after it had been created, and null otherwise
   */
  StandaloneContainer guest(TaskId task, @Nullable String addedTo) {
    return guests.computeIfAbsent(task, _ -> new StandaloneContainer(task, addedTo, this));
  }

  /** Takes over a container from a previous run of the node. */
  DockerContainer adopt(TaskId task, InspectContainerResponse found) {
    DockerContainer container = new DockerContainer(task, found, server, this);
    containers.add(container);
    byId.put(found.getId(), container);
    return container;
  }

  public boolean knows(String id) {
    return byId.containsKey(id);
  }

  /** Tries a connection to a container. The result is empty if the container has no address. */
  public Optional<CompletionStage<Boolean>> probePort(String id, int port) {
    return Optional.ofNullable(byId.get(id))
        .filter(DockerContainer::hasAddress)
        .map(
            found -> found.probe(new Probe.Tcp(port), PROBE_LIMIT).thenApply(ProbeResult::healthy));
  }

  /**
   * Returns the tasks whose containers this runtime instance has created or adopted, and not yet
   * removed.
   */
  public Set<TaskId> tasks() {
    return containers.tasks();
  }

  void removed(StandaloneContainer guest) {
    guests.remove(guest.task());
    server.cleanup().removed(guest.task());
  }

  /** Releases the files and networks of a task whose container is gone. This method blocks. */
  void removed(DockerContainer container, @Nullable String id) {
    if (id != null) {
      byId.remove(id);
    }
    server.cleanup().removed(container.task());
    containers.remove(container);
  }

  public void onContainerEvent(Event event) {
    EventActor actor = event.getActor();
    String id = actor == null ? null : actor.getId();
    if (actor == null || id == null) {
      return;
    }
    String action = Objects.requireNonNullElse(event.getAction(), "");
    DockerContainer container = byId.get(id);
    if (container != null) {
      container.onEngineEvent(id, event);
    } else if (action.matches("start|die|destroy|health_status.*")) {
      TaskId task = StandaloneLabels.task(actor.getAttributes());
      StandaloneContainer guest = task == null ? null : guests.get(task);
      if (guest != null) {
        guest.onEngineEvent(action);
      }
      guests.values().stream()
          .filter(each -> each.wasAddedTo(id))
          .forEach(each -> each.onEngineEvent(action));
    }
  }

  public void onNetworkEvent(Event event) {
    KernelNetworking kernel = server.kernel();
    Map<String, String> told = event.getActor() == null ? null : event.getActor().getAttributes();
    String container = told == null ? null : told.get("container");
    if ("disconnect".equals(event.getAction())) {
      // Podman names the container as the actor, and Docker names the network.
      String actor = event.getActor() == null ? null : event.getActor().getId();
      Optional.ofNullable(container == null ? actor : container)
          .map(byId::get)
          .filter(DockerContainer::isWanted)
          .ifPresent(DockerContainer::poll);
    } else if (container != null) {
      guests.values().stream()
          .filter(each -> each.wasAddedTo(container))
          .forEach(StandaloneContainer::expectStart);
    } else if (kernel != null) {
      server.common().work().execute(kernel::networksChanged);
    }
  }

  /** Inspects all containers, because the events during an outage of the engine are lost. */
  public void pollAll() {
    byId.values().forEach(DockerContainer::poll);
    guests.values().forEach(StandaloneContainer::poll);
  }

  /** Rejects all further containers, and returns whether this was the first call. */
  public boolean shut() {
    return containers.shut();
  }

  /** Records that the containers are left to the node's next process. */
  public void detach() {
    detached = true;
    containers.all().forEach(DockerContainer::releaseStartLock);
  }

  public boolean isOpen() {
    return !closed && !detached;
  }

  public boolean isDetached() {
    return detached;
  }

  /** Returns the tasks of all containers, including standalone ones until the runtime is closed. */
  public Set<TaskId> allTasks() {
    Set<TaskId> all = new HashSet<>(containers.tasks());
    if (!closed) {
      all.addAll(guests.keySet());
    }
    return all;
  }

  /**
   * Removes all containers, and waits up to 30 seconds until they are gone.
   *
   * @param keepEnded whether the containers of tasks whose end the leader has stored stay on the
   *     engine. Their secrets and networks are released anyway
   */
  public void removeAll(boolean keepEnded) {
    keepsEnded = keepEnded;
    closed = true;
    containers.removeAll(server.common().loop(), CLOSE_LIMIT);
  }

  /**
   * Checks whether a container may still have a process. The engine must be on this machine, whose
   * kernel knows the answer even if the engine has failed.
   */
  public boolean mayRunAny() {
    return containers.all().stream().anyMatch(DockerContainer::mayRun);
  }

  boolean keepsEnded() {
    return keepsEnded;
  }
}
