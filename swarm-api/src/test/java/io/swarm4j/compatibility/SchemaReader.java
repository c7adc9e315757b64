package io.swarm4j.compatibility;

import io.swarm4j.compatibility.Schema.Kind;
import io.swarm4j.compatibility.Schema.Part;
import io.swarm4j.compatibility.Schema.Shape;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.SinceLevel;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives a {@link Schema} from classes by reflection, in the same way as the codec. */
final class SchemaReader {
  private final Map<String, Shape> types = new TreeMap<>();
  private final Map<String, Class<?>> owners = new HashMap<>();

  private SchemaReader() {}

  static Schema read(Map<String, Class<?>> roots) {
    SchemaReader reader = new SchemaReader();
    Map<String, String> named = new TreeMap<>();
    roots.forEach((use, type) -> named.put(use, reader.name(type)));
    return new Schema(named, reader.types);
  }

  private String name(Type type) {
    if (type instanceof WildcardType wildcard) {
      return name(wildcard.getUpperBounds()[0]);
    }
    if (type instanceof ParameterizedType generic) {
      return Arrays.stream(generic.getActualTypeArguments())
          .map(this::name)
          .collect(
              Collectors.joining(
                  ", ", ((Class<?>) generic.getRawType()).getSimpleName() + "<", ">"));
    }
    Class<?> raw = (Class<?>) type;
    return raw.isRecord() || raw.isEnum() || raw.isSealed()
        ? nameWithShape(raw)
        : raw.getSimpleName();
  }

  /**
   * Registers the type's shape, and returns its name without the package. The encoding does not
   * depend on packages, so types may move.
   */
  private String nameWithShape(Class<?> type) {
    String name = type.getName().substring(type.getPackageName().length() + 1).replace('$', '.');
    Class<?> other = owners.putIfAbsent(name, type);
    if (other == null) {
      types.put(name, shape(type));
    } else if (other != type) {
      throw new AssertionError(
          other + " and " + type + " have the same name: rename the newer one");
    }
    return name;
  }

  private Shape shape(Class<?> type) {
    List<Part> parts = new ArrayList<>();
    if (type.isRecord()) {
      for (RecordComponent component : type.getRecordComponents()) {
        parts.add(
            new Part(component.getName(), name(component.getGenericType()), since(component)));
      }
      return new Shape(Kind.RECORD, parts);
    }
    if (type.isEnum()) {
      for (Object constant : type.getEnumConstants()) {
        String name = ((Enum<?>) constant).name();
        parts.add(new Part(name, "", since(field(type, name))));
      }
      return new Shape(Kind.ENUM, parts);
    }
    addPermitted(type, parts);
    // Sort, because the compiler's order depends on the order of the source files.
    parts.sort(Comparator.comparing(Part::name));
    return new Shape(Kind.SEALED, parts);
  }

  private static Field field(Class<?> type, String constant) {
    try {
      return type.getField(constant);
    } catch (NoSuchFieldException impossible) {
      throw new AssertionError(impossible);
    }
  }

  private static int since(AnnotatedElement element) {
    SinceLevel mark = element.getAnnotation(SinceLevel.class);
    return mark == null ? FeatureLevel.FIRST : mark.value();
  }

  private void addPermitted(Class<?> type, List<Part> parts) {
    for (Class<?> permitted : type.getPermittedSubclasses()) {
      if (permitted.isSealed() && !permitted.isEnum()) {
        addPermitted(permitted, parts);
      } else {
        parts.add(new Part(permitted.getSimpleName(), name(permitted), since(permitted)));
      }
    }
  }
}
