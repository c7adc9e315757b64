package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.Runtime.Finding;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the running containers of an engine with those that the node manages. A <em>stray</em>
 * container runs a task of this swarm that no node manages. It is reported and waited for, but
 * never stopped, because its labels do not prove where it has come from.
 *
 * <p>The methods block.
 */
public final class EngineAudit {
  private final ManagedContainers managed;
  private final ServerTools server;

  public EngineAudit(ManagedContainers managed) {
    this.managed = managed;
    this.server = managed.server();
  }

  /** Returns the stray containers, the volumes with a foreign writer, and the damaged tasks. */
  public List<Finding> findings(View view) {
    // Both snapshots count, because containers come and go while the engine lists them.
    Map<String, DockerContainer> known = managed.byId();
    List<ListedContainer> running = ListedContainer.running(server.common());
    known.putAll(managed.byId());
    List<Finding> findings = new ArrayList<>();
    Map<String, Set<String>> writers = new TreeMap<>();
    Set<String> ofTasks = new HashSet<>();
    Set<String> unmanaged = new HashSet<>();
    for (ListedContainer found : running) {
      String name = found.name();
      DockerContainer own = known.get(found.id());
      if (own != null) {
        ofTasks.add(name);
        damage(own, view).ifPresent(findings::add);
      } else if (!found.runsTask(server.common())) {
        unmanaged.add(name);
      } else if (server.isOfThisHost(found, service -> view.service(service) != null)
          || isOfLostNode(found, view)) {
        ofTasks.add(name);
        unmanaged.add(name);
        findings.add(
            new Finding(
                "container " + name,
                "it runs a task of this swarm, but no node manages it",
                "stop it with docker stop at the engine's own socket"));
      }
      found
          .writtenVolumes()
          .forEach(volume -> writers.computeIfAbsent(volume, _ -> new TreeSet<>()).add(name));
    }
    WriterGate gate = managed.gate();
    for (VolumeWriter writer : gate.runningWriters().toList()) {
      gate.conflicts(writer, running).stream()
          .filter(conflict -> !gate.isManaged(writer, conflict.other()))
          .forEach(conflict -> unmanaged.add(conflict.other().name()));
      if (writer.sharing().declared()) {
        VolumeWriter.namedVolumes(writer.task()).map(Mount::source).forEach(writers::remove);
      }
    }
    // Managed tasks share a volume only if their specs say so, which is no problem.
    writers.forEach((volume, names) -> {
      List<String> foreign = names.stream().filter(unmanaged::contains).toList();
      if (names.size() > 1 && !foreign.isEmpty() && names.stream().anyMatch(ofTasks::contains)) {
        findings.add(
            new Finding(
                "volume " + volume,
                "it has several writers, " + String.join(" and ", names),
                "stop " + String.join(" and ", foreign) + ", or mount the volume read-only there"));
      }
    });
    return findings;
  }

  /**
   * Checks whether the node of a container is down or has left this swarm. Only a manager knows
   * that.
   */
  private boolean isOfLostNode(ListedContainer found, View view) {
    Node self = Optional.ofNullable(server.owned().node()).map(view::node).orElse(null);
    if (self == null || self.role() != Node.NodeRole.MANAGER) {
      return false;
    }
    return ContainerLabels.node(found.labels())
        .map(view::node)
        .map(node -> node.status().state() == Node.NodeState.DOWN)
        .orElseGet(() -> ContainerLabels.service(found.labels()).map(view::service).isPresent());
  }

  private Optional<Finding> damage(DockerContainer container, View view) {
    if (container.isInTransfer()) {
      return Optional.empty();
    }
    InspectContainerResponse found;
    try {
      found = server.common().onEngine().inspect(container.containerId());
    } catch (NotFoundException removed) {
      return Optional.empty();
    }
    String subject = "container " + ContainerNames.shown(found.getName());
    if (container.defect().isDone()) {
      return Optional.of(
          new Finding(subject, container.defect().join(), "the node replaces the task"));
    } else if (Boolean.TRUE.equals(found.getState().getPaused())) {
      return Optional.of(
          new Finding(
              subject, "it is paused", "it gets no new connections until you run docker unpause"));
    }
    Task task = view.task(container.task());
    if (server.kernel() == null
        || task == null
        || task.state() != TaskState.RUNNING
        || !task.isDesiredAlive()) {
      return Optional.empty();
    }
    return missingAddress(task, found)
        .map(address ->
            new Finding(
                subject,
                "it lacks its network address " + address,
                "replace the task with docker service update --force"));
  }

  /**
   * Returns an IPv4 address of a task that is not configured in the network namespace of its
   * container.
   */
  private static Optional<Ip> missingAddress(Task task, InspectContainerResponse found) {
    try {
      String routes =
          Files.readString(Path.of("/proc/" + found.getState().getPidLong() + "/net/fib_trie"));
      return task.attachments().stream()
          .map(Attachment::address)
          .filter(address -> address.isV4() && !routes.contains("-- " + address + "\n"))
          .findFirst();
    } catch (IOException exited) {
      return Optional.empty();
    }
  }
}
