package io.swarm4j.compose;

/**
 * A network, secret or config that a compose file declares as {@code external}. The object must
 * exist before the stack is deployed.
 *
 * @param kind the type of the object
 * @param name the object's name in the swarm, which does not get the stack's prefix
 * @param mark the position of the declaration in the file
 * @param path the path of the declaration, such as {@code networks.outside}; empty if it is unknown
 */
public record ExternalReference(Kind kind, String name, Mark mark, String path) {

  /**
   * The types of external objects. Volumes are not included, because they exist only on nodes and
   * the managers cannot check them.
   */
  public enum Kind {
    NETWORK,
    SECRET,
    CONFIG
  }
}
