package io.swarm4j.model;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Identity of a volume; it follows from the volume's scope, name and node. */
@SinceLevel(3)
public record VolumeId(long hi, long lo) implements Id {

  /**
   * Reads the 25-character text form.
   *
   * @throws InvalidSpecException if the text is not an id
   */
  public static VolumeId parse(String text) {
    return IdText.parse("VolumeId", text, VolumeId::new);
  }

  /** The id of the volume of a name on a node. */
  public static VolumeId of(String name, NodeId node) {
    UUID hash = UUID.nameUUIDFromBytes((node + "/" + name).getBytes(StandardCharsets.UTF_8));
    return new VolumeId(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
  }

  /** The id of a scope's volume of a name on a node. */
  public static VolumeId of(String scope, String name, NodeId node) {
    return of(scope.isEmpty() ? name : scope + "\0" + name, node);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(lo); // ids are uniformly random: any 32 bits of them are a good hash
  }

  @Override
  public String toString() {
    return IdText.format(hi, lo);
  }
}
