package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Swarm;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.dashboard.Dashboard;
import io.swarm4j.engine.internal.http.HttpServer;
import io.swarm4j.engine.internal.http.Listen;
import io.swarm4j.engine.internal.http.Outlet;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.model.Check;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.Chance;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves a read-only web page that shows a swarm as it changes, including the output of its tasks.
 *
 * <pre>{@code
 * try (LivePage page = LivePage.open(swarm, 0)) {
 *   System.out.println(page.uri());
 * }
 * }</pre>
 *
 * <p>The page listens only on 127.0.0.1. Its address contains a random token, so that other users
 * and programs of the machine cannot open it. See {@code docs/observing.md} in the manual.
 *
 * @since 0.13.0
 */
public final class LivePage implements AutoCloseable {
  private static final Chance CHANCE = Chance.secure();

  private final String token =
      HexFormat.of().toHexDigits(CHANCE.nextLong()) + HexFormat.of().toHexDigits(CHANCE.nextLong());
  private final Dashboard dashboard;
  private final HttpServer server;

  private LivePage(Swarm swarm, int port) {
    dashboard = new Dashboard(Access.allScopes(swarm));
    Listen listen = new Listen.Tcp(new InetSocketAddress("127.0.0.1", port), null);
    server =
        Closeables.startOrUndo(
            () ->
                HttpServer.start(
                    "page-" + swarm.name(),
                    swarm.time(),
                    List.of(listen),
                    HttpLimits.DEFAULT,
                    this::answer,
                    Outlet.NONE),
            dashboard::close);
  }

  /**
   * Starts serving the page of a swarm.
   *
   * @param swarm the whole swarm, not the scope of a tenant
   * @param port the port on 127.0.0.1, or 0 for any free port
   * @return the open page, whose {@link #uri} has a new token
   * @throws io.swarm4j.model.InvalidSpecException if the swarm is a tenant's, or the port is out of
   *     range
   */
  public static LivePage open(Swarm swarm, int port) {
    Check.of("LivePage")
        .that(
            swarm.scope().isEmpty(),
            "swarm",
            "scope " + swarm.scope(),
            "the whole swarm, because the page shows all scopes")
        .that(port >= 0 && port <= 65535, "port", port, "0 to 65535")
        .orThrow();
    return new LivePage(swarm, port);
  }

  private CompletionStage<Response> answer(Request request) {
    List<String> path = request.segments();
    if (path.size() < 2
        || !MessageDigest.isEqual(path.get(0).getBytes(UTF_8), token.getBytes(UTF_8))
        || !path.get(1).equals("dashboard")) {
      return CompletableFuture.completedFuture(
          Errors.response(
              new ApiException(
                  404, "page not found; open the whole address that the program has printed")));
    }
    return dashboard
        .answerAsync(request.withoutFirstSegment().withoutFirstSegment())
        .exceptionally(Errors::response);
  }

  /** {@return the address of the page, which is a secret because it contains the token} */
  public URI uri() {
    int port = ((InetSocketAddress) server.addresses().getFirst()).getPort();
    return URI.create("http://127.0.0.1:" + port + "/" + token + "/dashboard/");
  }

  /** Closes the port. Pages that are still open report that the connection is lost. */
  @Override
  public void close() {
    server.close();
    dashboard.close();
  }
}
