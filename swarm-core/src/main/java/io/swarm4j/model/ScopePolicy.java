package io.swarm4j.model;

import io.swarm4j.model.MovePolicy.LocalData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the operator allows the services of scopes. A part that is empty is inherited: that of a
 * {@link Scope} from the {@linkplain ClusterSpec#scopePolicy swarm's}, and that from the defaults.
 * The restricted profile applies all parts but {@code localData}, when a spec is stored.
 *
 * @param ports the ports that a service may choose to publish, each a number or a range such as
 *     {@code 8000-8999}
 * @param images the images that may run: a repository such as {@code nginx}, one with a tag or
 *     digest, or all below a registry or path, as in {@code registry.example.com/*}; {@code *} for
 *     any
 * @param nodes constraints that are added to each service
 * @param constraints the keys that a service's own constraints may have, such as {@code
 *     node.labels.zone}; a {@code *} at the end stands for any text
 * @param localData for services that do not have the label {@code swarm4j.moves.local-data}
 */
public record ScopePolicy(
    List<String> ports,
    List<String> images,
    List<Constraint> nodes,
    List<String> constraints,
    @Nullable LocalData localData) {
  /** Inherits everything. */
  public static final ScopePolicy NONE =
      new ScopePolicy(List.of(), List.of(), List.of(), List.of(), null);

  public ScopePolicy {
    ports = Copies.list(ports);
    images = Copies.list(images);
    nodes = Copies.list(nodes);
    constraints = Copies.list(constraints);
    Check check = Check.of("ScopePolicy");
    for (String range : ports) {
      check.that(isRange(range), "ports", range, "a port, or a range such as 8000-8999");
    }
    for (String image : images) {
      check.that(
          image.matches("\\*|\\w[-\\w.:/@]*(/\\*)?") && !image.contains("//"),
          "images",
          image,
          "an image such as nginx, a path such as registry.example.com/*, or *");
    }
    for (Constraint node : nodes) {
      check.that(node.misnomer().isEmpty(), "nodes", node, node.misnomer());
    }
    for (String key : constraints) {
      check.that(
          key.matches("\\*|(node|engine)\\.(labels\\.[-\\w.]*)?\\*") || NodeAttribute.exists(key),
          "constraints",
          key,
          "a key such as node.labels.zone, node.labels.* or node.role");
    }
    check.orThrow();
  }

  private static boolean isRange(String text) {
    return text.matches("[1-9][0-9]{0,4}(-[1-9][0-9]{0,4})?")
        && first(text) <= last(text)
        && last(text) <= 65535;
  }

  private static int first(String range) {
    return Integer.parseInt(range.split("-", -1)[0]);
  }

  private static int last(String range) {
    return Integer.parseInt(range.substring(range.indexOf('-') + 1));
  }

  /** Whether a port is among {@link #ports}. */
  public boolean hasPort(int port) {
    return ports.stream().anyMatch(range -> first(range) <= port && port <= last(range));
  }

  /** The same with other ports. */
  public ScopePolicy withPorts(String... ranges) {
    return new ScopePolicy(List.of(ranges), images, nodes, constraints, localData);
  }

  /** The same with other images. */
  public ScopePolicy withImages(String... patterns) {
    return new ScopePolicy(ports, List.of(patterns), nodes, constraints, localData);
  }

  /** The same with other constraints for each service, such as {@code node.role==worker}. */
  public ScopePolicy withNodes(String... expressions) {
    return new ScopePolicy(
        ports, images, Constraint.parseAll(List.of(expressions)), constraints, localData);
  }

  /** The same with other keys for constraints. */
  public ScopePolicy withConstraints(String... keys) {
    return new ScopePolicy(ports, images, nodes, List.of(keys), localData);
  }

  /** The same with another default for local data; null inherits it. */
  public ScopePolicy withLocalData(@Nullable LocalData newLocalData) {
    return new ScopePolicy(ports, images, nodes, constraints, newLocalData);
  }
}
