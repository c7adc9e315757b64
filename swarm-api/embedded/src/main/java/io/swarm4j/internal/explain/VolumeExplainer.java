package io.swarm4j.internal.explain;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.model.Account;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.DivergedCopies;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeFindings;
import io.swarm4j.volume.internal.VolumeHomes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Explains the status of volumes, and how the location of their data affects tasks. */
public final class VolumeExplainer {
  private static final int MAX_NAMES = 5;
  private static final String REMEDY =
      "to start without the data, release the volume or set the label"
          + " swarm4j.moves.local-data=prefers";

  private VolumeExplainer() {}

  /**
   * Returns an explanation of where a volume's data is stored, and which tasks use it or wait for
   * it.
   */
  public static Account account(View view, Volume volume) {
    Node home = view.node(volume.home());
    String place =
        "is on node "
            + volume.hostname()
            + (home == null
                ? ", which was removed"
                : home.isSchedulable() ? "" : ", which is " + Obstacles.standing(home));
    String slots = names(volume.claims().stream().map(Volume.Claim::toString));
    String users = names(VolumeCatalog.users(view, volume).stream().map(view::nameOf));
    String waiting =
        names(
            view.tasksOn(volume.home()).stream()
                .filter(task ->
                    task.isDesiredAlive()
                        && (task.state() == TaskState.PENDING
                            || TaskWaits.isWaitingForVolume(task)))
                .filter(task -> isHeldByData(view, task))
                .filter(task -> VolumeCatalog.names(view, task).contains(volume.name()))
                .map(view::nameOf));
    List<String> problems = new ArrayList<>(VolumeFindings.of(view, volume));
    if (!waiting.isEmpty()) {
      String remedy = DivergedCopies.includes(view, volume) ? "" : " (" + REMEDY + ")";
      problems.add("tasks are waiting for this volume: " + waiting + remedy);
    }
    volume.claims().stream()
        .filter(claim -> claim.movedBy() != null)
        .limit(MAX_NAMES)
        .forEach(claim -> problems.add(claim + " has left earlier data on " + claim.formerHome()));
    return new Account(
        volume.name(),
        "",
        place
            + (slots.isEmpty()
                ? "; all its slots have moved away"
                : "; holds the data of " + slots),
        users.isEmpty()
            ? "no task uses it, and it is kept until it is released"
            : "in use by " + users,
        volume.meta().updatedAt(),
        problems);
  }

  private static String names(Stream<String> all) {
    List<String> names = all.distinct().sorted().toList();
    return names.size() <= MAX_NAMES
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMES))
            + " and "
            + (names.size() - MAX_NAMES)
            + " more";
  }

  private static boolean isHeldByData(View view, Task task) {
    return task.slot() instanceof SlotKey.Numbered && VolumeHomes.requiredHome(view, task) != null;
  }

  /**
   * Extends the explanation of why a task cannot be scheduled, if the task is tied to one node by
   * its volume data. Otherwise returns {@code obstacle} unchanged.
   */
  static String withData(View view, Task task, String obstacle) {
    Node home = task.nodeId() == null ? null : view.node(task.nodeId());
    if (home == null || !isHeldByData(view, task)) {
      return obstacle;
    }
    String remedy =
        VolumeCatalog.names(view, task).stream()
            .flatMap(
                name -> Stream.ofNullable(view.volume(VolumeId.of(task.scope(), name, home.id()))))
            .filter(copy -> DivergedCopies.includes(view, copy))
            .map(copy -> DivergedCopies.finding(view, copy))
            .findFirst()
            .orElse(REMEDY);
    return obstacle + "; " + VolumeHomes.text(view, task, home.hostname()) + " (" + remedy + ")";
  }

  /**
   * Returns a problem for each running task of a service that started on a different node than the
   * one that holds its volume data.
   */
  static List<Problem> awayFromData(View view, Service service) {
    if (!DataPolicies.hasLocalData(service.spec())) {
      return List.of();
    }
    return view.tasksOf(service.id()).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .sorted(Comparator.comparing(Task::slot))
        .map(task ->
            new Problem(
                task.id(),
                view.nameOf(task),
                task.state(),
                null,
                VolumeFindings.awayFromData(view, task)))
        .filter(problem -> !problem.text().isEmpty())
        .toList();
  }
}
