package io.swarm4j.model;

import io.swarm4j.model.internal.StoredText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects the validation faults of one value, so that a single {@link InvalidSpecException}
 * reports all of them.
 *
 * <p>Start with {@link #of}, chain the conditions, and finish with {@link #orThrow}. This class is
 * not thread-safe.
 */
public final class Check {
  /** The longest duration that fits the nanosecond fields of the Engine API, about 292 years. */
  private static final Duration MAX_DURATION = Duration.ofNanos(Long.MAX_VALUE);

  private final String type;
  private final List<Fault> faults = new ArrayList<>();

  private Check(String type) {
    this.type = type;
  }

  /**
   * {@return a new check without any faults}
   *
   * @param type the name of the validated type, which becomes the first element of each fault's
   *     path
   */
  public static Check of(String type) {
    return new Check(type);
  }

  /**
   * Records an {@link Fault.Code#INVALID} fault if a condition does not hold.
   *
   * @param ok whether the value is valid
   * @param component the path of the validated field
   * @param value the value of the field, which the fault quotes
   * @param accepted a description of the valid values, such as {@code 1 to 65535}
   * @return this check
   */
  public Check that(boolean ok, String component, @Nullable Object value, String accepted) {
    return that(ok, Fault.Code.INVALID, component, value, accepted);
  }

  /**
   * Records a fault with the given code if a condition does not hold.
   *
   * @param ok whether the value is valid
   * @param code the kind of fault
   * @param component the path of the validated field
   * @param value the value of the field, which the fault quotes
   * @param accepted a description of the valid values, such as {@code 1 to 65535}
   * @return this check
   */
  public Check that(
      boolean ok, Fault.Code code, String component, @Nullable Object value, String accepted) {
    if (!ok) {
      faults.add(new Fault(code, component, text(value), accepted).under(type));
    }
    return this;
  }

  /**
   * Returns the text that a fault quotes for a value. A record with the default {@code toString} is
   * represented by its type name, because a list of all its components would obscure the mistake.
   */
  private static String text(@Nullable Object value) {
    String text = String.valueOf(value);
    String type = value instanceof Record ? value.getClass().getSimpleName() : "";
    return !type.isEmpty() && text.startsWith(type + "[") ? type : text;
  }

  /**
   * Records a {@link Fault.Code#MISSING} fault if a required value is null. Builders pass null for
   * the fields that were not set.
   *
   * @param value the value of the required field
   * @param component the path of the field
   * @return this check
   */
  public Check present(@Nullable Object value, String component) {
    return that(value != null, Fault.Code.MISSING, component, "", "a value");
  }

  /**
   * Records a fault if a duration is negative or too long for a 64-bit count of nanoseconds, which
   * is about 292 years.
   *
   * @param value the duration to validate; null is accepted
   * @param component the path of the field
   * @return this check
   */
  public Check duration(@Nullable Duration value, String component) {
    return that(
        value == null || (!value.isNegative() && value.compareTo(MAX_DURATION) <= 0),
        component,
        value,
        "a duration from 0 to 292 years");
  }

  /**
   * Records a {@link Fault.Code#DUPLICATE} fault for each list element that has the same key as an
   * earlier element.
   *
   * @param <T> the type of the elements
   * @param values the list to validate
   * @param key the function that extracts the key of an element
   * @param component the path of the list
   * @return this check
   */
  public <T> Check unique(List<T> values, Function<T, ?> key, String component) {
    Set<Object> seen = new HashSet<>();
    for (int i = 0; i < values.size(); i++) {
      Object k = key.apply(values.get(i));
      if (!seen.add(StoredText.ofKey(k))) {
        that(false, Fault.Code.DUPLICATE, component + "[" + i + "]", k, "each value once");
      }
    }
    return this;
  }

  /**
   * Adds faults that another validation has found, and prefixes their paths with the type name of
   * this check.
   *
   * @param more the faults to add
   * @return this check
   */
  public Check addAll(List<Fault> more) {
    more.forEach(fault -> faults.add(fault.under(type)));
    return this;
  }

  /** {@return an immutable copy of the faults that have been recorded so far} */
  public List<Fault> faults() {
    return List.copyOf(faults);
  }

  /**
   * Completes the check by throwing an exception if it has found any fault.
   *
   * @throws InvalidSpecException if at least one fault was recorded
   */
  public void orThrow() {
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
  }
}
