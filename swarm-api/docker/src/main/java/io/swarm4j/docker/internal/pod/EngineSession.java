package io.swarm4j.docker.internal.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.docker.internal.container.SessionLock;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the containers, networks and volumes that one swarm has on a shared engine. They have the
 * session's id in a label, and networks and volumes also in their names, so sessions do not meet.
 *
 * <p>The first container of a session is its {@link Anchor}, which outlives the JVM's connection by
 * a grace period. A new session removes the objects of the sessions that have ended. If the owner
 * of a session is on this machine, its {@link SessionLock} decides that. Otherwise the anchor does,
 * which works for the leftovers of any machine, and needs no access to the engine from a container.
 *
 * <p>This class is thread-safe, and its methods block.
 */
final class EngineSession implements AutoCloseable {
  static final String LABEL = ContainerLabels.TEST_SESSION;

  /** The folder of the anchor whose files can be mounted into other containers. */
  static final String FILES = "/files";

  private static final Logger LOG = LoggerFactory.getLogger(EngineSession.class);
  private static final String ANCHOR = "io.swarm4j.session.anchor";

  private final ContainerTools tools;
  private final EngineConnection engine;
  private final String id;
  private final String helperImage;
  private final Duration grace;
  private final PodLosses losses;
  private final SessionLock lock;
  private final Anchor anchor;
  private final AtomicInteger helpers = new AtomicInteger();
  private final Map<String, SessionNetwork> networks = new ConcurrentHashMap<>();

  /**
   * Creates the anchor, starts it in the background, and removes the leftovers of dead sessions.
   * They stay if the engine fails to list its objects.
   *
   * @param grace how long a session counts as alive without a connection to its owner
   * @param observes whether the anchor tries to observe the containers, so that they need no
   *     helpers
   */
  EngineSession(
      ContainerTools tools,
      String id,
      String helperImage,
      Duration grace,
      boolean observes,
      PodLosses losses) {
    this.tools = tools;
    this.engine = tools.engine();
    this.id = id;
    this.helperImage = helperImage;
    this.grace = grace;
    this.losses = losses;
    this.lock = SessionLock.acquire(id);
    this.anchor =
        Closeables.startOrUndo(
            () ->
                new Anchor(
                    tools,
                    () -> helper("anchor").withLabels(Map.of(LABEL, id, ANCHOR, "")),
                    grace,
                    observes,
                    losses::ofEngine),
            () -> lock.release(false));
    try {
      removeDeadSessions();
    } catch (RuntimeException failure) {
      LOG.warn(
          "the leftovers of ended test runs stay until the next run, because the engine has not listed its objects: {}",
          EngineFailures.text(failure));
    }
  }

  /** Waits until the anchor runs, which shows that the helper image works. */
  void awaitAnchor() throws InterruptedException, ExecutionException {
    anchor.awaitStart();
  }

  Anchor anchor() {
    return anchor;
  }

  PodLosses losses() {
    return losses;
  }

  /** Returns the path on the engine's host of the anchor's folder {@link #FILES}. */
  String filesOnHost() {
    return Objects.requireNonNull(tools.onEngine().inspect(anchor.id()).getMounts()).stream()
        .filter(mount -> FILES.equals(String.valueOf(mount.getDestination())))
        .map(InspectContainerResponse.Mount::getSource)
        .findFirst()
        .orElseThrow();
  }

  Map<String, String> labels() {
    return Map.of(LABEL, id);
  }

  /**
   * Returns the name that a network, volume or helper has on the engine. The engine answers a
   * reverse lookup with the names of the helper and its network, so they must fit into DNS labels.
   */
  String name(String inSwarm) {
    return NamedNetworks.shortened("swarm4j-" + id + "-" + inSwarm.replaceAll("[^\\w.-]", "_"));
  }

  /** Returns a name that the session has not used before. */
  String uniqueName(String purpose) {
    return name("helper" + helpers.incrementAndGet() + "-" + purpose);
  }

  /** Returns the command that creates a helper container of this session. */
  CreateContainerCmd helper(String purpose) {
    return HelperContainer.command(engine, helperImage)
        .withName(uniqueName(purpose))
        .withLabels(labels());
  }

  /**
   * Creates and starts a helper. A helper that cannot be started is removed.
   *
   * @param endpoints the helper's places by the name of the engine's network
   */
  HelperContainer start(CreateContainerCmd helper, Map<String, ContainerNetwork> endpoints)
      throws IOException {
    endpoints.keySet().stream()
        .findFirst()
        .ifPresent(Objects.requireNonNull(helper.getHostConfig())::withNetworkMode);
    String created = tools.onEngine().create(helper, endpoints);
    try {
      return HelperContainer.start(tools, created).locate();
    } catch (IOException | RuntimeException failure) {
      remove(created);
      throw failure;
    }
  }

  /** Returns the engine's network that stands for a network of the swarm. */
  SessionNetwork network(Network network) {
    NetworkSpec spec = NamedNetworks.specOf(network);
    String external = NamedNetworks.external(spec, engine);
    return external != null
        ? SessionNetwork.external(this, external)
        : network(
            network.name()
                + "-"
                + network.id().toString().substring(0, 6)
                + NamedNetworks.version(spec),
            spec);
  }

  /** Returns the engine's network for the tasks of a scope that have no network. */
  SessionNetwork defaultNetwork(String scope) {
    return network(scope + "-unattached", NetworkSpec.overlay("default"));
  }

  private SessionNetwork network(String inSwarm, NetworkSpec spec) {
    return networks.computeIfAbsent(
        name(inSwarm), name -> SessionNetwork.create(this, engine, name, spec, anchor.observes()));
  }

  /** Removes a container, and returns false if the engine refuses. */
  boolean remove(String container) {
    return attempt(() -> tools.onEngine().remove(container));
  }

  private static boolean attempt(Runnable removal) {
    try {
      removal.run();
    } catch (RuntimeException failure) {
      LOG.debug("an object could not be removed from the container engine", failure);
      return EngineFailures.isNotFound(failure);
    }
    return true;
  }

  private void removeDeadSessions() {
    // The objects are listed before the anchors, because a session creates its anchor first.
    Set<String> sessions = new TreeSet<>();
    for (String kind : List.of("/networks?", "/volumes?", "/containers/json?all=1&")) {
      engine
          .list(kind, "label", LABEL)
          .forEach(each -> sessions.add(each.path("Labels").path(LABEL).asText()));
    }
    sessions.remove(id);
    if (sessions.isEmpty()) {
      return;
    }
    List<JsonNode> anchors = engine.list("/containers/json?all=1&", "label", ANCHOR);
    long now = anchors.stream().mapToLong(each -> each.path("Created").asLong()).max().orElse(0);
    for (String other : sessions) {
      boolean ended =
          switch (SessionLock.ownerOf(other)) {
            case ALIVE -> false;
            case GONE -> true;
            case UNKNOWN ->
                anchors.stream()
                    .filter(each -> each.path("Labels").path(LABEL).asText().equals(other))
                    .allMatch(each -> hasExpired(each, now));
          };
      if (ended) {
        LOG.info("the containers that the ended test run {} has left are removed", other);
        if (removeSession(other)) {
          SessionLock.delete(other);
        }
      }
    }
  }

  /**
   * Checks whether the anchor of another session has been without its owner for the grace period.
   * An anchor that has stopped for another reason, such as a restart of the engine, may yet be
   * started again by its owner.
   *
   * @param now the engine's time, in seconds since the epoch
   */
  private boolean hasExpired(JsonNode listed, long now) {
    JsonNode state =
        engine
            .get("/containers/" + listed.path("Id").asText() + "/json", Map.of())
            .json()
            .path("State");
    if (!state.isObject()
        || state.path("Running").asBoolean()
        || state.path("Paused").asBoolean()) {
      return false;
    }
    long finished = OffsetDateTime.parse(state.path("FinishedAt").asText()).toEpochSecond();
    return state.path("ExitCode").asInt() == Anchor.EXPIRED
        || now - Math.max(finished, listed.path("Created").asLong()) > grace.toSeconds();
  }

  /** Removes all objects of a session, and returns whether that has succeeded. */
  private boolean removeSession(String session) {
    String label = LABEL + "=" + session;
    boolean complete = false;
    // Podman removes a helper only after the containers in its namespace, hence the second round.
    for (int round = 0; round < 2 && !complete; round++) {
      complete = removeAll("/containers/json?all=1&", label, "Id", this::removeContainer);
    }
    complete &=
        removeAll(
            "/networks?", label, "Name", name -> engine.calls().removeNetworkCmd(name).exec());
    return removeAll(
            "/volumes?", label, "Name", name -> engine.calls().removeVolumeCmd(name).exec())
        && complete;
  }

  /** Kills the container first, because Podman would wait for its grace period. */
  private void removeContainer(String container) {
    if (engine.isPodman()) {
      attempt(() -> tools.onEngine().kill(container, "SIGKILL"));
    }
    tools.onEngine().remove(container);
  }

  private boolean removeAll(String path, String label, String key, Consumer<String> removal) {
    List<CompletableFuture<Boolean>> removals =
        engine.list(path, "label", label).stream()
            .map(each ->
                tools.work().call(() -> attempt(() -> removal.accept(each.path(key).asText()))))
            .toList();
    return removals.stream().map(CompletableFuture::join).reduce(true, Boolean::logicalAnd);
  }

  @Override
  public void close() {
    losses.prepareToClose();
    anchor.stopReconnecting();
    networks.values().forEach(SessionNetwork::close);
    boolean complete = false;
    try {
      complete = removeSession(id);
      if (!complete) {
        LOG.warn("some containers, networks or volumes remain; the next run removes them");
      }
    } catch (DockerException unlisted) {
      LOG.warn(
          "some containers, networks or volumes remain, because the engine has not listed them ({}); the next run removes them",
          EngineFailures.text(unlisted));
    } finally {
      anchor.disconnect();
      lock.release(!complete);
    }
  }
}
