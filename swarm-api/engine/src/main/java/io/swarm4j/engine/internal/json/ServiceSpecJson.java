package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.ServiceSpecBuilder;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.PlacementLabels;
import io.swarm4j.model.internal.ReleaseLabels;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the model's {@link ServiceSpec} and the Engine API's {@code ServiceSpec}.
 *
 * <p>The model has settings for which the Engine API has no field. Those that concern placement and
 * releases are encoded as service labels. The remaining ones are copied from the service's current
 * spec, so that an update by a Docker client does not reset them. Parsing does not stop at the
 * first invalid field, but reports the errors in all parts of a spec together.
 *
 * <p>This class has no state, and runs on the thread that handles the request.
 */
public final class ServiceSpecJson {
  private ServiceSpecJson() {}

  /**
   * Parses a service spec.
   *
   * @param present the spec being replaced, which supplies the settings that the Engine API cannot
   *     express, or null for a new service
   * @param state the state in which names and ids are resolved
   * @throws io.swarm4j.model.InvalidSpecException with the faults of all parts of the spec
   */
  public static ServiceSpec read(Fields fields, @Nullable ServiceSpec present, State state) {
    return fields.readCollectingFaults(all -> parts(all, present, state));
  }

  @SuppressWarnings("NullAway") // Builders of other modules do not declare nullable parameters.
  private static ServiceSpec parts(Fields fields, @Nullable ServiceSpec present, State state) {
    ServiceSpecBuilder spec =
        present == null ? ServiceSpecBuilder.builder() : ServiceSpecBuilder.builder(present);
    String name = fields.text("Name", "");
    Map<String, String> labels = fields.map("Labels");
    spec.name(name).labels(ReleaseLabels.others(PlacementLabels.others(labels)));
    References references = new References(state, present);
    spec.task(
        fields.object(
            "TaskTemplate",
            task -> TaskSpecJson.read(task, present == null ? null : present.task(), references)));
    TaskSpec task = spec.task();
    if (task != null) {
      Placement placement = PlacementLabels.read(task.placement(), labels);
      spec.task(task.withPlacement(placement));
      placement
          .unknownServices(name, other -> state.serviceNamed(other) != null)
          .forEach(fields::warn);
    }
    spec.mode(fields.object("Mode", ServiceSpecJson::mode, ServiceSpec.DEFAULT_MODE));
    spec.update(
        fields.object(
            "UpdateConfig",
            update -> PolicyJson.update(update, present == null ? null : present.update())));
    spec.update(ReleaseLabels.read(spec.update(), labels));
    spec.rollback(
        fields.object(
            "RollbackConfig",
            rollback -> PolicyJson.update(rollback, present == null ? null : present.rollback())));
    spec.endpoint(
        fields.object(
            "EndpointSpec",
            endpoint -> EndpointJson.read(endpoint, present == null ? null : present.endpoint())));
    // Before API version 1.25, networks were a field of the service spec. The networks of the task
    // template take precedence.
    List<NetworkAttachmentSpec> networks = references.networks(fields, "Networks");
    boolean here = !networks.isEmpty() && spec.task() != null && spec.task().networks().isEmpty();
    spec.networksOfService(here);
    if (here) {
      spec.task(spec.task().withNetworks(networks));
    }
    return spec.leftOut(OmittedFields.of(fields)).build();
  }

  private static ServiceMode mode(Fields fields) {
    // Accepts and ignores the field Mode, in which the docker-java client also sends the mode as a
    // string.
    fields.requireOneOf("Mode", "REPLICATED", "GLOBAL");
    ServiceMode replicated =
        fields.object(
            "Replicated",
            mode -> {
              Long replicas = mode.maybeNumber("Replicas");
              return new ServiceMode.Replicated(replicas == null ? 1 : count(replicas, "Replicas"));
            });
    ServiceMode global = fields.object("Global", _ -> new ServiceMode.Global());
    ServiceMode job =
        fields.object(
            "ReplicatedJob",
            mode -> {
              Long concurrent = mode.maybeNumber("MaxConcurrent");
              Long total = mode.maybeNumber("TotalCompletions");
              int most = concurrent == null ? 1 : count(concurrent, "MaxConcurrent");
              return new ServiceMode.ReplicatedJob(
                  most, total == null ? most : count(total, "TotalCompletions"));
            });
    ServiceMode globalJob = fields.object("GlobalJob", _ -> new ServiceMode.GlobalJob());
    ServiceMode chosen = null;
    for (ServiceMode mode : new ServiceMode[] {replicated, global, job, globalJob}) {
      if (mode != null && chosen != null) {
        throw Json.refuse("Mode", chosen + " and " + mode, "one mode only");
      }
      chosen = mode == null ? chosen : mode;
    }
    return chosen == null ? ServiceSpec.DEFAULT_MODE : chosen;
  }

  private static int count(long value, String name) {
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw Json.refuse("Mode." + name, Long.toString(value), "0 to " + Integer.MAX_VALUE);
    }
    return (int) value;
  }

  /**
   * Converts a service spec to JSON.
   *
   * @param defaults whether to write default values for the settings that the spec leaves unset
   * @param state the state in which the names of networks, secrets and configs are resolved to ids
   */
  public static ObjectNode write(ServiceSpec spec, boolean defaults, State state) {
    ObjectNode node = Json.object().put("Name", spec.name());
    Map<String, String> labels = new TreeMap<>(spec.labels());
    labels.putAll(PlacementLabels.write(spec.task().placement()));
    labels.putAll(ReleaseLabels.write(spec.effectiveUpdate()));
    node.set("Labels", Json.map(labels));
    ObjectNode task = TaskSpecJson.write(spec.task(), defaults, state).put("Runtime", "container");
    node.set("TaskTemplate", task);
    if (spec.networksOfService() && task.has("Networks")) {
      node.set("Networks", task.remove("Networks"));
    }
    node.set("Mode", mode(spec.mode()));
    if (!spec.mode().isJob()) {
      if (spec.update() != null || defaults) {
        node.set("UpdateConfig", PolicyJson.update(spec.effectiveUpdate()));
      }
      if (spec.rollback() != null || defaults) {
        node.set("RollbackConfig", PolicyJson.update(spec.effectiveRollback()));
      }
    }
    node.set("EndpointSpec", EndpointJson.spec(spec.endpoint()));
    OmittedFields.removeFrom(node, spec);
    return node;
  }

  private static ObjectNode mode(ServiceMode mode) {
    ObjectNode node = Json.object();
    switch (mode) {
      case ServiceMode.Replicated replicated ->
          node.putObject("Replicated").put("Replicas", replicated.replicas());
      case ServiceMode.ReplicatedJob job ->
          node.putObject("ReplicatedJob")
              .put("MaxConcurrent", job.maxConcurrent())
              .put("TotalCompletions", job.totalCompletions());
      case ServiceMode.Global _ -> node.putObject("Global");
      case ServiceMode.GlobalJob _ -> node.putObject("GlobalJob");
    }
    return node;
  }
}
