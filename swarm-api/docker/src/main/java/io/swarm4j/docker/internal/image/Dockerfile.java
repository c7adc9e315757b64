package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.internal.EngineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds in the text of a Dockerfile what must be known before a build. It does not validate the
 * file, which is left to the builder.
 *
 * @param text the text, which is empty if the build's context is remote
 */
record Dockerfile(String text) {
  private static final Pattern BUILDKIT =
      Pattern.compile(
          "(?im)^[ \\t]*(?:(?:RUN|COPY|ADD)[ \\t]+(?:--\\S+[ \\t]+)*"
              + "(?:--(?!from=|chown=)[a-z]|<<)"
              + "|ARG[ \\t]+(?:TARGET|BUILD)(?:PLATFORM|OS|ARCH|VARIANT)[ \\t]*$"
              + "|FROM[ \\t]+--platform=\\$\\{?(?:TARGET|BUILD)PLATFORM)");
  private static final Pattern IMAGE =
      Pattern.compile(
          "(?im)^[ \\t]*(?:FROM[ \\t]+(?:--\\S+[ \\t]+)*|COPY[ \\t]+(?:--\\S+[ \\t]+)*--from=)(\\S+)");
  private static final Pattern STAGE = Pattern.compile("(?im)^[ \\t]*FROM[ \\t]");
  private static final Pattern STAGE_NAME =
      Pattern.compile("(?im)^[ \\t]*FROM[ \\t].*[ \\t]AS[ \\t]+(\\S+)");
  private static final Pattern DEFAULT =
      Pattern.compile("(?im)^[ \\t]*ARG[ \\t]+(\\w+)=[\"']?([^\\s\"']*)");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:(\\w+)|\\{(\\w+)(?::?-([^}]*))?})");

  static boolean isRemote(EngineOptions.Build build) {
    return build.context().matches(".*://.*|git@.*");
  }

  static Dockerfile of(EngineOptions.Build build) throws IOException {
    if (isRemote(build) || !build.dockerfileInline().isEmpty()) {
      return new Dockerfile(build.dockerfileInline());
    }
    Path file = Path.of(build.context()).resolve(build.dockerfile());
    return new Dockerfile(new String(Files.readAllBytes(file), UTF_8));
  }

  /**
   * Checks whether the file uses a flag, a here-document or a platform argument that only BuildKit
   * knows. The classic builder would leave such an argument empty without an error.
   */
  boolean needsBuildKit() {
    return BUILDKIT.matcher(text).find();
  }

  boolean hasStages() {
    return STAGE.matcher(text).results().count() > 1;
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
        .replaceAll(
            variable -> {
              String name = Objects.requireNonNullElse(variable.group(1), variable.group(2));
              String value = values.getOrDefault(name, "");
              return Matcher.quoteReplacement(
                  value.isEmpty() ? Objects.requireNonNullElse(variable.group(3), "") : value);
            });
  }
}
