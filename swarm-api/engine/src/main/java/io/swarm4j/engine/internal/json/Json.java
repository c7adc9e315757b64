package io.swarm4j.engine.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Meta;
import io.swarm4j.os.internal.HeapShare;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses and serializes JSON, and provides helpers for the fields that all objects of the Engine
 * API share.
 */
public final class Json {
  private static final int MAX_NESTING_DEPTH = 64;

  /**
   * The maximum number of JSON tokens in a request body. It depends on the heap size, because a
   * short value takes about twenty times more memory in a parsed tree than as text.
   */
  private static final long MAX_TOKENS = HeapShare.of(1024, 100_000, Integer.MAX_VALUE);

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              com.fasterxml.jackson.core.JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_NESTING_DEPTH).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private Json() {}

  /**
   * Parses a request body as a JSON object.
   *
   * @throws MalformedRequestException if the body is not a JSON object, or has too many tokens. The
   *     message gives the position of a syntax error.
   */
  public static Fields read(byte[] text) {
    if (text.length > MAX_TOKENS && hasTooManyTokens(text)) {
      throw refuse(
          "body",
          text.length + " bytes",
          "at most "
              + MAX_TOKENS
              + " JSON tokens; send a smaller request, or give this manager more heap");
    }
    return Fields.root(parse(text, "body"));
  }

  private static boolean hasTooManyTokens(byte[] text) {
    try (JsonParser parser = MAPPER.createParser(text)) {
      long count = 0;
      while (count <= MAX_TOKENS && parser.nextToken() != null) {
        count++;
      }
      return count > MAX_TOKENS;
    } catch (IOException malformed) {
      return false; // The full parse that follows reports the syntax error and its position.
    }
  }

  /**
   * Parses any JSON value. Empty input yields an empty object.
   *
   * @param name the part of the request that is parsed, such as {@code body}, for error messages
   */
  static JsonNode parse(byte[] text, String name) {
    try {
      JsonNode tree = MAPPER.readTree(text);
      return tree == null || tree.isMissingNode() ? JsonNodeFactory.instance.objectNode() : tree;
    } catch (JsonProcessingException malformed) {
      String where =
          malformed.getLocation() == null
              ? ""
              : "line "
                  + malformed.getLocation().getLineNr()
                  + ", column "
                  + malformed.getLocation().getColumnNr()
                  + ": ";
      String mistake = malformed.getOriginalMessage().replaceAll("(?s) \\(start marker at.*", "");
      throw refuse(name, text.length + " bytes", "JSON; " + where + mistake);
    } catch (IOException noText) {
      throw refuse(name, text.length + " bytes", "JSON; " + noText.getMessage());
    }
  }

  static MalformedRequestException refuse(String path, String value, String accepted) {
    return new MalformedRequestException(
        List.of(new Fault(Fault.Code.INVALID, path, value, accepted)));
  }

  /** Serializes a tree as UTF-8, followed by a newline. */
  public static byte[] bytes(JsonNode tree) {
    try (ByteArrayBuilder out = new ByteArrayBuilder();
        JsonGenerator generator = MAPPER.createGenerator(out)) {
      MAPPER.writeTree(generator, tree);
      generator.flush();
      out.append('\n');
      return out.toByteArray();
    } catch (IOException impossible) {
      throw new IllegalStateException("a JSON tree could not be serialized in memory", impossible);
    }
  }

  /**
   * Serializes a tree in advance, so that many objects of one response can embed it without
   * serializing it again.
   */
  static RawValue finished(JsonNode tree) {
    return new RawValue(new SerializedString(tree.toString()));
  }

  /** Returns a JSON string node. */
  public static JsonNode text(String text) {
    return JsonNodeFactory.instance.textNode(text);
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  public static ArrayNode array() {
    return JsonNodeFactory.instance.arrayNode();
  }

  /**
   * Parses a JSON object into a mutable tree, such as a response of the node's container engine.
   *
   * @throws MalformedRequestException if the text is not a JSON object
   */
  public static ObjectNode object(byte[] text) {
    if (parse(text, "body") instanceof ObjectNode object) {
      return object;
    }
    throw refuse("body", text.length + " bytes", "a JSON object");
  }

  /**
   * Parses a JSON array into a mutable tree, such as a response of the node's container engine.
   *
   * @throws MalformedRequestException if the text is not a JSON array
   */
  public static ArrayNode array(byte[] text) {
    if (parse(text, "body") instanceof ArrayNode array) {
      return array;
    }
    throw refuse("body", text.length + " bytes", "a JSON array");
  }

  /**
   * Appends the elements of {@code more} to an array field of {@code target}, and returns {@code
   * target}. The field is created if it is missing.
   */
  public static ObjectNode append(ObjectNode target, String name, JsonNode more) {
    ArrayNode array =
        target.get(name) instanceof ArrayNode present ? present : target.putArray(name);
    more.forEach(array::add);
    return target;
  }

  /** Returns the body of an Engine API error response with the given message. */
  public static byte[] error(String message) {
    return bytes(object().put("message", message));
  }

  /**
   * Returns the message of an Engine API error body, or the whole body if it has another format.
   */
  public static String errorText(String body) {
    try {
      return read(body.getBytes(UTF_8)).text("message", body);
    } catch (MalformedRequestException other) {
      return body;
    }
  }

  /**
   * Returns a new object with the fields that all stored objects have: {@code ID}, {@code Version},
   * {@code CreatedAt} and {@code UpdatedAt}.
   */
  static ObjectNode stored(Object id, Meta meta) {
    ObjectNode node = object().put("ID", id.toString());
    node.putObject("Version").put("Index", meta.version());
    return node.put("CreatedAt", time(meta.createdAt())).put("UpdatedAt", time(meta.updatedAt()));
  }

  /**
   * Formats an instant as RFC 3339 in UTC, without trailing zeros in the fraction of the second.
   * Clients that parse and reformat the time then produce the same text as clients that pass it
   * through.
   */
  public static String time(Instant instant) {
    // The text ends with Z, and has 0, 3, 6 or 9 fractional digits.
    String text = instant.toString();
    int end = text.length() - 1;
    if (text.indexOf('.') >= 0) {
      while (text.charAt(end - 1) == '0') {
        end--;
      }
    }
    return text.substring(0, end) + "Z";
  }

  static void putText(ObjectNode target, String name, @Nullable String value) {
    if (value != null && !value.isEmpty()) {
      target.put(name, value);
    }
  }

  static void putNanos(ObjectNode target, String name, @Nullable Duration value) {
    if (value != null) {
      target.put(name, value.toNanos());
    }
  }

  static void putTrue(ObjectNode target, String name, boolean value) {
    if (value) {
      target.put(name, true);
    }
  }

  static void putNumber(ObjectNode target, String name, long value) {
    if (value != 0) {
      target.put(name, value);
    }
  }

  static void putTexts(ObjectNode target, String name, Collection<String> values) {
    if (!values.isEmpty()) {
      ArrayNode array = target.putArray(name);
      values.forEach(array::add);
    }
  }

  static void putMap(ObjectNode target, String name, Map<String, String> values) {
    if (!values.isEmpty()) {
      target.set(name, map(values));
    }
  }

  /** Converts a map of strings to a JSON object. */
  public static ObjectNode map(Map<String, String> values) {
    ObjectNode node = object();
    values.forEach(node::put);
    return node;
  }

  /** Converts a collection to a JSON array by applying {@code form} to each item. */
  public static <T> ArrayNode list(
      Collection<T> items, java.util.function.Function<T, ? extends JsonNode> form) {
    ArrayNode array = array();
    items.forEach(item -> array.add(form.apply(item)));
    return array;
  }
}
