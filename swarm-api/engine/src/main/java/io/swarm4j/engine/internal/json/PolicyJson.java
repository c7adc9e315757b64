package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.RestartPolicyBuilder;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdatePolicyBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the model's restart and update policies and the Engine API's {@code
 * RestartPolicy} and {@code UpdateConfig}.
 */
final class PolicyJson {
  private PolicyJson() {}

  static RestartPolicy restart(Fields fields, @Nullable RestartPolicy present) {
    RestartPolicyBuilder policy = RestartPolicy.builder();
    if (present != null) {
      policy.backoff(present.backoff());
    }
    Duration delay = fields.nanos("Delay");
    Duration window = fields.nanos("Window");
    if (window == null) {
      fields.leftOut("Window");
    }
    return policy
        .condition(fields.constant("Condition", RestartCondition.ANY))
        .delay(delay == null ? RestartPolicy.DEFAULT.delay() : delay)
        .maxAttempts(fields.integer("MaxAttempts"))
        .window(window == null ? Duration.ZERO : window)
        .build();
  }

  static ObjectNode restart(RestartPolicy policy) {
    return Json.object()
        .put("Condition", Constants.text(policy.condition()))
        .put("Delay", policy.delay().toNanos())
        .put("MaxAttempts", policy.maxAttempts())
        .put("Window", policy.window().toNanos());
  }

  static UpdatePolicy update(Fields fields, @Nullable UpdatePolicy present) {
    UpdatePolicyBuilder policy = UpdatePolicy.builder();
    if (present != null) {
      policy.whilePaused(present.whilePaused());
      if (present.progressDeadline() != null) {
        policy.progressDeadline(present.progressDeadline());
      }
    }
    Duration delay = fields.nanos("Delay");
    Duration monitor = fields.nanos("Monitor");
    return policy
        .parallelism(fields.integer("Parallelism"))
        .delay(delay == null ? Duration.ZERO : delay)
        .failureAction(fields.constant("FailureAction", FailureAction.PAUSE))
        .monitor(monitor == null || monitor.isZero() ? UpdatePolicy.DEFAULT.monitor() : monitor)
        .maxFailureRatio(ratio(fields.fraction("MaxFailureRatio")))
        .order(fields.constant("Order", UpdateOrder.STOP_FIRST))
        .build();
  }

  /**
   * Removes the rounding error from a ratio. The Engine API uses 32-bit floats, so 0.2 may arrive
   * as 0.20000000298.
   */
  private static double ratio(double value) {
    return Double.parseDouble(Float.toString((float) value));
  }

  static ObjectNode update(UpdatePolicy policy) {
    ObjectNode node = Json.object().put("Parallelism", policy.parallelism());
    Json.putNumber(node, "Delay", policy.delay().toNanos());
    node.put("FailureAction", Constants.text(policy.failureAction()))
        .put("Monitor", policy.monitor().toNanos());
    double ratio = policy.maxFailureRatio();
    if (ratio == (int) ratio) {
      // Write 0 rather than 0.0, because version 29 of the docker CLI prints the number verbatim.
      node.put("MaxFailureRatio", (int) ratio);
    } else {
      node.put("MaxFailureRatio", ratio);
    }
    return node.put("Order", Constants.text(policy.order()));
  }
}
