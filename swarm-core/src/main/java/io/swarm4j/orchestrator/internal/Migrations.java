package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.SingleWriters;
import io.swarm4j.volume.internal.TaskGrants;
import io.swarm4j.volume.internal.VolumeClaims;
import io.swarm4j.volume.internal.WriterWarnings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the state of any earlier release to {@link FeatureLevel#OLDEST}, so that no other code
 * needs to know the lower levels. The leader's control loop runs the migration before it begins any
 * reconciler or request.
 *
 * <p>The migration writes ordinary log entries. Rewriting each manager's files would not work,
 * because their snapshots are at different indexes, and their states must stay identical.
 *
 * <p>A <em>step</em> converts the data for one level, and stores that level with its last write. A
 * step may need several entries, and a new leader begins an unfinished step again. Repeating a step
 * must therefore give the same result.
 *
 * <p>An instance owns the remaining edits of the current step. It serves one term of leadership, on
 * the manager's loop.
 */
public final class Migrations {
  private static final Logger LOG = LoggerFactory.getLogger(Migrations.class);

  /** The steps in ascending order. The levels between them have changed no stored data. */
  private static final List<Step> STEPS =
      List.of(
          new Step(3, List.of(Migrations::volumeHomes)),
          new Step(9, List.of(Migrations::taskGrants, Migrations::uncheckedVolumes)),
          new Step(10, List.of(Migrations::homesOfSingleWriters)),
          new Step(FeatureLevel.OLDEST, List.of()));

  /** The conversions that a level needs. Each lists its edits from the state before the step. */
  private record Step(int level, List<Function<State, Stream<Edit>>> conversions) {}

  /** A part of a step that is small enough for any log entry. */
  private interface Edit {
    void apply(Transaction tx);
  }

  private final Queue<Edit> remaining = new ArrayDeque<>();

  /** Checks whether a state has yet to be migrated. */
  public static boolean arePending(State state) {
    return state.cluster().featureLevel() < FeatureLevel.OLDEST;
  }

  /**
   * Checks whether a leader of the previous release keeps the state at its low level. Only such a
   * leader registers an upgraded node before the state has been migrated.
   */
  public static boolean areBlocked(State state) {
    return arePending(state)
        && state.nodes().stream()
            .anyMatch(node -> node.description().featureLevel() > FeatureLevel.OLDEST);
  }

  /** Returns the message that tells an operator how to raise a swarm from a lower level. */
  public static String advice(int level) {
    return "the swarm is at feature level "
        + level
        + ", and this version needs level "
        + FeatureLevel.OLDEST
        + "; run 'swarm4j finish-upgrade' or Swarm.finishUpgrade() on a manager of Swarm4J 0.12.0"
        + " once no node is older than that, or stop all nodes and then start them with this"
        + " version";
  }

  /** Continues the migration until it is complete or the transaction is full. */
  public void advance(Transaction tx) {
    while (arePending(tx) && !tx.isFull()) {
      if (remaining.isEmpty()) {
        beginNextStep(tx);
      }
      remaining.remove().apply(tx);
    }
  }

  private void beginNextStep(State state) {
    int level = state.cluster().featureLevel();
    Step step = STEPS.stream().filter(each -> each.level() > level).findFirst().orElseThrow();
    LOG.info(
        "the swarm's state is being migrated from feature level {} to {}", level, step.level());
    step.conversions().forEach(conversion -> conversion.apply(state).forEach(remaining::add));
    remaining.add(tx -> tx.put(tx.cluster().withFeatureLevel(step.level())));
  }

  /**
   * Derives the home of each local volume from the tasks that have run. The first task of a slot
   * decides, so running tasks come first, and then the newest.
   */
  private static Stream<Edit> volumeHomes(State state) {
    Comparator<Task> byRelevance =
        Comparator.comparing(VolumeClaims::isActive).thenComparingLong(Task::generation).reversed();
    return state.services().stream()
        .filter(DataPolicies::hasLocalDataInAnySpec)
        .flatMap(service ->
            state.tasksOf(service.id()).stream().filter(VolumeClaims::hasRun).sorted(byRelevance))
        .map(task -> tx -> VolumeClaims.adopt(tx, task, true));
  }

  /**
   * Records which stopping tasks were never ordered to run, and the stop grace periods that their
   * nodes may have received. Only a task's message and its service's history have these facts.
   */
  private static Stream<Edit> taskGrants(State state) {
    return state.tasks().stream()
        .filter(task -> task.holdsNode() && !task.isDesiredAlive())
        .map(task ->
            tx -> {
              if (task.status().message().equals(FormerTexts.NEVER_STARTED)) {
                TaskGrants.withhold(tx, task);
              }
              TaskGrants.keepStopGrace(tx, task, longestLaterStopGrace(tx, task));
            });
  }

  private static Duration longestLaterStopGrace(State state, Task task) {
    return Stream.ofNullable(state.service(task.serviceId()))
        .map(Service::history)
        .flatMap(List::stream)
        .filter(revision -> revision.version() > task.specVersion())
        .map(revision -> revision.spec().task().container().effectiveStopGrace())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /**
   * Marks the volumes of single writers as local unless their specs show that they are shared.
   *
   * <p>A node of 0.8.0 did not check which volumes are local. Its status decodes as an empty list,
   * which today means that all volumes are shared, so the slot could start elsewhere without its
   * data. The node of the slot's next task corrects the mark if a volume is shared after all.
   */
  private static Stream<Edit> uncheckedVolumes(State state) {
    return SingleWriters.services(state).stream()
        .flatMap(service -> state.tasksOf(service.id()).stream())
        .map(task -> tx -> presumeLocal(tx, task));
  }

  private static void presumeLocal(Transaction tx, Task task) {
    ContainerStatus container = task.status().container();
    ServiceSpec spec = tx.specOf(task);
    List<String> sources = WriterWarnings.possiblyLocal(spec);
    if (container == null
        || sources.isEmpty()
        || (container.localVolumes() != null && !container.localVolumes().isEmpty())) {
      return;
    }
    List<String> targets =
        spec.task().container().mounts().stream()
            .filter(mount -> mount.isLocalData() && sources.contains(mount.source()))
            .map(Mount::target)
            .toList();
    tx.put(task.withStatus(task.status().withContainer(container.withLocalVolumes(targets))));
  }

  /**
   * Records what the newest task of each single writer shows about its volumes. Earlier versions
   * let such tasks move freely, so a claim from the time before the label may point to outdated
   * data.
   */
  private static Stream<Edit> homesOfSingleWriters(State state) {
    return SingleWriters.services(state).stream()
        .flatMap(service ->
            state.slotsOf(service.id()).stream().map(slot -> state.tasksIn(service.id(), slot)))
        .flatMap(slot ->
            slot.stream()
                .filter(task -> task.status().container() != null)
                .max(Comparator.comparingLong(Task::generation))
                .stream())
        .filter(task -> FenceLabels.isSingleWriter(state.specOf(task)))
        .map(task -> tx -> VolumeClaims.ranLast(tx, Objects.requireNonNull(tx.task(task.id()))));
  }
}
