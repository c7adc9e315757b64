package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.internal.Trouble;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Runs commands as processes on this machine. */
final class ProcessCommands implements CommandRunner {
  private static final int MAX_COMPLAINT = 500;

  private final Duration timeout;

  ProcessCommands(Duration timeout) {
    this.timeout = timeout;
  }

  @Override
  public String run(List<String> command, String input) {
    try (Subprocess process = start(command)) {
      Subprocess.Result result = process.finish(input, timeout);
      if (result.exitCode() != 0) {
        throw new KernelException(
            text(command)
                + " failed with exit code "
                + result.exitCode()
                + ": "
                + shorten(result.output()));
      }
      return result.output();
    } catch (IOException e) {
      throw new KernelException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public NftChanges nft(NetworkNamespace where) {
    return new NftSession(where.command("nft", "-i"), timeout, CommandRunner.super.nft(where));
  }

  static Subprocess start(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C"); // The output is parsed, so it must not be localized.
    try {
      return Subprocess.start(builder);
    } catch (IOException e) {
      throw new KernelException("cannot run " + text(command) + ": " + remedy(e), e);
    }
  }

  private static String text(List<String> command) {
    return "'" + String.join(" ", command) + "'";
  }

  static String shorten(String output) {
    String text = output.strip();
    return text.length() <= MAX_COMPLAINT ? text : text.substring(0, MAX_COMPLAINT) + " …";
  }

  /**
   * Returns advice for the user on how to fix a failure to start a process. The advice depends on
   * the {@code errno} value that the JDK includes in the exception's message.
   */
  static String remedy(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    if (Trouble.lacksDescriptors(failure) || message.matches("(?s).*error[=:] ?2[34]\\b.*")) {
      return "too many files are open; raise the limit on open files (LimitNOFILE in systemd)";
    } else if (message.matches("(?s).*error[=:] ?1[12]\\b.*")) {
      return "the host cannot start another process; free memory, or raise the limit on processes";
    }
    return "install the program, and run the node as root";
  }
}
