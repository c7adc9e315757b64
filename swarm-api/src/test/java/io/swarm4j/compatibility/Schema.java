package io.swarm4j.compatibility;

import io.swarm4j.model.FeatureLevel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes how the store's codec encodes a set of types, in a text format that can be reviewed and
 * compared.
 *
 * @param roots the top-level types that are encoded, keyed by their use
 * @param types all records, enums and sealed interfaces that are reachable from the roots, by name
 */
record Schema(Map<String, String> roots, Map<String, Shape> types) {

  enum Kind {
    RECORD,
    ENUM,
    SEALED
  }

  /**
   * A record with its components, an enum with its constants, or a sealed interface with the types
   * that it permits.
   */
  record Shape(Kind kind, List<Part> parts) {}

  /**
   * A record component, an enum constant or a permitted subtype.
   *
   * @param name the name, by which the codec identifies constants and subtypes; components are
   *     identified by their position
   * @param type the type, or an empty string for a constant
   * @param since the first feature level that has this part
   */
  record Part(String name, String type, int since) {
    private static final Pattern LINE =
        Pattern.compile("([^:,]+)(?:: (.+?))?(?:, since level (\\d+))?");

    static Part parse(String line) {
      Matcher parts = LINE.matcher(line.strip());
      if (!parts.matches()) {
        throw new IllegalArgumentException(line);
      }
      String type = parts.group(2);
      String since = parts.group(3);
      return new Part(
          parts.group(1),
          type == null ? "" : type,
          since == null ? FeatureLevel.FIRST : Integer.parseInt(since));
    }

    @Override
    public String toString() {
      return name
          + (type.isEmpty() ? "" : ": " + type)
          + (since == FeatureLevel.FIRST ? "" : ", since level " + since);
    }
  }

  String toText() {
    StringBuilder text = new StringBuilder();
    roots.forEach((use, type) -> text.append(use).append(": ").append(type).append('\n'));
    types.forEach((name, shape) ->
        text.append('\n')
            .append(shape.kind.name().toLowerCase(Locale.ROOT))
            .append(' ')
            .append(name)
            .append('\n')
            .append(
                shape.parts.stream()
                    .map(part -> "  " + part + "\n")
                    .collect(Collectors.joining())));
    return text.toString();
  }

  static Schema parse(String text) {
    String[] blocks = text.strip().split("\n\n");
    Map<String, String> roots = new LinkedHashMap<>();
    for (String line : blocks[0].split("\n")) {
      Part root = Part.parse(line);
      roots.put(root.name, root.type);
    }
    Map<String, Shape> types = new LinkedHashMap<>();
    for (int i = 1; i < blocks.length; i++) {
      String[] lines = blocks[i].split("\n");
      String[] head = lines[0].split(" ");
      List<Part> parts = new ArrayList<>();
      for (int line = 1; line < lines.length; line++) {
        parts.add(Part.parse(lines[line]));
      }
      types.put(head[1], new Shape(Kind.valueOf(head[0].toUpperCase(Locale.ROOT)), parts));
    }
    return new Schema(roots, types);
  }
}
