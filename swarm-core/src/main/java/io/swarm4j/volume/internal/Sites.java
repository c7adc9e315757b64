package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VolumeIndex;
import java.util.List;
import java.util.stream.Stream;

/** Finds the nodes that share their volumes, by the labels of {@link VolumeSites}. */
final class Sites {
  private Sites() {}

  /** Returns the site of a node, as it counts for the volumes of a spec in a scope. */
  static String of(Node node, ServiceSpec spec, String scope) {
    String projects = node.description().engineLabels().get(VolumeSites.PROJECTS);
    return projects != null && scope.isEmpty() && ComposeProject.includes(spec)
        ? projects
        : of(node);
  }

  /** Returns the site of a node, as it counts for all volumes. */
  static String of(Node node) {
    String engine = node.description().engineLabels().get(VolumeSites.ENGINE);
    return engine == null ? node.id().toString() : engine;
  }

  /** Returns the site of a record. A removed node is a site of its own. */
  static String of(State state, Volume copy, ServiceSpec spec) {
    Node home = state.node(copy.home());
    return home == null ? copy.home().toString() : of(home, spec, copy.scope());
  }

  /** Returns the nodes that can mount the files of a record, beginning with its own node. */
  static List<Node> nodesOf(State state, Volume copy, ServiceSpec spec) {
    Node home = state.node(copy.home());
    if (home == null) {
      return List.of();
    }
    String site = of(home, spec, copy.scope());
    Stream<Node> peers =
        site.equals(home.id().toString())
            ? Stream.empty()
            : state.nodes().stream()
                .filter(node ->
                    !node.id().equals(home.id()) && site.equals(of(node, spec, copy.scope())));
    return Stream.concat(Stream.of(home), peers).toList();
  }

  /** Checks whether two nodes are the same, or use one engine. */
  static boolean shareAll(State state, NodeId one, NodeId other) {
    Node first = state.node(one);
    Node second = state.node(other);
    return one.equals(other) || (first != null && second != null && of(first).equals(of(second)));
  }

  /** Returns all records that stand for the same files as the given one, which comes first. */
  static List<Volume> aliases(State state, Volume copy) {
    return Stream.concat(
            Stream.of(copy),
            VolumeIndex.named(state, copy.scope(), copy.name()).stream()
                .filter(other ->
                    !other.id().equals(copy.id()) && shareAll(state, other.home(), copy.home())))
        .toList();
  }
}
