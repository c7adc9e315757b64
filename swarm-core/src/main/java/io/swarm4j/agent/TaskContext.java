package io.swarm4j.agent;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All that a runtime needs to know of a task; templates are filled in.
 *
 * @param task the task
 * @param service the spec that it runs, with templates filled in, too
 * @param name name as users see it, such as {@code web.4}
 * @param env environment with templates filled in
 * @param hostname host name inside the task
 * @param files secrets and configs that it may read
 * @param names looks up services by name
 * @param nodeAddress address of the node it runs on
 * @param scope identity of the task's scope; null for the default scope. Unlike the name, no later
 *     scope has it, so a runtime keeps volumes under it
 */
public record TaskContext(
    Task task,
    ServiceSpec service,
    String name,
    Map<String, String> env,
    String hostname,
    List<TaskFile> files,
    NameResolver names,
    String nodeAddress,
    @Nullable ScopeId scope) {

  /** One of the default scope. */
  public TaskContext(
      Task task,
      ServiceSpec service,
      String name,
      Map<String, String> env,
      String hostname,
      List<TaskFile> files,
      NameResolver names,
      String nodeAddress) {
    this(task, service, name, env, hostname, files, names, nodeAddress, null);
  }

  /**
   * A secret or config as a file.
   *
   * @param templated whether the content is still to be filled in
   * @param source which version it is; null if that is not known
   * @param onChange what a new version does
   */
  public record TaskFile(
      Kind kind,
      FileTarget target,
      Payload content,
      boolean templated,
      @Nullable PayloadVersion source,
      ChangePolicy onChange) {

    /** A file of unknown source that never changes. */
    public TaskFile(Kind kind, FileTarget target, Payload content) {
      this(kind, target, content, false, null, ChangePolicy.NONE);
    }

    /** The versions that files are, as far as that is known, each once. */
    public static List<PayloadVersion> versions(List<TaskFile> files) {
      return files.stream().map(TaskFile::source).filter(Objects::nonNull).distinct().toList();
    }

    /** Whether this is another version of that file. */
    public boolean isInPlaceOf(TaskFile other) {
      return kind == other.kind && target.equals(other.target);
    }

    /** The absolute path inside the task. */
    public String path() {
      return target.pathIn(kind.folder());
    }

    /** The same with its content filled in. */
    public TaskFile filledIn(Payload newContent) {
      return new TaskFile(kind, target, newContent, false, source, onChange);
    }

    /** What the file is, which decides where it stands and how it is kept. */
    public enum Kind {
      SECRET,
      CONFIG;

      /** Where such files stand inside the task, unless their target is an absolute path. */
      public String folder() {
        return this == SECRET ? FileTarget.SECRETS : "/";
      }
    }
  }

  /** Without variables and files. */
  @Override
  public String toString() {
    return "TaskContext[" + name + ", task=" + task.id() + "]";
  }
}
