package io.swarm4j.agent.internal;

import io.swarm4j.archive.internal.Archive;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A container whose files can be read and written, and that can be paused meanwhile. Paths are
 * absolute, as the task sees them. A link never leads out of the task's files.
 *
 * <p>{@link #read} and {@link #unpack} block on the {@link #threads}, and should end soon after an
 * interrupt. They throw {@link java.nio.file.NoSuchFileException} if the path does not exist. The
 * message of any other exception is shown to the user.
 */
public interface TaskStorage {
  /** Returns the threads for blocking calls, or null in a simulation, where nothing may block. */
  @Nullable Executor threads();

  /**
   * Returns a file, or a folder with its contents, as {@code docker cp} does. The first entry has
   * the last segment of the path as its name. If the path is {@code /} or ends with {@code /.},
   * that entry is the root of the archive instead.
   */
  Archive read(String path) throws IOException;

  /** Unpacks files with their owners into an existing folder, and creates missing subfolders. */
  void unpack(String folder, Archive files) throws IOException;

  /**
   * Stops all processes of the running task from executing. A health check that the runtime runs
   * itself does not count meanwhile. The task can still be stopped. If this process ends first, the
   * runtime's next process resumes the task.
   */
  CompletionStage<?> pause();

  /**
   * Ends a pause, also one that has failed or has not completed yet. The runtime retries until the
   * task runs again or has ended.
   */
  CompletionStage<?> resume();
}
