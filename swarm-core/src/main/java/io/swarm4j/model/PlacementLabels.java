package io.swarm4j.model;

import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.internal.Nearest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Rules of placement as labels of a service, for programs that know no other way to say them, such
 * as the docker CLI. A label holds several rules with commas between them.
 */
public final class PlacementLabels {
  /** Services to be near, such as {@code db by=node.labels.zone}. */
  public static final String NEAR = "swarm4j.placement.near";

  /** Services to be apart from, such as {@code web weight=50}. */
  public static final String APART = "swarm4j.placement.apart";

  /** Limits for the values of node attributes, such as {@code node.labels.zone skew=1}. */
  public static final String TOPOLOGY = "swarm4j.placement.topology";

  /** Conditions that are preferred to hold, such as {@code node.labels.disk==ssd weight=20}. */
  public static final String PREFER = "swarm4j.placement.prefer";

  /** How important the tasks are, from -1000 to 1000. */
  public static final String PRIORITY = "swarm4j.placement.priority";

  private static final String PREFIX = "swarm4j.placement.";

  private static final List<String> ALL = List.of(NEAR, APART, TOPOLOGY, PREFER, PRIORITY);

  private PlacementLabels() {}

  private static String meant(String key) {
    return Nearest.setting(
            key.substring(PREFIX.length()),
            ALL.stream().map(each -> each.substring(PREFIX.length())).toList())
        .map(name -> "; did you mean " + PREFIX + name + "?")
        .orElse("");
  }

  /** The labels that are no rules. */
  public static Map<String, String> others(Map<String, String> labels) {
    Map<String, String> others = new LinkedHashMap<>(labels);
    others.keySet().removeIf(key -> key.startsWith(PREFIX));
    return others;
  }

  /**
   * A placement with the rules that the labels hold added to its own.
   *
   * @throws InvalidSpecException if one is malformed, or its label is not known
   */
  public static Placement read(Placement placement, Map<String, String> labels) {
    List<Affinity> affinities = new ArrayList<>(placement.affinities());
    List<TopologyLimit> topology = new ArrayList<>(placement.topology());
    List<SoftConstraint> wishes = new ArrayList<>(placement.wishes());
    List<Integer> priorities = new ArrayList<>(List.of(placement.priority()));
    List<Fault> faults = new ArrayList<>();
    labels.forEach(
        (key, text) -> {
          switch (key) {
            case NEAR -> add(affinities, faults, key, text, one -> Affinity.parse(Kind.NEAR, one));
            case APART ->
                add(affinities, faults, key, text, one -> Affinity.parse(Kind.APART, one));
            case TOPOLOGY -> add(topology, faults, key, text, TopologyLimit::parse);
            case PRIORITY -> add(priorities, faults, key, text, PlacementLabels::priority);
            case PREFER -> add(wishes, faults, key, text, SoftConstraint::parse);
            default -> {
              if (key.startsWith(PREFIX)) {
                faults.add(
                    new Fault(
                        Fault.Code.INVALID, "Labels", key, String.join(", ", ALL) + meant(key)));
              }
            }
          }
        });
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
    return placement.with(
        changed ->
            changed
                .affinities(affinities)
                .topology(topology)
                .wishes(wishes)
                .priority(priorities.get(priorities.size() - 1)));
  }

  /**
   * Reads a priority.
   *
   * @throws InvalidSpecException if it is no number
   */
  public static int priority(String text) {
    if (!text.matches("-?[0-9]{1,4}")) {
      throw new InvalidSpecException(
          List.of(new Fault(Fault.Code.INVALID, "priority", text, "a number from -1000 to 1000")));
    }
    return Integer.parseInt(text);
  }

  private static <T> void add(
      List<T> rules, List<Fault> faults, String key, String text, Function<String, T> parser) {
    for (String one : text.split(",")) {
      try {
        rules.add(parser.apply(one.trim()));
      } catch (InvalidSpecException refused) {
        refused.faults().forEach(fault -> faults.add(fault.under("Labels[" + key + "]")));
      }
    }
  }

  /** The rules of a placement as labels. */
  public static Map<String, String> write(Placement placement) {
    Map<String, String> labels = new LinkedHashMap<>();
    Map<String, StringJoiner> rules = new LinkedHashMap<>();
    placement
        .affinities()
        .forEach(rule -> put(rules, rule.kind() == Kind.NEAR ? NEAR : APART, rule));
    placement.topology().forEach(rule -> put(rules, TOPOLOGY, rule));
    placement.wishes().forEach(rule -> put(rules, PREFER, rule));
    rules.forEach((key, joined) -> labels.put(key, joined.toString()));
    if (placement.priority() != 0) {
      labels.put(PRIORITY, String.valueOf(placement.priority()));
    }
    return labels;
  }

  private static void put(Map<String, StringJoiner> labels, String key, Object rule) {
    labels.computeIfAbsent(key, any -> new StringJoiner(", ")).add(rule.toString());
  }
}
