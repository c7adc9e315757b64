package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /healthz}, {@code /readyz} and {@code /metrics} for monitoring.
 *
 * @param metrics returns the metrics in the Prometheus text format, or null if the node has no
 *     metrics
 */
public record MonitorRoutes(NodeSeat seat, @Nullable Supplier<String> metrics) {

  /** Returns the response to a monitoring request, or null if the request has another path. */
  public @Nullable Response answer(Request request) {
    List<String> path = request.segments();
    if (path.size() != 1) {
      return null;
    }
    return switch (path.getFirst()) {
      case "healthz" -> reading(request, () -> health(seat.failure().lines().toList()));
      case "readyz" -> reading(request, () -> health(seat.troubles()));
      case "metrics" -> reading(request, this::measured);
      default -> null;
    };
  }

  private static Response reading(Request request, Supplier<Response> answer) {
    return request.method().equals("GET") || request.method().equals("HEAD")
        ? answer.get()
        : text(405, "only GET and HEAD are allowed for " + request.path() + "\n");
  }

  private static Response health(List<String> reasons) {
    return reasons.isEmpty() ? text(200, "ok\n") : text(503, String.join("\n", reasons) + "\n");
  }

  private Response measured() {
    return metrics == null
        ? text(404, "this node has no metrics\n")
        : Response.of(
            200, "text/plain; version=0.0.4; charset=utf-8", metrics.get().getBytes(UTF_8));
  }

  private static Response text(int status, String text) {
    return Response.of(status, "text/plain; charset=utf-8", text.getBytes(UTF_8));
  }
}
