package io.swarm4j.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs an installed docker CLI against an Engine API endpoint.
 *
 * @param program the path of the CLI
 * @param host the value of {@code DOCKER_HOST}
 * @param config the CLI's configuration directory, which isolates the test from the user's settings
 */
public record DockerCli(Path program, String host, Path config) {
  private static final int SECONDS = 90;

  /** Returns all distinct docker CLIs on the {@code PATH}. */
  public static List<Path> installed() {
    return installed("docker");
  }

  /**
   * Returns all distinct programs with the given name on the {@code PATH}, such as {@code
   * docker-compose}.
   */
  public static List<Path> installed(String name) {
    Set<Path> found = new LinkedHashSet<>();
    for (String folder : System.getenv("PATH").split(java.io.File.pathSeparator)) {
      Path program = Path.of(folder, name);
      if (Files.isExecutable(program)) {
        try {
          found.add(program.toRealPath());
        } catch (IOException vanished) {
          throw new UncheckedIOException(vanished);
        }
      }
    }
    return List.copyOf(found);
  }

  /** Skips the test if no docker CLI is installed, or fails it if {@code CI=true}. */
  public static void requireInstalled() {
    Surroundings.require(!installed().isEmpty(), "a docker CLI on the search path");
  }

  /** The exit code and output of a command. */
  public record Said(int exit, String out, String err) {
    /** Asserts that the command succeeded, and returns its stripped standard output. */
    public String ok() {
      if (exit != 0) {
        throw new AssertionError("exit code " + exit + ": " + err + out);
      }
      return out.strip();
    }

    /** Asserts that the command succeeded, and returns the lines of its standard output. */
    public List<String> lines() {
      return ok().lines().map(String::strip).toList();
    }
  }

  /** Runs a command without input. */
  public Said run(String... arguments) {
    return runWithInput("", arguments);
  }

  /** Runs a command with the given standard input. Kills the command and fails if it times out. */
  public Said runWithInput(String input, String... arguments) {
    List<String> command = command(arguments);
    try {
      Path out = Files.createTempFile(config, "out", ".txt");
      Path err = Files.createTempFile(config, "err", ".txt");
      Process process =
          builder(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
      process.getOutputStream().write(input.getBytes(UTF_8));
      process.getOutputStream().close();
      if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(
            String.join(" ", command)
                + " did not end: "
                + Files.readString(out)
                + Files.readString(err));
      }
      return new Said(process.exitValue(), Files.readString(out), Files.readString(err));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Starts a long-running command. The caller must read its output and stop it. */
  public Process start(String... arguments) {
    try {
      return builder(command(arguments)).redirectErrorStream(true).start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private List<String> command(String... arguments) {
    return Stream.concat(Stream.of(program.toString()), Stream.of(arguments)).toList();
  }

  private ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("DOCKER_HOST", host);
    builder.environment().put("DOCKER_CONFIG", config.toString());
    builder.environment().remove("DOCKER_CONTEXT");
    return builder;
  }

  /** Returns this CLI pointed at another endpoint. */
  public DockerCli at(String otherHost) {
    return new DockerCli(program, otherHost, config);
  }
}
