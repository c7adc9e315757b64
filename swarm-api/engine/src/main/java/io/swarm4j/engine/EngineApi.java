package io.swarm4j.engine;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.swarm4j.Swarm;
import io.swarm4j.dashboard.Dashboard;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.http.HttpServer;
import io.swarm4j.engine.http.Listen;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.SocketFile;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Endpoint;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.OriginGuard;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.Permission;
import io.swarm4j.engine.internal.Product;
import io.swarm4j.engine.internal.UnfitLibrary;
import io.swarm4j.engine.internal.callers.Authenticator;
import io.swarm4j.engine.internal.callers.Callers;
import io.swarm4j.engine.internal.callers.Credential;
import io.swarm4j.engine.internal.callers.IssuedTls;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.routes.MonitorRoutes;
import io.swarm4j.model.Check;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.time.Time;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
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
 * <p>A client is an operator, who may do everything, unless its certificate or token makes it a
 * {@link Caller} with a scope and a role. No such caller reaches the node's container engine.
 *
 * <p>Versions 1.24 to 1.56 are served, and a web page under {@code /dashboard/}. Thread-safe.
 */
public final class EngineApi implements AutoCloseable {
  private final HttpServer server;
  private final PerSwarm<Dashboard> dashboard;
  private final @Nullable LocalEngine engine;
  private final Endpoint endpoint;
  private final Endpoint withoutEngine;
  private final Authenticator authenticator;
  private final Callers callers;
  private final OriginGuard originGuard;
  private final MonitorRoutes monitor;

  private EngineApi(Builder builder) {
    String name = "engine-" + builder.seat.hostname();
    Time time = builder.seat.time();
    List<Listen> listens = builder.listens.stream().map(Supplier::get).toList();
    engine = builder.engine == null ? null : new LocalEngine(name, time, builder.engine);
    endpoint = new Endpoint(builder.seat, builder.strict, engine, false);
    withoutEngine = new Endpoint(builder.seat, builder.strict, null, true);
    authenticator = new Authenticator(builder.tokens, builder.certificates);
    callers =
        new Callers(
            name, endpoint.access(), authenticator, request -> forOperator(request, withoutEngine));
    dashboard = new PerSwarm<>(builder.seat, swarm -> new Dashboard(Access.allScopes(swarm)));
    monitor = new MonitorRoutes(builder.seat, builder.metrics);
    originGuard = new OriginGuard(Set.copyOf(builder.names));
    try {
      endpoint.prepare();
      server =
          HttpServer.start(
              name,
              time,
              listens,
              builder.limits,
              this::answer,
              authenticator.guard(endpoint.outlet(originGuard)));
    } catch (RuntimeException | LinkageError failed) {
      closeSources();
      throw failed;
    }
  }

  /** The API of a node of an embedded swarm. */
  public static Builder of(Swarm swarm, String node) {
    return new Builder(NodeSeat.embedded(swarm, node));
  }

  /** The API of a node that is a process of its own. */
  public static Builder of(SwarmNode node) {
    return new Builder(NodeSeat.of(node));
  }

  /** The API of any kind of node. */
  public static Builder of(NodeSeat seat) {
    return new Builder(seat);
  }

  private CompletionStage<Response> answer(Request request) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(this::admit)
        .exceptionally(Errors::response)
        .thenApply(this::withHeaders);
  }

  private CompletionStage<Response> admit(Request request) {
    originGuard.check(request);
    Credential credential = authenticator.credential(request);
    return credential == null
        ? forOperator(request, endpoint)
        : callers.answer(request, credential);
  }

  private CompletionStage<Response> forOperator(Request request, Endpoint routes) {
    Response watched = monitor.answer(request);
    if (watched != null) {
      return CompletableFuture.completedFuture(watched);
    } else if (request.segments().isEmpty() && request.method().equals("GET")) {
      return CompletableFuture.completedFuture(Dashboard.fromRoot());
    }
    boolean isPage = !request.segments().isEmpty() && request.segments().get(0).equals("dashboard");
    return isPage
        ? dashboard.get().answerAsync(request.withoutFirstSegment())
        : routes.answer(request, Permission.OPERATOR);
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
        .withHeader("Api-Version", endpoint.access().newestHeard().toString())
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
    callers.close();
    withoutEngine.close();
    dashboard.close();
    endpoint.close();
    if (engine != null) {
      engine.close();
    }
  }

  /** Says where an API listens and whom it serves. Not thread-safe. */
  public static final class Builder {
    private final NodeSeat seat;
    private final List<Supplier<Listen>> listens = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private boolean strict;
    private @Nullable EngineAddress engine;
    private @Nullable Supplier<String> metrics;
    private @Nullable Function<String, Optional<Caller>> tokens;
    private @Nullable Function<X509Certificate, Optional<Caller>> certificates;
    private HttpLimits limits = HttpLimits.DEFAULT;

    private Builder(NodeSeat seat) {
      Swarm swarm = seat.swarm();
      String scope = swarm == null ? "" : swarm.scope();
      Check.of("EngineApi")
          .that(
              scope.isEmpty(),
              "swarm",
              "scope " + scope,
              "the whole swarm; tokens and certificates lead callers to their scopes")
          .orThrow();
      this.seat = seat;
    }

    /** Listens on a unix socket, which only the user of this process may open. */
    public Builder unixSocket(Path path) {
      listens.add(() -> new Listen.Unix(path));
      return this;
    }

    /**
     * Listens on a TCP address with TLS.
     *
     * @throws SwarmException if the files can not be used
     */
    public Builder tls(InetSocketAddress address, TlsOptions tls) {
      SslContext required = tls.context();
      listens.add(
          () ->
              new Listen.Tcp(
                  address, tokens == null ? required : tls.context(ClientAuth.OPTIONAL)));
      return this;
    }

    /**
     * Listens on a TCP address with TLS, for clients with a certificate from {@link
     * ClientCertificates}. Its own certificate names the machine's addresses and each {@link
     * #hostName}. It serves while the node is a manager.
     */
    public Builder tls(InetSocketAddress address) {
      listens.add(
          () ->
              new Listen.Tcp(
                  address,
                  IssuedTls.context(
                      seat, names, tokens == null ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL)));
      return this;
    }

    /**
     * Accepts the header {@code Authorization: Bearer TOKEN}. From then on a request over TCP needs
     * a token or a client certificate; if it has both, the token counts.
     *
     * @param check says whom a token stands for; empty refuses it. Called on many threads, for each
     *     request and every second for a token with open streams, which end if the answer changes.
     *     It may block; if it throws or takes 10 s, the request is refused.
     */
    public Builder tokens(Function<String, Optional<Caller>> check) {
      tokens = Objects.requireNonNull(check, "check");
      return this;
    }

    /**
     * Gives scopes and roles to the certificates of {@link TlsOptions#clientAuthority}, whose
     * holders are otherwise operators. From then on a request over TCP needs a client certificate
     * or a token.
     *
     * @param check as for {@link #tokens}, with a certificate that the handshake has verified
     */
    public Builder certificates(Function<X509Certificate, Optional<Caller>> check) {
      certificates = Objects.requireNonNull(check, "check");
      return this;
    }

    /**
     * Listens on a TCP address in plain text: <b>any client that reaches it controls the swarm</b>,
     * as far as secrets go, too, unless {@link #tokens} are required. Meant for loopback addresses.
     */
    public Builder openTcp(InetSocketAddress address) {
      listens.add(() -> new Listen.Tcp(address, null));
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
