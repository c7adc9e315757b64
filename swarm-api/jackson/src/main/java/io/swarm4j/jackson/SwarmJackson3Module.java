package io.swarm4j.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.swarm4j.model.SwarmException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.Version;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.Serializers;

/**
 * A Jackson 3 module that reads and writes Swarm4J's API types, such as specs, services, tasks,
 * nodes and events, as JSON.
 *
 * <pre>{@code
 * JsonMapper mapper = JsonMapper.builder().addModule(new SwarmJackson3Module()).build();
 *
 * String json = mapper.writeValueAsString(ServiceSpec.of("web", "nginx"));
 * ServiceSpec spec = mapper.readValue(json, ServiceSpec.class);
 * }</pre>
 *
 * <p>{@code JsonMapper.builder().findAndAddModules()} also registers this module. The JSON is the
 * same as that of the module for Jackson 2, and is described in the {@linkplain io.swarm4j.jackson
 * package documentation}. Reading an unknown field or an invalid value throws a {@link
 * DatabindException} that names the field.
 *
 * <p>See {@code docs/artifacts.md} in the manual.
 *
 * @since 0.2.0
 */
public final class SwarmJackson3Module extends JacksonModule {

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
          public @Nullable ValueSerializer<?> findSerializer(
              SerializationConfig config,
              JavaType type,
              BeanDescription.Supplier description,
              JsonFormat.@Nullable Value format) {
            return PlainJson.supports(type.getRawClass()) ? new Writer() : null;
          }
        });
    context.addDeserializers(
        new Deserializers.Base() {
          @Override
          public @Nullable ValueDeserializer<?> findBeanDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription.Supplier description) {
            return PlainJson.supports(type.getRawClass()) ? new Reader(type.getRawClass()) : null;
          }

          @Override
          public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return PlainJson.supports(type);
          }
        });
    context.addKeyDeserializers((type, _, _) ->
        TextTypes.has(type.getRawClass()) ? new KeyReader(type.getRawClass()) : null);
  }

  private static final class Writer extends ValueSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext provider) {
      write(out, PlainJson.write(value));
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializationContext provider, TypeSerializer type) {
      serialize(value, out, provider);
    }

    private static void write(JsonGenerator out, @Nullable Object plain) {
      if (plain instanceof Map<?, ?> fields) {
        out.writeStartObject();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
          out.writeName((String) field.getKey());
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
        out.writePOJO(plain);
      }
    }
  }

  private static final class Reader extends ValueDeserializer<Object> {
    private final Class<?> type;

    Reader(Class<?> type) {
      this.type = type;
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
      try {
        return PlainJson.read(type, read(in));
      } catch (SwarmException refused) {
        throw DatabindException.from(
            in, type.getSimpleName() + ": " + refused.getMessage(), refused);
      }
    }

    @Override
    public @Nullable Object deserializeWithType(
        JsonParser in, DeserializationContext context, TypeDeserializer deserializer) {
      return deserialize(in, context);
    }

    private static @Nullable Object read(JsonParser in) {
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
        default -> in.getString();
      };
    }
  }

  private static final class KeyReader extends KeyDeserializer {
    private final Class<?> type;

    KeyReader(Class<?> type) {
      this.type = type;
    }

    @Override
    public Object deserializeKey(String key, DeserializationContext context) {
      try {
        return TextTypes.read(type, key);
      } catch (RuntimeException malformed) {
        return context.handleWeirdKey(type, key, "%s", malformed.getMessage());
      }
    }
  }
}
