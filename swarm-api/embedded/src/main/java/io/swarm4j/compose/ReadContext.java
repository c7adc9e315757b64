package io.swarm4j.compose;

import io.swarm4j.model.Fault;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Redactor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one pass over the compose files of a stack. It holds the options and the variables,
 * collects errors and warnings, and limits the amount of data that the files may generate. Not
 * thread-safe.
 */
final class ReadContext {
  private final ComposeOptions options;
  private final Files files;
  private final Map<String, String> variables;

  /**
   * The variables to substitute in each included compose file, keyed by the file name in {@link
   * Mark#file}. The keys are compared by identity, because the same file can be included twice with
   * different variables.
   */
  private final IdentityHashMap<String, Map<String, String>> included = new IdentityHashMap<>();

  private final Set<ComposeFault> faults = new LinkedHashSet<>();
  private final Set<String> faultyPaths = new LinkedHashSet<>();
  private final Set<Warning> warnings = new LinkedHashSet<>();
  private final Comparator<Mark> order;
  private final Map<String, Map<String, String>> hidden = new LinkedHashMap<>();
  private long produced;
  private boolean project;
  private @Nullable DockerTranslation docker;

  /** The number of errors that have become warnings, or null outside of {@link #leniently}. */
  private @Nullable Integer forgiven;

  /**
   * Creates the state for reading the compose files of one stack.
   *
   * @param dotEnv the variables from the {@code .env} file. The variables in {@code options}
   *     override them
   * @param names the names of the compose files. Errors and warnings are sorted by file in this
   *     order
   */
  ReadContext(ComposeOptions options, Files files, Map<String, String> dotEnv, List<String> names) {
    this.options = options;
    this.files = files;
    Map<String, String> merged = new TreeMap<>(dotEnv);
    merged.putAll(options.environment());
    variables = merged;
    order =
        Comparator.<Mark>comparingInt(mark -> names.indexOf(mark.file()))
            .thenComparing(mark -> mark);
  }

  ComposeOptions options() {
    return options;
  }

  /**
   * Returns whether the file is interpreted as {@code docker compose} does, rather than as a stack
   * file.
   */
  boolean isProject() {
    return project;
  }

  /**
   * Makes this pass interpret the file as {@code docker compose} does, which also defines the
   * variable {@code COMPOSE_PROJECT_NAME}.
   *
   * @param name the {@code name} at the top level of the file, or an empty string
   */
  void readAsProject(String name) {
    project = true;
    variables.putIfAbsent(
        "COMPOSE_PROJECT_NAME", name.isEmpty() ? options.stackName() : interpolateQuietly(name));
  }

  /** Makes this pass read the files for a swarm with {@code docker()}. */
  void readFor(DockerTranslation translation) {
    docker = translation;
  }

  /** Returns the translation of a pass for {@code docker()}, or null for any other pass. */
  @Nullable DockerTranslation docker() {
    return docker;
  }

  /** Returns whether the {@code build} sections are read. */
  boolean readsBuilds() {
    return options.containers() || docker != null;
  }

  /**
   * Runs a step whose errors are reported as warnings, also in strict mode, and returns whether it
   * had no error.
   */
  boolean leniently(Runnable step) {
    forgiven = 0;
    try {
      step.run();
      return Objects.equals(forgiven, 0);
    } finally {
      forgiven = null;
    }
  }

  Files files() {
    return files;
  }

  /** Returns the variables for interpolation. */
  Map<String, String> variables() {
    return Collections.unmodifiableMap(variables);
  }

  /**
   * Returns the interpolation variables that apply at a position in a compose file. An included
   * file can have its own variables.
   */
  Map<String, String> variables(Mark place) {
    return included.getOrDefault(place.file(), variables());
  }

  /**
   * Sets the variables that are interpolated in an included compose file. The file is identified by
   * the identity of the string {@code file}. The variables therefore apply to a {@link Mark} only
   * if its file name is the same {@code String} instance.
   */
  void setVariables(String file, Map<String, String> ofFile) {
    included.put(file, ofFile);
  }

  /**
   * Records an error.
   *
   * @throws ComposeException if the number of errors has reached {@link Limits#REPORTS}
   */
  void fault(ComposeFault fault) {
    if (forgiven != null) {
      forgiven++;
      warn(fault.mark(), fault.path(), "dropped: " + fault.message());
      return;
    }
    faults.add(fault);
    faultyPaths.add(fault.path());
    if (faults.size() >= Limits.REPORTS) {
      throw exception();
    }
  }

  /**
   * Records a warning at the given position, unless {@link Limits#REPORTS} warnings exist already.
   */
  void warn(Mark mark, String path, String message) {
    warn(new Warning(mark, path, message));
  }

  /** Records a warning, unless {@link Limits#REPORTS} warnings exist already. */
  void warn(Warning warning) {
    if (warnings.size() < Limits.REPORTS) {
      warnings.add(warning);
    }
  }

  /** Returns whether unknown and unsupported settings are errors instead of warnings. */
  boolean strict() {
    return options.strict() && forgiven == null;
  }

  /** Returns whether the file is read for the containers of a test, or for {@code SwarmTest}. */
  boolean isForTest() {
    return options.containers() || options.environment().containsKey(Disclosure.TEST_LABEL);
  }

  /** Reports a setting that is ignored. This is a warning, or an error in strict mode. */
  void drop(ComposeFault fault) {
    if (strict()) {
      fault(fault);
    } else {
      warn(fault.mark(), fault.path(), "dropped: " + fault.message());
    }
  }

  /**
   * Counts data that was generated while reading the compose file, for example by expanding a
   * variable or a port range.
   *
   * @param objects the size of the generated data, in the unit of {@link Limits#PRODUCED}
   * @throws ComposeException if the total exceeds {@link Limits#PRODUCED}
   */
  void countGenerated(Value at, long objects) {
    produced += objects;
    if (produced > Limits.PRODUCED) {
      at.fault(
          Code.INVALID,
          "",
          "the file expands to too much data; use fewer or smaller variables, port ranges and"
              + " referenced files");
      throw exception();
    }
  }

  /**
   * Substitutes the variables in a scalar. If a reference is malformed or a required variable is
   * not set, records an error and returns null.
   */
  @Nullable String interpolate(Value at, String raw) {
    try {
      String text =
          Interpolation.apply(
              raw,
              variables(at.mark()),
              unset ->
                  warn(
                      at.mark(),
                      at.path(),
                      "variable "
                          + unset
                          + " is not set; it is replaced by an empty string"
                          + whereValuesComeFrom()),
              () -> loneDollar(at));
      if (!text.equals(raw)) {
        recordVariablesToRedact(at, raw);
        countGenerated(at, text.length());
      }
      return text;
    } catch (Interpolation.LimitException tooLong) {
      at.fault(Code.INVALID, "", String.valueOf(tooLong.getMessage()));
      throw exception();
    } catch (IllegalArgumentException malformed) {
      String problem = String.valueOf(malformed.getMessage());
      String advice = problem.startsWith("variable ") ? whereValuesComeFrom() : "";
      at.fault(Code.INVALID, raw, "'" + Value.shorten(raw) + "': " + problem + advice);
      return null;
    }
  }

  /**
   * Returns a remark for a message about a missing variable, if the caller has passed no variables.
   * Such a caller may expect that the environment of the process is read.
   */
  private String whereValuesComeFrom() {
    return options.environment().isEmpty() && !options.selfContained()
        ? " (values come from ComposeOptions.environment and the file .env; to use those of this"
            + " process, pass System.getenv())"
        : "";
  }

  /**
   * Records the variables that are substituted into a scalar of the compose file, so that their
   * values can be redacted from error messages. Nothing is recorded for keys whose values are safe
   * to show, such as {@code image}.
   */
  private void recordVariablesToRedact(Value at, String raw) {
    if (!Disclosure.showsComposeKey(at.path())) {
      Map<String, String> values = variables(at.mark());
      Interpolation.names(raw)
          .filter(values::containsKey)
          .forEach(name ->
              hidden
                  .computeIfAbsent(at.path(), first -> new TreeMap<>())
                  .put(name, values.get(name)));
    }
  }

  /**
   * Returns a redactor for error messages about one key of the compose file. The redactor hides the
   * values of the variables that were substituted in that key, in the keys that contain it, and in
   * the keys below it.
   */
  private Redactor redactor(String path) {
    Map<String, String> values = new TreeMap<>();
    hidden.forEach((key, used) -> {
      if (isWithin(key, path) || isWithin(path, key)) {
        values.putAll(used);
      }
    });
    Redactor redactor = new Redactor();
    values.forEach((name, value) -> redactor.hide("variable " + name, value));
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
        "a dollar sign that does not start a variable is kept as it is; write $$ for a literal"
            + " dollar sign");
  }

  /**
   * Substitutes the variables in a text without recording errors or warnings. Returns a malformed
   * text unchanged.
   */
  String interpolateQuietly(String raw) {
    return interpolateQuietly(raw, variables);
  }

  /**
   * Returns the text under a path of keys with its variables substituted, or an empty string if
   * there is no such text. No errors or warnings are recorded.
   */
  String interpolateQuietly(@Nullable Yaml node, String... path) {
    Yaml found = Tree.get(node, path);
    return found == null ? "" : interpolateQuietly(Tree.text(found), variables(found.mark()));
  }

  private String interpolateQuietly(String raw, Map<String, String> values) {
    if (produced > Limits.PRODUCED) {
      // Does not substitute the variables, because the compose file has already expanded beyond the
      // size limit. The next call of spend() reports the error.
      return raw;
    }
    try {
      String text = Interpolation.apply(raw, values, unset -> {}, () -> {});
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
   * Builds a spec by calling {@code supplier}. If the spec is invalid, each error is recorded at
   * the position in the compose file from which the invalid field was read.
   *
   * @param origins maps the fields of the spec to their positions in the file
   * @return the spec, or null if it is invalid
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
      // Skips this error, because a more specific one has already been recorded for this position.
      return;
    }
    String value = "'" + Value.shorten(fault.value()) + "'" + at.writtenAsSuffix(fault.value());
    String message =
        switch (fault.code()) {
          case MISSING ->
              "a value is missing" + at.writtenAsSuffix("") + "; write " + fault.accepted();
          case DUPLICATE -> value + " occurs more than once; write " + fault.accepted();
          case CONTRADICTION ->
              "the setting contradicts another setting; expected " + fault.accepted();
          default -> value + " is invalid; write " + fault.accepted();
        };
    at.fault(fault.code(), fault.value(), message);
  }

  /** Returns whether an error has been recorded at the given path or below it. */
  boolean isFaulty(String path) {
    return faultyPaths.stream().anyMatch(faulty -> isWithin(faulty, path));
  }

  /** Returns the number of errors that have been recorded so far. */
  int faultCount() {
    return faults.size();
  }

  /** Returns an exception with all errors so far, for aborting before the end of the file. */
  private ComposeException exception() {
    return exception(null, List.of());
  }

  /**
   * Returns an exception that lists all errors in the compose file, sorted by position and with
   * sensitive values hidden.
   *
   * @param rest the stack without its invalid parts, or null if the file was not read to the end
   * @param refused the full names of the services that were left out of {@code rest} because they
   *     are invalid
   */
  ComposeException exception(@Nullable Stack rest, List<String> refused) {
    List<ComposeFault> ordered = new ArrayList<>(faults);
    ordered.replaceAll(this::redacted);
    ordered.sort(Comparator.comparing(ComposeFault::mark, order));
    return new ComposeException(ordered, rest, refused);
  }

  /** Returns all warnings, redacted and sorted by position. */
  List<Warning> warnings() {
    List<Warning> ordered = new ArrayList<>(warnings);
    ordered.replaceAll(each ->
        new Warning(each.mark(), each.path(), redactor(each.path()).redact(each.message())));
    ordered.sort(Comparator.comparing(Warning::mark, order));
    return ordered;
  }
}
