package io.swarm4j.agent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A handle for a command that runs in a task, or for an attachment or connection to the task.
 * Implementations are thread-safe.
 */
public interface Interaction extends AutoCloseable {

  /**
   * Returns a stage that completes with the exit code once the command or task has ended and its
   * output has been written. The stage fails if the command could not be started or the connection
   * was lost.
   */
  CompletionStage<Integer> exit();

  /** Resizes the terminal. This method does nothing if there is no terminal, and does not block. */
  void resize(TerminalSize size);

  /**
   * Kills the command with its children, or detaches from the task and leaves it running. Closing a
   * command that has ended stops nothing. The {@link #exit} stage still completes afterwards. A
   * runtime lets it fail if the command may still be running. This method is idempotent and does
   * not block.
   */
  @Override
  void close();

  /**
   * Returns an interaction that could not be started, whose exit stage has already failed with
   * {@code cause}.
   */
  static Interaction failed(Throwable cause) {
    return of(CompletableFuture.failedFuture(cause), () -> {});
  }

  /**
   * Returns an interaction without a terminal.
   *
   * @param end the action that {@link #close} runs, possibly more than once
   */
  static Interaction of(CompletionStage<Integer> exit, Runnable end) {
    return of(exit, _ -> {}, end);
  }

  /**
   * Returns an interaction whose terminal can be resized.
   *
   * @param terminal receives each new terminal size
   * @param end the action that {@link #close} runs, possibly more than once
   */
  static Interaction of(
      CompletionStage<Integer> exit, Consumer<TerminalSize> terminal, Runnable end) {
    return new Interaction() {
      @Override
      public CompletionStage<Integer> exit() {
        return exit;
      }

      @Override
      public void resize(TerminalSize size) {
        terminal.accept(size);
      }

      @Override
      public void close() {
        end.run();
      }
    };
  }
}
