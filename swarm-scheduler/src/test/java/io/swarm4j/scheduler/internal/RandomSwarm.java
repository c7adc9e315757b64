package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeBuilder;
import io.swarm4j.model.NodeDescriptionBuilder;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.PlacementBuilder;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A random swarm that is generated from a seed, with nodes, services of all kinds, and running or
 * failed tasks.
 */
final class RandomSwarm {
  static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  final Chance chance;
  final Ids ids;
  final List<Node> nodes = new ArrayList<>();
  final List<Service> services = new ArrayList<>();
  final View view;

  /** Whether the services s1 and s2 require each other as neighbours. */
  private final boolean isCircular;

  RandomSwarm(long seed) {
    chance = Chance.seeded(seed);
    ids = new Ids(chance);
    isCircular = chance.withProbability(0.3);
    StoreTransaction tx = new StoreTransaction(View.EMPTY, NOW, Integer.MAX_VALUE);
    for (int i = 1 + chance.nextInt(60); i > 0; i--) {
      nodes.add(tx.put(node(i)));
    }
    for (int i = 1 + chance.nextInt(8); i > 0; i--) {
      services.add(tx.put(Service.create(ids.service(), spec("s" + i))));
    }
    for (int i = isCircular ? 0 : chance.nextInt(150); i > 0; i--) {
      Service service = any(services);
      boolean failed = chance.withProbability(0.3);
      TaskState state = failed ? TaskState.FAILED : TaskState.RUNNING;
      NodeId node = failed ? nodes.get(chance.nextInt(Math.min(3, nodes.size()))).id() : anyNode();
      TaskState desired = chance.withProbability(0.8) ? TaskState.RUNNING : TaskState.SHUTDOWN;
      tx.put(task(service, i, node, state, desired));
    }
    view = tx.result();
  }

  private Node node(int number) {
    Map<String, String> labels = new TreeMap<>();
    if (chance.withProbability(0.8)) {
      labels.put("zone", "z" + chance.nextInt(3));
    }
    if (chance.withProbability(0.8)) {
      labels.put("rack", "r" + chance.nextInt(4));
    }
    if (chance.withProbability(0.1)) {
      labels.put("swarm4j.pool", "p");
    }
    if (chance.withProbability(0.1)) {
      labels.put("swarm4j.reserved.memory", "3g");
      labels.put("swarm4j.reserved.cpus", "0.5");
      labels.put("swarm4j.cpu.overcommit", "2");
    }
    List<GenericResource> generic = new ArrayList<>();
    if (chance.withProbability(0.4)) {
      generic.add(new GenericResource.Discrete("gpu", chance.nextInt(4)));
    }
    Resources resources =
        new Resources(
            (1 + chance.nextInt(16)) * 1_000_000_000L,
            (1 + chance.nextInt(16)) * World.GIB,
            generic);
    return NodeBuilder.builder()
        .id(ids.node())
        .spec(
            new NodeSpec(
                null,
                labels,
                NodeRole.WORKER,
                chance.withProbability(0.9) ? Availability.ACTIVE : Availability.PAUSE))
        .description(
            NodeDescriptionBuilder.builder().hostname("n" + number).resources(resources).build())
        .status(new NodeStatus(NodeState.READY, "", "10.0.0.1", NOW))
        .build();
  }

  private ServiceSpec spec(String name) {
    List<GenericResource> generic = new ArrayList<>();
    if (chance.withProbability(0.2)) {
      generic.add(new GenericResource.Discrete("gpu", 1));
    }
    Resources reserved =
        chance.withProbability(0.6)
            ? new Resources(
                chance.nextInt(4) * 500_000_000L, chance.nextInt(3) * World.GIB, generic)
            : Resources.NONE;
    PlacementBuilder placement = PlacementBuilder.builder();
    if (chance.withProbability(0.3)) {
      placement.constraints(Constraint.parseAll(List.of("node.labels.zone!=z0")));
    }
    if (chance.withProbability(0.1)) {
      placement.constraints(Constraint.parseAll(List.of("node.labels.swarm4j.pool!=none")));
    }
    List<SpreadPreference> preferences = new ArrayList<>();
    if (chance.withProbability(0.4)) {
      preferences.add(new SpreadPreference("node.labels.zone"));
      if (chance.withProbability(0.5)) {
        preferences.add(new SpreadPreference("node.labels.rack"));
      }
    }
    placement.preferences(preferences);
    placement.maxReplicasPerNode(chance.withProbability(0.2) ? 1 + chance.nextInt(3) : 0);
    if (isCircular && (name.equals("s1") || name.equals("s2"))) {
      String partner = name.equals("s1") ? "s2" : "s1";
      placement.affinities(List.of(Affinity.near(partner).by(attribute())));
    } else {
      addRules(placement);
    }
    EndpointSpec endpoint =
        chance.withProbability(0.2)
            ? EndpointSpec.publish(PortSpec.host(8080 + chance.nextInt(2), 80))
            : EndpointSpec.NONE;
    return ServiceSpec.builder()
        .name(name)
        .task(
            TaskSpec.of("app")
                .withResources(new ResourceRequirements(null, reserved, 0))
                .withPlacement(placement.build()))
        .endpoint(endpoint)
        .build();
  }

  /**
   * Adds rules to only half of the services, so that services without rules are also the target of
   * other services' rules.
   */
  private void addRules(PlacementBuilder placement) {
    if (chance.withProbability(0.5)) {
      return;
    }
    List<Affinity> affinities = new ArrayList<>();
    for (int other = 1 + chance.nextInt(4); other <= 8; other += 1 + chance.nextInt(8)) {
      Kind kind = chance.withProbability(0.5) ? Kind.NEAR : Kind.APART;
      affinities.add(new Affinity(kind, "s" + other, attribute(), weight()));
    }
    placement.affinities(affinities);
    List<TopologyLimit> topology = new ArrayList<>();
    for (int i = chance.nextInt(3); i > 0; i--) {
      int replicas = chance.nextInt(12);
      int skew = replicas == 0 ? 1 + chance.nextInt(3) : chance.nextInt(4);
      topology.add(new TopologyLimit(attribute(), skew, replicas, weight()));
    }
    placement.topology(topology);
    if (chance.withProbability(0.3)) {
      placement.wishes(List.of(SoftConstraint.parse("node.labels.rack==r1 weight=7")));
    }
  }

  private String attribute() {
    return any(List.of("node.id", "node.labels.zone", "node.labels.rack"));
  }

  private int weight() {
    return chance.withProbability(0.5) ? 0 : 1 + chance.nextInt(10);
  }

  Task task(Service service, int slot, NodeId node, TaskState state, TaskState desired) {
    return new Task(
        ids.task(),
        Meta.NEW,
        service.id(),
        service.specVersion(),
        new SlotKey.Numbered(slot),
        node,
        desired,
        TaskStatus.of(state, NOW, ""),
        List.of(),
        List.of(),
        0,
        1,
        null);
  }

  List<Task> pending(Service service, int count) {
    List<Task> tasks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tasks.add(task(service, 1000 + i, null, TaskState.PENDING, TaskState.RUNNING));
    }
    return tasks;
  }

  private NodeId anyNode() {
    return any(nodes).id();
  }

  <T> T any(List<T> list) {
    return list.get(chance.nextInt(list.size()));
  }
}
