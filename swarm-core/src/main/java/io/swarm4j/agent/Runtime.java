package io.swarm4j.agent;

import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a node, for example as containers, host processes or Java code. Implement this
 * interface and {@link Container} to run tasks in a new way.
 *
 * <p>A runtime owns the containers that it has created or recovered, and removes them when it is
 * closed. The agent calls the runtime on its loop, so implementations must be thread-safe and must
 * not block, except in {@link #close}. Slow work belongs on the runtime's own threads, and the
 * returned stages may complete on any thread.
 *
 * <p>The test kit {@code RuntimeContract} checks the rules that every implementation must follow.
 * See {@code docs/extending.md} in the manual.
 */
public interface Runtime extends AutoCloseable {

  /**
   * Returns the node's description, which includes its platform, resources, engine and plugins.
   * This method is called with every heartbeat and must be cheap.
   */
  NodeDescription describe();

  /**
   * Creates the container object for a task. Nothing is fetched or started until the agent calls
   * {@link Container#prepare}.
   *
   * @throws io.swarm4j.model.SwarmException if the task can never run on this node. The message
   *     gives the reason
   */
  Container create(TaskContext task);

  /**
   * Returns the reason why the runtime currently cannot run or monitor tasks, such as an
   * unreachable engine. The result is empty if the runtime works, which is the default. This method
   * is called often and must be cheap.
   */
  default Optional<String> outage() {
    return Optional.empty();
  }

  /**
   * Checks a spec for health probes that could never succeed on this node, such as a probe whose
   * command does not exist. This method is called before the spec is stored, so that the spec's
   * author gets the error immediately. It must be cheap.
   *
   * @return the errors, with field paths relative to the container spec. The list is empty if no
   *     problem can be detected without running a task. The default implementation returns an empty
   *     list
   */
  default List<Fault> unanswerable(ContainerSpec spec) {
    return List.of();
  }

  /**
   * Returns the named volumes that this runtime manages. The default is {@link Volumes#NONE}, which
   * also suits a runtime whose engine manages the volumes.
   *
   * @since 0.2.0
   */
  default Volumes volumes() {
    return Volumes.NONE;
  }

  /**
   * Lists the named local volumes of all scopes on this node. The swarm uses the list to find
   * volumes that it has not recorded, and to notice recorded ones that are missing.
   *
   * <p>The agent calls this method before the node registers, and every 15 seconds afterwards. The
   * default implementation reports the volumes from {@link #volumes()} as belonging to the default
   * scope. If those are {@link Volumes#NONE}, every recorded volume counts as present.
   *
   * @since 0.5.0
   */
  default CompletionStage<List<Volumes.Held>> heldVolumes() {
    if (Volumes.NONE.equals(volumes())) {
      return CompletableFuture.completedFuture(RecordedVolumes.UNLISTED);
    }
    return volumes()
        .list()
        .thenApply(
            all -> all.stream().map(volume -> new Volumes.Held(null, volume.name())).toList());
  }

  /**
   * Returns the scopes and references under which tasks have used the images that this runtime has
   * pulled and may remove. The agent sends the list to the leader, and passes the leader's response
   * to {@link #releaseImages(Set, Set, Set)}.
   *
   * <p>This method is called several times a minute, so it must be cheap. The default
   * implementation returns an empty list.
   *
   * @since 0.5.0
   */
  default List<ImageUse> imageUses() {
    return List.of();
  }

  /**
   * Notifies the runtime which entries of {@link #imageUses} the swarm no longer needs, so that it
   * can remove their images. An entry that is in neither set is still needed, either by a task or
   * by a spec to which a service can be rolled back. This method must not block.
   *
   * @param unneeded the entries whose image no longer appears in any service spec of their scope
   * @param abandoned the entries whose scope has been removed
   * @since 0.5.0
   */
  default void releaseImages(Set<ImageUse> unneeded, Set<ImageUse> abandoned) {}

  /**
   * Notifies the runtime which entries of {@link #imageUses} the swarm no longer needs, and which
   * entries it can do without if the disk is full. The agent calls this method, and the default
   * implementation passes the first two sets to {@link #releaseImages(Set, Set)}. This method must
   * not block.
   *
   * @param unneeded the entries whose image no longer appears in any service spec of their scope
   * @param abandoned the entries whose scope has been removed
   * @param superseded the entries whose image appears only in the specs of older releases. It is
   *     not the image of any service's current or previous release, or of a task that has not ended
   * @since 0.6.0
   */
  default void releaseImages(
      Set<ImageUse> unneeded, Set<ImageUse> abandoned, Set<ImageUse> superseded) {
    releaseImages(unneeded, abandoned);
  }

  /**
   * Deletes a named volume with its data; completes normally if there is none. After a failure it
   * is called again.
   *
   * @param scope null for the default scope
   * @param name empty for all volumes of a named scope
   * @since 0.4.0
   */
  default CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return scope == null ? volumes().remove(name) : CompletableFuture.completedFuture(false);
  }

  /**
   * Finds the tasks that a previous run of this runtime left behind. It returns the containers that
   * are still running and can be adopted, and those that have exited in the meantime with a known
   * result. All other leftovers of the previous run are stopped and removed. Resources that belong
   * to others are never touched.
   */
  CompletionStage<List<Container>> recover();

  /**
   * Notifies the runtime of its node's id. The id does not change with the node's name or address,
   * so the runtime can use it to recognize the tasks of a previous run. The agent calls this method
   * before {@link #recover}. The default implementation does nothing.
   *
   * @param node the id of the node
   * @since 0.7.0
   */
  default void identify(NodeId node) {}

  /**
   * Notifies this runtime where its node stores its identity. A runtime that shares an engine with
   * other swarms can thus tell a node that will return from one that is gone. This method is called
   * before {@link #identify}, and only if the node has a data directory. By default, it does
   * nothing.
   *
   * @param dataDirectory the data directory of the node, or of its embedded swarm
   * @since 0.8.0
   */
  default void locate(Path dataDirectory) {}

  /**
   * Compares what actually runs on this node with the swarm's state, on behalf of the doctor. This
   * method changes nothing. The default implementation finds no problem.
   *
   * @param state supplies the swarm's state without blocking. On a worker, the state has only the
   *     worker's own tasks
   * @return a stage that completes with the problems
   * @since 0.7.0
   */
  default CompletionStage<List<Finding>> diagnose(Supplier<View> state) {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * A problem that {@link #diagnose} has found.
   *
   * @param subject the affected object, such as {@code volume data}
   * @param problem what is wrong with the object
   * @param remedy what the operator must do, or what the node does by itself
   * @since 0.7.0
   */
  record Finding(String subject, String problem, String remedy) {}

  /**
   * Makes the tasks of this runtime stop responding, as the first step of a simulated power
   * failure. The caller then calls {@link #close} to end the tasks. Their clients get no responses,
   * and do not see their connections close, just as if the machine had lost power.
   *
   * @return for each task, a handle that keeps the task's sockets open until the handle is closed.
   *     The map is empty if the runtime does not support this, which is the default
   * @since 0.3.0
   */
  default Map<TaskId, AutoCloseable> silence() {
    return Map.of();
  }

  /**
   * Returns the tasks that {@link #detach} would leave running. Before it detaches, a node stops
   * all other tasks gracefully. This method must be cheap, and by default returns an empty set.
   *
   * @since 0.11.0
   */
  default Set<TaskId> detachableTasks() {
    return Set.of();
  }

  /**
   * Releases this runtime's threads and connections, and leaves its {@linkplain #detachableTasks
   * detachable tasks} running, so that the node's next process can {@linkplain #recover recover}
   * them. A later {@link #close} has no effect. The default implementation closes the runtime.
   *
   * @since 0.11.0
   */
  default void detach() {
    close();
  }

  /**
   * Stops and removes all tasks of this runtime. This method is idempotent and returns within a
   * bounded time.
   */
  @Override
  void close();
}
