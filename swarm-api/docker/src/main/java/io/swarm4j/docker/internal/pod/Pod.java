package io.swarm4j.docker.internal.pod;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.internal.helper.BareNamespace;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.docker.internal.helper.NamespaceAccess;
import io.swarm4j.docker.internal.helper.PortBridge;
import io.swarm4j.model.internal.ComposeProject;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The containers of one slot. In a swarm with faults, these are the task's container and a {@link
 * HelperContainer} that owns the network namespace. The helper starts first, so faults apply from
 * the task's first packet. Otherwise the task's container normally has a {@link BareNamespace} and
 * no helper.
 *
 * <p>One task at a time uses a pod. Under Compose's meaning, the next task of the slot restarts the
 * same container, which keeps its files and its address. A pod that cannot be used again is
 * <em>retired</em>. Its container stays until no task needs its log. This class is thread-safe.
 */
final class Pod {
  private final TaskContext creator;
  private final String disk;
  private final String container;
  private final @Nullable Namespace namespace;
  private final boolean ownsNamespace;
  private final PodMounts mounts;
  private final Set<PodTask> tasks = new LinkedHashSet<>();
  private @Nullable PodTask latest;
  private boolean inUse;
  private boolean retired;
  private boolean diskLost;

  /**
   * A network namespace as one pod uses it.
   *
   * @param holder the id of the container that owns the namespace
   * @param lost completes with an explanation when the pod's container has lost the namespace
   */
  record Namespace(
      NamespaceAccess access, PortBridge bridge, String holder, CompletableFuture<String> lost) {
    /** Returns the helper that owns the namespace, or null if a task's container owns it. */
    @Nullable HelperContainer helper() {
      return access instanceof HelperContainer helper ? helper : null;
    }
  }

  /**
   * Describes containers that have been created.
   *
   * @param disk the name under which the slot keeps its anonymous volumes
   * @param namespace the namespace of the task's container, or null if the engine provides it
   * @param ownsNamespace false if the namespace belongs to another pod
   */
  Pod(
      TaskContext creator,
      String disk,
      String container,
      @Nullable Namespace namespace,
      boolean ownsNamespace,
      PodMounts mounts) {
    this.creator = creator;
    this.disk = disk;
    this.container = container;
    this.namespace = namespace;
    this.ownsNamespace = ownsNamespace;
    this.mounts = mounts;
  }

  TaskContext creator() {
    return creator;
  }

  String container() {
    return container;
  }

  @Nullable Namespace namespace() {
    return namespace;
  }

  /**
   * Returns the access to the pod's own namespace, or null if it has none or uses that of another
   * pod.
   */
  @Nullable NamespaceAccess ownAccess() {
    return ownsNamespace && namespace != null ? namespace.access() : null;
  }

  /** Returns the pod's own helper, or null if it has none or uses that of another pod. */
  @Nullable HelperContainer ownHelper() {
    return ownAccess() instanceof HelperContainer helper ? helper : null;
  }

  PodMounts mounts() {
    return mounts;
  }

  /**
   * Returns the name of the disk that the slot's next container takes over, or null for a new disk.
   */
  synchronized @Nullable String diskForSuccessor() {
    return diskLost || inUse || !ComposeProject.includes(creator.service()) ? null : disk;
  }

  synchronized void loseDisk() {
    diskLost = true;
  }

  /** Returns the task that uses the pod, or null if the pod is idle. */
  synchronized @Nullable PodTask user() {
    return inUse ? latest : null;
  }

  /** Returns the task that has used the pod last, or null if there is none. */
  synchronized @Nullable PodTask latest() {
    return latest;
  }

  /** Checks whether the pod is idle, and has the container that a task would create. */
  synchronized boolean suits(TaskContext task) {
    return !retired
        && diskForSuccessor() != null
        && (namespace == null || !namespace.lost().isDone())
        && task.service().task().equals(creator.service().task())
        && task.files().equals(creator.files());
  }

  /**
   * Checks whether the pod has a namespace that is not about to end, so that a sidecar can join it.
   */
  synchronized boolean hasLastingNamespace() {
    return inUse && !diskLost && namespace != null && !namespace.lost().isDone();
  }

  synchronized void use(PodTask task) {
    tasks.add(task);
    latest = task;
    inUse = true;
  }

  synchronized void release(PodTask task) {
    inUse &= latest != task;
  }

  /** Marks the pod as retired, and returns false if it was retired before. */
  synchronized boolean retire() {
    boolean first = !retired;
    retired = true;
    return first;
  }

  synchronized void forget(PodTask task) {
    tasks.remove(task);
  }

  /** Returns whether the pod is retired, and no task needs its log any more. */
  synchronized boolean isUnneeded() {
    return retired && tasks.isEmpty();
  }
}
