package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Map;

/** Helpers that read compose files from strings. The stack is always named {@code s}. */
final class Yml {
  private Yml() {}

  static Stack read(String text) {
    return ComposeFile.read("c.yml", text, ComposeOptions.of("s"));
  }

  static Stack read(String text, Map<String, String> environment) {
    return ComposeFile.read(
        "c.yml", text, ComposeOptions.builder("s").environment(environment).build());
  }

  /** Reads a service {@code web} with the given additional keys in YAML flow style. */
  static ServiceSpec web(String keys) {
    return read(webText(keys)).services().get(0);
  }

  static ContainerSpec container(String keys) {
    return web(keys).task().container();
  }

  /** Returns the errors that strict mode reports for a service {@code web} with the given keys. */
  static List<String> webFaults(String keys) {
    return faults(webText(keys));
  }

  static List<String> faults(String text) {
    return faults(text, ComposeOptions.builder("s").strict(true).build());
  }

  /** Returns the errors that are reported by default. */
  static List<String> refusals(String text) {
    return faults(text, ComposeOptions.of("s"));
  }

  private static List<String> faults(String text, ComposeOptions options) {
    ComposeException refused =
        catchThrowableOfType(
            ComposeException.class, () -> ComposeFile.read("c.yml", text, options));
    return refused == null ? List.of() : refused.getMessage().lines().toList();
  }

  /** Returns the warnings for a file that is accepted. */
  static List<String> warnings(String text) {
    return read(text).warnings().stream().map(Warning::toString).toList();
  }

  /** Returns the warnings for a service {@code web} if dropping is asked for. */
  static List<String> lenientWarnings(String keys) {
    return ComposeFile.read(
            "c.yml", webText(keys), ComposeOptions.builder("s").strict(false).build())
        .warnings()
        .stream()
        .map(Warning::toString)
        .toList();
  }

  static List<String> webWarnings(String keys) {
    return warnings(webText(keys));
  }

  private static String webText(String keys) {
    return "services: {web: {image: i" + (keys.isEmpty() ? "" : ", " + keys) + "}}\n";
  }
}
