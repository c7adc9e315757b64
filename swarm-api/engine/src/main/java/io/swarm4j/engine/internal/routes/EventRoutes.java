package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.EventJson;
import io.swarm4j.engine.internal.proxy.NetworkNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Serves {@code /events}. */
public final class EventRoutes {
  private static final String[] FILTERS = {
    "config",
    "container",
    "daemon",
    "event",
    "image",
    "label",
    "network",
    "node",
    "plugin",
    "scope",
    "secret",
    "service",
    "type",
    "volume"
  };

  private final Access access;
  private final PerSwarm<EventHub> hub;

  public EventRoutes(Access access, PerSwarm<EventHub> hub) {
    this.access = access;
    this.hub = hub;
  }

  public void addTo(Routes routes) {
    routes.get("/events", READ, this::events);
  }

  private Response events(Call call) {
    boolean ofEngineOnly = access.isOutsideSwarm() || access.isWorkerWithoutState();
    if (!ofEngineOnly) {
      access.member();
    }
    Instant now = access.seat().time().now();
    Filters filters = call.filters(FILTERS);
    Instant since = Timestamps.parse(call.query().get("since"), "since");
    Instant until = Timestamps.parse(call.query().get("until"), "until");
    if (since != null && until != null && since.isAfter(until)) {
      throw new ApiException(
          400,
          String.format(
              Locale.ROOT,
              "`since` time (%d) cannot be after `until` time (%d)",
              since.getEpochSecond(),
              until.getEpochSecond()));
    }
    Predicate<EventJson> wanted =
        event -> matches(event, filters) && (until == null || !event.at().isAfter(until));
    boolean over = until != null && !until.isAfter(now);
    return JsonStreams.negotiated(
        call,
        sink -> {
          if (over) {
            if (!ofEngineOnly) {
              hub.get().replay(wanted, since, sink);
            }
            engineEvents(call, sink).ifPresentOrElse(EngineEvents::replay, sink::end);
          } else {
            if (!ofEngineOnly) {
              hub.get().listen(wanted, since, sink);
            }
            endAt(until, now, sink);
            engineEvents(call, sink)
                .ifPresent(events -> events.follow(since == null ? now : since));
          }
        });
  }

  /**
   * Returns the forwarder of the events of the node's container engine, if the node has one. The
   * swarm's events continue if the engine fails.
   */
  private Optional<EngineEvents> engineEvents(Call call, Sink sink) {
    return Optional.ofNullable(access.engine())
        .map(engine ->
            new EngineEvents(
                engine,
                call.with(NetworkNames.of(access).forEngine(call.request())),
                line -> NetworkNames.eventForClients(line, access),
                sink));
  }

  private void endAt(@Nullable Instant until, Instant now, Sink sink) {
    if (until != null) {
      sink.endAfter(Duration.between(now, until));
    }
  }

  private static boolean matches(EventJson event, Filters filters) {
    return filters.is("type", event.type())
        && filters.is("event", event.action())
        && filters.is("scope", "swarm")
        && filters.labels("label", event.attributes())
        && isFor(event, filters);
  }

  /**
   * Returns whether the event passes the object filters. A filter such as {@code service=web}
   * matches only events of that object type, and excludes events of other types.
   */
  private static boolean isFor(EventJson event, Filters filters) {
    boolean asked = false;
    for (String type : new String[] {"service", "node", "network", "secret", "config"}) {
      if (filters.has(type)) {
        asked = true;
        String name = event.attributes().getOrDefault("name", "");
        if (event.type().equals(type)
            && filters.any(type, wanted -> wanted.equals(name) || event.id().startsWith(wanted))) {
          return true;
        }
      }
    }
    return !asked
        && !filters.has("container")
        && !filters.has("image")
        && !filters.has("volume")
        && !filters.has("plugin")
        && !filters.has("daemon");
  }
}
