package io.swarm4j.agent;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Network;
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
 * Everything that a {@link Runtime} needs to know in order to run a task. All templates have
 * already been expanded.
 *
 * @param task the task to run
 * @param service the service spec that the task runs
 * @param name the task's display name, such as {@code web.4}
 * @param env the task's environment variables
 * @param hostname the hostname inside the task
 * @param files the secrets and configs that the task may read
 * @param names the resolver with which the task looks up services by name
 * @param nodeAddress the address of the task's node
 * @param scope the id of the task's scope, or null for the default scope. Unlike a scope's name,
 *     the id is never reused, so a runtime should store volumes under the id
 * @param checksImage whether the runtime must check the task's access to its image. If true, the
 *     task may run a private image that the node has pulled only if the task's own scope has also
 *     pulled that image
 * @param networks the networks on which the task has addresses. This component exists since 0.11.0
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
    boolean checksImage,
    List<Network> networks) {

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
     *
     * @since 0.2.0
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

    /**
     * Returns the file's absolute path inside the task.
     *
     * @since 0.2.0
     */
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
       *
       * @since 0.2.0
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
