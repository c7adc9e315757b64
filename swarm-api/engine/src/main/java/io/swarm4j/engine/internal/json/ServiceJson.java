package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.store.View;
import java.time.Instant;

/** Converts a service to the Engine API's {@code Service}. */
public final class ServiceJson {
  private ServiceJson() {}

  /**
   * Converts a service to JSON.
   *
   * @param defaults whether to write default values for the settings that the service's spec leaves
   *     unset
   */
  public static ObjectNode write(Service service, boolean defaults, View view) {
    ObjectNode node = Json.stored(service.id(), service.meta());
    node.set("Spec", ServiceSpecJson.write(service.spec(), defaults, view));
    ServiceSpec previous = service.repeated() ? service.spec() : service.previousSpec();
    if (previous != null) {
      node.set("PreviousSpec", ServiceSpecJson.write(previous, false, view));
    }
    node.set("Endpoint", EndpointJson.endpoint(service, view));
    UpdateStatus status = service.updateStatus();
    // Omits the status of a finished update if the client's latest request only repeated the
    // current spec. That status belongs to an earlier update, and could make the client conclude
    // that its own request was rolled back.
    boolean over = status != null && (isOver(status.state()) || service.spec().mode().isJob());
    if (status != null && !(service.repeated() && over)) {
      node.set("UpdateStatus", status(status));
    }
    if (service.job() != null) {
      ObjectNode job = node.putObject("JobStatus");
      job.putObject("JobIteration").put("Index", service.job().iteration());
      job.put("LastExecution", Json.time(service.job().lastExecution()));
    }
    return node;
  }

  private static ObjectNode status(UpdateStatus status) {
    ObjectNode node = Json.object().put("State", state(status.state()));
    if (!status.startedAt().equals(Instant.EPOCH)) {
      node.put("StartedAt", Json.time(status.startedAt()));
    }
    if (status.completedAt() != null) {
      node.put("CompletedAt", Json.time(status.completedAt()));
    }
    return node.put("Message", status.message());
  }

  private static boolean isOver(UpdateStatus.State state) {
    return state == UpdateStatus.State.COMPLETED || state == UpdateStatus.State.ROLLBACK_COMPLETED;
  }

  private static String state(UpdateStatus.State state) {
    return state.name().toLowerCase(java.util.Locale.ROOT);
  }
}
