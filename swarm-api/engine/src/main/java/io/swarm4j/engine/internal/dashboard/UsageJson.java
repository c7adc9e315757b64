package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Id;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageReport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the resource usage of a task or service to the dashboard. Unlike the dashboard's other
 * data, the usage is available only while the swarm has a leader.
 */
final class UsageJson {
  private UsageJson() {}

  static CompletionStage<Response> of(Swarm swarm, Id id) {
    StoreObject object = swarm.knownView().object(id);
    if (!(object instanceof Task || object instanceof Service)) {
      return CompletableFuture.completedFuture(Dashboard.page(404, "page not found"));
    }
    return ask(swarm, object)
        .handle((report, failure) ->
            failure == null
                ? Dashboard.data(json(report))
                : Dashboard.page(
                    503, "the resource usage is not available at the moment; try again later"));
  }

  private static CompletionStage<UsageReport> ask(Swarm swarm, StoreObject object) {
    try {
      Swarm own =
          object.scope().equals(swarm.scope()) ? swarm : swarm.scopes().open(object.scope());
      String id = object.id().toString();
      return object instanceof Task ? own.tasks().usageAsync(id) : own.services().usageAsync(id);
    } catch (SwarmException unavailable) {
      return CompletableFuture.failedFuture(unavailable);
    }
  }

  private static ObjectNode json(UsageReport report) {
    ObjectNode json =
        Json.object()
            .put("at", report.at().toString())
            .put("cpu", report.total().cpu().toMillis() / 1e3)
            .put("memory", report.total().memoryBytes())
            .put("open", report.total().openConnections())
            .put("connections", report.total().connections());
    return json.set("missing", Json.list(report.missing(), gap -> Json.text(gap.reason())));
  }
}
