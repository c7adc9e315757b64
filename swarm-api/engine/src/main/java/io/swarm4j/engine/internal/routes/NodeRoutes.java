package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.OPERATOR;
import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.NodeJson;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Serves {@code /nodes}. */
public final class NodeRoutes {
  private static final List<String> ROLES = List.of("manager", "worker");
  private static final List<String> MEMBERSHIPS = List.of("accepted", "pending");

  private final Access access;

  public NodeRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/nodes", READ, this::list)
        .get("/nodes/{id}", OPERATOR, this::inspect)
        .addAsync("POST", "/nodes/{id}/update", OPERATOR, this::update)
        .addAsync("DELETE", "/nodes/{id}", OPERATOR, this::remove);
  }

  private Response list(Call call) {
    Filters filters = call.filters("id", "label", "membership", "name", "node.label", "role");
    filters.check("role", ROLES::contains);
    filters.check("membership", MEMBERSHIPS::contains);
    View view = access.swarm().view();
    if (access.isTenant()) {
      return Answers.json(Json.list(withTasks(view), NodeRoutes::state));
    }
    List<Node> found =
        view.nodes().stream()
            .filter(node -> filters.prefix("id", node.id().toString()))
            .filter(node -> filters.prefix("name", node.hostname()))
            .filter(node -> filters.labels("label", node.description().engineLabels()))
            .filter(node -> filters.labels("node.label", node.spec().labels()))
            .filter(_ -> filters.is("membership", "accepted"))
            .filter(node -> filters.is("role", node.role().name().toLowerCase(Locale.ROOT)))
            .toList();
    return Answers.json(Json.list(found, node -> NodeJson.write(node, view.cluster())));
  }

  /**
   * Returns the nodes to which the tasks in the view are assigned.
   *
   * <p>Tenants are allowed to see these nodes because the docker CLI needs them to display a
   * service's progress. The CLI counts a task only if it knows that the task's node is not down.
   */
  private static List<Node> withTasks(View view) {
    return view.tasks().stream()
        .map(Task::nodeId)
        .filter(Objects::nonNull)
        .distinct()
        .map(view::node)
        .filter(Objects::nonNull)
        .toList();
  }

  private Response inspect(Call call) {
    Swarm swarm = access.swarm();
    Node node = swarm.nodes().get(call.variable("id"));
    return Answers.json(NodeJson.write(node, swarm.view().cluster()));
  }

  private static ObjectNode state(Node node) {
    ObjectNode json = Json.object().put("ID", node.id().toString());
    json.putObject("Status").put("State", node.status().state().name().toLowerCase(Locale.ROOT));
    return json;
  }

  private CompletionStage<Response> update(Call call) {
    Swarm swarm = access.swarm();
    long version = call.objectVersion("node");
    Fields body = call.body();
    NodeSpec spec = NodeJson.read(body);
    body.end();
    return swarm
        .nodes()
        .updateAsync(
            ShortIds.expand(call.variable("id"), access.swarm().nodes()::get), version, spec)
        .thenApply(_ -> Answers.done());
  }

  private CompletionStage<Response> remove(Call call) {
    return access
        .swarm()
        .nodes()
        .removeAsync(
            ShortIds.expand(call.variable("id"), access.swarm().nodes()::get),
            call.query().flag("force"))
        .thenApply(_ -> Answers.done());
  }
}
