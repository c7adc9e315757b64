package io.swarm4j.server.internal;

import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Adds options from a configuration file and from environment variables to the arguments of a
 * command. For example, the line {@code listen = 10.0.0.7:2377} and the variable {@code
 * SWARM_LISTEN} both set the option {@code --listen}.
 *
 * <p>A command-line option overrides a variable, and a variable overrides the file. In the file, a
 * value may be quoted, and a {@code #} after white space starts a comment.
 *
 * <p>Picocli calls this preprocessor before it parses the arguments, and the class is not
 * thread-safe. Each setting is first parsed alone on a spare instance of the command. This takes
 * extra time, but lets all errors be reported together, each with its line number.
 */
public final class Settings implements IParameterPreprocessor {
  public static final String FILE_OPTION = "--config";
  private static final int MAX_FAULTS = 20;
  private static final String PREFIX = "SWARM_";

  /**
   * Matches the unknown setting names that are safe to quote in an error message. Any other text is
   * hidden, because it could be the end of a secret token that an editor has wrapped onto a new
   * line of the settings file.
   */
  private static final String PLAIN_NAME =
      "[a-zA-Z][a-z]{0,14}([._-][a-z]{1,15}){0,3}|[A-Z_]{1,30}";

  private final Supplier<?> command;
  private final Set<String> typedOnly;
  private final Map<String, String> environment;
  private @Nullable CommandLine trial;

  /**
   * Creates a picocli preprocessor that adds the settings from the configuration file and the
   * environment to a command's arguments.
   *
   * @param command creates a throwaway instance of the command, which is used to parse and validate
   *     each setting on its own
   * @param typedOnly the options that are accepted only on the command line, because their action
   *     must not be repeated at every start
   */
  Settings(Supplier<?> command, Set<String> typedOnly, Map<String, String> environment) {
    this.command = command;
    this.typedOnly = typedOnly;
    this.environment = environment;
  }

  /**
   * The value of one option from the configuration file or the environment.
   *
   * @param place where the value was set, as a file and line or as an environment variable. Error
   *     messages about this setting begin with this text
   */
  private record Setting(OptionSpec option, String value, String place) {

    /** Returns the name of the option without the leading dashes, as it is written in the file. */
    String name() {
      return option.longestName().substring(2);
    }

    /**
     * Returns whether this setting adds any argument, which is true unless it sets a flag to {@code
     * false}.
     */
    boolean isOn() {
      return !arguments().isEmpty();
    }

    /** Returns the command-line arguments that are equivalent to this setting. */
    List<String> arguments() {
      String name = option.longestName();
      if (option.arity().max() == 0) {
        return value.equals("false") ? List.of() : List.of(name);
      }
      List<String> all = new ArrayList<>(List.of(name));
      all.addAll(option.arity().max() == 1 ? List.of(value) : List.of(value.split("\\s+")));
      return all;
    }
  }

  @Override
  public boolean preprocess(
      Stack<String> args, CommandSpec spec, ArgSpec argument, Map<String, Object> info) {
    List<String> faults = new ArrayList<>();
    Map<String, OptionSpec> known = known(spec);
    Map<OptionSpec, Setting> settings = new LinkedHashMap<>();
    String file = file(args);
    if (file != null) {
      read(file, known, settings, faults);
    }
    warnOfVariables(spec, known.keySet());
    Map<OptionSpec, Setting> variables = new LinkedHashMap<>();
    known.forEach((name, option) -> {
      String variable = variable(name);
      String value = environment.get(variable);
      // An empty variable counts as unset, because many tools omit a value that way.
      if (value != null && !value.isBlank()) {
        Setting setting = new Setting(option, value.strip(), "the variable " + variable);
        add(setting, variables, faults);
      }
    });
    variables.values().stream()
        .filter(Setting::isOn)
        .flatMap(setting -> alternatives(setting.option()).stream())
        .forEach(settings::remove);
    settings.putAll(variables);
    if (!faults.isEmpty()) {
      throw new SettingsException(spec.commandLine(), faults);
    }
    List<String> more = new ArrayList<>();
    for (Setting setting : settings.values()) {
      if (!isTyped(setting.option(), args)) {
        more.addAll(setting.arguments());
      }
    }
    Collections.reverse(more);
    args.addAll(more); // The arguments form a stack, so the last one added is parsed first.
    return false;
  }

  private Map<String, OptionSpec> known(CommandSpec spec) {
    return spec.options().stream()
        .filter(option -> !typedOnly.contains(option.longestName()))
        .collect(
            Collectors.toMap(
                option -> option.longestName().substring(2),
                option -> option,
                (a, _) -> a,
                TreeMap::new));
  }

  private @Nullable String file(Stack<String> args) {
    // Iterates backwards, because the first argument is on top of the stack.
    for (int i = args.size() - 1; i >= 0; i--) {
      String each = args.get(i);
      if (each.startsWith(FILE_OPTION + "=")) {
        return each.substring(FILE_OPTION.length() + 1);
      } else if (each.equals(FILE_OPTION) && i > 0) {
        return args.get(i - 1);
      }
    }
    return environment.get(PREFIX + "CONFIG");
  }

  private void read(
      String file,
      Map<String, OptionSpec> known,
      Map<OptionSpec, Setting> settings,
      Collection<String> faults) {
    List<String> lines;
    try {
      lines = TextFile.read(Path.of(file)).lines().toList();
    } catch (NoSuchFileException missing) {
      faults.add(file + ": there is no such file");
      return;
    } catch (IOException unreadable) {
      faults.add(file + ": cannot be read: " + FileErrors.reason(unreadable, file));
      return;
    }
    Map<String, Integer> seen = new HashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = TextFile.strip(lines.get(i));
      String place = file + ":" + (i + 1);
      if (faults.size() >= MAX_FAULTS) {
        faults.add(
            place + ": the lines from here on were not read, because the file has too many errors");
        return;
      }
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      int equals = line.indexOf('=');
      String name = TextFile.strip(equals < 0 ? line : line.substring(0, equals));
      OptionSpec option = known.get(name);
      Integer earlier = seen.putIfAbsent(name, i + 1);
      if (equals < 0) {
        faults.add(place + ": expected NAME = VALUE" + suggestion(line, known.keySet()));
      } else if (option == null) {
        faults.add(
            place
                + ": unknown setting '"
                + (name.matches(PLAIN_NAME) ? name : Disclosure.HIDDEN)
                + "'; the known settings are "
                + String.join(", ", known.keySet())
                + suggestion(name, known.keySet()));
      } else if (earlier != null) {
        faults.add(
            place
                + ": '"
                + name
                + "' is already set in line "
                + earlier
                + "; remove one of the lines");
      } else {
        String written = lines.get(i).substring(lines.get(i).indexOf('=') + 1).strip();
        try {
          add(new Setting(option, value(option, written, i + 1), place), settings, faults);
        } catch (IllegalArgumentException malformed) {
          faults.add(place + ": " + malformed.getMessage());
        }
      }
    }
  }

  /**
   * Returns a "did you mean" hint with the known setting that is closest to the start of the line,
   * or an empty string. The line itself is not quoted, because it may contain a secret.
   */
  private static String suggestion(String line, Set<String> known) {
    String word =
        line.replaceFirst("(?i)^(export\\s+)?(SWARM_|swarm4j\\.)?([\\w.-]*)(?s:.*)", "$3");
    return NameSuggestions.setting(word, known)
        .map(name -> "; did you mean '" + name + " = ...'?")
        .orElse("");
  }

  /**
   * Prints a warning for each {@code SWARM_} variable that looks like a misspelled setting. Unknown
   * variables are not rejected, because other programs and the swarm's own tasks use the same
   * prefix.
   */
  private void warnOfVariables(CommandSpec spec, Set<String> known) {
    Set<String> read = new HashSet<>(SecretArgument.VARIABLES);
    read.add(variable("config"));
    known.forEach(name -> read.add(variable(name)));
    for (String name : new TreeSet<>(environment.keySet())) {
      if (name.matches("SWARM(4J)?_.*") && !read.contains(name) && !name.equals("SWARM4J_HOME")) {
        NameSuggestions.setting(name.substring(name.indexOf('_')), known)
            .map(meant ->
                "warning: the variable "
                    + name
                    + " has no effect; did you mean "
                    + variable(meant)
                    + "?")
            .ifPresent(spec.commandLine().getErr()::println);
      }
    }
  }

  private static String variable(String setting) {
    return PREFIX + setting.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** Returns the value from the text after the equals sign, without its comment and quotes. */
  private static String value(OptionSpec option, String written, int line) {
    if (option.arity().max() > 1) {
      return String.join(" ", TextFile.words(written, line));
    }
    String value = TextFile.value(written, line);
    if (option.type() == Path.class) {
      String fault =
          value.isEmpty()
              ? "the path is missing; add a path, or remove the line"
              : PathSettings.ambiguity(written, value);
      if (fault != null) {
        throw new IllegalArgumentException(fault);
      }
    }
    return value;
  }

  /**
   * Validates a setting and adds it to the other settings from the same source. An invalid value or
   * a conflict with another setting is added to {@code faults}.
   */
  private void add(Setting setting, Map<OptionSpec, Setting> others, Collection<String> faults) {
    String fault = fault(setting);
    if (fault != null) {
      faults.add(setting.place() + ": " + fault);
      return;
    }
    for (OptionSpec alternative : alternatives(setting.option())) {
      Setting other = others.get(alternative);
      if (other != null && other.isOn() && setting.isOn()) {
        faults.add(
            setting.place()
                + ": '"
                + setting.name()
                + "' excludes '"
                + other.name()
                + "', which "
                + other.place()
                + " sets; remove one of them");
      }
    }
    others.put(setting.option(), setting);
  }

  /**
   * Parses one setting in isolation, so that each setting gets its own error message. Returns that
   * message, or null if the setting is valid.
   */
  private @Nullable String fault(Setting setting) {
    if (setting.option().arity().max() == 0 && !Set.of("true", "false").contains(setting.value())) {
      return "'" + setting.name() + "' must be true or false, not '" + setting.value() + "'";
    }
    if (trial == null) {
      trial = new CommandLine(command.get()).setExpandAtFiles(false);
    }
    try {
      trial.parseArgs(setting.arguments().toArray(String[]::new));
      return setting.name().equals("data") ? PathSettings.mistypedDirectory(setting.value()) : null;
    } catch (ParameterException wrong) {
      return SecretArgument.hide(String.valueOf(wrong.getMessage()), setting.arguments());
    }
  }

  /** Returns the options that are mutually exclusive with the given option. */
  private static List<OptionSpec> alternatives(OptionSpec option) {
    return option.group() == null || !option.group().exclusive()
        ? List.of()
        : option.group().args().stream()
            .map(OptionSpec.class::cast)
            .filter(other -> !other.equals(option))
            .toList();
  }

  /**
   * Returns whether the command line contains the option, or an option that is mutually exclusive
   * with it.
   */
  private static boolean isTyped(OptionSpec option, Collection<String> args) {
    return Stream.concat(Stream.of(option), alternatives(option).stream())
        .flatMap(each -> Stream.of(each.names()))
        .anyMatch(
            name -> args.stream().anyMatch(arg -> arg.equals(name) || arg.startsWith(name + "=")));
  }
}
