package io.swarm4j.engine.internal.json;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the findings from parsing one request: warnings, omitted fields and, if enabled, the
 * faults of all nested objects. This class is not thread-safe.
 */
final class ReadingNotes {
  private final List<String> warnings = new ArrayList<>();
  private final List<InvalidSpecException> refusals = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private final Set<String> leftOut = new HashSet<>();
  private Set<String> unknown = Set.of();
  private boolean collecting;

  /**
   * Sets the names of JSON fields that the client's API version does not have. For the rest of the
   * request, fields with these names are treated as unknown.
   */
  void unknown(Set<String> names) {
    unknown = names;
  }

  boolean isUnknown(String name) {
    return unknown.contains(name);
  }

  void warn(String text) {
    warnings.add(text);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Records that the request omitted the field with the given path. */
  void leftOut(String path) {
    leftOut.add(path);
  }

  Set<String> leftOut() {
    return leftOut;
  }

  /**
   * Makes the parser record the validation errors of a nested object and continue, instead of
   * failing at the first invalid object.
   */
  void collect() {
    collecting = true;
  }

  /**
   * Runs the reader for one part of the request. If the part is invalid and faults are being
   * collected, records the faults and returns null.
   */
  <T> @Nullable T part(Supplier<T> reader) {
    int before = faults.size();
    try {
      return reader.get();
    } catch (InvalidSpecException refused) {
      if (!collecting) {
        throw refused;
      }
      add(refused, before);
      return null;
    }
  }

  /**
   * Runs the reader for the whole request, and returns its result if no fault was found.
   *
   * @throws InvalidSpecException with all faults that were collected
   */
  <T> T complete(Supplier<T> reader) {
    T whole = part(reader);
    if (faults.isEmpty()) {
      return Objects.requireNonNull(whole);
    }
    if (refusals.size() == 1) {
      throw refusals.getFirst();
    }
    throw refusals.stream().allMatch(MalformedRequestException.class::isInstance)
        ? new MalformedRequestException(faults)
        : new InvalidSpecException(faults);
  }

  /**
   * Records the validation errors of a JSON object that could not be read. A nested object that was
   * rejected is read as null, so the enclosing object may report it as missing. Errors about
   * missing values are therefore dropped if a nested object was rejected.
   *
   * @param before the number of errors that had been recorded before the object was read
   */
  private void add(InvalidSpecException refused, int before) {
    List<Fault> news =
        refused.faults().stream()
            .filter(fault -> faults.size() == before || fault.code() != Fault.Code.MISSING)
            .toList();
    if (!news.isEmpty()) {
      refusals.add(refused);
      faults.addAll(news);
    }
  }
}
