package io.swarm4j.internal.services;

import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the ports that the containers of {@code docker()} publish, so that a wait ends only when a
 * request would get an answer. Only containers without a health check are probed. The results do
 * not reach the state of the tasks, so they affect neither updates nor traffic.
 *
 * <p>An instance belongs to one {@link OutcomeWait}, and is confined to the watch loop.
 */
final class PortWait {
  /** The age at which a container is no longer probed, because it may never open its port. */
  static final Duration LIMIT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(PortWait.class);
  private static final Duration LOG_AFTER = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final Host host;
  private final Loop loop;
  private final List<ServiceId> services;
  private final Runnable evaluate;
  private final Set<Target> open = new HashSet<>();
  private final Set<ServicePort> logged = new HashSet<>();
  private int runningProbes;
  private boolean hasRefusal;

  private record Target(TaskId task, int port) {}

  private record ServicePort(ServiceId service, int port) {}

  /**
   * Creates an instance that has not probed anything yet.
   *
   * @param evaluate is called after each round of probes, and should call {@link #probe} again
   */
  PortWait(Host host, List<ServiceId> services, Runnable evaluate) {
    this.host = host;
    this.loop = host.watches().loop();
    this.services = services;
    this.evaluate = evaluate;
  }

  /**
   * Starts a round of probes for the ports that have not answered yet, unless one is running.
   *
   * @return whether the wait must continue
   */
  boolean probe(View view) {
    if (runningProbes > 0) {
      return true;
    }
    hasRefusal = false;
    for (ServiceId id : services) {
      Service service = view.service(id);
      if (service != null) {
        for (int port : targetPorts(service)) {
          view.tasksOf(id).forEach(task -> probe(view, task, port));
        }
      }
    }
    return runningProbes > 0;
  }

  private static Set<Integer> targetPorts(Service service) {
    ContainerSpec container = service.spec().task().container();
    Set<Integer> ports = new LinkedHashSet<>();
    if (container.health() == null && container.probes() == null) {
      for (PortSpec port : service.spec().endpoint().ports()) {
        if (port.protocol() == PortSpec.Protocol.TCP) {
          ports.add(port.target());
        }
      }
    }
    return ports;
  }

  private void probe(View view, Task task, int port) {
    TaskStatus.ContainerStatus container = task.status().container();
    Target target = new Target(task.id(), port);
    if (container == null
        || !task.isDesiredAlive()
        || task.state() != TaskState.RUNNING
        || task.status().health() != null // The image has a health check.
        || open.contains(target)
        || hasRunFor(task, LIMIT)) {
      return;
    }
    for (ContainerRuntimes runtimes : host.options().containers()) {
      Optional<CompletionStage<Boolean>> probe = runtimes.probePort(container.id(), port);
      if (probe.isPresent()) {
        runningProbes++;
        probe
            .get()
            .whenComplete((accepts, _) ->
                loop.execute(() -> probed(view, task, port, Boolean.TRUE.equals(accepts))));
        return;
      }
    }
  }

  private boolean hasRunFor(Task task, Duration time) {
    return !task.status().at().plus(time).isAfter(host.now());
  }

  private void probed(View view, Task task, int port, boolean accepts) {
    if (accepts) {
      open.add(new Target(task.id(), port));
    } else {
      hasRefusal = true;
      if (hasRunFor(task, LOG_AFTER) && logged.add(new ServicePort(task.serviceId(), port))) {
        log(view, task, port);
      }
    }
    if (runningProbes > 1) {
      runningProbes--;
      return;
    }
    // The round lasts until the delay is over, so that changes of the state cannot hasten the next.
    loop.schedule(
        hasRefusal ? RETRY_DELAY : Duration.ZERO,
        () -> {
          runningProbes = 0;
          evaluate.run();
        });
  }

  private static void log(View view, Task task, int port) {
    TaskStatus.ContainerStatus container = task.status().container();
    List<Integer> exposed = container == null ? List.of() : container.exposedPorts();
    LOG.info(
        "task={} does not listen on its target port {} yet{}; if that lasts, correct the target port, or let the program listen on all addresses. The wait ignores the port once the container has run for {} s",
        view.nameOf(task),
        port,
        exposed.isEmpty() || exposed.contains(port) ? "" : ", and its image exposes " + exposed,
        LIMIT.toSeconds());
  }
}
