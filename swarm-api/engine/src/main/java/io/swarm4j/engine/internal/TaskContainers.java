package io.swarm4j.engine.internal;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.json.Digests;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Presents the tasks of any runtime as Docker containers, with Docker's names such as {@code
 * web.4.<task id>}.
 *
 * @param view the state in which tasks are looked up
 * @param self the node that serves the request. Lookups prefer the containers of this node. It is
 *     null if the caller is a tenant, because a tenant sees the containers of all nodes as local
 * @param index the index of tasks by container id, or null to scan the view
 * @param unreachable a fallback for tasks that are not found in {@code view}. While this manager
 *     has no leader, it is the last known state of the whole swarm. Otherwise it is empty
 */
public record TaskContainers(
    View view, @Nullable NodeId self, @Nullable PerSwarm<ContainerIndex> index, View unreachable) {

  private static final NodeId NOWHERE = new NodeId(0, 0);

  public static TaskContainers of(Access access) {
    if (access.isOutsideSwarm()) {
      return new TaskContainers(View.EMPTY, NOWHERE, access.containers(), View.EMPTY);
    } else if (access.isTenant()) {
      return new TaskContainers(access.swarm().view(), null, access.containers(), View.EMPTY);
    }
    Swarm swarm = access.local();
    Node self = access.seat().self();
    if (self == null) {
      throw new ApiException(503, "this node is not part of a swarm");
    }
    Swarm whole = access.joined();
    View unreachable = whole == null || whole.equals(swarm) ? View.EMPTY : whole.knownView();
    return new TaskContainers(swarm.view(), self.id(), access.containers(), unreachable);
  }

  /**
   * Returns whether the reference identifies the container of a task on another node, and not a
   * container of this node's engine.
   */
  public static boolean isElsewhere(Access access, String reference) {
    try {
      TaskContainers containers = of(access);
      Task task = containers.known(reference);
      return task != null
          && !containers.isHere(task)
          && !access.mayReferToEngineObject("containers", reference);
    } catch (SwarmException unknown) {
      // The swarm could not resolve the container's name or id, so the node's own container engine
      // gets to try.
      return false;
    }
  }

  /** Returns whether the reference identifies the container of a task of any scope on this node. */
  public static boolean isHere(Access access, String reference) {
    try {
      TaskContainers containers = of(access);
      Task task = containers.known(reference);
      return task == null ? ofTenantHere(access, reference) != null : containers.isHere(task);
    } catch (SwarmException _) {
      return false;
    }
  }

  /**
   * Returns the task of a tenant on this node whose container an operator names, or null. The
   * operator sees such a container at the node's engine, but not in the default scope.
   */
  public static @Nullable Task ofTenantHere(Access access, String reference) {
    TaskContainers own = of(access);
    if (access.engine() == null
        || own.self == null
        || access.isOutsideSwarm()
        || own.known(reference) != null) {
      return null;
    }
    List<Task> found =
        Access.allScopes(access.local()).view().tasksOn(own.self).stream()
            .filter(task -> task.status().container() != null && !task.scope().isEmpty())
            .filter(task -> id(task).startsWith(reference) || reference.endsWith("." + task.id()))
            .toList();
    return found.size() == 1 ? found.getFirst() : null;
  }

  /**
   * Returns the tasks on this node that have or had a container. If the API client is a tenant, the
   * result includes such tasks on all nodes.
   */
  public List<Task> here() {
    return self == null ? everywhere() : on(self);
  }

  /** Checks whether a task is among those of {@link #here}. */
  public boolean hasContainerHere(Task task) {
    return task.status().container() != null && isHere(task);
  }

  public List<Task> on(NodeId node) {
    return view.tasksOn(node).stream().filter(task -> task.status().container() != null).toList();
  }

  public List<Task> everywhere() {
    return view.tasks().stream().filter(task -> task.status().container() != null).toList();
  }

  /**
   * Returns the task whose container has the given id, name or unique id prefix. Containers on this
   * node take precedence over those on other nodes.
   *
   * @throws ApiException 404 if there is no such container, 400 if the prefix is ambiguous, or 503
   *     if the container is on another node and the swarm has no leader
   */
  public Task find(String reference) {
    Task task = known(reference);
    if (task == null) {
      throw new ApiException(404, "No such container: " + reference);
    } else if (view.task(task.id()) == null) {
      throw new ApiException(
          503,
          "container "
              + reference
              + " cannot be reached while no manager leads the swarm; try again later, or send the"
              + " request to the node that runs the container");
    }
    return task;
  }

  private @Nullable Task known(String reference) {
    Task task = search(view, reference);
    return task != null ? task : search(unreachable, reference);
  }

  private @Nullable Task search(View state, String reference) {
    Task named = named(state, reference.startsWith("/") ? reference.substring(1) : reference);
    if (named != null) {
      return named;
    }
    List<Task> found =
        reference.isEmpty() || state.tasks().isEmpty() ? List.of() : startingWith(reference, state);
    for (Predicate<Task> near : List.<Predicate<Task>>of(this::isHere, _ -> true)) {
      List<Task> candidates = found.stream().filter(near).toList();
      if (candidates.size() == 1
          || candidates.stream().anyMatch(task -> id(task).equals(reference))) {
        return candidates
            .getFirst(); // The candidates are sorted by id, so an exact match is first.
      } else if (candidates.size() > 1) {
        throw new ApiException(
            400, "multiple IDs found with provided prefix: " + reference + "; use a longer prefix");
      }
    }
    return null;
  }

  private List<Task> startingWith(String prefix, View state) {
    return index == null
        ? ContainerIndex.search(prefix, state)
        : index.get().startingWith(prefix, state);
  }

  /**
   * Returns the task whose container has the given name, or null. A container name ends with the
   * task id, so no scan is needed.
   */
  private static @Nullable Task named(View state, String name) {
    try {
      Task task = state.task(TaskId.parse(name.substring(name.lastIndexOf('.') + 1)));
      boolean found =
          task != null && task.status().container() != null && name(state, task).equals(name);
      return found ? task : null;
    } catch (InvalidSpecException noName) {
      return null;
    }
  }

  private boolean isHere(Task task) {
    return self == null || self.equals(task.nodeId());
  }

  public String name(Task task) {
    return name(view, task);
  }

  private static String name(View state, Task task) {
    return state.nameOf(task) + "." + task.id();
  }

  public static String id(Task task) {
    return Digests.containerId(task);
  }
}
