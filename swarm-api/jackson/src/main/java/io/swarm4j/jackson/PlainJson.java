package io.swarm4j.jackson;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Secret;
import io.swarm4j.model.StoredRecord;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts API values to and from plain JSON values: maps, lists, strings, numbers and booleans.
 * The modules for Jackson 2 and Jackson 3 share this class, so that both use the same format.
 */
final class PlainJson {
  private static final String TYPE = "type";

  private PlainJson() {}

  /**
   * Returns whether this class converts the given type, which is true for the public records and
   * sealed interfaces of Swarm4J.
   */
  static boolean supports(Class<?> type) {
    return type.getName().startsWith("io.swarm4j.")
        && Modifier.isPublic(type.getModifiers())
        && (type.isRecord() || (type.isInterface() && type.isSealed()));
  }

  /**
   * Converts an API value to maps, lists and scalars. Null and confidential fields are omitted, and
   * the content of a stored secret or stored record is masked.
   */
  static @Nullable Object write(@Nullable Object value) {
    if (value == null
        || value instanceof String
        || value instanceof Number
        || value instanceof Boolean) {
      return value;
    }
    if (TextTypes.has(value.getClass())) {
      return TextTypes.write(value);
    }
    if (value instanceof Enum<?> constant) {
      return constant.name();
    }
    if (value instanceof Collection<?> values) {
      return values.stream().map(PlainJson::write).toList();
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> entries) {
      entries.forEach((key, each) -> fields.put((String) key, write(each)));
      return fields;
    }
    Object shown =
        value instanceof Secret secret
            ? secret.masked()
            : value instanceof StoredRecord record ? record.masked() : value;
    RecordShape shape = RecordShape.of(shown.getClass());
    if (shape.typeName() != null) {
      fields.put(TYPE, shape.typeName());
    }
    for (RecordComponent component : shape.components()) {
      Object field = RecordShape.get(component, shown);
      if (field != null && !shape.isConfidential(component)) {
        fields.put(component.getName(), write(field));
      }
    }
    return fields;
  }

  /**
   * Converts a plain JSON value to an API value of the given type.
   *
   * @throws InvalidSpecException if the value is not valid for the type; each fault names the
   *     invalid field
   */
  static @Nullable Object read(Type type, @Nullable Object plain) {
    if (plain == null) {
      return type instanceof Class<?> raw && raw.isPrimitive() ? zero(raw) : null;
    }
    if (type instanceof ParameterizedType generic) {
      return readContainer(generic, plain);
    }
    Class<?> raw = (Class<?>) type;
    if (TextTypes.has(raw)) {
      return readText(raw, plain);
    }
    if (raw.isEnum()) {
      return readConstant(raw, plain);
    }
    if (raw.isRecord() || raw.isSealed()) {
      return readRecord(raw, expect(Map.class, plain, "an object"));
    }
    return readScalar(raw, plain);
  }

  private static Object readContainer(ParameterizedType type, Object plain) {
    Type[] arguments = type.getActualTypeArguments();
    if (type.getRawType() == Map.class) {
      Map<?, ?> given = expect(Map.class, plain, "an object");
      Map<String, @Nullable Object> entries = new LinkedHashMap<>();
      for (Map.Entry<?, ?> entry : given.entrySet()) {
        String key = (String) entry.getKey();
        entries.put(key, readAt(key, arguments[1], entry.getValue()));
      }
      return entries;
    }
    List<@Nullable Object> values = new ArrayList<>();
    for (Object each : expect(List.class, plain, "a list")) {
      values.add(readAt("[" + values.size() + "]", arguments[0], each));
    }
    return type.getRawType() == Set.class ? new LinkedHashSet<>(values) : values;
  }

  private static Object readRecord(Class<?> declared, Map<?, ?> fields) {
    Class<?> type = declared.isRecord() ? declared : kind(declared, fields.get(TYPE));
    RecordShape shape = RecordShape.of(type);
    List<String> names = shape.components().stream().map(RecordComponent::getName).toList();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      String name = (String) field.getKey();
      if (name.equals(TYPE) && shape.typeName() != null) {
        if (!shape.typeName().equals(field.getValue())) {
          throw fault(TYPE, field.getValue(), shape.typeName());
        }
      } else if (!names.contains(name)) {
        throw fault(name, field.getValue(), "one of the fields " + listed(names));
      }
    }
    @Nullable Object[] values = new Object[names.size()];
    for (int i = 0; i < values.length; i++) {
      RecordComponent component = shape.components().get(i);
      values[i] = readAt(names.get(i), component.getGenericType(), fields.get(names.get(i)));
    }
    try {
      return shape.make(values);
    } catch (InvalidSpecException refused) {
      throw withoutPrefix(refused, type.getSimpleName() + ".");
    }
  }

  /**
   * Removes {@code prefix} from the field path of each validation error. A record's constructor
   * starts each path with the name of the record type, but the JSON has no field with that name.
   */
  private static InvalidSpecException withoutPrefix(InvalidSpecException refused, String prefix) {
    return new InvalidSpecException(
        refused.faults().stream()
            .map(each ->
                each.path().startsWith(prefix)
                    ? new Fault(
                        each.code(),
                        each.path().substring(prefix.length()),
                        each.value(),
                        each.accepted())
                    : each)
            .toList());
  }

  private static Class<?> kind(Class<?> declared, @Nullable Object name) {
    Class<?>[] kinds = declared.getPermittedSubclasses();
    for (Class<?> kind : kinds) {
      if (kind.getSimpleName().equals(name)) {
        return kind;
      }
    }
    throw fault(TYPE, name, listed(Arrays.stream(kinds).map(Class::getSimpleName).toList()));
  }

  private static Object readConstant(Class<?> type, Object plain) {
    for (Object constant : type.getEnumConstants()) {
      if (((Enum<?>) constant).name().equals(plain)) {
        return constant;
      }
    }
    throw fault("", plain, listed(Arrays.asList(type.getEnumConstants())));
  }

  private static Object readText(Class<?> type, Object plain) {
    String text = expect(String.class, plain, "a string");
    try {
      return TextTypes.read(type, text);
    } catch (InvalidSpecException refused) {
      throw new InvalidSpecException(
          refused.faults().stream()
              .map(each -> new Fault(each.code(), "", each.value(), each.accepted()))
              .toList());
    } catch (RuntimeException malformed) {
      throw fault("", text, "a " + type.getSimpleName());
    }
  }

  private static Object readScalar(Class<?> type, Object plain) {
    if (type == String.class) {
      return expect(String.class, plain, "a string");
    }
    if (type == boolean.class || type == Boolean.class) {
      return expect(Boolean.class, plain, "true or false");
    }
    Number number = expect(Number.class, plain, "a number");
    if (type == double.class) {
      return number.doubleValue();
    }
    boolean small = type == int.class || type == Integer.class;
    long whole = number.longValue();
    if (number.doubleValue() != whole || (small && (int) whole != whole)) {
      throw fault("", plain, "a whole number" + (small ? " that fits in 32 bits" : ""));
    }
    return small ? (Object) (int) whole : (Object) whole;
  }

  private static Object zero(Class<?> primitive) {
    if (primitive == boolean.class) {
      return false;
    }
    return readScalar(primitive, 0);
  }

  private static @Nullable Object readAt(String place, Type type, @Nullable Object plain) {
    try {
      return read(type, plain);
    } catch (InvalidSpecException refused) {
      throw new InvalidSpecException(
          refused.faults().stream().map(each -> each.under(place)).toList());
    }
  }

  private static <T> T expect(Class<T> type, Object plain, String accepted) {
    if (!type.isInstance(plain)) {
      throw fault("", plain, accepted);
    }
    return type.cast(plain);
  }

  private static InvalidSpecException fault(String path, @Nullable Object value, String accepted) {
    Fault.Code code = value == null ? Fault.Code.MISSING : Fault.Code.INVALID;
    return new InvalidSpecException(
        List.of(new Fault(code, path, String.valueOf(value), accepted)));
  }

  private static String listed(List<?> values) {
    return values.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }
}
