package io.swarm4j.internal.records;

import io.swarm4j.model.Payload;
import io.swarm4j.store.codec.RecordCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The hash of a request's content: of its calls up to and including the first read. What follows a
 * read depends on the state, and so may differ when the same request is repeated.
 */
final class Fingerprint {
  private static final RecordCodec CODEC = RecordCodec.create();
  private static final int BYTES = 16;

  private final MessageDigest digest;
  private @Nullable Payload sealed;

  Fingerprint() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-256", impossible);
    }
  }

  void add(String text) {
    add(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a value as it would be stored, and returns how many bytes that takes. */
  <T> int add(Class<T> type, T value) {
    byte[] encoded = CODEC.encode(type, value);
    add(encoded);
    return encoded.length;
  }

  void add(byte[] part) {
    if (sealed == null) {
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
      digest.update(part);
    }
  }

  /** Adds the last part that counts, unless it is sealed already, and returns the hash. */
  Payload seal(String last) {
    if (sealed == null) {
      add(last);
      sealed = new Payload(Arrays.copyOf(digest.digest(), BYTES));
    }
    return sealed;
  }
}
