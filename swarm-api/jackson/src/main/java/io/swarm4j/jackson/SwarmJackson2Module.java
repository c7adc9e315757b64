package io.swarm4j.jackson;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson 2 module that reads and writes Swarm4J's API types, such as specs, services, tasks,
 * nodes and events, as JSON.
 *
 * <pre>{@code
 * ObjectMapper mapper = new ObjectMapper().registerModule(new SwarmJackson2Module());
 *
 * String json = mapper.writeValueAsString(ServiceSpec.of("web", "nginx"));
 * ServiceSpec spec = mapper.readValue(json, ServiceSpec.class);
 * }</pre>
 *
 * <p>{@code ObjectMapper.findAndRegisterModules()} also registers this module. The JSON is the same
 * as that of the module for Jackson 3, and is described in the {@linkplain io.swarm4j.jackson
 * package documentation}. Reading an unknown field or an invalid value throws a {@link
 * JsonMappingException} that names the field.
 *
 * <p>See {@code docs/artifacts.md} in the manual.
 *
 * @since 0.2.0
 */
public final class SwarmJackson2Module extends Module {

  /** Returns the name of this module, {@code swarm4j}. */
  @Override
  public String getModuleName() {
    return "swarm4j";
  }

  /** Returns {@link Version#unknownVersion()}, because this module does not report a version. */
  @Override
  public Version version() {
    return Version.unknownVersion();
  }

  /**
   * Registers the serializers and deserializers for Swarm4J's types. Jackson calls this method when
   * the module is added to a mapper.
   */
  @Override
  public void setupModule(SetupContext context) {
    context.addSerializers(
        new Serializers.Base() {
          @Override
          public @Nullable JsonSerializer<?> findSerializer(
              SerializationConfig config, JavaType type, BeanDescription description) {
            return PlainJson.supports(type.getRawClass()) ? new Writer() : null;
          }
        });
    context.addDeserializers(
        new Deserializers.Base() {
          @Override
          public @Nullable JsonDeserializer<?> findBeanDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription description) {
            return PlainJson.supports(type.getRawClass()) ? new Reader(type.getRawClass()) : null;
          }
        });
    context.addKeyDeserializers((type, _, _) ->
        TextTypes.has(type.getRawClass()) ? new KeyReader(type.getRawClass()) : null);
  }

  private static final class Writer extends JsonSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      write(out, PlainJson.write(value));
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer type)
        throws IOException {
      serialize(value, out, provider);
    }

    private static void write(JsonGenerator out, @Nullable Object plain) throws IOException {
      if (plain instanceof Map<?, ?> fields) {
        out.writeStartObject();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
          out.writeFieldName((String) field.getKey());
          write(out, field.getValue());
        }
        out.writeEndObject();
      } else if (plain instanceof List<?> values) {
        out.writeStartArray();
        for (Object value : values) {
          write(out, value);
        }
        out.writeEndArray();
      } else {
        out.writeObject(plain);
      }
    }
  }

  private static final class Reader extends JsonDeserializer<Object> {
    private final Class<?> type;

    Reader(Class<?> type) {
      this.type = type;
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context)
        throws IOException {
      try {
        return PlainJson.read(type, read(in));
      } catch (SwarmException refused) {
        throw JsonMappingException.from(
            in, type.getSimpleName() + ": " + refused.getMessage(), refused);
      }
    }

    @Override
    public @Nullable Object deserializeWithType(
        JsonParser in, DeserializationContext context, TypeDeserializer deserializer)
        throws IOException {
      return deserialize(in, context);
    }

    private static @Nullable Object read(JsonParser in) throws IOException {
      if (in.currentToken() == JsonToken.START_OBJECT) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (in.nextToken() != JsonToken.END_OBJECT) {
          String name = in.currentName();
          in.nextToken();
          fields.put(name, read(in));
        }
        return fields;
      }
      if (in.currentToken() == JsonToken.START_ARRAY) {
        List<@Nullable Object> values = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          values.add(read(in));
        }
        return values;
      }
      return switch (in.currentToken()) {
        case VALUE_NULL -> null;
        case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
        case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> in.getNumberValue();
        default -> in.getText();
      };
    }
  }

  private static final class KeyReader extends KeyDeserializer {
    private final Class<?> type;

    KeyReader(Class<?> type) {
      this.type = type;
    }

    @Override
    public Object deserializeKey(String key, DeserializationContext context) throws IOException {
      try {
        return TextTypes.read(type, key);
      } catch (RuntimeException malformed) {
        return context.handleWeirdKey(type, key, "%s", malformed.getMessage());
      }
    }
  }
}
