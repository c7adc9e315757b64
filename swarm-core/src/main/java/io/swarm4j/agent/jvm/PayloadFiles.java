package io.swarm4j.agent.jvm;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.NotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Holds the current secrets and configs of a task, and the hooks to run when they change. This
 * class is thread-safe.
 */
final class PayloadFiles {
  private final String task;
  private final List<Runnable> hooks = new ArrayList<>();
  private volatile List<TaskFile> files;

  PayloadFiles(TaskContext context) {
    this.task = context.name();
    this.files = context.files();
  }

  byte[] secret(String target) {
    return content(TaskFile.Kind.SECRET, target);
  }

  byte[] config(String target) {
    return content(TaskFile.Kind.CONFIG, target);
  }

  private byte[] content(TaskFile.Kind kind, String target) {
    String path = FileTarget.absolute(kind.folder(), target);
    for (TaskFile file : files) {
      if (file.kind() == kind && file.path().equals(path)) {
        return file.content().bytes();
      }
    }
    throw new NotFoundException(
        "task "
            + task
            + " has no "
            + kind.name().toLowerCase(Locale.ROOT)
            + " with target "
            + target
            + "; check the target, or add the file to the service with ServiceSpec."
            + (kind == TaskFile.Kind.SECRET ? "withSecret" : "withConfig"));
  }

  synchronized void onChange(Runnable hook) {
    hooks.add(hook);
  }

  /**
   * Installs new versions of some of the task's secrets and configs. Each given file replaces the
   * existing file that has the same kind and target path. All other files are kept.
   *
   * @return the callbacks that were registered with {@link #onChange}, which the caller must run
   */
  synchronized List<Runnable> replace(List<TaskFile> news) {
    List<TaskFile> all = new ArrayList<>(news);
    for (TaskFile old : files) {
      if (news.stream().noneMatch(file -> file.isInPlaceOf(old))) {
        all.add(old);
      }
    }
    files = List.copyOf(all);
    return List.copyOf(hooks);
  }
}
