package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.RestartPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.FormerTexts;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to what other clients of the engine do to the container of one task. It reports a pause,
 * undoes a rename and the restart policy of a guarded task, and kills the container if it is
 * started after its task has ended. A restart or the loss of a network is a <em>defect</em>, for
 * which the agent replaces the task.
 *
 * <p>The guard compares each inspection with the container's {@link ContainerNote} instead of
 * interpreting events, so it also notices what happened while the node had no process or no
 * connection. This class is thread-safe.
 */
final class ContainerGuard {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerGuard.class);

  private final TaskId task;
  private final ServerTools server;
  private final ContainerLifecycle lifecycle;
  private final BooleanSupplier hasLeaseGuard;
  private final CompletableFuture<String> defect = new CompletableFuture<>();
  private final AtomicBoolean startedAgain = new AtomicBoolean();
  private @Nullable ContainerNote note;
  private boolean paused;
  private Consumer<Boolean> pauses = _ -> {};

  ContainerGuard(
      TaskId task,
      ServerTools server,
      ContainerLifecycle lifecycle,
      BooleanSupplier hasLeaseGuard) {
    this.hasLeaseGuard = hasLeaseGuard;
    this.task = task;
    this.server = server;
    this.lifecycle = lifecycle;
  }

  CompletableFuture<String> defect() {
    return defect;
  }

  boolean wasStartedAgain() {
    return startedAgain.get();
  }

  synchronized void onPause(Consumer<Boolean> listener) {
    pauses = listener;
    listener.accept(paused);
  }

  /** Begins to guard a container that this process has started. */
  synchronized void started(InspectContainerResponse found) {
    save(ContainerNote.of(found));
  }

  /** Begins to guard a container from a previous run of the node. */
  synchronized void adopted(InspectContainerResponse found) {
    Optional<ContainerNote> stored = server.files().note(task, found.getId(), labels(found));
    if (!EngineContainers.runs(found)) {
      ContainerNote current = ContainerNote.of(found);
      note = stored.filter(ContainerNote::stopping).isPresent() ? current.beforeSignal() : current;
      return;
    }
    // Without a note, as with a remote engine, a pause counts as the node's, so that it cannot
    // last.
    save(
        stored
            .orElseGet(() -> ContainerNote.of(found))
            .withPaused(
                Boolean.TRUE.equals(found.getState().getPaused())
                    && stored.map(ContainerNote::paused).orElse(true)));
    if (server.owned().hasDeadSocket(found)) {
      defect.complete("the container mounts the API socket of the node's previous process");
    }
  }

  private static Map<String, String> labels(InspectContainerResponse found) {
    return Objects.requireNonNullElse(found.getConfig().getLabels(), Map.of());
  }

  private void save(ContainerNote changed) {
    note = changed;
    // The lock keeps the task from ending, which deletes its files, while the note is written.
    synchronized (lifecycle) {
      if (!lifecycle.hasEnded()) {
        server.files().save(task, changed);
      }
    }
  }

  /** Checks whether any process of the node has sent the stop signal. */
  synchronized boolean wasSignalled() {
    return note != null && note.signalled();
  }

  /** Checks whether any process of the node has begun to stop the container. */
  synchronized boolean isStopping() {
    return note != null && note.stopping();
  }

  /**
   * Notes a stop before its signal, so that the node's next process knows why the container exits.
   */
  synchronized void stopping() {
    if (note != null && !note.stopping()) {
      save(note.beforeSignal());
    }
  }

  /** Writes the note of a stopped container again, after the task's files have been deleted. */
  synchronized void keepStop() {
    if (note != null && note.stopping()) {
      server.files().save(task, note);
    }
  }

  /** Checks whether any process of the node may have paused the container. */
  synchronized boolean isPausedByNode() {
    return note != null && note.paused();
  }

  synchronized void pausedByNode(boolean now) {
    if (note != null) {
      save(note.withPaused(now));
    }
  }

  synchronized void signalled() {
    if (note != null) {
      save(note.afterSignal());
    }
  }

  /** Compares an inspection with the state at the start, and begins the necessary repairs. */
  synchronized void check(InspectContainerResponse found) {
    if (paused != Boolean.TRUE.equals(found.getState().getPaused())) {
      paused = !paused;
      pauses.accept(paused);
    }
    if (note == null) {
      return;
    }
    String id = found.getId();
    DockerClient calls = server.common().engine().calls();
    String name = ContainerLabels.name(labels(found));
    if (name.endsWith("." + task) && !name.equals(ContainerNames.shown(found.getName()))) {
      repair(
          found,
          "was renamed, and gets its name back",
          () -> calls.renameContainerCmd(id).withName(name).exec());
    }

    RestartPolicy policy = found.getHostConfig().getRestartPolicy();
    if (hasLeaseGuard.getAsBoolean()
        && policy != null
        && !Objects.requireNonNullElse(policy.getName(), "").matches("|no")) {
      // The engine would start the container again after its guard has killed it.
      repair(
          found,
          "is fenced, and loses the restart policy that it was given at the engine",
          () -> removeRestartPolicy(id));
    }
    if (!EngineContainers.runs(found)) {
      return;
    }
    if (!note.isRestarted(found)) {
      note.lostNetwork(found)
          .ifPresent(network ->
              defect.complete(
                  "the container was disconnected from network " + network + " at the engine"));
    } else if (lifecycle.hasEnded()) {
      // It gets no grace period, because its successor may already use the same volumes.
      repair(
          found,
          "was started after its task had ended, and is killed",
          () -> server.common().onEngine().kill(id, "SIGKILL"));
      startedAgain.compareAndSet(false, !defect.isDone());
      defect.complete(FormerTexts.STARTED_AGAIN);
    } else {
      defect.complete("the container was restarted at the engine");
    }
  }

  /**
   * Makes a call to the engine. A refusal is not retried, because it usually means that the
   * container has changed again.
   */
  private void repair(InspectContainerResponse found, String description, Runnable call) {
    String name = ContainerNames.shown(found.getName());
    LOG.warn("container={} {}", name, description);
    server
        .signals()
        .getRetryingServerErrors(
            "the repair of container " + name,
            () -> {
              try {
                call.run();
              } catch (DockerException refused) {
                LOG.info(
                    "container={} could not be repaired: {}", name, EngineFailures.text(refused));
              }
              return true;
            },
            () -> true);
  }

  private void removeRestartPolicy(String id) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.putObject("RestartPolicy").put("Name", "no");
    EngineConnection.Answer answer =
        server.common().engine().post("/containers/" + id + "/update", body);
    if (answer.status() / 100 != 2) {
      throw new DockerException(answer.json().path("message").asText(), answer.status());
    }
  }
}
