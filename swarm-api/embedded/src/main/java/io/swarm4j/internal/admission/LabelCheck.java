package io.swarm4j.internal.admission;

import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.Check;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.NameSuggestions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Refuses a {@code swarm4j.*} label that would have no effect, because it is misspelled or set on
 * the wrong kind of object. Only labels that a request adds are refused, so that an object which an
 * earlier version has stored can still be changed.
 */
public final class LabelCheck {

  private static final String PREFIX = "swarm4j.";
  private static final String SERVICE = "service";
  private static final String NODE = "node";

  /**
   * Maps each known label name, without its prefix, to the kind of object that the label applies
   * to.
   */
  private static final Map<String, String> KINDS = new LinkedHashMap<>();

  static {
    add(SERVICE, "update.", "before canaries canary-share promote-after approval");
    add(SERVICE, "placement.", "near apart topology prefer priority");
    add(SERVICE, "moves.", "max-missing parallelism on-drain on-placement-change local-data");
    add(SERVICE, "lb.", "algorithm drain proxy-protocol proxy-protocol-in same-node-first");
    add(SERVICE, "lb.", "stickiness max-connections max-per-backend idle-timeout slow-start");
    add(SERVICE, "", "dns.members scopes.router on-disconnect storage.single-writer");
    add(SERVICE, "", "storage.multi-writer image.check-repository");
    add(SERVICE, "", "worker worker.version worker.declaration worker.seen worker.paused");
    add(NODE, "", "pool reserved.cpus reserved.memory cpu.overcommit drain.timeout drain.volumes");
    add(NODE, "", "drained-until-restart replaced fenced");
  }

  private LabelCheck() {}

  private static void add(String kind, String group, String names) {
    List.of(names.split(" ")).forEach(name -> KINDS.put(group + name, kind));
  }

  /**
   * Checks the labels of a service and of its containers.
   *
   * @param stored the current and the earlier specs of the service, to which a rollback can return
   */
  static void service(Check check, ServiceSpec spec, List<ServiceSpec> stored) {
    added(
        check,
        SERVICE,
        "labels",
        spec.labels(),
        label -> stored.stream().anyMatch(each -> each.labels().containsKey(label)));
    added(
        check,
        "container",
        "task.container.labels",
        spec.task().container().labels(),
        label ->
            stored.stream().anyMatch(each -> each.task().container().labels().containsKey(label)));
    String shared = spec.labels().get(VolumeSharing.LABEL);
    check.that(
        shared == null
            || shared.matches("(?i)true|false")
            || stored.stream()
                .anyMatch(each -> shared.equals(each.labels().get(VolumeSharing.LABEL))),
        "labels." + VolumeSharing.LABEL,
        shared,
        "true or false");
  }

  /** Throws if a node gets a label that has no effect. */
  public static void node(Map<String, String> labels, Map<String, String> before) {
    added(Check.of("NodeSpec"), NODE, "labels", labels, before::containsKey).orThrow();
  }

  /**
   * Throws if a declared worker has a label without effect, for which the leader would refuse its
   * service.
   */
  public static void declared(ServiceSpec spec) {
    Check check = Check.of("worker " + spec.name());
    service(check, spec, List.of());
    check.orThrow();
  }

  static void network(Map<String, String> labels) {
    added(Check.of("NetworkSpec"), "network", "labels", labels, _ -> false).orThrow();
  }

  private static Check added(
      Check check,
      String kind,
      String field,
      Map<String, String> labels,
      Predicate<String> isStored) {
    for (String label : new TreeSet<>(labels.keySet())) {
      advice(kind, label)
          .filter(_ -> !isStored.test(label))
          .filter(_ -> check.faults().stream().noneMatch(fault -> fault.path().endsWith(label)))
          .ifPresent(advice ->
              check.that(
                  false,
                  field + "." + label,
                  labels.get(label),
                  "a label that has an effect on a " + kind + advice));
    }
    return check;
  }

  private static Optional<String> advice(String kind, String label) {
    if (label.startsWith(PREFIX) && kind.equals(KINDS.get(label.substring(PREFIX.length())))) {
      return Optional.empty();
    }
    String[] parts = label.toLowerCase(Locale.ROOT).replaceFirst("^io\\.", "").split("[._-]", 2);
    boolean ours = parts[0].equals("swarm4j") && !label.startsWith("io.");
    if (parts.length < 2 || NameSuggestions.of(parts[0], List.of("swarm4j")).isEmpty()) {
      return Optional.empty();
    }
    // Finds the known label that the user probably meant. If the label has the prefix "swarm4j", a
    // misspelled name is corrected. If its prefix is only similar, such as the "io.swarm4j." of
    // container labels, the name after the prefix must match a known label exactly.
    Optional<String> meant =
        ours
            ? NameSuggestions.setting(parts[1], KINDS.keySet())
            : Optional.of(parts[1]).filter(KINDS::containsKey);
    return meant
        .map(name -> "; did you mean " + PREFIX + name + place(name, kind) + "?")
        .or(() ->
            Optional.of("; there is no such label, so give a note of your own another prefix")
                .filter(_ -> ours));
  }

  private static String place(String name, String kind) {
    String right = KINDS.get(name);
    return kind.equals(right)
        ? ""
        : " on the " + right + (SERVICE.equals(right) ? " (deploy.labels in a compose file)" : "");
  }
}
