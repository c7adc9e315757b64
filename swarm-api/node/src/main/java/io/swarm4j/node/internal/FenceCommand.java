package io.swarm4j.node.internal;

import io.swarm4j.model.internal.Durations;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operator's fence command on the leader, each time on a thread of its own. Cancelling a
 * result kills its command. This class is thread-safe.
 */
final class FenceCommand {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(FenceCommand.class);

  private final Path program;
  private final Duration timeout;
  private final Time time;

  FenceCommand(Path program, Duration timeout, Time time) {
    this.program = program;
    this.timeout = timeout;
    this.time = time;
  }

  /**
   * Starts the command. The result is empty after a success, and otherwise describes the failure.
   */
  CompletableFuture<String> fence(List<String> arguments) {
    List<String> words = new ArrayList<>(List.of(program.toString()));
    words.addAll(arguments);
    CompletableFuture<String> result = new CompletableFuture<>();
    return result.completeAsync(
        () -> run(words),
        work -> {
          Thread thread = time.newThreads("swarm-fence-command").newThread(work);
          thread.start();
          Callbacks.whenComplete(
              result,
              (_, _) -> {
                if (result.isCancelled()) {
                  thread.interrupt();
                }
              });
        });
  }

  private String run(List<String> words) {
    try {
      Subprocess.Result result =
          Subprocess.run(new ProcessBuilder(words).redirectErrorStream(true), "", timeout);
      if (result.exitCode() == 0) {
        LOG.info("the fence command {} has succeeded", words);
        return "";
      }
      String output = result.output().strip();
      LOG.warn(
          "the fence command {} has exited with {}: {}",
          words,
          result.exitCode(),
          output.substring(Math.max(0, output.length() - 2_000)));
      return "the last attempt exited with " + result.exitCode() + ", see the leader's log";
    } catch (IOException failure) {
      LOG.warn("the fence command has failed: {}", failure.getMessage());
      return failure instanceof InterruptedIOException
          ? "the last attempt did not end within " + Durations.exact(timeout)
          : "the command could not be run, see the leader's log";
    }
  }
}
