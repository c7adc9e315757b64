package io.swarm4j.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.format.Parser;
import org.springframework.format.annotation.NumberFormat;
import org.springframework.format.number.NumberFormatAnnotationFormatterFactory;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.util.NumberUtils;

/**
 * Converts between the texts of a call and the values of a {@link Job} method. It uses Spring
 * Boot's converters, except that it writes dates and times in ISO 8601 instead of the locale's
 * short style.
 */
@SuppressWarnings("JavaUtilDate") // Applications choose the types of their arguments and results.
final class JobValues {
  private static final TypeDescriptor TEXT = TypeDescriptor.valueOf(String.class);
  private static final ConversionService CONVERSIONS = conversions();
  private static final Set<Class<?>> LOCALIZED =
      Set.of(
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class,
          OffsetTime.class,
          ZonedDateTime.class);

  private JobValues() {}

  private static ConversionService conversions() {
    FormattingConversionService service = new FormattingConversionService();
    // Later converters take precedence, so a @DateTimeFormat still applies to a Date.
    service.addConverter(String.class, Date.class, JobValues::readDate);
    ApplicationConversionService.configure(service);
    service.addFormatterForFieldAnnotation(new NumberFormats());
    return service;
  }

  @SuppressWarnings("deprecation") // Spring reads a Date without a format through this constructor.
  private static Date readDate(String text) {
    return text.matches("[+-]?\\d{4,}-\\d\\d-\\d\\dT.*")
        ? Date.from(Instant.parse(text))
        : new Date(text);
  }

  /**
   * Returns the text of {@link Date#toString} if it reads back as the same instant, because members
   * of 0.8.0 and earlier cannot read ISO 8601 into a {@code Date}. That text names its zone, so it
   * means the same on every member.
   */
  private static String writeDate(Date date) {
    String iso = Instant.ofEpochMilli(date.getTime()).toString();
    try {
      String text = date.toString();
      return readDate(text).getTime() == date.getTime() ? text : iso;
    } catch (IllegalArgumentException unreadable) {
      return iso;
    }
  }

  static boolean canRead(TypeDescriptor type) {
    return CONVERSIONS.canConvert(TEXT, type);
  }

  static boolean canWrite(Class<?> type) {
    return CONVERSIONS.canConvert(type, String.class);
  }

  static @Nullable Object read(@Nullable String text, TypeDescriptor type) {
    return CONVERSIONS.convert(text, TEXT, type);
  }

  static @Nullable String write(@Nullable Object value, ResolvableType declared) {
    return CONVERSIONS.convert(withIsoDates(value, declared), String.class);
  }

  private static @Nullable Object withIsoDates(@Nullable Object value, ResolvableType declared) {
    if (value instanceof Object[] array) {
      return withIsoDates(Arrays.asList(array), declared);
    } else if (value instanceof Collection<?> all) {
      List<@Nullable Object> elements = new ArrayList<>();
      all.forEach(each -> elements.add(withIsoDates(each, elementOf(declared))));
      return elements;
    } else if (value instanceof Optional<?> optional) {
      return withIsoDates(optional.orElse(null), declared.getGeneric());
    } else if (value instanceof Date date
        && (date.getClass() == Date.class || declared.toClass() == Date.class)) {
      return writeDate(date);
    }
    return value != null && LOCALIZED.contains(value.getClass()) ? value.toString() : value;
  }

  /** Returns the element type of an array or a collection, and {@code NONE} for any other type. */
  private static ResolvableType elementOf(ResolvableType type) {
    return type.isArray() ? type.getComponentType() : type.asCollection().getGeneric();
  }

  private static boolean hasElements(ResolvableType type) {
    return type.isArray() || Collection.class.isAssignableFrom(type.toClass());
  }

  /** Returns why a result may not read back as the same value, or an empty string if it will. */
  static String lossOf(ResolvableType result) {
    Class<?> type = result.toClass();
    if (type == Optional.class) {
      return lossOf(result.getGeneric());
    } else if (hasElements(result)) {
      ResolvableType element = elementOf(result);
      String loss = lossOf(element);
      return loss.isEmpty() && !isWithoutCommas(element.toClass())
          ? "its elements are joined with commas and trimmed, without escapes"
          : loss;
    } else if (!canWrite(type)) {
      return "Spring cannot convert "
          + type.getSimpleName()
          + " to a string, so a run can fail after it has done its work";
    } else if (!canRead(TypeDescriptor.valueOf(type)) || hasGeneratedText(type)) {
      return "Spring cannot read the text of " + type.getSimpleName() + " back";
    } else if (Set.of("java.sql.Timestamp", "java.sql.Time").contains(type.getName())) {
      return "the text of " + type.getSimpleName() + " depends on the JVM's time zone";
    }
    return "";
  }

  private static boolean isWithoutCommas(Class<?> type) {
    Class<?> boxed = ClassUtils.resolvePrimitiveIfNecessary(type);
    return Stream.of(Number.class, Boolean.class, Enum.class, UUID.class, Date.class)
            .anyMatch(safe -> safe.isAssignableFrom(boxed))
        || boxed.getPackageName().equals("java.time");
  }

  /** Checks whether a type lacks a {@code toString} method that was written to be parsed. */
  private static boolean hasGeneratedText(Class<?> type) {
    Method text = ClassUtils.getMethodIfAvailable(type, "toString");
    return text != null
        && ((text.getDeclaringClass() == Object.class && !Modifier.isAbstract(type.getModifiers()))
            // The compiler declares the toString method of a record as final.
            || (type.isRecord() && Modifier.isFinal(text.getModifiers()))
            || (KotlinDetector.isKotlinType(type) && ClassUtils.hasMethod(type, "component1")));
  }

  /**
   * Applies {@link NumberFormat}, but reads a plain decimal such as {@code 12.50} alike in every
   * locale. Results and older callers use that form, which a German format would read as 1250.
   */
  private static final class NumberFormats extends NumberFormatAnnotationFormatterFactory {
    @Override
    public Parser<Number> getParser(NumberFormat annotation, Class<?> type) {
      Parser<Number> format = super.getParser(annotation, type);
      if (type != BigDecimal.class && type != Double.class && type != Float.class) {
        return format;
      }
      return (text, locale) ->
          text.trim().matches("[+-]?\\d*\\.\\d+([eE][+-]?\\d+)?")
              ? NumberUtils.parseNumber(text, type.asSubclass(Number.class))
              : format.parse(text, locale);
    }
  }
}
