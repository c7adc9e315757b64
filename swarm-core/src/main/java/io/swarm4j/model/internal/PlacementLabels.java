package io.swarm4j.model.internal;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Placement;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.TopologyLimit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Converts between placement rules and service labels, for clients such as the docker CLI that have
 * no other way to express these rules. One label can hold several rules, separated by commas.
 *
 * @since 0.2.0
 */
public final class PlacementLabels {
  /**
   * The service label for rules that keep tasks near another service, such as {@code db
   * by=node.labels.zone}.
   */
  public static final String NEAR = "swarm4j.placement.near";

  /**
   * The service label for rules that keep tasks apart from a service, such as {@code web
   * weight=50}.
   */
  public static final String APART = "swarm4j.placement.apart";

  /**
   * The service label for {@linkplain TopologyLimit topology limits}, such as {@code
   * node.labels.zone skew=1}.
   */
  public static final String TOPOLOGY = "swarm4j.placement.topology";

  /**
   * The service label for {@linkplain SoftConstraint soft constraints}, such as {@code
   * node.labels.disk==ssd weight=20}.
   */
  public static final String PREFER = "swarm4j.placement.prefer";

  /** The service label for the scheduling priority, which is a number from -1000 to 1000. */
  public static final String PRIORITY = "swarm4j.placement.priority";

  private static final String PREFIX = "swarm4j.placement.";

  private static final List<String> ALL = List.of(NEAR, APART, TOPOLOGY, PREFER, PRIORITY);

  private PlacementLabels() {}

  private static String suggestion(String key) {
    return NameSuggestions.setting(
            key.substring(PREFIX.length()),
            ALL.stream().map(each -> each.substring(PREFIX.length())).toList())
        .map(name -> "; did you mean " + PREFIX + name + "?")
        .orElse("");
  }

  /**
   * {@return a copy of the labels without those that start with {@code swarm4j.placement.}}
   *
   * @param labels the labels of a service
   */
  public static Map<String, String> others(Map<String, String> labels) {
    Map<String, String> others = new LinkedHashMap<>(labels);
    others.keySet().removeIf(key -> key.startsWith(PREFIX));
    return others;
  }

  /**
   * {@return a copy of the placement to which the rules in the labels are added} A priority label
   * replaces the placement's priority.
   *
   * @param placement the placement to extend
   * @param labels the labels of the service
   * @throws InvalidSpecException if a rule is malformed, or a label with the prefix {@code
   *     swarm4j.placement.} is unknown
   */
  public static Placement read(Placement placement, Map<String, String> labels) {
    List<Affinity> affinities = new ArrayList<>(placement.affinities());
    List<TopologyLimit> topology = new ArrayList<>(placement.topology());
    List<SoftConstraint> wishes = new ArrayList<>(placement.wishes());
    List<Integer> priorities = new ArrayList<>(List.of(placement.priority()));
    List<Fault> faults = new ArrayList<>();
    labels.forEach((key, text) -> {
      switch (key) {
        case NEAR -> add(affinities, faults, key, text, one -> Affinity.parse(Kind.NEAR, one));
        case APART -> add(affinities, faults, key, text, one -> Affinity.parse(Kind.APART, one));
        case TOPOLOGY -> add(topology, faults, key, text, TopologyLimit::parse);
        case PRIORITY -> add(priorities, faults, key, text, PlacementLabels::priority);
        case PREFER -> add(wishes, faults, key, text, SoftConstraint::parse);
        default -> {
          if (key.startsWith(PREFIX)) {
            faults.add(
                new Fault(
                    Fault.Code.INVALID, "Labels", key, String.join(", ", ALL) + suggestion(key)));
          }
        }
      }
    });
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
    return placement.with(changed ->
        changed
            .affinities(affinities)
            .topology(topology)
            .wishes(wishes)
            .priority(priorities.getLast()));
  }

  /**
   * Parses a scheduling priority. The range is checked later, when the {@link Placement} is
   * created.
   *
   * @param text an integer of up to four digits
   * @return the priority
   * @throws InvalidSpecException if the text is not such an integer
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

  /**
   * {@return the labels that express a placement's affinities, topology limits, soft constraints
   * and priority}
   *
   * @param placement the placement to convert
   */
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
    labels.computeIfAbsent(key, _ -> new StringJoiner(", ")).add(rule.toString());
  }
}
