package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.HealthTimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between the model's health checks and the Engine API's {@code HealthConfig}. */
final class HealthJson {
  private static final String NONE = "NONE";
  private static final String EXEC = "CMD";
  private static final String SHELL = "CMD-SHELL";

  private HealthJson() {}

  /**
   * A parsed {@code HealthConfig}. It holds either a complete health check, or only timing
   * overrides for the image's own check. At most one component is non-null.
   */
  record Health(@Nullable HealthCheck check, @Nullable HealthTimes times) {
    static final Health NONE = new Health(null, null);
  }

  static Health read(Fields fields) {
    List<String> test = fields.texts("Test");
    HealthTimes times =
        new HealthTimes(
            fields.nanos("Interval"),
            fields.nanos("Timeout"),
            fields.integer("Retries"),
            fields.nanos("StartPeriod"),
            fields.nanos("StartInterval"));
    if (test.isEmpty()) {
      return times.isEmpty() ? Health.NONE : new Health(null, times);
    }
    HealthCheck check = new HealthCheck(probe(test), null, null, 0, null, null);
    return new Health(times.applyTo(check), null);
  }

  private static Probe probe(List<String> test) {
    List<String> rest = test.subList(1, test.size());
    return switch (test.getFirst()) {
      case NONE -> new Probe.Disabled();
      case EXEC -> new Probe.Exec(rest);
      case SHELL -> new Probe.Shell(String.join(" ", rest));
      default ->
          throw Json.refuse(
              "Healthcheck.Test",
              test.toString(),
              "NONE, or CMD or CMD-SHELL followed by a command");
    };
  }

  static ObjectNode write(HealthCheck health) {
    ObjectNode node = Json.object();
    ArrayNode test = node.putArray("Test");
    Probe probe = health.probe();
    switch (probe) {
      case Probe.Disabled _ -> test.add(NONE);
      case Probe.Exec exec -> {
        test.add(EXEC);
        exec.command().forEach(test::add);
      }
      case Probe.Shell shell -> test.add(SHELL).add(shell.line());
      // The probe is not a command, such as Java code of the application, so show its description.
      case Probe.Http _, Probe.Tcp _, Probe.Callback _ -> test.add(EXEC).add(probe.toString());
    }
    return putTimes(
        node,
        new HealthTimes(
            health.interval(),
            health.timeout(),
            health.retries(),
            health.startPeriod(),
            health.startInterval()));
  }

  static ObjectNode write(HealthTimes times) {
    return putTimes(Json.object(), times);
  }

  private static ObjectNode putTimes(ObjectNode node, HealthTimes times) {
    Json.putNanos(node, "Interval", times.interval());
    Json.putNanos(node, "Timeout", times.timeout());
    Json.putNumber(node, "Retries", times.retries());
    Json.putNanos(node, "StartPeriod", times.startPeriod());
    Json.putNanos(node, "StartInterval", times.startInterval());
    return node;
  }
}
