package io.swarm4j.compose;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.RestartPolicyBuilder;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdatePolicyBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code deploy} section of a service. {@link ResourceReader} reads its {@code resources}
 * key.
 */
final class DeployReader {
  static final Vocabulary PREFERENCE = Vocabulary.of("spread");
  static final Vocabulary PLACEMENT =
      Vocabulary.of("constraints preferences max_replicas_per_node");
  static final Vocabulary RESTART = Vocabulary.of("condition delay max_attempts window");
  static final Vocabulary UPDATE =
      Vocabulary.of(
          "parallelism delay failure_action monitor max_failure_ratio order",
          ExtensionReader.PROGRESS_DEADLINE,
          ExtensionReader.WHILE_PAUSED,
          ExtensionReader.HOLD);
  static final Vocabulary KEYS =
      Vocabulary.of(
              "mode replicas endpoint_mode labels placement resources restart_policy update_config rollback_config",
              ExtensionReader.ON_DISCONNECT,
              ExtensionReader.JOB,
              ExtensionReader.SWARM4J)
          .section("placement", PLACEMENT)
          .section("resources", ResourceReader.KEYS)
          .section("restart_policy", RESTART)
          .section("update_config", UPDATE);
  private static final Map<String, EndpointMode> ENDPOINT_MODES = Value.words(EndpointMode.class);
  private static final Map<String, RestartCondition> CONDITIONS =
      Value.words(RestartCondition.class);
  private static final Map<String, RestartCondition> RESTART_KEY_CONDITIONS =
      Map.of(
          "no", RestartCondition.NONE,
          "always", RestartCondition.ANY,
          "unless-stopped", RestartCondition.ANY);
  private static final Map<String, FailureAction> UPDATE_ACTIONS = Value.words(FailureAction.class);
  private static final Map<String, UpdateOrder> ORDERS = Value.words(UpdateOrder.class);
  private static final String RATIO = "[0-9]{0,9}\\.?[0-9]{1,9}([eE]-?[0-9]{1,2})?";

  private DeployReader() {}

  static ServiceMode mode(ComposeFields deploy) {
    String mode =
        deploy.map(
            "mode",
            value ->
                value.oneOfIfAny(
                    Value.words("replicated", "global", "replicated-job", "global-job")),
            "replicated");
    int replicas = deploy.map("replicas", Value::count, 1);
    boolean global = mode.startsWith("global");
    if (global && deploy.has("replicas")) {
      deploy
          .at("replicas")
          .fault(
              Code.CONTRADICTION,
              String.valueOf(replicas),
              "replicas can only be used with mode replicated or replicated-job; a "
                  + mode
                  + " service has one task on each node");
    }
    if (global) {
      return mode.equals("global") ? new ServiceMode.Global() : new ServiceMode.GlobalJob();
    }
    if (mode.equals("replicated")) {
      return new ServiceMode.Replicated(replicas);
    }
    ServiceMode job =
        deploy.at("replicas").build(() -> new ServiceMode.ReplicatedJob(replicas, replicas));
    return job == null ? new ServiceMode.ReplicatedJob(1, 1) : job;
  }

  static EndpointMode endpointMode(ComposeFields deploy) {
    return deploy.map("endpoint_mode", value -> value.oneOfIfAny(ENDPOINT_MODES), EndpointMode.VIP);
  }

  static Placement placement(ComposeFields deploy) {
    if (!deploy.has("placement")) {
      return Placement.ANYWHERE;
    }
    ComposeFields placement = deploy.child("placement", PLACEMENT);
    List<Constraint> constraints = new ArrayList<>();
    for (Value item : placement.list("constraints")) {
      add(constraints, item.build(Constraint::parse));
    }
    List<SpreadPreference> preferences = new ArrayList<>();
    for (Value item : placement.list("preferences")) {
      ComposeFields preference = ComposeFields.of(item, PREFERENCE);
      String spread = preference.required("spread", "write one such as node.labels.zone");
      if (spread != null) {
        Value at = preference.at("spread");
        SpreadPreference wanted = at.build(() -> new SpreadPreference(spread));
        if (wanted != null && !wanted.hasEffect()) {
          at.drop(
              Code.INVALID,
              spread,
              "'"
                  + Value.shorten(spread)
                  + "' has no effect, since tasks are spread over nodes anyway; write node.labels.<key> or engine.labels.<key>");
        } else {
          add(preferences, wanted);
        }
      }
    }
    int most = placement.map("max_replicas_per_node", Value::count, 0);
    return new Placement(constraints, preferences, most, List.of());
  }

  private static <T> void add(List<T> list, @Nullable T value) {
    if (value != null) {
      list.add(value);
    }
  }

  static @Nullable RestartPolicy restart(Value section) {
    ComposeFields fields = ComposeFields.of(section, RESTART);
    RestartPolicyBuilder builder = RestartPolicy.builder();
    fields.ifPresent("condition", DeployReader::condition, builder::condition);
    fields.ifPresent("delay", Value::duration, builder::delay);
    fields.ifPresent("max_attempts", Value::count, builder::maxAttempts);
    fields.ifPresent("window", Value::duration, builder::window);
    return section.build(builder::build);
  }

  /**
   * Reads the condition of a restart policy. Unless the mode is strict, this also accepts values of
   * the {@code restart} key, such as {@code always}, with a warning, because users often confuse
   * the two keys.
   */
  private static @Nullable RestartCondition condition(Value value) {
    String text = value.text();
    if (text == null) {
      return null;
    }
    RestartCondition meant = RESTART_KEY_CONDITIONS.get(text);
    if (meant == null || value.reading().strict()) {
      return value.oneOfIfAny(CONDITIONS);
    }
    value.warn(
        "'"
            + text
            + "' is a value of the key restart, not a condition of restart_policy; write "
            + (text.equals("no") ? "none" : "any"));
    return meant;
  }

  static @Nullable UpdatePolicy update(Value section) {
    return policy(section, value -> value.oneOfIfAny(UPDATE_ACTIONS));
  }

  static @Nullable UpdatePolicy rollback(Value section) {
    return policy(section, DeployReader::rollbackAction);
  }

  private static @Nullable FailureAction rollbackAction(Value value) {
    FailureAction action = value.oneOfIfAny(UPDATE_ACTIONS);
    if (action != FailureAction.ROLLBACK) {
      return action;
    }
    value.drop(
        Code.INVALID,
        "rollback",
        "a failed rollback cannot be rolled back; write one of continue, pause");
    return FailureAction.PAUSE;
  }

  private static @Nullable UpdatePolicy policy(
      Value section, Function<Value, @Nullable FailureAction> action) {
    ComposeFields fields = ComposeFields.of(section, UPDATE);
    UpdatePolicyBuilder builder = UpdatePolicy.builder();
    fields.ifPresent("parallelism", Value::count, builder::parallelism);
    fields.ifPresent("delay", Value::duration, builder::delay);
    fields.ifPresent("failure_action", action, builder::failureAction);
    fields.ifPresent("monitor", DeployReader::monitor, builder::monitor);
    fields.ifPresent(
        "max_failure_ratio", value -> value.parse(DeployReader::ratio), builder::maxFailureRatio);
    fields.ifPresent("order", value -> value.oneOfIfAny(ORDERS), builder::order);
    fields.ifPresent(ExtensionReader.PROGRESS_DEADLINE, Value::duration, builder::progressDeadline);
    fields.ifPresent(
        ExtensionReader.WHILE_PAUSED, ExtensionReader::whilePaused, builder::whilePaused);
    ExtensionReader.hold(fields, builder);

    return section.build(builder::build);
  }

  /**
   * Reads the {@code monitor} duration, for which a rolling update watches each new task for
   * failure. Returns null if the duration is 0, so that the default applies.
   */
  private static @Nullable Duration monitor(Value value) {
    Duration time = value.duration();
    return time == null || time.isZero() ? null : time;
  }

  private static double ratio(String text) {
    if (!text.matches(RATIO)) {
      throw new IllegalArgumentException("is not a ratio; write a number from 0 to 1 such as 0.25");
    }
    return Double.parseDouble(text);
  }
}
