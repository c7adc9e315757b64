package io.swarm4j.compose;

import io.swarm4j.model.Fault;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Redactor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run over one file: collects faults and warnings, knows the variables, and bounds what the
 * file may produce.
 */
final class Reading {
  private final ComposeOptions options;
  private final Files files;
  private final Map<String, String> variables;
  private final Set<ComposeFault> faults = new LinkedHashSet<>();
  private final Set<String> faultyPaths = new LinkedHashSet<>();
  private final Set<Warning> warnings = new LinkedHashSet<>();
  private final Comparator<Mark> order;
  private final Map<String, Set<String>> hidden = new LinkedHashMap<>();
  private long produced;
  private boolean project;

  /**
   * @param names the compose files as marks call them, in their order
   */
  Reading(ComposeOptions options, Files files, Map<String, String> dotEnv, List<String> names) {
    this.options = options;
    this.files = files;
    Map<String, String> merged = new TreeMap<>(dotEnv);
    merged.putAll(options.environment());
    variables = Collections.unmodifiableMap(merged);
    order =
        Comparator.<Mark>comparingInt(mark -> names.indexOf(mark.file()))
            .thenComparing(mark -> mark);
  }

  ComposeOptions options() {
    return options;
  }

  /** Whether the file has Compose's meaning. */
  boolean isProject() {
    return project;
  }

  void readAsProject() {
    project = true;
  }

  Files files() {
    return files;
  }

  /** Variables for interpolation. */
  Map<String, String> variables() {
    return variables;
  }

  /** Records a fault; ends the run when there are too many. */
  void fault(ComposeFault fault) {
    faults.add(fault);
    faultyPaths.add(fault.path());
    if (faults.size() >= Limits.REPORTS) {
      throw exception();
    }
  }

  /** Records a warning; those beyond the bound are dropped. */
  void warn(Mark mark, String path, String message) {
    warn(new Warning(mark, path, message));
  }

  /** Records a warning; those beyond the bound are dropped. */
  void warn(Warning warning) {
    if (warnings.size() < Limits.REPORTS) {
      warnings.add(warning);
    }
  }

  /** Whether what is left out or changed is a fault. */
  boolean strict() {
    return options.strict();
  }

  /** Records something that is left out: a warning, or a fault where the caller is strict. */
  void drop(ComposeFault fault) {
    if (strict()) {
      fault(fault);
    } else {
      warn(fault.mark(), fault.path(), "dropped: " + fault.message());
    }
  }

  /** Counts generated objects against the bound. */
  void spend(Value at, long objects) {
    produced += objects;
    if (produced > Limits.PRODUCED) {
      at.fault(Code.INVALID, "", "the file produces more than can be handled; write out less");
      throw exception();
    }
  }

  /** Puts the values of variables into a scalar; a fault and null if it is malformed. */
  @Nullable String interpolate(Value at, String raw) {
    try {
      String text =
          Interpolation.apply(
              raw,
              variables,
              unset ->
                  warn(
                      at.mark(),
                      at.path(),
                      "variable " + unset + " is not set; the empty string stands for it"),
              () -> loneDollar(at));
      if (!text.equals(raw)) {
        filledIn(at.path(), raw);
        spend(at, text.length());
      }
      return text;
    } catch (Interpolation.LimitException tooLong) {
      at.fault(Code.INVALID, "", String.valueOf(tooLong.getMessage()));
      throw exception();
    } catch (IllegalArgumentException malformed) {
      at.fault(Code.INVALID, raw, "'" + Value.shorten(raw) + "': " + malformed.getMessage());
      return null;
    }
  }

  /** Remembers the variables in a scalar, whose values messages about it must not quote. */
  private void filledIn(String path, String raw) {
    if (!Disclosure.showsComposeKey(path)) {
      Interpolation.names(raw)
          .filter(variables::containsKey)
          .forEach(name -> hidden.computeIfAbsent(path, first -> new TreeSet<>()).add(name));
    }
  }

  /** Knows the variables that were filled in at a key, above it or below it. */
  private Redactor redactor(String path) {
    Set<String> names = new TreeSet<>();
    hidden.forEach(
        (key, used) -> {
          if (isWithin(key, path) || isWithin(path, key)) {
            names.addAll(used);
          }
        });
    Redactor redactor = new Redactor();
    names.forEach(name -> redactor.hide("variable " + name, variables.getOrDefault(name, "")));
    return redactor;
  }

  private static boolean isWithin(String path, String outer) {
    return path.equals(outer) || path.startsWith(outer + ".") || path.startsWith(outer + "[");
  }

  private ComposeFault redacted(ComposeFault fault) {
    Redactor redactor = redactor(fault.path());
    return new ComposeFault(
        fault.mark(),
        fault.code(),
        fault.path(),
        redactor.redact(fault.value()),
        redactor.redact(fault.message()));
  }

  private void loneDollar(Value at) {
    if (strict()) {
      throw Interpolation.malformed();
    }
    warn(
        at.mark(),
        at.path(),
        "a dollar sign that begins no variable stands for itself; write $$ to say so");
  }

  /** The same without a word; a text that is malformed stays as it is. */
  String quietly(String raw) {
    if (produced > Limits.PRODUCED) {
      return raw; // the next value that is read refuses the file
    }
    try {
      String text = Interpolation.apply(raw, variables, unset -> {}, () -> {});
      produced += text.equals(raw) ? 0 : text.length();
      return text;
    } catch (Interpolation.LimitException tooLong) {
      produced += Limits.PRODUCED + 1;
      return raw;
    } catch (IllegalArgumentException malformed) {
      return raw;
    }
  }

  /**
   * Builds a spec, and reports what the model refuses at the places in {@code origins}.
   *
   * @return null if it was refused
   */
  <T> @Nullable T build(Origins origins, Supplier<T> supplier) {
    try {
      return supplier.get();
    } catch (InvalidSpecException refused) {
      refused.faults().forEach(fault -> report(origins, fault));
      return null;
    }
  }

  private void report(Origins origins, Fault fault) {
    Value at = origins.of(fault.path());
    if (origins.isWhole(at) ? faultyPaths.contains(at.path()) : isFaulty(at.path())) {
      return; // the model only repeats what the reader has said more clearly
    }
    String value = "'" + Value.shorten(fault.value()) + "'" + at.written(fault.value());
    String message =
        switch (fault.code()) {
          case MISSING -> "a value is missing" + at.written("") + "; write " + fault.accepted();
          case DUPLICATE -> value + " stands twice; write " + fault.accepted();
          case CONTRADICTION -> "does not fit the rest of the file; write " + fault.accepted();
          default -> value + " is refused; write " + fault.accepted();
        };
    at.fault(fault.code(), fault.value(), message);
  }

  /** Whether a fault was found at a path or below it. */
  boolean isFaulty(String path) {
    return faultyPaths.stream().anyMatch(faulty -> isWithin(faulty, path));
  }

  /** How many faults the run has found so far. */
  int faultCount() {
    return faults.size();
  }

  /** All faults in the order of the file, which was not read to its end. */
  private ComposeException exception() {
    return exception(null, List.of());
  }

  /** All faults in the order of the file; see {@link ComposeException} for what else it knows. */
  ComposeException exception(@Nullable Stack rest, List<String> refused) {
    List<ComposeFault> ordered = new ArrayList<>(faults);
    ordered.replaceAll(this::redacted);
    ordered.sort(Comparator.comparing(ComposeFault::mark, order));
    return new ComposeException(ordered, rest, refused);
  }

  /** All warnings in the order of the file. */
  List<Warning> warnings() {
    List<Warning> ordered = new ArrayList<>(warnings);
    ordered.replaceAll(
        each ->
            new Warning(each.mark(), each.path(), redactor(each.path()).redact(each.message())));
    ordered.sort(Comparator.comparing(Warning::mark, order));
    return ordered;
  }
}
