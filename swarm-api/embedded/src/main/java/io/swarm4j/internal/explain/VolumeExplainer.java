package io.swarm4j.internal.explain;

import io.swarm4j.model.Account;
import io.swarm4j.model.Node;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.Home;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeFindings;
import java.util.List;
import java.util.stream.Stream;

/** Explains the status of volumes, and how the location of their data affects tasks. */
public final class VolumeExplainer {
  private static final int MAX_NAMES = 5;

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
            view.in(volume.scope()).tasks().stream()
                .filter(task -> VolumeFindings.waitsForData(view, task))
                .filter(task -> VolumeCatalog.names(view, task).contains(volume.name()))
                .map(view::nameOf));
    List<String> problems =
        Stream.of(
                VolumeFindings.of(view, volume),
                waiting.isEmpty() ? "" : "tasks are waiting for this volume: " + waiting)
            .filter(problem -> !problem.isEmpty())
            .toList();
    return new Account(
        volume.name(),
        "",
        place
            + (slots.isEmpty()
                ? "; is a former copy, which no slot uses"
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

  /**
   * Adds the volume that ties a task to its node, if there is one, to the reason why that node
   * refuses it.
   */
  static String withData(View view, Task task, String obstacle) {
    Home home = task.slot() instanceof SlotKey.Numbered ? Home.of(view, task) : Home.ANYWHERE;
    return home.onlyNode() == null
        ? obstacle
        : obstacle + "; " + home.reason() + " (" + home.remedy() + ")";
  }
}
