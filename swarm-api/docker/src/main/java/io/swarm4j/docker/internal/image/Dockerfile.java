package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.compose.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds in the text of a Dockerfile what must be known before a build. It does not validate the
 * file, which is left to the builder.
 *
 * @param text the text, which is empty if the build's context is remote
 */
record Dockerfile(String text) {
  private static final Pattern BUILDKIT_FLAG =
      Pattern.compile("(?i)^(?:RUN|COPY|ADD)\\s+(?:--\\S+\\s+)*(--(?!from=|chown=)[a-z-]+)");
  private static final Pattern HERE_DOCUMENT =
      Pattern.compile("(?<!<)<<-?\\s*[\"'\\\\]?([^\\s\"'<>|;&]+)");
  private static final Pattern BACKTICK_ESCAPE = Pattern.compile("(?im)^#\\s*escape\\s*=\\s*`");
  private static final String PLATFORM_ARGUMENT = "(?:TARGET|BUILD)(?:PLATFORM|OS|ARCH)";
  private static final Pattern IMAGE =
      Pattern.compile(
          "(?im)^[ \\t]*(?:FROM[ \\t]+(?:--\\S+[ \\t]+)*"
              + "|COPY[ \\t]+(?:--\\S+[ \\t]+)*--from=)(\\S+)");

  private static final Pattern STAGE_NAME =
      Pattern.compile("(?im)^[ \\t]*FROM[ \\t].*[ \\t]AS[ \\t]+(\\S+)");
  private static final Pattern DEFAULT =
      Pattern.compile("(?im)^[ \\t]*ARG[ \\t]+(\\w+)=[\"']?([^\\s\"']*)");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?-([^}]*))?})");

  static boolean isRemote(Project.Build build) {
    return build.context().matches(".*://.*|git@.*");
  }

  static Dockerfile of(Project.Build build) throws IOException {
    if (isRemote(build) || !build.dockerfileInline().isEmpty()) {
      return new Dockerfile(build.dockerfileInline());
    }
    Path file = Path.of(build.context()).resolve(build.dockerfile());
    return new Dockerfile(new String(Files.readAllBytes(file), UTF_8));
  }

  /**
   * Describes the first syntax that only BuildKit understands, or returns an empty result. The
   * classic builder would skip a here-document and leave a platform argument empty, both without an
   * error.
   *
   * @param arguments the arguments that the build sets
   */
  Optional<String> buildKitSyntax(Map<String, String> arguments) {
    Set<String> lines = text.lines().map(String::strip).collect(Collectors.toSet());
    Set<String> declared = platformArguments();
    Set<String> withValue = new HashSet<>(arguments.keySet());
    DEFAULT.matcher(text).results().forEach(each -> withValue.add(each.group(1)));
    for (String instruction : instructions()) {
      Matcher flag = BUILDKIT_FLAG.matcher(instruction);
      if (flag.find()) {
        return Optional.of("the flag " + flag.group(1));
      }
      // Without a line that ends the document, the characters are an operator or a text.
      for (MatchResult document : HERE_DOCUMENT.matcher(instruction).results().toList()) {
        if (lines.contains(document.group(1))) {
          return Optional.of("the here-document <<" + document.group(1));
        }
      }
      for (MatchResult variable : VARIABLE.matcher(instruction).results().toList()) {
        String name = Objects.requireNonNullElse(variable.group(1), variable.group(2));
        boolean automatic =
            declared.contains(name)
                || (name.matches(PLATFORM_ARGUMENT) && instruction.matches("(?i)FROM\\s.*"));
        if (automatic && variable.group(3) == null && !withValue.contains(name)) {
          return Optional.of("the argument " + name);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the arguments such as {@code TARGETARCH} that the file declares without a value. */
  Set<String> platformArguments() {
    return instructions().stream()
        .filter(instruction -> instruction.matches("(?i)ARG\\s.*"))
        .flatMap(instruction -> Stream.of(instruction.split("\\s+", -1)))
        .filter(word -> word.matches(PLATFORM_ARGUMENT))
        .collect(Collectors.toSet());
  }

  /** Returns the lines without comments, with each continued line joined to the next. */
  private List<String> instructions() {
    String escape = BACKTICK_ESCAPE.matcher(text).find() ? "`" : "\\";
    return text.lines()
        .map(String::stripTrailing)
        .filter(line -> !line.isEmpty() && !line.strip().startsWith("#"))
        .collect(Collectors.joining("\n"))
        .replace(escape + "\n", "")
        .lines()
        .map(String::strip)
        .toList();
  }

  /** Returns the images that {@code FROM} and {@code COPY --from} name, with arguments replaced. */
  List<String> images(Map<String, String> arguments) {
    Map<String, String> values = new HashMap<>(arguments);
    DEFAULT
        .matcher(text)
        .results()
        .forEach(each -> values.putIfAbsent(each.group(1), expand(each.group(2), values)));
    Set<String> stages =
        STAGE_NAME
            .matcher(text)
            .results()
            .map(each -> each.group(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    return IMAGE
        .matcher(text)
        .results()
        .map(each -> expand(each.group(1), values))
        .filter(image -> image.matches("(?!scratch$|\\d+$)\\w[\\w.:/@-]*"))
        .filter(image -> !stages.contains(image.toLowerCase(Locale.ROOT)))
        .distinct()
        .toList();
  }

  private static String expand(String word, Map<String, String> values) {
    return VARIABLE
        .matcher(word)
        .replaceAll(variable -> {
          String name = Objects.requireNonNullElse(variable.group(1), variable.group(2));
          String value = values.getOrDefault(name, "");
          return Matcher.quoteReplacement(
              value.isEmpty() ? Objects.requireNonNullElse(variable.group(3), "") : value);
        });
  }
}
