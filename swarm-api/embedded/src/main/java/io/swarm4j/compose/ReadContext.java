package io.swarm4j.compose;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Redactor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of reading the compose files of a stack. It holds the options and the variables,
 * collects errors and warnings, and limits the amount of data that the files may generate. Not
 * thread-safe.
 */
final class ReadContext {
  private final ComposeOptions options;
  private final Files files;
  private final Map<String, String> variables;

  /**
   * The surroundings of each imported compose file, keyed by the file name in {@link Mark#file}.
   * The keys are compared by identity, because the same file can be included twice with different
   * variables.
   */
  private final IdentityHashMap<String, Imported> imported = new IdentityHashMap<>();

  private final Set<ComposeFault> faults = new LinkedHashSet<>();
  private final Set<String> faultyPaths = new LinkedHashSet<>();
  private final Set<Warning> warnings = new LinkedHashSet<>();
  private final Comparator<Mark> order;
  private final NavigableMap<String, Map<String, String>> hidden = new TreeMap<>();
  private final Set<Project.Key> keys = new LinkedHashSet<>();
  private final Set<String> folders = new HashSet<>();
  private final Set<String> omitted = new HashSet<>();
  private final MountCopies copies = new MountCopies();
  private long produced;
  private boolean project;

  /** Collects the errors during {@link #forEngine}, and is null otherwise. */
  private @Nullable List<ComposeFault> deferred;

  /** The variables of an imported file, and the folder against which its paths are resolved. */
  record Imported(Map<String, String> variables, Path folder) {}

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
   * Makes the reader interpret the file as {@code docker compose} does, which also defines the
   * variable {@code COMPOSE_PROJECT_NAME}.
   *
   * @param name the {@code name} at the top level of the file, or an empty string
   */
  void readAsProject(String name) {
    project = true;
    variables.putIfAbsent(
        "COMPOSE_PROJECT_NAME", name.isEmpty() ? options.stackName() : interpolateQuietly(name));
  }

  /**
   * Reads settings that only a container engine uses. A mistake in them is reported when the stack
   * is deployed, because it does not matter to a service that runs as a program or is simulated.
   *
   * @param need how a deployment treats a mistake
   * @return the result, or null if the settings have a mistake
   */
  <T> @Nullable T forEngine(Need need, Supplier<@Nullable T> reader) {
    List<ComposeFault> mistakes = new ArrayList<>();
    deferred = mistakes;
    T result;
    try {
      result = reader.get();
    } finally {
      deferred = null;
    }
    mistakes.forEach(
        options.containers() || options.confinedTo().isPresent()
            ? this::fault
            : each -> needs(need, each));
    return mistakes.isEmpty() ? result : null;
  }

  /** Records a key whose effect depends on the swarm. A key that never has one is dropped. */
  void needs(Need need, ComposeFault report) {
    keys.add(new Project.Key(need, report));
    if (need == Need.UNSUPPORTED || need == Need.SECURITY || need == Need.COMPOSE) {
      drop(report);
    }
  }

  /** Returns the sources of bind mounts that a deployment creates, to which the caller may add. */
  Set<String> folders() {
    return folders;
  }

  /** Returns the full names of the services that are left out, to which the caller may add. */
  Set<String> omitted() {
    return omitted;
  }

  MountCopies copies() {
    return copies;
  }

  /** Returns the keys whose effect depends on the swarm, redacted and sorted by position. */
  List<Project.Key> keys() {
    return keys.stream()
        .map(key -> new Project.Key(key.need(), redacted(key.report())))
        .sorted(Comparator.comparing(key -> key.report().mark(), order))
        .toList();
  }

  /** Returns the name that a service of the file has in the swarm. */
  String fullName(String service) {
    return options.stackName() + "_" + (project ? ComposeProject.serviceName(service) : service);
  }

  /** Converts a path to an absolute one, against the folder of the file in which it is written. */
  Path resolve(Mark place, String path) {
    Imported file = imported.get(place.file());
    return files.resolve(file == null ? null : file.folder(), path, variables);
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
    Imported file = imported.get(place.file());
    return file == null ? variables() : file.variables();
  }

  /**
   * Registers an imported compose file. The settings apply to a {@link Mark} only if its file name
   * is the same {@code String} instance.
   */
  void register(String file, Imported surroundings) {
    imported.put(file, surroundings);
  }

  /**
   * Records an error.
   *
   * @throws ComposeException if the number of errors has reached {@link Limits#REPORTS}
   */
  void fault(ComposeFault fault) {
    if (deferred != null) {
      deferred.add(fault);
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
    return options.strict();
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
   * Reports a setting that the tool of the file's meaning refuses, unless dropping was asked for.
   */
  void reject(ComposeFault fault) {
    if (Boolean.FALSE.equals(options.strictness())) {
      drop(fault);
    } else {
      fault(fault);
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
      deferred = null;
      at.fault(
          Code.INVALID,
          "",
          "the file expands to too much data, which is more than "
              + Limits.PRODUCED
              + " characters if each value counts as "
              + Limits.PER_OBJECT
              + "; use fewer or smaller services, variables, port ranges and referenced files");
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
      deferred = null;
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
    return options.environment().isEmpty()
            && !options.selfContained()
            && options.confinedTo().isEmpty()
        ? " (values come from ComposeOptions.environment and the file .env; to use those of this process, pass System.getenv())"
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
              hidden.computeIfAbsent(at.path(), _ -> new TreeMap<>()).put(name, values.get(name)));
    }
  }

  /**
   * Returns a redactor for error messages about one key of the compose file. The redactor hides the
   * values of the variables that were substituted in that key, in the keys that contain it, and in
   * the keys below it.
   */
  private Redactor redactor(String path) {
    Map<String, String> values = new TreeMap<>();
    for (int end = 1; end < path.length(); end++) {
      if (path.charAt(end) == '.' || path.charAt(end) == '[') {
        values.putAll(hidden.getOrDefault(path.substring(0, end), Map.of()));
      }
    }
    hidden
        .subMap(path, path + Character.MAX_VALUE)
        .forEach((key, used) -> {
          if (isWithin(key, path)) {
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
        "a dollar sign that does not start a variable is kept as it is; write $$ for a literal dollar sign");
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
      // size limit. The next call of countGenerated reports the error.
      return raw;
    }
    try {
      String text = Interpolation.apply(raw, values, _ -> {}, () -> {});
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
