package io.swarm4j.internal;

import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.model.internal.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Produces warnings for {@code swarm4j.*} labels that have no effect because they are misspelled or
 * set on the wrong kind of object. Such labels are not rejected, because users may use any label as
 * a note.
 */
public final class LabelWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(LabelWarnings.class);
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
    add(SERVICE, "", "storage.multi-writer");
    add(SERVICE, "", "worker worker.version worker.declaration worker.seen worker.paused");
    add(NODE, "", "pool reserved.cpus reserved.memory cpu.overcommit drain.timeout drain.volumes");
    add(NODE, "", "drained-until-restart replaced fenced");
  }

  private LabelWarnings() {}

  private static void add(String kind, String group, String names) {
    List.of(names.split(" ")).forEach(name -> KINDS.put(group + name, kind));
  }

  /**
   * Logs a warning for each {@code swarm4j.*} label that is misspelled or does not apply to this
   * kind of object. This is for API calls whose result has no field for warnings.
   */
  public static void log(String kind, String name, Map<String, String> labels) {
    of(kind, name, labels).forEach(warning -> RequestWarnings.log(LOG, warning));
  }

  /**
   * Logs the label warnings that apply to the new spec of a service but did not apply to the old
   * spec.
   */
  public static void log(ServiceSpec before, ServiceSpec after) {
    List<String> former = of(before);
    of(after).stream()
        .filter(warning -> !former.contains(warning))
        .forEach(warning -> RequestWarnings.log(LOG, warning));
  }

  /** Returns a warning for each ineffective service label and container label in a spec. */
  public static List<String> of(ServiceSpec spec) {
    List<String> warnings = new ArrayList<>(of(SERVICE, spec.name(), spec.labels()));
    String shared = spec.labels().getOrDefault(VolumeSharing.LABEL, "true");
    if (!shared.matches("(?i)true|false")) {
      warnings.add(
          spec.name()
              + ": the label "
              + VolumeSharing.LABEL
              + " has no effect with the value '"
              + Printable.line(shared)
              + "'; set it to true");
    }
    warnings.addAll(of("container", spec.name(), spec.task().container().labels()));
    return warnings;
  }

  /**
   * Returns a warning for each ineffective label of an object.
   *
   * @param kind the kind of the object, such as {@code node} or {@code network}
   */
  static List<String> of(String kind, String name, Map<String, String> labels) {
    List<String> warnings = new ArrayList<>();
    for (String label : new TreeSet<>(labels.keySet())) {
      advice(kind, label)
          .map(advice -> name + ": the label " + label + " has no effect on a " + kind + advice)
          .ifPresent(warnings::add);
    }
    return warnings;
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
        .or(() -> Optional.of("; there is no such label").filter(any -> ours));
  }

  private static String place(String name, String kind) {
    String right = KINDS.get(name);
    return kind.equals(right)
        ? ""
        : " on the " + right + (SERVICE.equals(right) ? " (deploy.labels in a compose file)" : "");
  }
}
