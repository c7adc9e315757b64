package io.swarm4j.engine.internal.attachments;

import io.swarm4j.Swarm;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.util.List;
import java.util.function.Consumer;

/**
 * Watches the swarm, and releases the network attachments of standalone containers that no longer
 * exist. This class is thread-safe.
 */
public final class StaleAttachmentSweeper implements AutoCloseable, ChangeFeed.Listener {
  private final Swarm swarm;
  private final Consumer<ServiceId> remover;
  private AutoCloseable watch = () -> {};

  /**
   * Starts releasing the network addresses of standalone containers that no longer exist. A
   * placeholder service with one task holds the addresses of each container. The service is removed
   * as soon as its task has terminated, even if that happened before this call.
   *
   * @param remover removes a placeholder service
   */
  public StaleAttachmentSweeper(Swarm swarm, Consumer<ServiceId> remover) {
    this.swarm = swarm;
    this.remover = remover;
    follow();
  }

  private synchronized void follow() {
    View view = swarm.knownView();
    view.tasks().forEach(task -> sweep(task, view));
    watch =
        SwarmInternals.follow(
            swarm, view.revision(), change -> change.after() instanceof Task, this);
  }

  private void sweep(Task task, View view) {
    Service service = task.state().isTerminal() ? view.service(task.serviceId()) : null;
    if (service != null && !service.isRemoved() && GuestServices.isGuest(service.spec())) {
      remover.accept(service.id());
    }
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        sweep(task, commit.after());
      }
    }
  }

  @Override
  public void lost(long since) {
    follow();
  }

  @Override
  public synchronized void close() throws Exception {
    watch.close();
  }
}
