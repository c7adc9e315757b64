package io.swarm4j.store.internal;

import io.swarm4j.model.Payload;
import io.swarm4j.store.internal.codec.RecordCodec;

/** Converts internal records to and from the payloads in which public types carry them. */
public final class Encoded {
  private static final RecordCodec CODEC = RecordCodec.create();

  private Encoded() {}

  public static <T> Payload of(Class<T> type, T value) {
    return new Payload(CODEC.encode(type, value));
  }

  public static <T> T read(Class<T> type, Payload payload) {
    return CODEC.decode(type, payload.bytes());
  }
}
