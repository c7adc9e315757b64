package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.NameSuggestions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats a scope policy as {@code PART=VALUE} settings, such as {@code
 * ports=80,8000-8999}.
 */
final class PolicyText {
  private static final List<String> PARTS =
      List.of(
          "ports",
          "images",
          "nodes",
          "constraints",
          "local-data",
          "await-removed-nodes",
          "check-images",
          "allowed-prefixes",
          "unisolated-builds");

  private PolicyText() {}

  /**
   * Returns a copy of a policy with the given {@code PART=VALUE} settings applied. An empty value
   * clears that part, so that a scope inherits it.
   */
  static ScopePolicy change(@Nullable ScopePolicy present, List<String> settings) {
    ScopePolicy policy = Objects.requireNonNullElse(present, ScopePolicy.NONE);
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      String value = parts.length == 2 ? parts[1].strip() : "";
      String[] values = value.isEmpty() ? new String[0] : value.split("\\s*,\\s*", -1);
      policy =
          switch (parts.length == 2 ? parts[0] : "") {
            case "ports" -> policy.withPorts(values);
            case "images" -> policy.withImages(values);
            case "nodes" -> policy.withNodes(values);
            case "constraints" -> policy.withConstraints(values);
            case "local-data" -> policy.withLocalData(localData(value, setting));
            case "await-removed-nodes" -> policy.withAwaitsRemovedNodes(flag(value, setting));
            case "check-images" -> policy.withChecksImages(flag(value, setting));
            case "allowed-prefixes" -> policy.withAllowedPrefixes(values);
            case "unisolated-builds" ->
                policy.withUnisolatedBuilds(value.isEmpty() ? null : limit(value, setting));
            default ->
                throw invalid(
                    setting,
                    "PART=VALUE, where PART is one of "
                        + String.join(", ", PARTS)
                        + NameSuggestions.setting(parts[0], PARTS)
                            .map(near -> "; did you mean " + near + "?")
                            .orElse(""));
          };
    }
    return policy;
  }

  private static MovePolicy.@Nullable LocalData localData(String value, String setting) {
    return switch (value) {
      case "" -> null;
      case "prefers" -> MovePolicy.LocalData.PREFERS;
      case "requires" -> MovePolicy.LocalData.REQUIRES;
      default -> throw invalid(setting, "the value 'prefers' or 'requires'");
    };
  }

  private static @Nullable Boolean flag(String value, String setting) {
    return switch (value) {
      case "" -> null;
      case "true" -> Boolean.TRUE;
      case "false" -> Boolean.FALSE;
      default -> throw invalid(setting, "true or false");
    };
  }

  private static Duration limit(String value, String setting) {
    Duration limit = FailoverTiming.parse(value);
    if (limit == null) {
      throw invalid(setting, "the time limit of a build, such as 15m, or 0s to forbid builds");
    }
    return limit;
  }

  private static ApiException invalid(String setting, String accepted) {
    return new ApiException(400, "invalid policy '" + setting + "': give " + accepted);
  }

  /**
   * Formats a policy with one {@code PART=VALUE} line for each part, in the syntax that {@link
   * #change} accepts.
   */
  static String write(ScopePolicy policy) {
    MovePolicy.LocalData data = policy.localData();
    return String.join(
        "\n",
        "ports=" + String.join(",", policy.ports()),
        "images=" + String.join(",", policy.images()),
        "nodes=" + String.join(",", policy.nodes().stream().map(Object::toString).toList()),
        "constraints=" + String.join(",", policy.constraints()),
        "local-data=" + (data == null ? "" : data.name().toLowerCase(Locale.ROOT)),
        "await-removed-nodes=" + Objects.toString(policy.awaitsRemovedNodes(), ""),
        "check-images=" + Objects.toString(policy.checksImages(), ""),
        "allowed-prefixes="
            + String.join(",", policy.allowedPrefixes().stream().map(Object::toString).toList()),
        "unisolated-builds="
            + (policy.unisolatedBuilds() == null
                ? ""
                : FailoverTiming.text(policy.unisolatedBuilds())));
  }
}
