package io.swarm4j.docker.internal.container;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.github.dockerjava.api.model.LogConfig;
import io.swarm4j.model.TaskSpec.LogDriver;
import java.io.IOException;

/**
 * A log configuration that accepts any driver name and leaves its validation to the engine.
 * docker-java knows only a fixed list of drivers, while the engine also supports plugins. This
 * class serializes itself, because the module is not open to Jackson's reflection.
 */
public final class NamedLogConfig extends LogConfig implements JsonSerializable {
  private static final long serialVersionUID = 1L;

  private final String name;

  public NamedLogConfig(LogDriver driver) {
    super(LoggingType.fromValue(driver.name()), driver.options());
    name = driver.name();
  }

  @Override
  public void serialize(JsonGenerator json, SerializerProvider values) throws IOException {
    json.writeStartObject();
    json.writeStringField("Type", name);
    values.defaultSerializeField("Config", getConfig(), json);
    json.writeEndObject();
  }

  @Override
  public void serializeWithType(JsonGenerator json, SerializerProvider values, TypeSerializer type)
      throws IOException {
    serialize(json, values);
  }
}
