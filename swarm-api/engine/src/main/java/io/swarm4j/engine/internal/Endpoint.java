package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.attachments.ConnectRoutes;
import io.swarm4j.engine.internal.attachments.ContainerAttachments;
import io.swarm4j.engine.internal.attachments.StaleAttachmentSweeper;
import io.swarm4j.engine.internal.attachments.StandaloneContainerRoutes;
import io.swarm4j.engine.internal.callers.ScopeSeat;
import io.swarm4j.engine.internal.http.Outlet;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.proxy.EngineProxyRouter;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.routes.ArchiveRoutes;
import io.swarm4j.engine.internal.routes.ContainerEndRoutes;
import io.swarm4j.engine.internal.routes.ContainerRoutes;
import io.swarm4j.engine.internal.routes.EngineOnlyErrors;
import io.swarm4j.engine.internal.routes.EventHub;
import io.swarm4j.engine.internal.routes.EventRoutes;
import io.swarm4j.engine.internal.routes.ExecRoutes;
import io.swarm4j.engine.internal.routes.ExecSessions;
import io.swarm4j.engine.internal.routes.FailedLookups;
import io.swarm4j.engine.internal.routes.ImageRoutes;
import io.swarm4j.engine.internal.routes.LogRoutes;
import io.swarm4j.engine.internal.routes.NetworkRoutes;
import io.swarm4j.engine.internal.routes.NodeRoutes;
import io.swarm4j.engine.internal.routes.OperatorRoutes;
import io.swarm4j.engine.internal.routes.PayloadRoutes;
import io.swarm4j.engine.internal.routes.ReleaseRoutes;
import io.swarm4j.engine.internal.routes.ScopeRoutes;
import io.swarm4j.engine.internal.routes.ServiceRoutes;
import io.swarm4j.engine.internal.routes.StatsRoute;
import io.swarm4j.engine.internal.routes.SwarmRoutes;
import io.swarm4j.engine.internal.routes.SystemRoutes;
import io.swarm4j.engine.internal.routes.TaskRoutes;
import io.swarm4j.engine.internal.routes.TopRoute;
import io.swarm4j.engine.internal.routes.VolumeRoutes;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.time.Loop;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the Engine API for one node or one tenant's scope, together with the state that the
 * routes keep between requests, such as exec sessions and recent events. Endpoints share no state
 * with each other. This class is thread-safe.
 */
public final class Endpoint implements AutoCloseable {
  private final Access access;
  private final PerSwarm<EventHub> events;
  private final PerSwarm<StaleAttachmentSweeper> guests;
  private final PerSwarm<Loop> timers;
  private final ExecSessions sessions;
  private final Routes routes;

  /**
   * Creates an endpoint for operators. The endpoint starts watching the swarm on {@link #prepare}
   * or on the first request.
   *
   * @param engine the node's container engine, or null if there is none. The endpoint does not
   *     close the engine.
   * @param namesCallers whether every request comes from an authenticated caller with a name
   */
  public Endpoint(
      NodeSeat seat, boolean strict, @Nullable LocalEngine engine, boolean namesCallers) {
    this(
        new Access(
            seat, strict, engine, new PerSwarm<>(seat, true, ContainerIndex::new), namesCallers),
        EventHub::new);
  }

  /**
   * Creates an Engine API endpoint for the clients of one tenant scope. The caller is responsible
   * for passing the swarm's changes to {@code events}. The endpoint therefore does not watch the
   * swarm itself, and does not need to be closed.
   */
  public Endpoint(ScopeSeat seat, EventHub events) {
    this(new Access(seat, false, null, null, true), _ -> events);
  }

  private Endpoint(Access access, Function<Swarm, EventHub> hub) {
    NodeSeat seat = access.seat();
    this.access = access;
    events = new PerSwarm<>(seat, hub);
    guests = new PerSwarm<>(seat, true, swarm -> new StaleAttachmentSweeper(swarm, seat::detach));
    timers = new PerSwarm<>(seat, swarm -> seat.time().newLoop("swarm-" + swarm.name() + "-stats"));
    sessions = new ExecSessions(seat.time().newChance());
    routes = newRoutes();
  }

  private Routes newRoutes() {
    Routes routes = new Routes(request -> EngineOnlyErrors.refusal(request, access));
    new SystemRoutes(access).addTo(routes);
    new SwarmRoutes(access).addTo(routes);
    FailedLookups lookups = new FailedLookups(access.seat().time());
    new ServiceRoutes(access, lookups).addTo(routes);
    new TaskRoutes(access).addTo(routes);
    new NodeRoutes(access).addTo(routes);
    new NetworkRoutes(access).addTo(routes);
    new PayloadRoutes(access).addTo(routes);
    new EventRoutes(access, events).addTo(routes);
    new LogRoutes(access).addTo(routes);
    new ContainerRoutes(access).addTo(routes);
    new ContainerEndRoutes(access).addTo(routes);
    new TopRoute(access).addTo(routes);
    new StatsRoute(access, timers).addTo(routes);
    new ExecRoutes(access, sessions).addTo(routes);
    new ArchiveRoutes(access).addTo(routes);
    VolumeRoutes volumes = new VolumeRoutes(access);
    volumes.addTo(routes);
    new ImageRoutes(access, volumes, lookups).addTo(routes);
    new OperatorRoutes(access).addTo(routes);
    new ScopeRoutes(access).addTo(routes);
    new ReleaseRoutes(access).addTo(routes);
    if (access.engine() != null) {
      ContainerAttachments attachments = new ContainerAttachments(access, guests);
      new StandaloneContainerRoutes(access, access.engine(), attachments).addTo(routes);
      new ConnectRoutes(access, access.engine(), attachments).addTo(routes);
    }
    return routes;
  }

  /**
   * Starts watching the swarm without waiting for the first request, if the node is already in a
   * swarm. The watches record events for {@code /events}, and release the addresses of standalone
   * containers that no longer exist.
   */
  public void prepare() {
    events.prepare();
    if (access.engine() != null) {
      guests.prepare();
    }
  }

  /**
   * Returns the object that decides which requests are proxied to the node's container engine.
   * Returns {@link Outlet#NONE} if the node has no engine.
   */
  public Outlet outlet(OriginGuard originGuard) {
    LocalEngine engine = access.engine();
    return engine == null
        ? Outlet.NONE
        : new EngineProxyRouter(access, engine, originGuard, sessions);
  }

  public Access access() {
    return access;
  }

  /** Returns the permission that each route requires, keyed by method and path. */
  public Map<String, Permission> permissions() {
    return routes.permissions();
  }

  /**
   * Handles a request, whose path may begin with an API version such as {@code /v1.41}.
   *
   * @param granted the highest permission that the caller has
   */
  public CompletionStage<Response> answer(Request request, Permission granted) {
    // Starts recording events before handling the request, so that a client can later query the
    // events that the request causes.
    events.prepare();
    String caller = Actor.current();
    ApiVersion version = ApiVersion.of(request);
    if (version == null) {
      return access
          .newest()
          .thenCompose(newest -> routes.answer(request, newest.asImplied(), granted, caller));
    }
    Request plain = request.withoutFirstSegment();
    // For a path such as /v1.41/_ping, also checks that the node's container engine supports the
    // requested API version.
    if (plain.segments().equals(List.of("_ping"))) {
      return access
          .newest()
          .thenCompose(newest -> {
            checkSupportedVersion(version, newest);
            return routes.answer(plain, version, granted, caller);
          });
    }
    checkSupportedVersion(version, ApiVersion.NEWEST);
    return routes.answer(plain, version, granted, caller);
  }

  private static void checkSupportedVersion(ApiVersion version, ApiVersion newest) {
    if (version.compareTo(ApiVersion.OLDEST) < 0) {
      throw new ApiException(
          400,
          "client version "
              + version
              + " is too old. Minimum supported API version is "
              + ApiVersion.OLDEST
              + ", please upgrade your client to a newer version");
    } else if (version.compareTo(newest) > 0) {
      throw new ApiException(
          400,
          "client version " + version + " is too new. Maximum supported API version is " + newest);
    }
  }

  @Override
  public void close() {
    guests.close();
    events.close();
    timers.close();
    if (access.containers() != null) {
      access.containers().close();
    }
  }
}
