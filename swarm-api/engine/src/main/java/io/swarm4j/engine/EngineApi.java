package io.swarm4j.engine;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Endpoint;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.IncompatibleLibrary;
import io.swarm4j.engine.internal.OriginGuard;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.Permission;
import io.swarm4j.engine.internal.Product;
import io.swarm4j.engine.internal.budget.BudgetedService;
import io.swarm4j.engine.internal.budget.ClientBudget;
import io.swarm4j.engine.internal.budget.ClientConnections;
import io.swarm4j.engine.internal.callers.Authenticator;
import io.swarm4j.engine.internal.callers.Callers;
import io.swarm4j.engine.internal.callers.Credential;
import io.swarm4j.engine.internal.callers.IssuedTls;
import io.swarm4j.engine.internal.dashboard.Dashboard;
import io.swarm4j.engine.internal.http.HttpServer;
import io.swarm4j.engine.internal.http.Listen;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.SocketFile;
import io.swarm4j.engine.internal.http.TlsContexts;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.routes.MonitorRoutes;
import io.swarm4j.model.Check;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.AddressTexts;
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
 * Serves the Docker Engine API for one node of a swarm, so that the standard {@code docker} CLI and
 * other Docker clients can manage the swarm.
 *
 * <pre>{@code
 * try (EngineApi api = EngineApi.of(swarm, "m1").unixSocket(Path.of("m1.sock")).start()) {
 *   // DOCKER_HOST=unix://m1.sock docker service ls
 * }
 * }</pre>
 *
 * <p>The server supports API versions 1.24 to 1.56. It also serves a live web page under {@code
 * /dashboard/}, and {@code /healthz}, {@code /readyz} and {@code /metrics} for monitoring.
 *
 * <p>By default, every client that can connect is an operator with full control of the swarm. A
 * client certificate or bearer token can instead identify the client as a {@link Caller}, which has
 * a scope and a role. Requests of such callers are never forwarded to the node's container engine.
 *
 * <p>An instance owns its listening sockets, its I/O and worker threads, and its watches on the
 * swarm, and {@link #close} releases them. This class is thread-safe.
 *
 * <p>See {@code docs/docker-compatibility.md} in the manual for the supported requests, and {@code
 * docs/securing-tenants.md} for authentication.
 */
public final class EngineApi implements AutoCloseable {
  private final HttpServer server;
  private final PerSwarm<Dashboard> dashboard;
  private final @Nullable LocalEngine engine;

  /**
   * The container engine that contacts registries on behalf of tenants, or null if {@link #engine}
   * is used for that.
   */
  private final @Nullable LocalEngine registries;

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
    registries =
        builder.registries == null
            ? null
            : new LocalEngine(name + "-registries", time, builder.registries);
    endpoint = new Endpoint(builder.seat, builder.strict, engine, false);
    withoutEngine = new Endpoint(builder.seat, builder.strict, null, true);
    authenticator = new Authenticator(builder.tokens, builder.certificates);
    ClientBudget budget =
        ClientBudget.ofThisProcess(builder.limits.connections(), builder.limits.heldBytes());
    callers =
        new Callers(
            name,
            endpoint.access(),
            authenticator,
            budget,
            registries == null ? engine : registries,
            request -> forOperator(request, withoutEngine));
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
              new Requests(new ClientConnections(budget, time::nanoTime)),
              authenticator.guard(endpoint.outlet(originGuard)));
    } catch (RuntimeException | LinkageError failed) {
      closeSources();
      throw failed;
    }
  }

  /**
   * Returns a builder for the Engine API of a node in an embedded swarm.
   *
   * @param swarm the embedded swarm
   * @param node the host name of the node, such as {@code m1}
   * @return a builder without any listening address
   * @throws io.swarm4j.model.InvalidSpecException if {@code swarm} is confined to a tenant's scope
   */
  public static Builder of(Swarm swarm, String node) {
    return new Builder(NodeSeat.embedded(swarm, node));
  }

  /**
   * Returns a builder for the Engine API of a node that runs as its own process. The node does not
   * have to be in a swarm yet, because clients can run {@code docker swarm init} or {@code docker
   * swarm join} through the API.
   *
   * @param node the node
   * @return a builder without any listening address
   * @since 0.4.0
   */
  public static Builder of(SwarmNode node) {
    return new Builder(NodeSeat.of(node));
  }

  /**
   * Returns a builder for the Engine API of any kind of node.
   *
   * @param seat the adapter through which the API accesses the node
   * @return a builder without any listening address
   * @throws io.swarm4j.model.InvalidSpecException if the node's swarm is confined to a tenant's
   *     scope
   */
  public static Builder of(NodeSeat seat) {
    return new Builder(seat);
  }

  /** Handles the requests that the HTTP server receives. */
  private final class Requests implements BudgetedService {
    private final ClientConnections connections;

    Requests(ClientConnections connections) {
      this.connections = connections;
    }

    @Override
    public ClientConnections connections() {
      return connections;
    }

    @Override
    public boolean isOperator(Request head) {
      return authenticator.needsNoCredential(head);
    }

    @Override
    public CompletionStage<Response> answer(
        Request request, ClientConnections.Connection connection) {
      return CompletableFuture.completedFuture(request)
          .thenCompose(received -> admit(received, connection))
          .exceptionally(Errors::response)
          .thenApply(EngineApi.this::withHeaders);
    }
  }

  private CompletionStage<Response> admit(
      Request request, ClientConnections.Connection connection) {
    originGuard.check(request);
    Credential credential = authenticator.credential(request);
    return credential == null
        ? forOperator(request, endpoint)
        : callers.answer(request, credential, connection);
  }

  private CompletionStage<Response> forOperator(Request request, Endpoint routes) {
    Response watched = monitor.answer(request);
    if (watched != null) {
      return CompletableFuture.completedFuture(watched);
    } else if (request.segments().isEmpty() && request.method().equals("GET")) {
      return CompletableFuture.completedFuture(Dashboard.fromRoot());
    }
    boolean isPage =
        !request.segments().isEmpty() && request.segments().getFirst().equals("dashboard");
    return isPage
        ? dashboard.get().answerAsync(request.withoutFirstSegment())
        : routes.answer(request, Permission.OPERATOR);
  }

  /**
   * Checks that {@link Builder#unixSocket} could listen on a path, without changing any file. An
   * application can call this method to fail early, before it starts the node.
   *
   * @param socket the path of the Unix socket
   * @throws io.swarm4j.model.UnavailableException if the path is too long, its directory cannot be
   *     created or is not writable, a file other than a socket exists there, or another process
   *     listens there
   * @since 0.2.0
   */
  public static void check(Path socket) {
    SocketFile.check(socket);
  }

  private Response withHeaders(Response response) {
    return response
        .withHeader("Api-Version", endpoint.access().newestKnown().toString())
        .withHeader("Docker-Experimental", "false")
        .withHeader("Ostype", "linux")
        .withHeader("Server", Product.NAME + "/" + Product.VERSION + " (linux)");
  }

  /**
   * Returns the addresses on which the server listens, in the format of {@code DOCKER_HOST}.
   *
   * @return addresses such as {@code unix:///run/m1.sock} or {@code tcp://127.0.0.1:2375}, in the
   *     order in which they were added to the builder. If port 0 was requested, the address has the
   *     actual port.
   */
  public List<String> hosts() {
    return server.addresses().stream().map(EngineApi::host).toList();
  }

  private static String host(SocketAddress address) {
    if (address instanceof UnixDomainSocketAddress unix) {
      return "unix://" + unix.getPath().toAbsolutePath();
    }
    InetSocketAddress inet = (InetSocketAddress) address;
    return "tcp://" + AddressTexts.of(inet);
  }

  /**
   * Stops listening, closes all connections and streams, and deletes the socket files. The node and
   * the swarm keep running. This method is idempotent.
   */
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
    if (registries != null) {
      registries.close();
    }
  }

  /**
   * Configures the addresses on which an {@link EngineApi} listens, and how it authenticates
   * clients.
   *
   * <p>A new builder has no address. Each call of {@link #unixSocket}, {@link #openTcp} or a {@code
   * tls} method adds one. This class is not thread-safe.
   */
  public static final class Builder {
    private final NodeSeat seat;
    private final List<Supplier<Listen>> listens = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private boolean strict;
    private @Nullable EngineAddress engine;
    private @Nullable EngineAddress registries;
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
              "the whole swarm rather than a single scope; use tokens or client certificates to"
                  + " confine callers to their scopes")
          .orThrow();
      this.seat = seat;
    }

    /**
     * Adds a Unix socket that only the user who runs this process can open. A stale socket file of
     * an earlier process is replaced. Clients of the socket need no credential.
     *
     * @param path the path of the socket file, at most 107 bytes long, in an existing directory
     * @return this builder
     */
    public Builder unixSocket(Path path) {
      listens.add(() -> new Listen.Unix(path));
      return this;
    }

    /**
     * Adds a TCP address that uses TLS with your own certificates.
     *
     * <p>If {@link TlsOptions#clientAuthority} is set, clients need a certificate from that
     * authority, or a token if {@link #tokens} is set. A client with such a certificate is an
     * operator unless {@link #certificates} is set. If there is no client authority, and neither
     * {@code tokens} nor {@code certificates} is set, <b>any client that can connect controls the
     * swarm</b>.
     *
     * @param address the address to listen on, with port 0 for any free port
     * @param tls the server's certificate and key, and optionally the authority for client
     *     certificates
     * @return this builder
     * @throws SwarmException if a file cannot be read or parsed, or the key does not match the
     *     certificate
     */
    public Builder tls(InetSocketAddress address, TlsOptions tls) {
      SslContext required = TlsContexts.of(tls);
      listens.add(() ->
          new Listen.Tcp(
              address, tokens == null ? required : TlsContexts.of(tls, ClientAuth.OPTIONAL)));
      return this;
    }

    /**
     * Adds a TCP address that uses TLS with the swarm's own certificate authority for clients.
     * Clients need a certificate from {@link ClientCertificates}, or a token if {@link #tokens} is
     * set.
     *
     * <p>The server certificate is generated automatically. It contains {@code localhost}, the
     * machine's addresses and each {@link #hostName}. Handshakes fail while the node is not a
     * manager, and until the swarm has issued its first client certificate.
     *
     * @param address the address to listen on, with port 0 for any free port
     * @return this builder
     * @since 0.3.0
     */
    public Builder tls(InetSocketAddress address) {
      listens.add(() ->
          new Listen.Tcp(
              address,
              IssuedTls.context(
                  seat, names, tokens == null ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL)));
      return this;
    }

    /**
     * Enables authentication with the header {@code Authorization: Bearer TOKEN}. By default, this
     * header is ignored.
     *
     * <p>Once a check is set, every request over TCP needs a token or a client certificate. If a
     * request has both, the token determines the caller.
     *
     * <p>The check is called concurrently on several threads, once for each request, and once a
     * second for each token that has open streams. The streams are closed if the result changes.
     * The check may block. If it throws an exception or takes more than 10 seconds, the request
     * fails with status 503.
     *
     * @param check returns the caller that a token identifies, or an empty result to reject the
     *     request with status 401
     * @return this builder
     * @throws NullPointerException if {@code check} is null
     * @since 0.3.0
     */
    public Builder tokens(Function<String, Optional<Caller>> check) {
      tokens = Objects.requireNonNull(check, "check");
      return this;
    }

    /**
     * Maps the client certificates of {@link TlsOptions#clientAuthority} to callers with a scope
     * and a role. By default, every client with such a certificate is an operator.
     *
     * <p>Once a check is set, every request over TCP needs a client certificate or a token. The
     * check is called under the same rules as the check of {@link #tokens}.
     *
     * @param check receives a certificate that the TLS handshake has verified, and returns its
     *     caller, or an empty result to reject the request with status 401
     * @return this builder
     * @throws NullPointerException if {@code check} is null
     * @since 0.3.0
     */
    public Builder certificates(Function<X509Certificate, Optional<Caller>> check) {
      certificates = Objects.requireNonNull(check, "check");
      return this;
    }

    /**
     * Adds a TCP address without encryption, which is intended for loopback addresses. Unless
     * {@link #tokens} is set, <b>any client that can connect controls the swarm</b> and can obtain
     * its secrets.
     *
     * @param address the address to listen on, with port 0 for any free port
     * @return this builder
     */
    public Builder openTcp(InetSocketAddress address) {
      listens.add(() -> new Listen.Tcp(address, null));
      return this;
    }

    /**
     * Adds a host name under which clients may reach the server over TCP. To prevent DNS rebinding
     * attacks, the server rejects requests for unknown host names with status 403. IP addresses and
     * {@code localhost} are always allowed.
     *
     * <p>The name is also included in the server certificate that {@link #tls(InetSocketAddress)}
     * generates.
     *
     * @param name the host name, without a port. Case is ignored.
     * @return this builder
     */
    public Builder hostName(String name) {
      names.add(name.toLowerCase(Locale.ROOT));
      return this;
    }

    /**
     * Sets whether a worker node rejects the requests that Docker allows only on managers. The
     * default is false, in which case a worker of an embedded swarm passes such requests to a
     * manager. A worker that runs as its own process always rejects them, because it has no access
     * to the swarm's state.
     *
     * @param enabled true to reject these requests, as Docker does
     * @return this builder
     */
    public Builder strict(boolean enabled) {
      strict = enabled;
      return this;
    }

    /**
     * Sets the node's container engine, to which requests that do not concern the swarm are
     * forwarded. One socket then serves both swarm commands and commands such as {@code docker
     * run}. By default there is no engine, and container requests work only for the containers of
     * tasks.
     *
     * @param address the address of the container engine, such as {@link EngineAddress#LOCAL}
     * @return this builder
     */
    public Builder engine(EngineAddress address) {
      engine = address;
      return this;
    }

    /**
     * Sets the container engine that contacts registries on behalf of tenants, to resolve image
     * tags and to verify {@code docker login}. No other request is sent to that engine.
     *
     * <p>By default, the node's {@link #engine} is used. If neither engine is set, the swarm's
     * image resolver resolves tags, and logins are not verified.
     *
     * @param address the address of the container engine
     * @return this builder
     * @see io.swarm4j.model.ScopePolicy#checksImages
     * @since 0.5.0
     */
    public Builder registriesThrough(EngineAddress address) {
      registries = Objects.requireNonNull(address, "address");
      return this;
    }

    /**
     * Writes what {@code /metrics} answers, in the text format of Prometheus.
     *
     * @since 0.2.0
     */
    public Builder metrics(Supplier<String> text) {
      metrics = text;
      return this;
    }

    /**
     * Sets the limits on request sizes, timeouts and connections. The default is {@link
     * HttpLimits#DEFAULT}.
     *
     * @param newLimits the limits, which apply to all addresses
     * @return this builder
     */
    public Builder limits(HttpLimits newLimits) {
      limits = newLimits;
      return this;
    }

    /**
     * Starts the server on all configured addresses.
     *
     * @return the running server, which the caller must close
     * @throws io.swarm4j.model.UnavailableException if an address is in use or cannot be bound
     * @throws SwarmException if a required library, such as Netty, is missing or too old
     */
    public EngineApi start() {
      try {
        return new EngineApi(this);
      } catch (LinkageError missing) {
        throw IncompatibleLibrary.error(missing);
      }
    }
  }
}
