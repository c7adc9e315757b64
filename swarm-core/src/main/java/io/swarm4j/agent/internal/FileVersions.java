package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.PayloadVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Compares the secret and config versions of a running task with the versions that it should have,
 * and updates its files.
 */
final class FileVersions {
  private static final String HANG_UP = "HUP";

  private FileVersions() {}

  /**
   * Returns the secret and config files that must be replaced inside a running task. A file is
   * included if the task does not have its version yet, and its change policy updates running
   * tasks.
   *
   * @param wanted the files that the task should have
   * @param inPlace the versions that the task has now
   */
  static List<TaskFile> outdated(List<TaskFile> wanted, List<PayloadVersion> inPlace) {
    return wanted.stream()
        .filter(file ->
            file.onChange().reachesRunningTasks()
                && file.source() != null
                && !inPlace.contains(file.source()))
        .toList();
  }

  /**
   * Returns the secret and config versions that a task has after some of its files have been
   * replaced.
   *
   * @param inPlace the versions that the task had before
   * @param news the new files, each of which replaces any older version of the same secret or
   *     config
   */
  static List<PayloadVersion> after(List<PayloadVersion> inPlace, List<TaskFile> news) {
    List<PayloadVersion> fresh = TaskFile.versions(news);
    List<PayloadVersion> all = new ArrayList<>(fresh);
    for (PayloadVersion old : inPlace) {
      if (fresh.stream().noneMatch(old::isVersionOf)) {
        all.add(old);
      }
    }
    return all;
  }

  /**
   * Replaces files in a running task, and then sends it SIGHUP if the change policy of any of the
   * files requires that.
   */
  static CompletionStage<Void> replace(Container container, List<TaskFile> news) {
    boolean signal = news.stream().anyMatch(file -> file.onChange() == ChangePolicy.SIGNAL);
    CompletionStage<Void> replaced = container.replaceFiles(news);
    return signal ? replaced.thenCompose(_ -> container.signal(HANG_UP)) : replaced;
  }
}
