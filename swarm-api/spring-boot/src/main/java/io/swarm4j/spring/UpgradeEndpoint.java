package io.swarm4j.spring;

import io.swarm4j.Swarm;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.store.View;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Shows the swarm's feature level and finishes an upgrade, at {@code /actuator/swarmupgrade}. It is
 * an endpoint of its own, so that access to the workers does not allow this irreversible step.
 */
@WebEndpoint(id = "swarmupgrade", defaultAccess = Access.READ_ONLY)
class UpgradeEndpoint {
  private final Supplier<Swarm> swarm;

  UpgradeEndpoint(Supplier<Swarm> swarm) {
    this.swarm = swarm;
  }

  @ReadOperation
  public WebEndpointResponse<Map<String, Object>> get() {
    return EndpointResponses.respond(this::status);
  }

  /**
   * Finishes the upgrade. The request names the level, so that no stray request has that effect.
   */
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> finish(
      @org.springframework.lang.Nullable Integer featureLevel) {
    return EndpointResponses.respond(() -> {
      if (featureLevel == null || featureLevel != FeatureLevel.LATEST) {
        throw new IllegalArgumentException(
            "the field featureLevel is "
                + (featureLevel == null ? "missing" : featureLevel)
                + "; to finish the upgrade to this member's version, send {\"featureLevel\": "
                + FeatureLevel.LATEST
                + "}");
      }
      swarm.get().finishUpgrade();
      return status();
    });
  }

  private Map<String, Object> status() {
    View view = swarm.get().view();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("featureLevel", view.cluster().featureLevel());
    json.put("supportedLevel", FeatureLevel.LATEST);
    json.put("finished", view.cluster().featureLevel() == FeatureLevel.LATEST);
    json.put("lagging", FeatureLevel.lagging(view.nodes(), FeatureLevel.LATEST));
    return json;
  }
}
