package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskSpecBuilder;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.State;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the model's task spec and the Engine API's {@code TaskSpec}, which is the {@code
 * TaskTemplate} of a service.
 */
public final class TaskSpecJson {
  private TaskSpecJson() {}

  @SuppressWarnings("NullAway") // Builders of other modules do not declare nullable parameters.
  static TaskSpec read(Fields fields, @Nullable TaskSpec present, References references) {
    TaskSpecBuilder spec =
        present == null ? TaskSpecBuilder.builder() : TaskSpecBuilder.builder(present);
    spec.container(
        fields.object(
            "ContainerSpec",
            container ->
                ContainerSpecJson.read(
                    container, present == null ? null : present.container(), references)));
    spec.resources(fields.object("Resources", ResourcesJson::read));
    spec.restart(
        fields.object(
            "RestartPolicy",
            restart -> PolicyJson.restart(restart, present == null ? null : present.restart())));
    spec.placement(fields.object("Placement", PlacementJson::read));
    spec.networks(references.networks(fields, "Networks"));
    spec.logDriver(
        fields.object(
            "LogDriver",
            driver -> new TaskSpec.LogDriver(driver.text("Name", ""), driver.map("Options"))));
    spec.forceUpdate(fields.number("ForceUpdate"));
    fields.rejectIfSet(
        "PluginSpec",
        "install plugins on the Docker Engine of each node with docker plugin install");
    fields.rejectIfSet(
        "NetworkAttachmentSpec",
        "this field is internal to Docker, which also rejects it; remove the field");
    fields.requireOneOf("Runtime", "container");
    return spec.build();
  }

  /**
   * Converts a task spec to JSON. The parameters have the same meaning as in {@link
   * ServiceSpecJson#write}.
   */
  public static ObjectNode write(TaskSpec spec, boolean defaults, State state) {
    ObjectNode node = Json.object();
    node.set("ContainerSpec", ContainerSpecJson.write(spec.container(), defaults, state));
    node.set("Resources", ResourcesJson.write(spec.resources()));
    if (spec.restart() != null || defaults) {
      node.set("RestartPolicy", PolicyJson.restart(spec.effectiveRestart()));
    }
    node.set("Placement", PlacementJson.write(spec.placement()));
    if (!spec.networks().isEmpty()) {
      ArrayNode networks = node.putArray("Networks");
      for (NetworkAttachmentSpec wish : spec.networks()) {
        var network = NetworkLookup.find(state, wish.network());
        ObjectNode each =
            networks
                .addObject()
                .put("Target", network == null ? wish.network() : network.id().toString());
        Json.putTexts(each, "Aliases", wish.aliases());
        Json.putMap(each, "DriverOpts", wish.driverOptions());
      }
    }
    TaskSpec.LogDriver driver = spec.logDriver();
    if (driver != null) {
      ObjectNode log = node.putObject("LogDriver").put("Name", driver.name());
      Json.putMap(log, "Options", driver.options());
    }
    return node.put("ForceUpdate", spec.forceUpdate());
  }
}
