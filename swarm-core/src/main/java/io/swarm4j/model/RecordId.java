package io.swarm4j.model;

import io.swarm4j.model.internal.Sha256;
import java.nio.ByteBuffer;

/**
 * The id of a {@link StoredRecord}, which is derived from the record's scope, kind and name.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 * @since 0.3.0
 */
public record RecordId(long hi, long lo) implements Id {

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static RecordId parse(String text) {
    return IdText.parse("RecordId", text, RecordId::new);
  }

  /**
   * {@return the id that a record with the given key has, whether or not the record exists}
   *
   * @param scope the name of the record's scope, or an empty string for the default scope
   * @param kind the kind of the record
   * @param name the name of the record
   */
  public static RecordId of(String scope, String kind, String name) {
    // Uses a cryptographic hash, because tenants choose the names and could otherwise cause
    // collisions on purpose.
    ByteBuffer hash = ByteBuffer.wrap(Sha256.of(scope + "/" + kind + "/" + name));
    return new RecordId(hash.getLong(), hash.getLong());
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
