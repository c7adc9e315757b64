package io.swarm4j.internal.records;

import io.swarm4j.model.Payload;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A hash of a transaction's operations up to and including its first read. It detects the reuse of
 * a request id for a different transaction. Later operations are excluded, because they depend on
 * the state and may differ when the same request is repeated.
 */
final class Fingerprint {
  private static final RecordCodec CODEC = RecordCodec.create();
  private static final int BYTES = 16;

  // Released when the hash is finished, because thousands of transactions may await their commit.
  private @Nullable MessageDigest digest = Sha256.newDigest();
  private @Nullable Payload sealed;

  void add(String text) {
    add(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Adds the stored encoding of a value to the hash, and returns the size of that encoding in
   * bytes.
   */
  <T> int add(Class<T> type, T value) {
    byte[] encoded = CODEC.encode(type, value);
    add(encoded);
    return encoded.length;
  }

  void add(byte[] part) {
    if (digest != null) {
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
      digest.update(part);
    }
  }

  /**
   * Adds a final part, finishes the hash and returns it. If the hash is already finished, returns
   * it unchanged.
   */
  Payload seal(String last) {
    if (sealed == null) {
      add(last);
      sealed = new Payload(Arrays.copyOf(Objects.requireNonNull(digest).digest(), BYTES));
      digest = null;
    }
    return sealed;
  }
}
