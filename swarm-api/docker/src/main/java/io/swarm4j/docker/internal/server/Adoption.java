package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Container;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the containers that a previous run of the node left on the container engine. Containers
 * that are running, paused or have exited are adopted, and the node's other containers are removed.
 *
 * <p>If the engine fails partway through, {@link #scanContainers} can be called again and continues
 * with the remaining containers. Only one thread may use an instance at a time.
 */
public final class Adoption {
  private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);
  private static final List<String> WORTH_KEEPING = List.of("running", "paused", "exited");

  private final ManagedContainers managed;
  private final ServerTools server;
  private final ContainerTools tools;
  private final Map<String, DockerContainer> adopted = new LinkedHashMap<>();
  private final Map<TaskId, StandaloneContainer> guests = new LinkedHashMap<>();
  private final Map<String, CompletionStage<Void>> removals = new LinkedHashMap<>();

  public Adoption(ManagedContainers managed) {
    this.managed = managed;
    this.server = managed.server();
    this.tools = server.common();
  }

  /**
   * Takes over or removes the containers that this node left on the engine before it restarted.
   * Containers that this process already manages or is removing are skipped. This method blocks,
   * but does not wait for the removals to finish.
   */
  public Adoption scanContainers() {
    try {
      ForgottenContainers.kill(tools, server.owned()::isOwn);
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("the Docker runtime is closing", closing);
    }
    server.unnamed().recordImages();
    RoutesToContainers routes = server.networks().routes();
    if (routes != null && adopted.isEmpty()) {
      routes.removeFormerHelpers();
    }
    Set<TaskId> kept = new HashSet<>(managed.tasks());
    for (Container found : server.owned().all()) {
      TaskId task = server.owned().task(found).orElse(null);
      if (task != null && found.getMounts() != null) {
        server.files().found(task, found.getLabels(), sources(found));
      }
      if (task == null) {
        Optional.ofNullable(StandaloneLabels.task(found.getLabels()))
            .ifPresent(each -> adoptStandaloneContainer(each, null));
      } else if (kept.contains(task)
          || managed.knows(found.getId())
          || removals.containsKey(found.getId())) {
        LOG.trace(
            "container={} is skipped because this process already manages it or is removing it",
            found.getId());
      } else if (adopt(task, found.getId())) {
        kept.add(task);
      } else {
        String name = ContainerNames.shown(found.getNames()[0]);
        removals.put(found.getId(), server.removals().remove(found.getId(), task, name).tried());
      }
    }
    if (server.kernel() != null) {
      new StandaloneEndpoints(tools.engine())
          .added(found -> server.owned().task(found).isPresent())
          .forEach(this::adoptStandaloneContainer);
    }
    return this;
  }

  private static List<String> sources(Container found) {
    return found.getMounts().stream().map(each -> String.valueOf(each.getSource())).toList();
  }

  /**
   * Deletes the files and networks that belong to no known task. This must run after the container
   * removals, because the engine cannot remove a network that still has a container.
   */
  private boolean cleanUp() {
    server.cleanup().keepOnly(managed.tasks(), server.owned().claim().hasNamesake());
    return true;
  }

  private void adoptStandaloneContainer(TaskId task, @Nullable String addedTo) {
    guests.computeIfAbsent(task, _ -> managed.guest(task, addedTo)).poll();
  }

  /**
   * Returns a stage that completes with the existing containers that the runtime has adopted from
   * the engine. The node's other containers are removed. The stage waits for the first attempt of
   * each removal, whether or not it succeeds.
   */
  public CompletionStage<List<io.swarm4j.agent.Container>> result() {
    CompletableFuture<?>[] all =
        removals.values().stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(all)
        .thenCompose(_ -> tools.work().call(this::cleanUp))
        .thenApply(_ ->
            Stream.<io.swarm4j.agent.Container>concat(
                    adopted.values().stream(), guests.values().stream())
                .toList());
  }

  private boolean adopt(TaskId task, String id) {
    try {
      InspectContainerResponse found = tools.onEngine().inspect(id);
      String status = Objects.requireNonNullElse(found.getState().getStatus(), "");
      if (!WORTH_KEEPING.contains(status)) {
        return false;
      }
      RoutesToContainers routes = server.networks().routes();
      if (routes != null) {
        routes.adopted(task, found);
      }
      DockerContainer container = managed.adopt(task, found);
      adopted.put(id, container);
      server.networks().adopted(task, found);
      container.poll();
      LOG.info(
          "container={} from a previous run of this node was adopted in state {}",
          found.getName(),
          status);
      return true;
    } catch (RuntimeException failure) {
      if (EngineFailures.isNotFound(failure)) {
        return false;
      }
      throw failure;
    }
  }
}
