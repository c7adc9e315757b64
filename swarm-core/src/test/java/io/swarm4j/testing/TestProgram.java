package io.swarm4j.testing;

/**
 * The programs that {@link RuntimeContract} runs. The test of each runtime provides its own
 * implementations.
 */
public enum TestProgram {
  /** Prints {@code ready}, and exits when it is asked to stop. */
  SLEEPER,
  /** Prints {@code ready}, and ignores requests to stop. */
  STUBBORN,
  /** Prints {@code bye} and exits with the code in its first argument. */
  EXITER,
  /** Prints {@code name=value} for each variable that an argument names, and exits. */
  ENVIRONMENT,
  /** Prints {@code arg=…} for each argument, and exits. */
  ARGUMENTS,
  /** Prints its working directory, and exits. */
  DIRECTORY,
  /** Prints the secret whose target is its first argument, and exits. */
  SECRET,
  /** Prints the config whose target is its first argument, and exits. */
  CONFIG,
  /**
   * Prints {@code out 1} to standard output and {@code err 1} to standard error, and continues up
   * to the number in its first argument. It then prints {@code ready}, and exits when it is asked
   * to stop.
   */
  LINES,
  /** Prints one line with every byte value except the newline, and exits. */
  BINARY,
  /** Prints {@code line 1} and so on up to its first argument, padded to 100 bytes, and exits. */
  FLOOD,
  /**
   * Serves HTTP on the port in its first argument until it is asked to stop. It answers {@code /ok}
   * with 200, never answers {@code /slow}, and answers all other paths with 500. It prints {@code
   * ready} once it listens.
   */
  SERVER
}
