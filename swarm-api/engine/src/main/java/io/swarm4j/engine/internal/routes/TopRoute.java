package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.ContainerJson;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Task;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Serves {@code /containers/{id}/top} by running {@code ps} for the task on its node. */
public final class TopRoute {
  private static final String USUAL_OPTIONS = "-ef";

  private final Access access;

  public TopRoute(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes.addAsync("GET", "/containers/{id}/top", READ, this::top);
  }

  private CompletionStage<Response> top(Call call) {
    Task task = TaskContainers.of(access).find(call.variable("id"));
    if (!ContainerJson.isRunning(task)) {
      throw new ApiException(409, "container " + call.variable("id") + " is not running");
    }
    String options = call.query().get("ps_args", USUAL_OPTIONS).strip();
    if (access.isTenant() && !options.equals(USUAL_OPTIONS)) {
      throw new ApiException(
          403, "tenants cannot pass options to ps, because ps runs on the node; omit ps_args");
    }
    List<String> command = new ArrayList<>(List.of("ps"));
    command.addAll(List.of(options.split("\\s+")));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream complaint = new ByteArrayOutputStream();
    return access
        .local()
        .tasks()
        .exec(
            task.id().toString(),
            ExecSpec.builder().command(command).actor(access.actor()).processes(true).build(),
            new ExecStreams(InputStream.nullInputStream(), out, complaint))
        .exit()
        .thenApply(code -> {
          if (code != 0) {
            throw new ApiException(500, "ps failed: " + complaint.toString(UTF_8).strip());
          }
          return Answers.json(write(ProcessTable.parse(out.toString(UTF_8))));
        });
  }

  private static ObjectNode write(ProcessTable table) {
    ObjectNode node = Json.object();
    node.set("Titles", Json.list(table.titles(), Json::text));
    node.set("Processes", Json.list(table.rows(), row -> Json.list(row, Json::text)));
    return node;
  }
}
