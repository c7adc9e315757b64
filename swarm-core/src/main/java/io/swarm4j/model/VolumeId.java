package io.swarm4j.model;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The id of a volume, which is derived from the volume's scope, name and node.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 * @since 0.3.0
 */
public record VolumeId(long hi, long lo) implements Id {

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static VolumeId parse(String text) {
    return IdText.parse("VolumeId", text, VolumeId::new);
  }

  /**
   * {@return the id of the volume with the given name and node in the default scope}
   *
   * @param name the name of the volume
   * @param node the id of the node that has the volume's data
   */
  public static VolumeId of(String name, NodeId node) {
    UUID hash = UUID.nameUUIDFromBytes((node + "/" + name).getBytes(StandardCharsets.UTF_8));
    return new VolumeId(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
  }

  /**
   * {@return the id of the volume with the given scope, name and node}
   *
   * @param scope the name of the scope, or an empty string for the default scope
   * @param name the name of the volume
   * @param node the id of the node that has the volume's data
   */
  public static VolumeId of(String scope, String name, NodeId node) {
    return of(scope.isEmpty() ? name : scope + "\0" + name, node);
  }

  @Override
  public int hashCode() {
    // Ids are uniformly distributed, so any 32 of their bits make a good hash code.
    return Long.hashCode(lo);
  }

  @Override
  public String toString() {
    return IdText.format(hi, lo);
  }
}
