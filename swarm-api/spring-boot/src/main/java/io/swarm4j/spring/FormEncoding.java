package io.swarm4j.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts between a map and text of the form {@code a=1&b=2}, with the escapes of a URL query. */
final class FormEncoding {
  private FormEncoding() {}

  static String encode(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each ->
            URLEncoder.encode(each.getKey(), UTF_8)
                + "="
                + URLEncoder.encode(each.getValue(), UTF_8))
        .collect(Collectors.joining("&"));
  }

  /** Decodes the text, or throws an {@link IllegalArgumentException} if it is malformed. */
  static Map<String, String> decode(String text) {
    Map<String, String> values = new TreeMap<>();
    for (String pair : text.isEmpty() ? new String[0] : text.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length < 2
          || values.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8))
              != null) {
        throw new IllegalArgumentException(
            "the parameter '"
                + parts[0]
                + "' needs exactly one value; write parameters as a=1&b=2");
      }
    }
    return values;
  }
}
