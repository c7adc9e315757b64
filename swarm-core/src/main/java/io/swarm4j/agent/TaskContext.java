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
 * @param checksImage whether the task may run an image that the node has pulled only if its own
 *     scope has pulled that image, too, or if the image is public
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
    @Nullable ScopeId scope,
    boolean checksImage) {

  /** Creates the context of a task that may run any image that its node has. */
  public TaskContext(
      Task task,
      ServiceSpec service,
      String name,
      Map<String, String> env,
      String hostname,
      List<TaskFile> files,
      NameResolver names,
      String nodeAddress,
      @Nullable ScopeId scope) {
    this(task, service, name, env, hostname, files, names, nodeAddress, scope, false);
  }

  /** Creates the context of a task in the default scope. */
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
   * A secret or config that a task reads as a file.
   *
   * @param templated whether the content is a template that has not been expanded yet
   * @param source the name and version of the secret or config, or null if they are unknown
   * @param onChange how a new version affects running tasks
   */
  public record TaskFile(
      Kind kind,
      FileTarget target,
      Payload content,
      boolean templated,
      @Nullable PayloadVersion source,
      ChangePolicy onChange) {

    /** Creates a file that is not a template, has no known version and is never updated. */
    public TaskFile(Kind kind, FileTarget target, Payload content) {
      this(kind, target, content, false, null, ChangePolicy.NONE);
    }

    /**
     * Returns the distinct secret and config versions of the given files. Files without a known
     * version are skipped.
     */
    public static List<PayloadVersion> versions(List<TaskFile> files) {
      return files.stream().map(TaskFile::source).filter(Objects::nonNull).distinct().toList();
    }

    /**
     * Returns whether this file has the same kind and target as {@code other}, so that one can
     * replace the other.
     */
    public boolean isInPlaceOf(TaskFile other) {
      return kind == other.kind && target.equals(other.target);
    }

    /** Returns the file's absolute path inside the task. */
    public String path() {
      return target.pathIn(kind.folder());
    }

    /** Returns a copy of this file whose content is the expanded template. */
    public TaskFile filledIn(Payload newContent) {
      return new TaskFile(kind, target, newContent, false, source, onChange);
    }

    /**
     * Whether a file is a secret or a config, which determines its default directory and how it is
     * stored.
     */
    public enum Kind {
      SECRET,
      CONFIG;

      /**
       * Returns the default directory of secrets or of configs inside a task. A relative target
       * path of such a file is resolved against this directory.
       */
      public String folder() {
        return this == SECRET ? FileTarget.SECRETS : "/";
      }
    }
  }

  /**
   * Returns the task's name and id. Environment variables and files are omitted, because they may
   * contain secrets.
   */
  @Override
  public String toString() {
    return "TaskContext[" + name + ", task=" + task.id() + "]";
  }
}
