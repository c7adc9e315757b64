package io.swarm4j.node.internal;

import io.swarm4j.model.internal.Durations;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Subprocess;
import io.swarm4j.volume.internal.StorageFence;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operator's fence command on the leader, each time on a thread of its own. This class is
 * a reconciler only in order to kill the running commands when the leadership ends. It is confined
 * to the manager's loop.
 */
final class FenceCommand implements StorageFence, Reconciler {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(FenceCommand.class);

  private final Path program;
  private final Duration timeout;
  private final Time time;
  private final List<Thread> running = new ArrayList<>();

  FenceCommand(Path program, Duration timeout, Time time) {
    this.program = program;
    this.timeout = timeout;
    this.time = time;
  }

  @Override
  public CompletionStage<String> fence(List<String> arguments) {
    List<String> words = new ArrayList<>(List.of(program.toString()));
    words.addAll(arguments);
    running.removeIf(thread -> !thread.isAlive());
    return CompletableFuture.supplyAsync(
        () -> run(words),
        work -> {
          Thread thread = time.newThreads("swarm-fence-command").newThread(work);
          running.add(thread);
          thread.start();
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

  @Override
  public void begin(Control control, Transaction tx) {}

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {}

  @Override
  public void end() {
    running.forEach(Thread::interrupt);
  }
}
