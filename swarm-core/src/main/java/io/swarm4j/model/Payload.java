package io.swarm4j.model;

import java.util.Arrays;

/**
 * An immutable sequence of bytes that may be sensitive, such as the content of a secret. {@link
 * #toString} shows only the size, so the content does not appear in logs, traces or exceptions.
 *
 * @param bytes the content
 */
public record Payload(byte[] bytes) {

  /**
   * Creates a payload from a copy of the given array.
   *
   * @param bytes the content
   */
  public Payload {
    bytes = bytes.clone();
  }

  /**
   * {@return a payload that contains the given text encoded as UTF-8}
   *
   * @param text the text to encode
   */
  public static Payload of(String text) {
    return new Payload(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
  }

  /** {@return a copy of the content} */
  @Override
  public byte[] bytes() {
    return bytes.clone();
  }

  /**
   * {@return a payload of the same size in which all bytes are zero} The result is for callers that
   * may know that the data exists, but may not read it.
   */
  public Payload masked() {
    return new Payload(new byte[bytes.length]);
  }

  /** {@return the size of the content in bytes} */
  public int size() {
    return bytes.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Payload payload && Arrays.equals(bytes, payload.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "Payload[" + bytes.length + " bytes]";
  }
}
