package io.swarm4j.engine.internal.monitor;

import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.TlsOptions;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.OriginGuard;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.dashboard.Dashboard;
import io.swarm4j.engine.internal.http.HttpServer;
import io.swarm4j.engine.internal.http.Listen;
import io.swarm4j.engine.internal.http.Outlet;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.TlsContexts;
import io.swarm4j.engine.internal.routes.MonitorRoutes;
import io.swarm4j.model.Check;
import io.swarm4j.node.internal.pki.ApiAuthority;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves a read-only monitoring port for one node, with {@code /metrics}, {@code /healthz}, {@code
 * /readyz} and the live web page under {@code /dashboard/}. No response contains environment
 * variables, secrets or the output of tasks.
 *
 * <pre>{@code
 * MonitorApi monitor =
 *     MonitorApi.start(NodeSeat.of(node), new InetSocketAddress("127.0.0.1", 9323), null, null);
 * // curl http://127.0.0.1:9323/readyz
 * }</pre>
 *
 * <p>This class is thread-safe. See {@code docs/metrics.md} in the manual.
 *
 * @since 0.2.0
 */
public final class MonitorApi implements AutoCloseable {
  private final HttpServer server;
  private final MonitorRoutes routes;
  private final @Nullable OriginGuard originGuard;
  private final PerSwarm<Dashboard> dashboard;

  private MonitorApi(NodeSeat seat, Listen.Tcp listen, @Nullable Supplier<String> metrics) {
    routes = new MonitorRoutes(seat, metrics);
    // Checks the Host header only without TLS. With TLS, the server certificate already restricts
    // the host names that clients can use.
    originGuard = listen.tls() == null ? new OriginGuard(Set.of(seat.hostname())) : null;
    dashboard = new PerSwarm<>(seat, swarm -> Dashboard.withoutOutput(Access.allScopes(swarm)));
    server =
        HttpServer.start(
            "monitor-" + seat.hostname(),
            seat.time(),
            List.of(listen),
            HttpLimits.DEFAULT,
            this::answer,
            Outlet.NONE);
  }

  /**
   * Starts the monitoring server.
   *
   * @param seat the node to monitor
   * @param address the address to listen on, with port 0 for any free port
   * @param tls the TLS settings, or null for plain text. An address other than loopback requires
   *     TLS with a {@link TlsOptions#clientAuthority}.
   * @param metrics returns the metrics in the Prometheus text format, or null to serve no metrics
   * @return the running server, which the caller must close
   * @throws io.swarm4j.model.InvalidSpecException if the address is not a loopback address and
   *     clients need no certificate
   * @throws io.swarm4j.model.UnavailableException if the address is in use or cannot be bound
   * @throws io.swarm4j.model.SwarmException if the TLS files cannot be used
   */
  public static MonitorApi start(
      NodeSeat seat,
      InetSocketAddress address,
      @Nullable TlsOptions tls,
      @Nullable Supplier<String> metrics) {
    return new MonitorApi(seat, checked(address, tls), metrics);
  }

  /**
   * Validates the arguments of {@link #start} without opening the port. An application can call
   * this method to fail early, before it starts the node. An address that is already in use is not
   * detected.
   *
   * @param address the address to listen on
   * @param tls the TLS settings, or null for plain text
   * @throws io.swarm4j.model.InvalidSpecException if the address is not a loopback address and
   *     clients need no certificate
   * @throws io.swarm4j.model.SwarmException if the TLS files cannot be used
   */
  public static void check(InetSocketAddress address, @Nullable TlsOptions tls) {
    checked(address, tls);
  }

  private static Listen.Tcp checked(InetSocketAddress address, @Nullable TlsOptions tls) {
    boolean local = address.getAddress() != null && address.getAddress().isLoopbackAddress();
    Check.of("MonitorApi")
        .that(
            local || (tls != null && tls.clientAuthority() != null),
            "address",
            address,
            "a loopback address; any other address requires TLS with client certificates")
        .orThrow();
    return new Listen.Tcp(address, tls == null ? null : TlsContexts.of(tls));
  }

  private CompletionStage<Response> answer(Request request) {
    try {
      if (originGuard != null) {
        originGuard.check(request);
      }
      if (request.certificate() != null && ApiAuthority.isIssuerOf(request.certificate())) {
        throw new ApiException(
            403,
            "client certificates that the swarm has issued are valid only for its Engine API, not"
                + " for the monitoring port");
      }
      Response answer = routes.answer(request);
      if (answer != null) {
        return CompletableFuture.completedFuture(answer);
      } else if (request.segments().isEmpty() && request.method().equals("GET")) {
        return CompletableFuture.completedFuture(Dashboard.fromRoot());
      } else if (!request.segments().isEmpty()
          && request.segments().getFirst().equals("dashboard")) {
        return dashboard
            .get()
            .answerAsync(request.withoutFirstSegment())
            .exceptionally(Errors::response);
      }
      throw new ApiException(404, "page not found");
    } catch (RuntimeException refused) {
      return CompletableFuture.completedFuture(Errors.response(refused));
    }
  }

  /**
   * Returns the address on which the server listens. If port 0 was requested, the address has the
   * actual port.
   */
  public InetSocketAddress address() {
    return (InetSocketAddress) server.addresses().getFirst();
  }

  /** Stops listening and closes all connections. This method is idempotent. */
  @Override
  public void close() {
    server.close();
    dashboard.close();
  }
}
