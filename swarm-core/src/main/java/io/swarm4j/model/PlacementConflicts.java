package io.swarm4j.model;

import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.internal.NodeAttribute;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Detects placement rules that contradict each other, so that no set of nodes could satisfy them.
 */
final class PlacementConflicts {
  private PlacementConflicts() {}

  /**
   * Records a fault for each required {@code apart} rule that contradicts a required {@code near}
   * rule for the same service.
   *
   * @param check the check that collects the faults
   * @param affinities the affinity rules of one placement
   */
  static void find(Check check, List<Affinity> affinities) {
    Map<List<String>, Affinity> nears = new HashMap<>();
    for (Affinity rule : affinities) {
      if (rule.kind() == Kind.NEAR && rule.isRequired()) {
        nears.putIfAbsent(key(rule.service(), rule.attribute()), rule);
      }
    }
    for (int i = 0; i < affinities.size() && !nears.isEmpty(); i++) {
      Affinity apart = affinities.get(i);
      // Looks for a NEAR rule that contradicts this rule, in case this is an APART rule for the
      // same target service. The NEAR rule must have the same node attribute, such as the zone, or
      // must require the same node. Tasks on the same node share all attributes.
      Affinity near =
          nears.getOrDefault(
              key(apart.service(), apart.attribute()),
              nears.get(key(apart.service(), NodeAttribute.NODE)));
      if (near != null && apart.kind() == Kind.APART && apart.isRequired()) {
        check.that(
            false,
            Code.CONTRADICTION,
            "affinities[" + i + "]",
            "apart " + apart,
            "either this rule or the rule 'near "
                + near
                + "', because tasks cannot be both near and apart from '"
                + apart.service()
                + "'");
      }
    }
  }

  private static List<String> key(String service, String attribute) {
    return List.of(
        service.toLowerCase(Locale.ROOT), isNode(attribute) ? NodeAttribute.NODE : attribute);
  }

  private static boolean isNode(String attribute) {
    return attribute.equalsIgnoreCase(NodeAttribute.NODE);
  }

  /**
   * Reports the required placement rules that a service's own tasks can never satisfy, given the
   * service's mode and replica count. An example is a global service whose tasks must run near each
   * other.
   *
   * @param check the check that collects the errors
   * @param service the name of the service
   * @param mode the mode of the service
   * @param placement the placement rules of the service
   */
  static void find(Check check, String service, ServiceMode mode, Placement placement) {
    if (!placement.hasRules()) {
      return;
    }
    int replicas = mode instanceof ServiceMode.Replicated replicated ? replicated.replicas() : 0;
    Map<String, TopologyLimit> exceeded = exceeded(placement, replicas);
    for (int i = 0; i < placement.affinities().size(); i++) {
      Affinity rule = placement.affinities().get(i);
      if (rule.isRequired() && rule.service().equalsIgnoreCase(service)) {
        String place = "task.placement.affinities[" + i + "]";
        String text = (rule.kind() == Kind.NEAR ? "near " : "apart ") + rule;
        check.that(
            !mode.isGlobal(),
            Code.CONTRADICTION,
            place,
            text,
            "no required near or apart rule from a global service to itself, because a global"
                + " service has one task on each node");
        if (rule.kind() == Kind.NEAR) {
          int perNode = placement.maxReplicasPerNode();
          boolean onOneNode = isNode(rule.attribute());
          check.that(
              !onOneNode || perNode == 0 || replicas <= perNode,
              Code.CONTRADICTION,
              place,
              text,
              "at most "
                  + perNode
                  + " replicas, because this rule puts all tasks on one node and maxReplicasPerNode"
                  + " limits that node; or group the tasks by another attribute");
          TopologyLimit limit = exceeded.get(onOneNode ? NodeAttribute.NODE : rule.attribute());
          if (limit != null) {
            check.that(
                false,
                Code.CONTRADICTION,
                place,
                text,
                "at most "
                    + limit.maxReplicas()
                    + " replicas, because this rule keeps all tasks together and the topology rule"
                    + " '"
                    + limit
                    + "' limits their number");
          }
        }
      }
    }
    for (int i = 0; i < placement.topology().size(); i++) {
      TopologyLimit limit = placement.topology().get(i);
      check.that(
          !mode.isGlobal() || !limit.isRequired(),
          Code.CONTRADICTION,
          "task.placement.topology[" + i + "]",
          limit,
          "a weight from 1 to 100, which makes the rule a preference, because a global service has"
              + " one task on each node");
    }
  }

  /**
   * Finds the required topology limits that allow fewer than {@code replicas} tasks in one place,
   * such as one zone. The result maps each node attribute to the first such limit on it. The first
   * of all these limits is also stored under {@link NodeAttribute#NODE}, because tasks on one node
   * would exceed any of them.
   */
  private static Map<String, TopologyLimit> exceeded(Placement placement, int replicas) {
    Map<String, TopologyLimit> exceeded = new HashMap<>();
    for (TopologyLimit limit : placement.topology()) {
      if (limit.isRequired() && limit.maxReplicas() > 0 && replicas > limit.maxReplicas()) {
        exceeded.putIfAbsent(limit.attribute(), limit);
        exceeded.putIfAbsent(NodeAttribute.NODE, limit);
      }
    }
    return exceeded;
  }
}
