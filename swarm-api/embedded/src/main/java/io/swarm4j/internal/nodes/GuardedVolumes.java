package io.swarm4j.internal.nodes;

import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.RuntimeWithRecords;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.write.internal.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Wraps the volumes of a node, and rejects the removal of a volume that a task uses. After a
 * volume's data has been removed, the swarm also forgets that this node stores the volume.
 *
 * @param volumes the volumes of the node's runtime
 */
record GuardedVolumes(Host host, String nodeKey, NodeId node, Volumes volumes) implements Volumes {

  @Override
  public CompletionStage<List<Volume>> list() {
    return host.forUsers(volumes.list());
  }

  @Override
  public CompletionStage<Boolean> remove(String name) {

    // This call also works on a worker node, because it only reads the swarm's state. The volume's
    // data, which it deletes, is stored outside that state.
    return host.call(context ->
        host.forUsers(host.state().caughtUp().thenCompose(_ -> removeIfUnused(context, name))));
  }

  private CompletionStage<Boolean> removeIfUnused(RequestContext context, String name) {
    context.requireAwaited();
    var _ = Lookup.TO_CHANGE.node(host.known(), nodeKey); // Fails for a short prefix.
    View view = host.confined().known();
    List<Task> users =
        view.tasksOn(node).stream().filter(task -> isUser(task, name, view)).toList();
    if (!users.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ConflictException(
              "volume "
                  + name
                  + " is in use by "
                  + users.stream().map(view::nameOf).distinct().collect(Collectors.joining(", "))
                  + "; remove the service first"));
    }
    VolumeId id = VolumeId.of(name, node);
    return volumes
        .remove(name)
        .thenCompose(removed -> {
          if (removed) {
            RuntimeWithRecords.recordsOf(host.nodes().runtimes().get(node))
                .setGivenUp(new Volumes.Held(null, name), true);
          }
          return removed && view.volume(id) != null
              ? release(context.renewed(), id)
              : CompletableFuture.completedFuture(removed);
        });
  }

  /**
   * Makes the swarm forget which node holds a volume, after the volume's data has been removed.
   * Does nothing if a task has started to use the volume in the meantime, so that task keeps the
   * now empty volume.
   */
  private CompletionStage<Boolean> release(RequestContext context, VolumeId id) {
    return host.submit(
        context,
        tx -> {
          io.swarm4j.model.Volume stored = tx.volume(id);
          if (stored != null && VolumeCatalog.users(tx, stored).isEmpty()) {
            VolumeCatalog.release(tx, stored);
          }
          return true;
        });
  }

  private static boolean isUser(Task task, String name, View view) {
    return !TaskWaits.isWaitingForVolume(task) && VolumeCatalog.names(view, task).contains(name);
  }
}
