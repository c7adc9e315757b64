package io.swarm4j.engine.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates validation faults to Docker's exact error messages, because scripts match on those
 * messages. A fault that Docker does not have keeps this library's message, which names the field,
 * the value and the remedy.
 */
final class DockerErrorMessages {
  private static final int MAX_NAME_LENGTH = 63;

  private static final List<Text> TEXTS =
      List.of(
          text("(Service|Network)Spec\\.name", DockerErrorMessages::name),
          text(
              "(Secret|Config)Spec\\.name",
              _ ->
                  "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end"
                      + " character must be [a-zA-Z0-9]"),
          text("SecretSpec\\.data", fault -> data("secret", 512_000, fault)),
          text("ConfigSpec\\.data", fault -> data("config", 1_024_000, fault)),
          text(
              ".*\\.memoryBytes",
              fault -> "invalid memory value " + fault.value() + ": Must be at least 4MiB"),
          text(
              ".*\\.nanoCpus",
              fault ->
                  "invalid cpu value "
                      + plain(Double.parseDouble(fault.value()) / 1e9)
                      + ": Must be at least 0.001"),
          text("ContainerSpec\\.image", DockerErrorMessages::image),
          text(
              "ContainerSpec\\.mounts\\[.*",
              fault -> "ContainerSpec: duplicate mount point: " + fault.value()),
          text(
              "HealthCheck\\.(interval|timeout|startPeriod|startInterval)",
              fault ->
                  "ContainerSpec: "
                      + capital(fault.path().substring("HealthCheck.".length()))
                      + " in HealthConfig cannot be less than 1ms"),
          text(
              "HealthCheck\\.retries",
              _ -> "ContainerSpec: Retries in HealthConfig cannot be negative"),
          text(
              "EndpointSpec\\.ports\\[.*", _ -> "EndpointSpec: duplicate published ports provided"),
          text(
              "EndpointSpec\\.ports",
              _ -> "EndpointSpec: port published with ingress mode can't be used with dnsrr mode"),
          text("RestartPolicy\\.delay", _ -> "TaskSpec: restart-delay cannot be negative"),
          text("RestartPolicy\\.window", _ -> "TaskSpec: restart-window cannot be negative"),
          text("UpdatePolicy\\.delay", _ -> "TaskSpec: update-delay cannot be negative"),
          text("UpdatePolicy\\.monitor", _ -> "TaskSpec: update-monitor cannot be negative"),
          text(
              "UpdatePolicy\\.maxFailureRatio",
              _ -> "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1"),
          text("Replicated\\.replicas", _ -> "Number of replicas must be non-negative"),
          text("NetworkSpec\\.attachable", _ -> "ingress network cannot be attachable"),
          text(
              "ClusterSpec\\.certificateExpiry", _ -> "minimum certificate expiry time is: 1h0m0s"),
          text("ServiceSpec\\.update", _ -> "Jobs may not have an update config"),
          text("ServiceSpec\\.rollback", _ -> "Jobs may not have a rollback config"),
          text(
              "ServiceSpec\\.task",
              _ -> "TaskTemplate is missing; set at least TaskTemplate.ContainerSpec.Image"),
          text(
              "ServiceSpec\\.task\\.networks\\[\\d+]",
              fault ->
                  isUnknown(fault) ? "network " + fault.value() + " not found" : afterColon(fault)),
          text(
              "ServiceSpec\\.task\\.container\\.secrets",
              fault -> isUnknown(fault) ? "secret not found: " + fault.value() : afterColon(fault)),
          text(
              "ServiceSpec\\.task\\.container\\.configs",
              fault -> isUnknown(fault) ? "config not found: " + fault.value() : afterColon(fault)),
          // The next two entries show the whole validation error, because Docker has no message for
          // these errors. The text after the colon would not be enough. For a network, it may be
          // only a message from the kernel. For the other types, it would not name the invalid
          // field.
          text("NetworkSpec\\.(encrypted|ipv6)", Fault::toString),
          text("(Labels|Affinity|Dependency|TopologyLimit|SoftConstraint)\\b.*", Fault::toString),
          text(".*", DockerErrorMessages::afterColon));

  private DockerErrorMessages() {}

  /** Maps the faults whose field path matches a pattern to an error message. */
  private record Text(Pattern path, Function<Fault, String> text) {}

  private static Text text(String path, Function<Fault, String> text) {
    return new Text(Pattern.compile(path), text);
  }

  /**
   * Returns whether all faults are malformed placement constraints. Docker gives these errors no
   * gRPC code, so it reports them with status 500.
   */
  static boolean isUncoded(InvalidSpecException invalid) {
    return invalid.faults().stream().allMatch(DockerErrorMessages::isConstraint);
  }

  /** Returns whether the only fault is that the swarm already has an ingress network. */
  static boolean isSecondIngress(InvalidSpecException invalid) {
    return invalid.faults().stream()
        .allMatch(fault ->
            fault.code() == Fault.Code.IN_USE && fault.path().equals("NetworkSpec.ingress"));
  }

  private static boolean isConstraint(Fault fault) {
    return fault.path().startsWith("constraints[") || fault.path().startsWith("Constraint");
  }

  /**
   * Returns one error message for all faults of an invalid spec, using Docker's wording where
   * Docker has one.
   */
  static String of(InvalidSpecException invalid) {
    return invalid.faults().stream()
        .map(DockerErrorMessages::of)
        .distinct()
        .collect(Collectors.joining("; "));
  }

  private static String of(Fault fault) {
    if (isConstraint(fault)) {
      return constraint(fault);
    }
    for (Text text : TEXTS) {
      if (text.path().matcher(fault.path()).matches()) {
        return text.text().apply(fault);
      }
    }
    throw new IllegalStateException(
        "no message matches the fault, although the last pattern must match every path");
  }

  /**
   * Returns one error message for all faults of a request that does not conform to the Engine API.
   */
  static String malformed(InvalidSpecException malformed) {
    return malformed.faults().stream()
        .map(DockerErrorMessages::malformed)
        .collect(Collectors.joining("; "));
  }

  private static String malformed(Fault fault) {
    return switch (fault.code()) {
      case MISSING ->
          String.format(
              Locale.ROOT,
              "invalid %s: \"%s\"; expected one of %s",
              fault.path(),
              fault.value(),
              fault.accepted());
      case UNSUPPORTED ->
          String.format(
              Locale.ROOT,
              "invalid request: %s is not supported (%s): %s",
              fault.path(),
              fault.value(),
              fault.accepted());
      default ->
          String.format(
              Locale.ROOT,
              "invalid request: %s: '%s' is invalid (expected: %s)",
              fault.path(),
              fault.value(),
              fault.accepted());
    };
  }

  private static String constraint(Fault fault) {
    if (fault.path().endsWith(".key")) {
      return "key '" + fault.value() + "' is invalid";
    }
    return fault.path().endsWith(".value")
        ? "value '" + fault.value() + "' is invalid"
        : "constraint expected one operator from ==, !=";
  }

  private static boolean isUnknown(Fault fault) {
    return fault.code() == Fault.Code.UNKNOWN_REFERENCE;
  }

  private static String name(Fault fault) {
    if (fault.code() == Fault.Code.UNSUPPORTED) {
      // This code on the name field means that the request tried to rename a service.
      return afterColon(fault);
    } else if (fault.value().isEmpty()) {
      return "meta: name must be provided";
    }
    return fault.value().length() > MAX_NAME_LENGTH
        ? "name must be 63 characters or fewer"
        : "name must be valid as a DNS name component";
  }

  /**
   * Returns the error message for a secret or config whose content was rejected. The content is
   * either empty, too large, or a malformed template.
   */
  private static String data(String kind, int limit, Fault fault) {
    return fault.value().isEmpty() || fault.value().matches("\\d+ bytes")
        ? kind + " data must be larger than 0 and less than " + limit + " bytes"
        : "the template of the " + kind + " cannot be read: " + fault;
  }

  private static String image(Fault fault) {
    return fault.value().isEmpty()
        ? "ContainerSpec: image reference must be provided"
        : "ContainerSpec: \"" + fault.value() + "\" is not a valid repository/tag";
  }

  /**
   * Extracts Docker's error message from a validation fault. Many validators put that message after
   * the first colon in the text of {@link Fault#accepted}. Returns the text of the whole fault if
   * there is no colon.
   */
  private static String afterColon(Fault fault) {
    int colon = fault.accepted().indexOf(": ");
    return colon < 0 ? fault.toString() : fault.accepted().substring(colon + 2);
  }

  private static String capital(String word) {
    return Character.toUpperCase(word.charAt(0)) + word.substring(1);
  }

  private static String plain(double value) {
    return java.math.BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }
}
