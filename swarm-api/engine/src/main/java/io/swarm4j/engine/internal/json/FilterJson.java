package io.swarm4j.engine.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Parses and formats the {@code filters} query parameter, which is either {@code
 * {"key":{"value":true}}} or {@code {"key":["value"]}}.
 */
public final class FilterJson {
  private FilterJson() {}

  /** Formats filters in the older form with arrays, which all container engines accept. */
  public static String write(Map<String, Set<String>> filters) {
    ObjectNode tree = Json.object();
    filters.forEach((key, values) -> tree.set(key, Json.list(values, Json::text)));
    return tree.toString();
  }

  /**
   * Parses a {@code filters} parameter. The values of each filter can be an object, as in {@code
   * {"name":{"web":true}}}, or a list, as in {@code {"name":["web"]}}. An empty string yields no
   * filters.
   */
  public static Map<String, Set<String>> read(String text) {
    Map<String, Set<String>> filters = new LinkedHashMap<>();
    JsonNode tree = Json.parse(text.getBytes(UTF_8), "filters");
    if (!tree.isObject()) {
      throw Json.refuse("filters", text, "an object such as {\"name\":{\"web\":true}}");
    }
    for (Map.Entry<String, JsonNode> entry : tree.properties()) {
      Set<String> values = new LinkedHashSet<>();
      JsonNode given = entry.getValue();
      if (given.isObject()) {
        given
            .properties()
            .forEach(value -> {
              if (value.getValue().asBoolean(false)) {
                values.add(value.getKey());
              }
            });
      } else if (given.isArray()) {
        given.forEach(value -> values.add(value.asText("")));
      } else {
        throw Json.refuse("filters." + entry.getKey(), given.toString(), "an object or a list");
      }
      filters.put(entry.getKey(), values);
    }
    return filters;
  }
}
