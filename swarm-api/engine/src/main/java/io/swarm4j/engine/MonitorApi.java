package io.swarm4j.engine;

import io.swarm4j.dashboard.Dashboard;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.http.HttpServer;
import io.swarm4j.engine.http.Listen;
import io.swarm4j.engine.http.Outlet;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.OriginGuard;
import io.swarm4j.engine.internal.PerSwarm;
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
 * A port for those who may watch a swarm, but not change it: {@code /metrics}, {@code /healthz},
 * {@code /readyz}, and the page under {@code /dashboard/}. Nothing there shows variables, secrets
 * or output of tasks. Thread-safe.
 */
public final class MonitorApi implements AutoCloseable {
  private final HttpServer server;
  private final MonitorRoutes routes;
  private final @Nullable OriginGuard originGuard;
  private final PerSwarm<Dashboard> dashboard;

  private MonitorApi(NodeSeat seat, Listen.Tcp listen, @Nullable Supplier<String> metrics) {
    routes = new MonitorRoutes(seat, metrics);
    // With TLS, the certificate says under which names this is reached.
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
   * Starts to listen.
   *
   * @param tls whom it lets in; null for everybody who reaches a loopback address
   * @param metrics writes them in the text format of Prometheus; null for none
   * @throws io.swarm4j.model.InvalidSpecException if others than this machine could reach it and
   *     clients need no certificate
   * @throws io.swarm4j.model.UnavailableException if the address is taken
   */
  public static MonitorApi start(
      NodeSeat seat,
      InetSocketAddress address,
      @Nullable TlsOptions tls,
      @Nullable Supplier<String> metrics) {
    return new MonitorApi(seat, checked(address, tls), metrics);
  }

  /**
   * Refuses what {@link #start} would refuse, for programs that have to do other things first.
   *
   * @throws io.swarm4j.model.SwarmException as {@link #start}, but for an address that is taken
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
            "a loopback address; any other one needs TLS with certificates of clients")
        .orThrow();
    return new Listen.Tcp(address, tls == null ? null : tls.context());
  }

  private CompletionStage<Response> answer(Request request) {
    try {
      if (originGuard != null) {
        originGuard.check(request);
      }
      if (request.certificate() != null && ApiAuthority.isIssuerOf(request.certificate())) {
        throw new ApiException(
            403, "certificates that the swarm issues hold for its Engine API only");
      }
      Response answer = routes.answer(request);
      if (answer != null) {
        return CompletableFuture.completedFuture(answer);
      } else if (request.segments().isEmpty() && request.method().equals("GET")) {
        return CompletableFuture.completedFuture(Dashboard.fromRoot());
      } else if (!request.segments().isEmpty() && request.segments().get(0).equals("dashboard")) {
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

  /** Where it listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) server.addresses().get(0);
  }

  /** Ends all connections, and stops listening. Idempotent. */
  @Override
  public void close() {
    server.close();
    dashboard.close();
  }
}
