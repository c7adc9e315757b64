package io.swarm4j.compose;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Placement;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.model.internal.PlacementLabels;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads Swarm4J's additional placement rules of a service from {@code deploy.x-swarm4j} and from
 * the service's labels.
 */
final class RuleReader {
  static final Vocabulary KEYS = Vocabulary.of("near apart topology prefer priority").extension();

  private final ComposeFields deploy;
  private final UnaryOperator<String> fullName;
  private final List<Placed<Affinity>> affinities = new ArrayList<>();
  private final List<Placed<TopologyLimit>> topology = new ArrayList<>();
  private final List<Placed<SoftConstraint>> softConstraints = new ArrayList<>();
  private final int priority;

  /**
   * Reads the rules under {@code x-swarm4j}.
   *
   * @param fullName adds the stack's prefix to the name of a service of this file, and returns
   *     other names unchanged
   */
  RuleReader(ComposeFields deploy, UnaryOperator<String> fullName) {
    this.deploy = deploy;
    this.fullName = fullName;
    ComposeFields rules = deploy.optionalChild(ExtensionReader.SWARM4J, KEYS);
    add(affinities, rules, "near", text -> affinity(Kind.NEAR, text));
    add(affinities, rules, "apart", text -> affinity(Kind.APART, text));
    add(topology, rules, "topology", TopologyLimit::parse);
    add(softConstraints, rules, "prefer", SoftConstraint::parse);
    priority =
        rules.map(
            "priority", value -> value.build((String text) -> PlacementLabels.priority(text)), 0);
  }

  private Affinity affinity(Kind kind, String text) {
    Affinity read = Affinity.parse(kind, text);
    return new Affinity(kind, fullName.apply(read.service()), read.attribute(), read.weight());
  }

  private static <T> void add(
      List<Placed<T>> rules, ComposeFields section, String key, Function<String, T> parser) {
    for (Value item : section.list(key)) {
      T rule = item.build(parser);
      if (rule != null) {
        rules.add(new Placed<>(rule, item));
      }
    }
  }

  /**
   * Returns a copy of the placement that also has the placement rules from the service's {@code
   * x-swarm4j} section and from its labels.
   */
  Placement addTo(Placement placement) {
    Origins origins =
        Origins.at(deploy.at(ExtensionReader.SWARM4J))
            .putAll("affinities", Placed.places(affinities))
            .putAll("topology", Placed.places(topology));
    Placement ruled =
        origins.build(() ->
            placement.with(changed ->
                changed
                    .affinities(Placed.specs(affinities))
                    .topology(Placed.specs(topology))
                    .wishes(Placed.specs(softConstraints))
                    .priority(priority)));
    Placement known = ruled == null ? placement : ruled;
    Placement labelled =
        deploy.has("labels")
            ? deploy
                .at("labels")
                .build(() -> PlacementLabels.read(known, Definition.labels(deploy)))
            : known;
    return labelled == null ? known : labelled;
  }

  /**
   * Records in {@code origins} where each placement rule appears in the compose file. If the
   * validation of the finished service spec rejects a rule, the error can then point to that
   * position.
   */
  void locate(Origins origins) {
    origins
        .putAll("task.placement.affinities", Placed.places(affinities))
        .putAll("task.placement.topology", Placed.places(topology));
  }
}
