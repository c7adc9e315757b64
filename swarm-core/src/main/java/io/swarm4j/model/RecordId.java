package io.swarm4j.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Identity of a record; it follows from the record's scope, kind and name. */
@SinceLevel(3)
public record RecordId(long hi, long lo) implements Id {

  /**
   * Reads the 25-character text form.
   *
   * @throws InvalidSpecException if the text is not an id
   */
  public static RecordId parse(String text) {
    return IdText.parse("RecordId", text, RecordId::new);
  }

  /** The id of a record, whether it exists or not. */
  public static RecordId of(String scope, String kind, String name) {
    byte[] key = (scope + "/" + kind + "/" + name).getBytes(StandardCharsets.UTF_8);
    try {
      // Tenants choose names, so the hash must resist deliberate collisions.
      ByteBuffer hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(key));
      return new RecordId(hash.getLong(), hash.getLong());
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-256", impossible);
    }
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
