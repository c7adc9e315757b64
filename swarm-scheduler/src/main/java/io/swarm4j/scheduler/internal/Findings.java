package io.swarm4j.scheduler.internal;

import static io.swarm4j.scheduler.internal.Finding.HOST;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Constraint.Operator;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeDescription.Plugin;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.internal.Amounts;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.model.internal.NodeAttribute;
import io.swarm4j.model.internal.NodeLabels;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.scheduler.Remedy.Subject;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains why nodes cannot run the tasks of one spec version of a service. Each explanation gives
 * the amounts involved, such as the free memory, and a remedy. Unlike the scheduler, this class
 * runs all placement filters on a node, instead of stopping at the first one that rejects the node.
 *
 * <p>A swarm can have many similar nodes, so the text for each cause is built only once and then
 * cached. An instance is used for a single report and is not thread-safe.
 */
final class Findings {
  private static final String NODE_LABELS = "node.labels.";

  private final Checks checks;
  private final NodeTable nodes;
  private final TaskGroup group;
  private final List<Condition> conditions;

  /** The cached rejections for insufficient CPU, keyed by the node's amount of free CPU. */
  private final Map<Long, Finding> cpuShortages = new HashMap<>();

  private final Map<Long, Finding> memoryShortages = new HashMap<>();

  /**
   * Caches the explanations of why placement rules reject nodes. The outer key is the rule. The
   * inner key comes from {@link Rule#place}, and is equal for nodes that get the same explanation.
   */
  private final Map<Rule, Map<Integer, Finding>> rules = new HashMap<>();

  /**
   * Caches the reasons for rejecting a node, except for the kinds of reason that the fields above
   * cache. The outer key is the number of the filter that rejected the node. The inner key is the
   * value that determines the reason's text.
   */
  private final Map<Integer, Map<Object, Finding>> others = new HashMap<>();

  private final Objections none = Objections.none();

  /**
   * The reasons for rejection that have been collected so far for the node that is being evaluated.
   */
  private Objections found = none;

  Findings(Checks checks, NodeTable nodes, TaskGroup group) {
    this.checks = checks;
    this.nodes = nodes;
    this.group = group;
    this.conditions = group.needs.constraints().stream().map(Condition::new).toList();
  }

  /**
   * Returns all reasons why a node cannot run the task, in the order in which they were checked.
   *
   * @param slot the index of the node in the {@link NodeTable}, which must contain a node at that
   *     index
   */
  Objections of(int slot) {
    Node node = Objects.requireNonNull(nodes.nodeIn(slot));
    found = none;
    if (!node.isSchedulable()) {
      availability(node);
    }
    resources(slot);
    if (group.needs.lacksGuard(node)) {
      add(
          Checks.PLUGIN,
          "guard",
          () ->
              new Finding(
                  Checks.PLUGIN,
                  "lacks the lease guard that a single writer needs",
                  30,
                  Subject.SWARM,
                  "give "
                      + HOST
                      + " the lease guard that a single writer needs, by running that node as root beside its engine"));
    } else if (!group.needs.pluginsPresent(node)) {
      add(
          Checks.PLUGIN,
          "",
          () ->
              new Finding(
                  Checks.PLUGIN,
                  "lacks a plugin that the service uses",
                  30,
                  Subject.SWARM,
                  "install the plugins for the service's volume, network and log drivers on "
                      + HOST));
    }
    Plugin access = group.needs.missingLanAccess(node);
    if (access != null) {
      String missing = Macvlan.describe(access);
      add(
          Checks.LAN,
          missing,
          () ->
              new Finding(
                  Checks.LAN,
                  "lacks " + missing + ", which a macvlan network needs",
                  30,
                  Subject.SWARM,
                  "create " + missing + " on " + HOST));
    }
    for (Condition condition : conditions) {
      condition.on(node).ifPresent(this::add);
    }
    if (!NodeLabels.admits(node, group.needs.constraints())) {
      String pool = Objects.requireNonNull(node.spec().labels().get(NodeLabels.POOL));
      add(Checks.CONSTRAINT, pool, () -> pool(pool));
    }
    if (!group.needs.platformFits(node)) {
      Platform platform = node.description().platform().ofImages();
      add(Checks.PLATFORM, platform, () -> platform(platform));
    }
    if (!checks.hasImage(group, node)) {
      add(Checks.IMAGE, "", this::image);
    }
    if (!group.simple) {
      room(slot);
    }
    if (group.rules != null) {
      group.rules.forEachBroken(
          slot,
          rule ->
              add(
                  rules
                      .computeIfAbsent(rule, _ -> new HashMap<>())
                      .computeIfAbsent(rule.place(slot), _ -> rule.finding(slot))));
    }
    if (checks.isExtended(group)) {
      checks.askExtensions(
          group,
          slot,
          node,
          check -> {
            String text = checks.extensionText(check);
            add(check, text, () -> Finding.hopeless(check, text));
          });
    }
    return found;
  }

  private void add(Finding finding) {
    found = found.and(finding);
  }

  /**
   * Adds a reason for rejecting the node that is being examined. A cached reason is reused if there
   * is one for the same filter and cause.
   *
   * @param cause distinguishes different reasons of the same filter
   */
  private void add(int check, Object cause, Supplier<Finding> finding) {
    add(
        others
            .computeIfAbsent(check, _ -> new HashMap<>())
            .computeIfAbsent(cause, _ -> finding.get()));
  }

  private void availability(Node node) {
    Availability availability = node.spec().availability();
    if (availability == Availability.ACTIVE) {
      String state =
          RestartNotice.isAway(node)
              ? "restarting"
              : node.status().state().name().toLowerCase(Locale.ROOT);
      add(
          Checks.READY,
          state,
          () -> new Finding(Checks.READY, "is " + state, 35, Subject.SWARM, "bring back " + HOST));
    } else {
      boolean paused = availability == Availability.PAUSE;
      add(
          Checks.READY,
          availability,
          () ->
              new Finding(
                  Checks.READY,
                  paused ? "is paused" : "is drained",
                  paused ? 8 : 15,
                  Subject.NODE,
                  "make " + HOST + " active"));
    }
  }

  private void resources(int slot) {
    long cpu = Math.max(0, nodes.freeCpu[slot]);
    if (group.cpu > cpu) {
      add(
          cpuShortages.computeIfAbsent(
              cpu,
              free ->
                  shortage(
                      Amounts.cpus(group.cpu), Amounts.cpus(free), (double) free / group.cpu)));
    }
    long memory = Math.max(0, nodes.freeMemory[slot]);
    if (group.memory > memory) {
      add(
          memoryShortages.computeIfAbsent(
              memory,
              free ->
                  shortage(
                      Amounts.bytes(group.memory) + " of memory",
                      Amounts.bytes(free),
                      (double) free / group.memory)));
    }
    for (GenericResource wanted : group.generic) {
      if (!nodes.hasGeneric(slot, List.of(wanted))) {
        add(Checks.RESOURCE, wanted, () -> missing(wanted));
      }
    }
  }

  private static Finding shortage(String wanted, String free, double share) {
    String text = "needs " + wanted + ", " + free + " free";
    return share < 0.1
        ? new Finding(
            Checks.RESOURCE, text, 45, Subject.SWARM, "add a node with " + wanted + " free")
        : new Finding(
            Checks.RESOURCE,
            text,
            10 + (int) (30 * (1 - share)),
            Subject.SPEC,
            "reserve " + free + " instead of " + wanted);
  }

  private static Finding missing(GenericResource wanted) {
    String text =
        wanted instanceof GenericResource.Discrete some
            ? some.count() + " " + some.kind()
            : wanted.kind() + " " + ((GenericResource.Named) wanted).value();
    return new Finding(
        Checks.RESOURCE,
        "needs " + text + ", which is not free",
        40,
        Subject.SWARM,
        "add a node with " + text + " free");
  }

  private static Finding pool(String pool) {
    return new Finding(
        Checks.CONSTRAINT,
        "is in the pool " + pool + ", which the service does not ask for",
        22,
        Subject.SPEC,
        "add the constraint " + NODE_LABELS + NodeLabels.POOL + "==" + pool);
  }

  private Finding platform(Platform actual) {
    String wanted =
        group.needs.platforms().stream().map(Findings::name).collect(Collectors.joining(" or "));
    return new Finding(
        Checks.PLATFORM,
        "is " + name(actual) + ", the image is for " + wanted,
        50,
        Subject.SWARM,
        "add a node with " + wanted);
  }

  private Finding image() {
    String image = group.needs.image();
    return new Finding(
        Checks.IMAGE,
        "does not have the image " + image,
        50,
        Subject.SWARM,
        "register the image " + image + " on " + HOST);
  }

  private static String name(Platform platform) {
    return platform.os() + "/" + platform.architecture();
  }

  /**
   * Records why a node cannot take the task, for three possible causes: a host port is in use, the
   * limit of replicas per node is reached, or a cluster volume cannot be mounted.
   */
  private void room(int slot) {
    if (checks.portTaken(group, slot)) {
      add(Checks.HOST_PORT, "", this::portTaken);
    }
    if (checks.isLimitReached(group, slot)) {
      int present = group.service.counts.get(slot);
      add(
          Checks.MAX_REPLICAS,
          present,
          () ->
              new Finding(
                  Checks.MAX_REPLICAS,
                  "has " + present + " of at most " + Texts.tasks(group.maxPerNode),
                  12,
                  Subject.SPEC,
                  "allow " + (present + 1) + " replicas per node"));
    }
    if (!checks.hasVolumes(group, slot)) {
      add(
          Checks.VOLUMES,
          "",
          () -> Finding.hopeless(Checks.VOLUMES, "cannot mount the cluster volumes"));
    }
  }

  private Finding portTaken() {
    String ports =
        group.spec.endpoint().ports().stream()
            .filter(port -> port.publishMode() == PublishMode.HOST && port.published() != 0)
            .map((PortSpec port) -> String.valueOf(port.published()))
            .collect(Collectors.joining(", "));
    return new Finding(
        Checks.HOST_PORT,
        "another task already uses host port " + ports,
        25,
        Subject.SPEC,
        "publish a port other than " + ports);
  }

  /**
   * Evaluates one placement constraint, and caches the result for each value of the node attribute.
   */
  private static final class Condition {
    private final Constraint constraint;
    private final @Nullable NodeAttribute attribute;
    private final Map<String, Optional<Finding>> byValue = new HashMap<>();

    Condition(Constraint constraint) {
      String key = constraint.key();
      this.constraint = constraint;
      this.attribute = NodeAttribute.exists(key) ? NodeAttribute.of(key) : null;
    }

    /**
     * Returns the finding for a node that violates the constraint, or an empty result if the node
     * satisfies it.
     */
    Optional<Finding> on(Node node) {
      String value = attribute == null ? "" : attribute.on(node);
      Optional<Finding> known = byValue.get(value);
      if (known == null) {
        known = constraint.matches(node) ? Optional.empty() : Optional.of(unmet(value));
        byValue.put(value, known);
      }
      return known;
    }

    private Finding unmet(String value) {
      String text = "needs " + constraint + ", has " + (value.isEmpty() ? "none" : value);
      String key = constraint.key();
      if (!key.regionMatches(true, 0, NODE_LABELS, 0, NODE_LABELS.length())) {
        return new Finding(
            Checks.CONSTRAINT, text, 30, Subject.SPEC, "remove the constraint " + constraint);
      }
      String label = key.substring(NODE_LABELS.length());
      return constraint.operator() == Operator.EQUAL
          ? new Finding(
              Checks.CONSTRAINT,
              text,
              10,
              Subject.NODE,
              "give " + HOST + " the label " + label + "=" + constraint.value())
          : new Finding(
              Checks.CONSTRAINT,
              text,
              20,
              Subject.NODE,
              "remove the label " + label + " from " + HOST);
    }
  }
}
