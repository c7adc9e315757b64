package io.swarm4j.server;

import io.swarm4j.Program;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The compose files that a command deploys as one stack. */
public final class StackFiles {

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description =
          "Compose files; each overrides those before it. Without a file the swarm is empty.")
  private List<Path> files = List.of();

  @Option(
      names = "--stack",
      paramLabel = "NAME",
      description = "Name of the stack (default: that of the first file).")
  private @Nullable String stack;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "Enables the services of a profile, as docker compose does (default: those of COMPOSE_PROFILES).")
  private List<String> profiles = new ArrayList<>();

  /** The name of the stack; without a file, one for the swarm. */
  public String name() {
    return stack != null ? stack : files.isEmpty() ? "swarm" : nameOf(files.get(0));
  }

  /**
   * Reads the files.
   *
   * @return null if there are none
   * @throws io.swarm4j.model.SwarmException with all faults and their lines
   */
  public @Nullable Stack read() {
    return files.isEmpty() ? null : ComposeFile.read(files, options());
  }

  /** The programs that the files name, by image. */
  Map<String, Program> programs() {
    return files.isEmpty() ? Map.of() : ComposeFile.programs(files, options());
  }

  private ComposeOptions options() {
    return options(name()).toBuilder()
        .meaning(ComposeOptions.Meaning.DETECTED)
        .profiles(profiles)
        .build();
  }

  private static ComposeOptions options(String name) {
    return ComposeOptions.builder(name).environment(System.getenv()).build();
  }

  /** The stack of some files; its variables are those of this process. */
  public static Stack read(List<Path> files, String name) {
    return ComposeFile.read(files, options(name));
  }

  private static String nameOf(Path file) {
    String name = String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-+|-+$", "");
  }
}
