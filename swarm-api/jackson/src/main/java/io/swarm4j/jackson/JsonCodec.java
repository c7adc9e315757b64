package io.swarm4j.jackson;

import io.swarm4j.Records;

/** Stores the values of {@link Records} as JSON. */
public final class JsonCodec {
  private JsonCodec() {}

  /**
   * A codec by Jackson 3 if the application has that, else by Jackson 2. Values may contain specs,
   * ids, instants and durations. Unknown fields are ignored and missing ones get null, 0 or false,
   * so that two versions of a program can read each other's records.
   *
   * @throws IllegalStateException if the application has no Jackson
   */
  public static <T> Records.Codec<T> of(Class<T> type) {
    if (isPresent("tools.jackson.databind.ObjectMapper")) {
      return Jackson3Codec.of(type);
    } else if (isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
      return Jackson2Codec.of(type);
    }
    throw new IllegalStateException(
        "JsonCodec needs jackson-databind; add version 2 or 3 to the application's dependencies");
  }

  private static boolean isPresent(String type) {
    try {
      Class.forName(type, false, JsonCodec.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }
}
