package io.swarm4j.server.internal;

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

/**
 * The command-line arguments that select the compose files to deploy as one stack.
 *
 * @since 0.2.0
 */
public final class StackFiles {

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description =
          "The compose files to deploy. Each file overrides the files before it. Without a file,"
              + " the swarm starts without services.")
  private List<Path> files = List.of();

  @Option(
      names = "--stack",
      paramLabel = "NAME",
      description = "The name of the stack (default: derived from the name of the first file).")
  private @Nullable String stack;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "Enables the services of a profile, as docker compose does (default: the profiles in the"
              + " variable COMPOSE_PROFILES).")
  private List<String> profiles = new ArrayList<>();

  /**
   * Returns the name of the stack. By default it is derived from the name of the first file, or is
   * {@code swarm} if there are no files.
   */
  public String name() {
    return stack != null ? stack : files.isEmpty() ? "swarm" : nameOf(files.getFirst());
  }

  /**
   * Reads the compose files and merges them into one stack.
   *
   * @return the stack, or null if no files were given
   * @throws io.swarm4j.model.SwarmException if a file is invalid; the message lists all errors with
   *     their line numbers
   */
  public @Nullable Stack read() {
    return files.isEmpty() ? null : ComposeFile.read(files, options());
  }

  /** Returns the programs that the compose files declare in place of images, by image name. */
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

  /**
   * Reads compose files as a stack with the given name. Variables in the files are taken from the
   * environment of this process.
   */
  public static Stack read(List<Path> files, String name) {
    return ComposeFile.read(files, options(name));
  }

  private static String nameOf(Path file) {
    String name = String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-+|-+$", "");
  }
}
