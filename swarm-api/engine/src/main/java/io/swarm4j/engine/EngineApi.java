package io.swarm4j.engine;

import io.swarm4j.Swarm;
import io.swarm4j.dashboard.Dashboard;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.http.HttpServer;
import io.swarm4j.engine.http.Listen;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.SocketFile;
import io.swarm4j.engine.internal.Endpoint;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.OriginGuard;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.Product;
import io.swarm4j.engine.internal.UnfitLibrary;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.routes.MonitorRoutes;
import io.swarm4j.model.SwarmException;
import io.swarm4j.time.Time;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The Docker Engine API of one node, for the stock {@code docker} CLI and other clients.
 *
 * <pre>{@code
 * try (EngineApi api = EngineApi.of(swarm, "m1").unixSocket(Path.of("m1.sock")).start()) {
 *   // DOCKER_HOST=unix://m1.sock docker service ls
 * }
 * }</pre>
 *
 * <p>Versions 1.24 to 1.56 are served, and a web page under {@code /dashboard/}. Thread-safe.
 */
public final class EngineApi implements AutoCloseable {
  private final HttpServer server;
  private final PerSwarm<Dashboard> dashboard;
  private final @Nullable LocalEngine engine;
  private final Endpoint endpoint;
  private final OriginGuard originGuard;
  private final MonitorRoutes monitor;

  private EngineApi(Builder builder) {
    String name = "engine-" + builder.seat.hostname();
    Time time = builder.seat.time();
    engine = builder.engine == null ? null : new LocalEngine(name, time, builder.engine);
    endpoint = new Endpoint(builder.seat, builder.strict, engine);
    dashboard = new PerSwarm<>(builder.seat, Dashboard::new);
    monitor = new MonitorRoutes(builder.seat, builder.metrics);
    originGuard = new OriginGuard(Set.copyOf(builder.names));
    try {
      endpoint.prepare();
      server =
          HttpServer.start(
              name,
              time,
              builder.listens,
              builder.limits,
              this::answer,
              endpoint.outlet(originGuard));
    } catch (RuntimeException | LinkageError failed) {
      closeSources();
      throw failed;
    }
  }

  /** The API of a node of an embedded swarm. */
  public static Builder of(Swarm swarm, String node) {
    return new Builder(NodeSeat.embedded(swarm, node));
  }

  /** The API of a node. */
  public static Builder of(NodeSeat seat) {
    return new Builder(seat);
  }

  private CompletionStage<Response> answer(Request request) {
    CompletionStage<Response> answer;
    try {
      originGuard.check(request);
      Response watched = monitor.answer(request);
      if (watched != null) {
        return CompletableFuture.completedFuture(watched);
      } else if (request.segments().isEmpty() && request.method().equals("GET")) {
        return CompletableFuture.completedFuture(withHeaders(Dashboard.fromRoot()));
      }
      boolean isPage =
          !request.segments().isEmpty() && request.segments().get(0).equals("dashboard");
      answer =
          isPage
              ? dashboard.get().answerAsync(request.withoutFirstSegment())
              : endpoint.answer(request);
    } catch (SwarmException refused) {
      answer = CompletableFuture.failedFuture(refused);
    } catch (RuntimeException fault) {
      answer = CompletableFuture.failedFuture(fault);
    }
    return answer.exceptionally(Errors::response).thenApply(this::withHeaders);
  }

  /**
   * Refuses a path that {@link Builder#unixSocket} could not listen on, for programs that have to
   * do other things first. Changes nothing.
   *
   * @throws io.swarm4j.model.UnavailableException with the reason, and what to do
   */
  public static void check(Path socket) {
    SocketFile.check(socket);
  }

  private Response withHeaders(Response response) {
    return response
        .withHeader("Api-Version", endpoint.newestHeard().toString())
        .withHeader("Docker-Experimental", "false")
        .withHeader("Ostype", "linux")
        .withHeader("Server", Product.NAME + "/" + Product.VERSION + " (linux)");
  }

  /** Where it listens, each in the form of {@code DOCKER_HOST}. */
  public List<String> hosts() {
    return server.addresses().stream().map(EngineApi::host).toList();
  }

  private static String host(SocketAddress address) {
    if (address instanceof UnixDomainSocketAddress unix) {
      return "unix://" + unix.getPath().toAbsolutePath();
    }
    InetSocketAddress inet = (InetSocketAddress) address;
    return "tcp://" + inet.getAddress().getHostAddress() + ":" + inet.getPort();
  }

  /** Ends all connections and streams, and stops listening. Idempotent. */
  @Override
  public void close() {
    server.close();
    closeSources();
  }

  private void closeSources() {
    dashboard.close();
    endpoint.close();
    if (engine != null) {
      engine.close();
    }
  }

  /** Says where an API listens and whom it serves. Not thread-safe. */
  public static final class Builder {
    private final NodeSeat seat;
    private final List<Listen> listens = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private boolean strict;
    private @Nullable EngineAddress engine;
    private @Nullable Supplier<String> metrics;
    private HttpLimits limits = HttpLimits.DEFAULT;

    private Builder(NodeSeat seat) {
      this.seat = seat;
    }

    /** Listens on a unix socket, which only the user of this process may open. */
    public Builder unixSocket(Path path) {
      listens.add(new Listen.Unix(path));
      return this;
    }

    /**
     * Listens on a TCP address with TLS.
     *
     * @throws SwarmException if the files can not be used
     */
    public Builder tls(InetSocketAddress address, TlsOptions tls) {
      listens.add(new Listen.Tcp(address, tls.context()));
      return this;
    }

    /**
     * Listens on a TCP address in plain text: <b>any client that reaches it controls the swarm</b>,
     * as far as secrets go, too. Meant for loopback addresses of machines with one user.
     */
    public Builder openTcp(InetSocketAddress address) {
      listens.add(new Listen.Tcp(address, null));
      return this;
    }

    /** One more host name under which clients reach it, beside addresses and localhost. */
    public Builder hostName(String name) {
      names.add(name.toLowerCase(Locale.ROOT));
      return this;
    }

    /**
     * Whether a node that is not a manager refuses what only managers do, as Docker does; else it
     * has a manager do it. False by default.
     */
    public Builder strict(boolean enabled) {
      strict = enabled;
      return this;
    }

    /**
     * The container engine of this node: it answers what is not the swarm's, so that one socket
     * serves everything. Without one, what a client asks of containers is answered for those of
     * tasks only.
     */
    public Builder engine(EngineAddress address) {
      engine = address;
      return this;
    }

    /** Writes what {@code /metrics} answers, in the text format of Prometheus. */
    public Builder metrics(Supplier<String> text) {
      metrics = text;
      return this;
    }

    /** What a client may ask of it. */
    public Builder limits(HttpLimits newLimits) {
      limits = newLimits;
      return this;
    }

    /**
     * Starts to listen.
     *
     * @throws io.swarm4j.model.UnavailableException if an address is taken
     */
    public EngineApi start() {
      try {
        return new EngineApi(this);
      } catch (LinkageError missing) {
        throw UnfitLibrary.error(missing);
      }
    }
  }
}
