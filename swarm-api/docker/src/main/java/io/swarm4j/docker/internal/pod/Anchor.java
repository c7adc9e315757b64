package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Volume;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first container of an {@link EngineSession}, which shows other swarms that the session is
 * alive. The anchor runs while this JVM is connected to it, and for a grace period afterwards.
 *
 * <p>In a swarm without faults, the anchor also <em>observes</em> the other containers. It then
 * shares the process namespace of the engine's host, where {@code /proc} lists the sockets of each
 * container, and has no capabilities.
 *
 * <p>This class restores a broken connection in the background. If the container has stopped or has
 * been removed, it reports that loss and starts the anchor again. This class is thread-safe.
 */
final class Anchor {
  /** How long an anchor keeps running without a connection to its owner. */
  static final Duration GRACE = Duration.ofMinutes(5);

  /** The exit code of an anchor whose grace period has ended. */
  static final int EXPIRED = 75;

  private static final Logger LOG = LoggerFactory.getLogger(Anchor.class);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  private final ContainerTools tools;
  private final Supplier<CreateContainerCmd> commands;
  private final Duration grace;
  private final Consumer<String> losses;

  /** Completes with whether the anchor observes the other containers. */
  private final CompletableFuture<Boolean> started;

  private volatile String id;
  private volatile @Nullable HelperContainer contact;
  private volatile boolean sharesProcesses;
  private boolean hasReportedLoss;
  private boolean closed;

  /**
   * Creates the container, and starts it in the background.
   *
   * @param commands returns the command that creates a helper with the labels of an anchor
   * @param observes whether the anchor tries to observe the other containers
   * @param losses receives a message if the container has stopped or has been removed
   */
  Anchor(
      ContainerTools tools,
      Supplier<CreateContainerCmd> commands,
      Duration grace,
      boolean observes,
      Consumer<String> losses) {
    this.tools = tools;
    this.commands = commands;
    this.grace = grace;
    this.losses = losses;
    this.sharesProcesses = observes;
    try {
      this.id = create();
    } catch (DockerException refused) {
      stopSharingProcesses(refused);
      this.id = create();
    }
    this.started = tools.work().call(this::start);
  }

  private String create() {
    CreateContainerCmd command =
        commands
            .get()
            .withEntrypoint(
                HelperContainer.commandLine("anchor", EngineSession.FILES, "" + grace.toSeconds()))
            .withVolumes(new Volume(EngineSession.FILES));
    if (sharesProcesses) {
      Objects.requireNonNull(command.getHostConfig())
          .withPidMode("host")
          .withCapDrop(Capability.ALL)
          .withSecurityOpts(List.of("no-new-privileges"));
    }
    return tools.engine().create(command, Map.of());
  }

  /** Starts the container for the first time, and returns whether it observes the others. */
  private boolean start() throws IOException {
    HelperContainer running;
    try {
      running = HelperContainer.start(tools, id);
    } catch (DockerException refused) {
      stopSharingProcesses(refused);
      String former = id;
      id = create();
      tools.onEngine().remove(former);
      return start();
    }
    follow(running);
    return sharesProcesses && seesProcessesOfHost(running);
  }

  /** Checks the effect of the setting, which an engine with sandboxes may ignore. */
  private boolean seesProcessesOfHost(HelperContainer running) {
    try {
      Long onHost = tools.onEngine().inspect(id).getState().getPidLong();
      return running.ask("pid").equals(String.valueOf(onHost));
    } catch (IOException | RuntimeException unknown) {
      LOG.debug("the process namespace of the anchor {} is unknown", id, unknown);
      return false;
    }
  }

  /**
   * Handles a refusal of the anchor. Engines word their refusal of the host's process namespace in
   * many ways, so any refusal leads to one more attempt without that namespace.
   */
  private void stopSharingProcesses(DockerException refused) {
    if (!sharesProcesses) {
      throw refused;
    }
    LOG.debug("the engine has refused an anchor in the process namespace of its host", refused);
    sharesProcesses = false;
  }

  /** Waits until the anchor has started, and checks whether it observes the other containers. */
  boolean observes() {
    return started.exceptionally(_ -> false).join();
  }

  String id() {
    return id;
  }

  void awaitStart() throws InterruptedException, ExecutionException {
    started.get();
  }

  /** Returns the latest connection, which may have ended, or null before the anchor has started. */
  @Nullable HelperContainer contact() {
    return contact;
  }

  private synchronized void follow(HelperContainer connected) {
    contact = connected;
    hasReportedLoss = false;
    Callbacks.thenAccept(connected.ended(), _ -> reconnectAfter(Duration.ZERO));
  }

  private synchronized void reconnectAfter(Duration pause) {
    if (!closed) {
      tools.loop().schedule(pause, () -> tools.work().execute(this::reconnect));
    }
  }

  private synchronized void reconnect() {
    try {
      if (!closed) {
        follow(connect());
      }
    } catch (IOException | RuntimeException failure) {
      LOG.debug("the anchor {} could not be reached", id, failure);
      reconnectAfter(RETRY_INTERVAL);
    }
  }

  private HelperContainer connect() throws IOException {
    try {
      if (EngineContainers.runs(tools.onEngine().inspect(id))) {
        return HelperContainer.join(tools, id, "contact", EngineSession.FILES);
      }
      report("the container engine has restarted, or the swarm's anchor container was stopped");
    } catch (RuntimeException failure) {
      if (!EngineFailures.isNotFound(failure)) {
        throw failure;
      }
      report("the swarm's anchor container was removed from the container engine");
      id = create();
    }
    return HelperContainer.start(tools, id);
  }

  private void report(String loss) {
    if (!hasReportedLoss) {
      hasReportedLoss = true;
      losses.accept(loss);
    }
  }

  /** Waits for a start or reconnection in progress, and prevents further ones. */
  void stopReconnecting() {
    started.exceptionally(_ -> false).join();
    synchronized (this) {
      closed = true;
    }
  }

  void disconnect() {
    HelperContainer connected = contact;
    if (connected != null) {
      connected.disconnect();
    }
  }
}
