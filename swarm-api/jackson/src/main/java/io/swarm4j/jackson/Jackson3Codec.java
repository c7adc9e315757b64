package io.swarm4j.jackson;

import io.swarm4j.Records;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Encodes the values of {@link Records} as JSON, using Jackson 3. */
record Jackson3Codec<T>(ObjectReader reader, ObjectWriter writer) implements Records.Codec<T> {

  static <T> Records.Codec<T> of(Class<T> type) {
    JsonMapper mapper =
        JsonMapper.builder()
            .addModule(new SwarmJackson3Module())
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .build();
    return new Jackson3Codec<>(mapper.readerFor(type), mapper.writerFor(type));
  }

  @Override
  public byte[] encode(T value) {
    return writer.writeValueAsBytes(value);
  }

  @Override
  public T decode(byte[] bytes) {
    return reader.readValue(bytes);
  }
}
