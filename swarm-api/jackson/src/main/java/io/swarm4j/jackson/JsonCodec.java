package io.swarm4j.jackson;

import io.swarm4j.Records;

/**
 * Creates codecs that store the values of {@link Records} as JSON. The application must have {@code
 * jackson-databind} 2 or 3 among its dependencies.
 *
 * <pre>{@code
 * record App(String image, int replicas) {}
 *
 * Records<App> apps = swarm.records("app", JsonCodec.of(App.class));
 * apps.put("shop", new App("shop:1", 2));
 * }</pre>
 *
 * <p>See {@code docs/records.md} in the manual.
 *
 * @since 0.3.0
 */
public final class JsonCodec {
  private JsonCodec() {}

  /**
   * Returns a codec that converts values of the given type to and from JSON. The codec uses Jackson
   * 3 if it is available, and Jackson 2 otherwise.
   *
   * <p>Values may contain specs, ids, instants and durations. When a value is read, unknown fields
   * of your own types are ignored, and missing fields become null, 0 or false. Two versions of a
   * program can therefore read each other's records.
   *
   * @param <T> the type of the values
   * @param type the class of the values, which Jackson must be able to serialize and deserialize
   * @return a thread-safe codec
   * @throws IllegalStateException if neither Jackson 2 nor Jackson 3 is available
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
