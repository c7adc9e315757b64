package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.orchestrator.internal.NodeLoad;
import io.swarm4j.orchestrator.internal.Placements;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.TransferPlans;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfer.Phase;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the scheduler whether the tasks of a transfer's volumes could run on its target. */
final class TransferRoom {
  private TransferRoom() {}

  /**
   * Returns why a transfer that is about to give volumes another home must be refused, or null if
   * there is no such reason.
   */
  static @Nullable String refusal(Placements scheduler, Transaction tx, VolumeTransfer transfer) {
    if (!(transfer.phase() == Phase.CHECKING || transfer.phase() == Phase.STAGING)
        || transfer.targets().getFirst().overwrites()) {
      return null;
    }
    Node to = Objects.requireNonNull(tx.node(transfer.to()));
    List<Task> tasks =
        VolumeTransfers.tasks(tx, transfer).stream().filter(Task::isDesiredAlive).toList();
    for (Task task : tasks) {
      if (GuestServices.isGuest(tx.specOf(task))) {
        return "the standalone container "
            + tx.nameOf(task)
            + " uses it; stop that container first";
      }
    }
    if (!to.isSchedulable()) {
      return "node " + to.hostname() + " accepts no tasks; make it active, or choose another node";
    }
    List<Task> running = tasks.stream().filter(NodeLoad::takesRoom).toList();
    for (Service service : followers(tx, transfer)) {
      boolean runs =
          tx.tasksOf(service.id()).stream()
              .anyMatch(task -> task.isDesiredAlive() && !task.state().isTerminal());
      boolean isExcluded =
          !service.spec().task().placement().constraints().stream()
              .allMatch(each -> each.matches(to));
      String reason =
          isExcluded
              ? DataRemedies.excludedBy(service.spec(), to)
              : !scheduler.allows(service.spec(), to)
                      || (runs
                          && scheduler.firstWithRoom(tx, service, List.of(to), running) == null)
                  ? "lacks the platform, the pool, the image, the resources, the ports or the neighbours that service "
                      + service.name()
                      + " needs"
                  : "";
      if (!reason.isEmpty()) {
        return "node " + to.hostname() + " " + reason + "; choose another node";
      }
    }
    return NodeLoad.of(tx, to.id()).with(tx, running).exceeds(to.capacity()) && !running.isEmpty()
        ? "node "
            + to.hostname()
            + " lacks the resources for all of its tasks together; choose another node"
        : null;
  }

  private static List<Service> followers(State state, VolumeTransfer transfer) {
    String scope = transfer.volume().scope();
    TransferPlans plans = new TransferPlans(state, scope);
    List<Service> services = new ArrayList<>();
    for (Target target : transfer.targets()) {
      String name = target.place().volume().name();
      Volume copy =
          transfer.holders().stream()
              .flatMap(node -> Stream.ofNullable(state.volume(VolumeId.of(scope, name, node))))
              .filter(each -> !each.claims().isEmpty())
              .findFirst()
              .orElse(null);
      services.addAll(plans.followers(name, copy));
    }
    return services.stream().distinct().toList();
  }
}
