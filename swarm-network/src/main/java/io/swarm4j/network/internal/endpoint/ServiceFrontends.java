package io.swarm4j.network.internal.endpoint;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.TrafficShares;
import io.swarm4j.network.internal.endpoint.ServiceFrontend.Backend;
import io.swarm4j.network.internal.endpoint.ServiceFrontend.Kind;
import io.swarm4j.network.internal.ports.PortKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes all frontends of one service from the service and its tasks. */
final class ServiceFrontends {
  private final Service service;
  private final @Nullable NetworkId ingress;

  /** The version of the spec for which the service's published ports were allocated. */
  private final long allocatedFor;

  private final List<Task> serving;

  /** The tasks behind the published ports. */
  private final List<Task> published;

  /**
   * The nodes with a task that has started but is not running yet. They open its host ports, unless
   * the task has no network of the swarm, in which case its engine does.
   */
  private final List<NodeId> starting;

  private final List<ServiceFrontend> found = new ArrayList<>();

  private ServiceFrontends(Service service, Collection<Task> tasks, @Nullable NetworkId ingress) {
    this.service = service;
    this.ingress = ingress;
    this.allocatedFor = service.stable().specVersion();
    this.serving =
        tasks.stream().filter(task -> serves(task) && !service.withholdsTraffic(task)).toList();
    this.published =
        serving.isEmpty() && ignoresHealth(service)
            ? tasks.stream()
                .filter(task -> awaitsHealth(task) && !service.withholdsTraffic(task))
                .toList()
            : serving;
    this.starting =
        tasks.stream()
            .filter(task -> hasStarted(task) && !task.attachments().isEmpty())
            .map(Task::nodeId)
            .toList();
  }

  static List<ServiceFrontend> of(
      Service service, Collection<Task> tasks, @Nullable NetworkId ingress) {
    ServiceFrontends frontends = new ServiceFrontends(service, tasks, ingress);
    for (PortSpec port : service.endpoint().ports()) {
      if (port.published() != 0) {
        frontends.addPublished(port);
      }
    }
    service.endpoint().virtualIps().forEach(frontends::addVirtual);
    return List.copyOf(frontends.found);
  }

  /**
   * Returns whether a task may receive connections, which requires that it is ready, has a node,
   * and is not meant to stop.
   */
  static boolean serves(Task task) {
    return task.status().isReady() && task.isDesiredAlive() && task.nodeId() != null;
  }

  /**
   * Checks whether the published ports of a service lead to unhealthy tasks if it has no others.
   * Under Compose, a published port works whatever the health check says.
   */
  private static boolean ignoresHealth(Service service) {
    return ComposeProject.includes(service.spec())
        && service.spec().task().container().probes() == null;
  }

  /** Returns whether a task has a container, but does not count as running yet. */
  static boolean hasStarted(Task task) {
    return task.state() == TaskState.STARTING
        && task.status().container() != null
        && task.isDesiredAlive()
        && task.nodeId() != null;
  }

  /** Returns whether a task of the user-space data plane has started, but is not healthy yet. */
  private static boolean awaitsHealth(Task task) {
    return hasStarted(task)
        && !task.attachments().isEmpty()
        && task.attachments().getFirst().address().toInetAddress().isLoopbackAddress();
  }

  private void addPublished(PortSpec port) {
    List<Backend> backends = new ArrayList<>();
    for (Task task : published) {
      int target = target(task, port);
      Ip address = publishedAddress(task);
      if (target != 0 && address != null) {
        backends.add(backend(task, address, target));
      }
    }
    if (port.publishMode() == PublishMode.INGRESS) {
      found.add(frontend(Kind.PUBLISHED, null, port, backends));
    } else {
      Map<NodeId, List<Backend>> onNodes = new LinkedHashMap<>();
      backends.forEach(one -> onNodes.computeIfAbsent(one.node(), _ -> new ArrayList<>()).add(one));
      starting.forEach(node -> onNodes.putIfAbsent(node, List.of()));
      onNodes.forEach((node, there) -> found.add(frontend(Kind.HOST, node, port, there)));
    }
  }

  private ServiceFrontend frontend(
      Kind kind, @Nullable NodeId node, PortSpec port, List<Backend> backends) {
    return new ServiceFrontend(
        kind,
        service.id(),
        null,
        null,
        node,
        port.protocol(),
        port.published(),
        port.bind(),
        weighted(backends));
  }

  /**
   * Returns the backends with load-balancing weights that split the traffic between the canary
   * tasks and the other tasks. Backends that get no traffic are omitted. If no backend is a canary
   * task, returns the backends unchanged.
   */
  private List<Backend> weighted(List<Backend> backends) {
    if (service.canarySlots().isEmpty()) {
      return backends;
    }
    Set<TaskId> ids = backends.stream().map(Backend::task).collect(Collectors.toSet());
    List<Task> tasks = serving.stream().filter(task -> ids.contains(task.id())).toList();
    if (tasks.stream().noneMatch(service::isCanary)) {
      return backends;
    }
    Map<TaskId, Integer> weights = TrafficShares.weights(service, tasks);
    List<Backend> weighted = new ArrayList<>();
    for (Backend one : backends) {
      Integer weight = weights.get(one.task());
      if (weight != null) {
        weighted.add(new Backend(one.task(), one.address(), one.port(), one.node(), weight));
      }
    }
    return weighted;
  }

  /**
   * Returns the task's port to which a published port forwards, or 0 if the task's spec does not
   * have that published port. During an update, the port is looked up in the spec version that the
   * task runs, which may be older than the service's spec.
   */
  private int target(Task task, PortSpec port) {
    if (task.specVersion() == allocatedFor) {
      return port.target();
    }
    ServiceSpec own = service.specAt(task.specVersion());
    int byKind = 0;
    for (PortSpec other : own == null ? List.<PortSpec>of() : own.endpoint().ports()) {
      if (other.protocol() == port.protocol() && other.publishMode() == port.publishMode()) {
        if (other.published() == port.published()) {
          return other.target();
        }
        if (other.name().equals(port.name()) && other.target() == port.target()) {
          // Remembers a port with the same name and target port, in case no port has the same
          // published number. That number may have changed between the spec versions, or have been
          // assigned dynamically.
          byKind = other.target();
        }
      }
    }
    return byKind;
  }

  private @Nullable Ip publishedAddress(Task task) {
    Ip onIngress = ingress == null ? null : address(task, ingress, null);
    return onIngress != null || task.attachments().isEmpty()
        ? onIngress
        : backendAddress(task, task.attachments().getFirst());
  }

  private void addVirtual(VirtualIp vip) {
    Map<PortKey, List<Backend>> byPort = new TreeMap<>();
    List<Backend> all = new ArrayList<>();
    for (Task task : serving) {
      Ip address = address(task, vip.network(), vip.address());
      if (address != null) {
        all.add(backend(task, address, 0));
        for (PortKey port : exposed(service, task)) {
          byPort
              .computeIfAbsent(port, _ -> new ArrayList<>())
              .add(backend(task, address, port.port()));
        }
      }
    }
    found.add(frontend(Kind.ADDRESS, vip, new PortKey(Protocol.TCP, 0), all));
    byPort.forEach((port, backends) -> found.add(frontend(Kind.VIRTUAL, vip, port, backends)));
  }

  private ServiceFrontend frontend(Kind kind, VirtualIp vip, PortKey port, List<Backend> backends) {
    return new ServiceFrontend(
        kind,
        service.id(),
        vip.network(),
        vip.address(),
        null,
        port.protocol(),
        port.port(),
        List.of(),
        weighted(backends));
  }

  /**
   * Returns the ports on which a task is known to listen: the ports that its container or spec
   * exposes, and the targets of its published ports.
   */
  static Set<PortKey> exposed(Service service, Task task) {
    Set<PortKey> ports = new TreeSet<>();
    ContainerStatus container = task.status().container();
    if (container != null) {
      container.exposedPorts().forEach(port -> ports.add(new PortKey(Protocol.TCP, port)));
    }
    ServiceSpec spec = service.specAt(task.specVersion());
    if (spec != null) {
      spec.task()
          .container()
          .exposedPorts()
          .forEach(port -> ports.add(new PortKey(Protocol.TCP, port)));
      spec.endpoint()
          .ports()
          .forEach(port -> ports.add(new PortKey(port.protocol(), port.target())));
    }
    return ports;
  }

  /**
   * Returns the address at which a task is reached on a network, or null if the task is not
   * attached to it. If {@code like} is not null, only attachments of the same address family count.
   */
  private static @Nullable Ip address(Task task, NetworkId network, @Nullable Ip like) {
    for (Attachment attachment : task.attachments()) {
      if (attachment.network().equals(network)
          && (like == null || like.isV4() == attachment.address().isV4())) {
        return backendAddress(task, attachment);
      }
    }
    return null;
  }

  /**
   * Returns the address to which a load balancer connects in order to reach a task on the network
   * of {@code attachment}. With the user-space data plane, the task's first address is used for
   * every network. All addresses of a task are equivalent there, and the task's own server listens
   * on the first one.
   */
  private static Ip backendAddress(Task task, Attachment attachment) {
    Attachment first = task.attachments().getFirst();
    boolean userSpace =
        first.address().toInetAddress().isLoopbackAddress()
            && attachment.address().toInetAddress().isLoopbackAddress();
    return task.reachedAt(userSpace ? first : attachment);
  }

  private static Backend backend(Task task, Ip address, int port) {
    NodeId node = task.nodeId();
    if (node == null) {
      throw new AssertionError("task " + task.id() + " serves traffic but has no node");
    }
    return new Backend(task.id(), address, port, node, 0);
  }
}
