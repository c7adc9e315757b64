package io.swarm4j.jackson;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.swarm4j.Records;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;

/** Encodes the values of {@link Records} as JSON, using Jackson 2. */
record Jackson2Codec<T>(ObjectReader reader, ObjectWriter writer) implements Records.Codec<T> {

  static <T> Records.Codec<T> of(Class<T> type) {
    ObjectMapper mapper =
        new ObjectMapper()
            .registerModule(new SwarmJackson2Module())
            .registerModule(
                new SimpleModule("swarm4j-time")
                    .addSerializer(Instant.class, ToStringSerializer.instance)
                    .addSerializer(Duration.class, ToStringSerializer.instance)
                    .addDeserializer(Instant.class, parser(Instant::parse))
                    .addDeserializer(Duration.class, parser(Duration::parse)))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    return new Jackson2Codec<>(mapper.readerFor(type), mapper.writerFor(type));
  }

  /**
   * Returns a deserializer that parses a JSON string with {@code parse}. Jackson 2 supports {@code
   * java.time} only through an extra artifact, so this codec reads times itself, in the format that
   * Jackson 3 uses.
   */
  private static <V> JsonDeserializer<V> parser(Function<String, V> parse) {
    return new JsonDeserializer<>() {
      @Override
      public V deserialize(JsonParser in, DeserializationContext context) throws IOException {
        return parse.apply(in.getText());
      }
    };
  }

  @Override
  public byte[] encode(T value) throws IOException {
    return writer.writeValueAsBytes(value);
  }

  @Override
  public T decode(byte[] bytes) throws IOException {
    return reader.readValue(bytes);
  }
}
