package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A property of a node that placement rules can refer to by name.
 *
 * <p>The attributes are {@code node.id}, {@code node.hostname}, {@code node.ip}, {@code node.role},
 * {@code node.platform.os}, {@code node.platform.arch}, {@code node.labels.<key>} and {@code
 * engine.labels.<key>}.
 *
 * @since 0.2.0
 */
public final class NodeAttribute {
  /** The name of the attribute that identifies each individual node. */
  public static final String NODE = "node.id";

  /** The list of valid attribute names that error messages show. */
  public static final String ACCEPTED =
      "node.id, node.hostname, node.ip, node.role, node.platform.os, node.platform.arch,"
          + " node.labels.<key> or engine.labels.<key>";

  private static final String NODE_LABELS = "node.labels.";
  private static final String ENGINE_LABELS = "engine.labels.";

  private final String name;
  private final Function<Node, String> reader;

  private NodeAttribute(String name, Function<Node, String> reader) {
    this.name = name;
    this.reader = reader;
  }

  /**
   * {@return the attribute with the given name}
   *
   * @param name the name of the attribute, which is case-insensitive except for the key of a label
   * @throws InvalidSpecException if the name is not that of a node attribute
   */
  public static NodeAttribute of(String name) {
    Function<Node, String> reader = reader(name);
    if (reader == null) {
      throw new InvalidSpecException(
          java.util.List.of(new Fault(Fault.Code.INVALID, "attribute", name, ACCEPTED)));
    }
    return new NodeAttribute(name, reader);
  }

  /**
   * {@return whether the given name denotes a node attribute}
   *
   * @param name the name to test, such as {@code node.labels.zone}
   */
  public static boolean exists(String name) {
    return reader(name) != null;
  }

  private static @Nullable Function<Node, String> reader(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return switch (lower) {
      case NODE -> node -> node.id().toString();
      case "node.hostname" -> node -> node.description().hostname();
      case "node.ip" -> node -> node.status().address();
      case "node.role" -> node -> node.role().name().toLowerCase(Locale.ROOT);
      case "node.platform.os" -> node -> node.description().platform().ofImages().os();
      case "node.platform.arch" -> node -> node.description().platform().ofImages().architecture();
      default -> {
        if (lower.startsWith(NODE_LABELS) && name.length() > NODE_LABELS.length()) {
          String key = name.substring(NODE_LABELS.length());
          yield node -> node.spec().labels().getOrDefault(key, "");
        } else if (lower.startsWith(ENGINE_LABELS) && name.length() > ENGINE_LABELS.length()) {
          String key = name.substring(ENGINE_LABELS.length());
          yield node -> node.description().engineLabels().getOrDefault(key, "");
        }
        yield null;
      }
    };
  }

  /**
   * {@return whether this attribute is {@code node.id}, which has a different value on every node}
   */
  public boolean isNode() {
    return name.equalsIgnoreCase(NODE);
  }

  /**
   * {@return the value of this attribute on a node, or an empty string for a label that the node
   * does not have}
   *
   * @param node the node whose attribute is read
   */
  public String on(Node node) {
    return reader.apply(node);
  }

  @Override
  public String toString() {
    return name;
  }
}
