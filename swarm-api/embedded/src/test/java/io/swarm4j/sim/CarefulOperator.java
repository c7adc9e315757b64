package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.sim.ConfirmedRows.Copy;
import io.swarm4j.sim.ConfirmedRows.Flaw;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An operator who reads what the swarm says about volumes, checks it against the machines, and
 * follows its advice. Each decision is reported to {@link ConfirmedRows}, and so is each message
 * that is absent, untrue or of no use.
 */
final class CarefulOperator {
  /** The time after which the doctor must report a wait. It covers the missed heartbeats. */
  private static final Duration LASTING = Duration.ofSeconds(70);

  private static final int MAX_REMEDIES = 25;
  private static final Pattern NAME = Pattern.compile("(?:volume|folder) (?:acme/)?([^ ,;]+)");
  private static final Pattern SILENT = Pattern.compile("node (\\w+) has not reported");
  private static final Pattern MISSING = Pattern.compile("volume (\\S+) is missing on node (\\w+)");
  private static final Pattern SEVERAL =
      Pattern.compile("(?:volume|folder) (\\S+) is on the nodes ([\\w, ]+); choose a node's copy");
  private static final Pattern FORMER =
      Pattern.compile("node (\\w+) has a former or released copy of volume (\\S+);");
  private static final Pattern APART =
      Pattern.compile("(\\S+) is on (?:node|the nodes) (\\w+)[\\w, ]*, but ");
  private static final Pattern APART_WITHOUT_RECORD =
      Pattern.compile(
          "nodes? (\\w+)[\\w, ]*, but volume (\\S+) is on (?:node|the nodes) (\\w+).* choose a node");
  private static final Pattern MOVE =
      Pattern.compile("volume (?:accept|move) .*?(\\S+)@(\\w+) NODE");
  private static final Pattern REMOVED =
      Pattern.compile("which was removed from the swarm; .*?(\\S+)@(\\w+) ");
  private static final Pattern REPLACED =
      Pattern.compile("a new node of that name has replaced; .*accept .*?(\\S+)@(\\w+) ");
  private static final Pattern UNFINISHED =
      Pattern.compile("volume (\\S+) is being restored on node (\\w+); .* is not complete");
  private static final Pattern RIVAL = Pattern.compile("docker service rm (\\w+)");
  private static final Pattern CONSTRAINED = Pattern.compile("constraint \\S+ of service (\\w+)");

  /** The number of waits for which the operator has carried out a remedy. */
  int remedies;

  private final SimulatedSwarm sim;
  private final Swarm scope;
  private final ConfirmedRows rows;
  private final Chance chance;
  private final Map<TaskId, Duration> unreportedSince = new HashMap<>();

  CarefulOperator(SimulatedSwarm sim, Swarm scope, ConfirmedRows rows, Chance chance) {
    this.sim = sim;
    this.scope = scope;
    this.rows = rows;
    this.chance = chance;
  }

  /** Lets time pass, in which writers confirm rows and the operator asks the doctor. */
  void pass(int seconds) {
    for (int left = seconds; left > 0; left -= 10) {
      sim.pass(Duration.ofSeconds(Math.min(left, 10)));
      rows.tick();
      askDoctor();
      requireDistinctNames();
    }
  }

  /** Checks that the operator can name each record by its volume and its machine. */
  private void requireDistinctNames() {
    Set<String> names = new HashSet<>();
    sim.cluster().view().volumes().stream()
        .map(Volume::qualifiedName)
        .filter(name -> !names.add(name))
        .forEach(name -> rows.found(Flaw.AMBIGUOUS_NAME, name));
  }

  /** Returns the tasks that should run and do not, other than those that await a dependency. */
  private List<Task> waiting() {
    return sim.cluster().view().tasks().stream()
        .filter(task -> task.isDesiredAlive() && task.state().isBefore(TaskState.RUNNING))
        .filter(task -> !(task.status().reason() instanceof Reason.Waiting))
        .filter(task -> !(task.status().reason() instanceof Reason.CrashLoop))
        .toList();
  }

  private void askDoctor() {
    View view = sim.cluster().view();
    List<Task> waiting =
        waiting().stream()
            .filter(task -> fitsWithoutData(view, task) && !awaitsItsTurn(view, task))
            .toList();
    unreportedSince.keySet().retainAll(waiting.stream().map(Task::id).toList());
    String report = waiting.isEmpty() ? "" : problems();
    for (Task task : waiting) {
      Duration since = unreportedSince.computeIfAbsent(task.id(), _ -> sim.elapsed());
      if (report.contains(view.nameOf(task) + " waits")) {
        unreportedSince.remove(task.id());
      } else if (sim.elapsed().minus(since).compareTo(LASTING) > 0) {
        rows.found(Flaw.UNREPORTED_WAIT, describe(task));
      }
    }
  }

  /**
   * Checks whether a move has yet to stop a task's predecessor, because other replicas are missing.
   */
  private static boolean awaitsItsTurn(View view, Task task) {
    Task former =
        task.status().reason() instanceof Reason.AwaitingPredecessor(TaskId id)
            ? view.task(id)
            : null;
    return former != null && former.isDesiredAlive() && task.desiredState() == TaskState.READY;
  }

  private String problems() {
    return sim.swarm().doctor().check().stream().filter(each -> !each.isHealthy()).toList() + "";
  }

  private static boolean fitsWithoutData(View view, Task task) {
    Placement placement = view.specOf(task).task().placement();
    return view.nodes().stream()
        .filter(node -> node.isSchedulable() && placement.allows(node))
        .filter(node -> !(task.slot() instanceof SlotKey.OnNode(NodeId id)) || id.equals(node.id()))
        .anyMatch(node ->
            placement.maxReplicasPerNode() == 0
                || view.tasksOn(node.id()).stream()
                    .filter(other -> other.serviceId().equals(task.serviceId()))
                    .noneMatch(other -> other.holdsNode() && !other.id().equals(task.id())));
  }

  private String describe(Task task) {
    return "%s is %s: %s"
        .formatted(
            sim.cluster().view().nameOf(task),
            task.state(),
            task.status().err().isEmpty() ? task.status().reason() : task.status().err());
  }

  /** Carries out remedies until every task runs. All machines must be available. */
  void endWaits() {
    for (int round = 0; rows.flaws.isEmpty(); round++) {
      // A rolling update and a stopping server need some time, but no remedy.
      List<Task> before = List.of();
      for (int i = 0; i < 20 && !waiting().equals(before); i++) {
        before = waiting();
        pass(20);
      }
      if (before.isEmpty()) {
        return;
      }
      List<Task> stuck = before.stream().filter(each -> !isBehindOwnSlot(each)).toList();
      Task task = stuck.isEmpty() ? null : stuck.get(chance.nextInt(stuck.size()));
      String what = describe(task == null ? before.getFirst() : task);
      sim.cluster().note("the operator reads: " + what);
      try {
        if (task == null || round == MAX_REMEDIES || !applyRemedy(task, task.status().err())) {
          rows.found(Flaw.NEEDLESS_WAIT, what);
        }
        remedies++;
      } catch (SwarmException refused) {
        rows.found(Flaw.REFUSED_REMEDY, what + ": " + refused.getMessage());
      }
      pass(10);
    }
  }

  /**
   * Returns the machine of a volume's record, given its node's name or the id of a removed node.
   */
  private String machineOf(String volume, String node) {
    return scope.volumes().list().stream()
        .filter(each -> each.name().equals(volume) && each.home().toString().equals(node))
        .map(Volume::hostname)
        .findFirst()
        .orElse(node);
  }

  private static boolean isBehindOwnSlot(Task task) {
    return task.status().reason() instanceof Reason.AwaitingPredecessor;
  }

  /** Carries out a remedy that a message names. Returns false if the message justifies no wait. */
  private boolean applyRemedy(Task task, String message) {
    String service = sim.cluster().view().specOf(task).name();
    Matcher missing = MISSING.matcher(message);
    Matcher several = SEVERAL.matcher(message);
    Matcher former = FORMER.matcher(message);
    Matcher rival = RIVAL.matcher(message);
    Matcher constrained = CONSTRAINED.matcher(message);
    Matcher apart = APART.matcher(message);
    Matcher unrecorded = APART_WITHOUT_RECORD.matcher(message);
    Matcher move = MOVE.matcher(message);
    Matcher removed = REMOVED.matcher(message);
    Matcher replaced = REPLACED.matcher(message);
    Matcher unfinished = UNFINISHED.matcher(message);
    if (unfinished.find()) {
      release(new Copy(unfinished.group(1), machineOf(unfinished.group(1), unfinished.group(2))));
    } else if (missing.find()) {
      Copy copy = new Copy(missing.group(1), missing.group(2));
      if (rows.exists(copy)) {
        return false;
      }
      release(copy);
    } else if (several.find()) {
      List<Copy> copies =
          Stream.of(several.group(2).split(", ", -1))
              .map(machine -> new Copy(several.group(1), machine))
              .toList();
      Copy copy = copies.stream().filter(rows::exists).findFirst().orElse(copies.getFirst());
      rows.write(copy, rows.content(copy));
      accept(copy);
    } else if (former.find()) {
      accept(new Copy(former.group(2), former.group(1)));
    } else if (message.contains("and that has no other copy")) {
      return useFormerCopyOrFurtherNode(task, message);
    } else if (removed.find()) {
      Copy copy = new Copy(removed.group(1), removed.group(2));
      if (!rows.exists(copy)) {
        release(copy);
      } else if (message.contains("accept " + copy + " " + copy.machine())) {
        accept(copy, copy);
      } else {
        return false;
      }
    } else if (replaced.find()) {
      Copy copy = new Copy(replaced.group(1), replaced.group(2));
      if (rows.exists(copy)) {
        accept(copy, copy);
      } else {
        release(copy);
      }
    } else if (rival.find()) {
      scope.services().remove(rival.group(1));
    } else if (message.contains("give each replica its own data")) {
      scope.services().update(service, spec -> withSeparateData(spec, message));
    } else if (constrained.find() && message.contains("change the constraints")) {
      scope
          .services()
          .update(
              constrained.group(1), spec -> withPlacement(spec, p -> p.withConstraints(List.of())));
    } else if (message.contains("remove max_replicas_per_node")) {
      scope
          .services()
          .update(service, spec -> withPlacement(spec, p -> p.withMaxReplicasPerNode(0)));
    } else if (apart.find() && move.find()) {
      bringTogether(
          new Copy(apart.group(1), apart.group(2)),
          new Copy(move.group(1), move.group(2)),
          message);
    } else if (unrecorded.find()) {
      Copy target = new Copy(unrecorded.group(2), unrecorded.group(1));
      Copy source = new Copy(unrecorded.group(2), unrecorded.group(3));
      rows.write(target, rows.content(source));
      accept(target);
      rows.waive(source);
    } else if (!fitsWithoutData(sim.cluster().view(), task)) {
      scope.services().update(service, spec -> withPlacement(spec, _ -> Placement.ANYWHERE));
    } else {
      return false;
    }
    return true;
  }

  /** Moves the second of two volumes to the machine of the first, or releases one of them. */
  private void bringTogether(Copy first, Copy second, String message) {
    Copy target = new Copy(second.volume(), first.machine());
    // Other services may tie the second volume to its node, so the advice alone can lead in a
    // circle.
    Copy subject = chance.withProbability(0.3) && listed().contains(first) ? first : second;
    Runnable remedy =
        () -> {
          if (subject.equals(second)
              && canMove(second)
              && !listed().contains(target)
              && chance.withProbability(0.5)) {
            rows.write(target, rows.content(second));
            accept(second, target);
          } else {
            release(subject);
          }
        };
    if (message.contains("stop the tasks that use it")) {
      withoutUsers(subject.volume(), remedy);
    } else {
      remedy.run();
    }
  }

  /** Ends the wait of a new volume for which each available machine has an older copy. */
  private boolean useFormerCopyOrFurtherNode(Task task, String message) {
    View view = sim.cluster().view();
    String volume = NAME.matcher(message).results().findFirst().orElseThrow().group(1);
    List<Copy> listed = listed();
    Optional<Copy> former =
        view.nodes().stream()
            .filter(view.specOf(task).task().placement()::allows)
            .map(node -> new Copy(volume, node.hostname()))
            .filter(copy -> rows.exists(copy) && !listed.contains(copy))
            .min(Comparator.comparing(Copy::machine));
    Optional<Node> paused = view.nodes().stream().filter(node -> !node.isSchedulable()).findFirst();
    if (former.isPresent() && (paused.isEmpty() || chance.withProbability(0.7))) {
      accept(former.get());
    } else {
      paused.ifPresent(
          node -> sim.swarm().nodes().availability(node.hostname(), Node.Availability.ACTIVE));
    }
    return former.isPresent() || paused.isPresent();
  }

  private ServiceSpec withSeparateData(ServiceSpec spec, String message) {
    if (message.contains("max_replicas_per_node: 1") && chance.withProbability(0.5)) {
      return withPlacement(spec, placement -> placement.withMaxReplicasPerNode(1));
    }
    Mount own = Mount.volume(spec.name() + "-{{.Task.Slot}}", ConfirmedRows.SERVER_DATA);
    return spec.withContainer(container -> container.withMounts(List.of(own)));
  }

  static ServiceSpec withPlacement(ServiceSpec spec, UnaryOperator<Placement> change) {
    return spec.withTask(spec.task().withPlacement(change.apply(spec.task().placement())));
  }

  /** Stops the services that mount a volume during an action, and removes jobs and global ones. */
  void withoutUsers(String volume, Runnable action) {
    String stem = volume.replaceAll("-\\d+$", "");
    View view = sim.cluster().view();
    Map<String, ServiceMode> stopped = new TreeMap<>();
    for (Service service : scope.services().list()) {
      if (Stream.concat(
              Stream.of(service.spec()), view.tasksOf(service.id()).stream().map(view::specOf))
          .flatMap(spec -> spec.task().container().mounts().stream())
          .noneMatch(mount -> mount.source().startsWith(stem))) {
        continue;
      }
      if (service.spec().mode() instanceof ServiceMode.Replicated) {
        stopped.put(service.name(), service.spec().mode());
        scope.services().scale(service.name(), 0);
      } else {
        scope.services().remove(service.name());
      }
    }
    pass(12);
    try {
      action.run();
    } finally {
      stopped.forEach((name, mode) -> scope.services().update(name, spec -> spec.withMode(mode)));
    }
  }

  void release(Copy copy) {
    sim.cluster().note(copy + " is released");
    scope.volumes().release(copy.toString());
    rows.givenUp(copy);
    rows.tick();
  }

  void delete(Copy copy) {
    sim.cluster().note(copy + " is deleted");
    scope.volumes().delete(copy.toString());
    rows.givenUp(copy);
    rows.tick();
  }

  private void accept(Copy copy) {
    sim.cluster().note(copy + " is accepted");
    rows.accepted(copy); // A task on the manager can start before the call returns.
    boolean isOfRemovedNode =
        scope.volumes().list().stream()
            .filter(each -> each.qualifiedName().equals(copy.toString()))
            .anyMatch(each -> sim.cluster().view().node(each.home()) == null);
    scope.volumes().accept(isOfRemovedNode ? copy.toString() : copy.volume(), copy.machine());
  }

  /** Accepts one copy in place of another. */
  void accept(Copy from, Copy to) {
    sim.cluster().note(to + " is accepted in place of " + from);
    scope.volumes().accept(from.toString(), to.machine());
    rows.moved(from, to);
  }

  /** Returns the copies that the swarm lists as used by a slot. */
  List<Copy> listed() {
    return scope.volumes().list().stream()
        .filter(volume -> !volume.claims().isEmpty())
        .map(volume -> new Copy(volume.name(), volume.hostname()))
        .sorted(Comparator.comparing(Copy::toString))
        .toList();
  }

  /**
   * Confirms a restore. The operator first inspects the volumes, but only those that {@code
   * checkRestore} names. Mostly the operator brings the silent machines back before that, and
   * otherwise decides to do without their data.
   *
   * @param ofBackup the copies that were in use at the time of the backup
   */
  void confirmRestore(Set<Copy> ofBackup) {
    // Only a machine that answers can stop its tasks for an acceptance, or confirm its copy.
    if (chance.withProbability(0.6) || !findings(NAME).isEmpty()) {
      awaitMachines();
    }
    rows.restored(ofBackup);
    sim.cluster().note("the operator reads: " + sim.swarm().volumes().checkRestore());
    List<String> silent = findings(SILENT);
    findings(NAME).forEach(this::chooseNewestCopies);
    // The confirmation gives up the copies of which the swarm cannot know. Those are on the silent
    // machines, or are folders that the backup lacks, because nodes do not report folders.
    List<Copy> listed = listed();
    Stream.concat(rows.inUse().stream(), silent.stream().flatMap(rows::volumesOn))
        .filter(copy -> !listed.contains(copy))
        .filter(copy ->
            silent.contains(copy.machine())
                || (copy.isFolder()
                    && listed.stream().noneMatch(other -> other.volume().equals(copy.volume()))))
        .forEach(rows::waive);
    rows.restoreConfirmed(ofBackup);
    sim.cluster().note("the restore is confirmed");
    sim.swarm().volumes().confirmRestore();
  }

  private void awaitMachines() {
    for (int i = 0; i < 15 && !findings(SILENT).isEmpty(); i++) {
      for (String machine : findings(SILENT)) {
        sim.cluster().powerOn(machine);
        sim.cluster().network().rejoin(List.of(machine), sim.cluster().machines());
      }
      pass(5);
    }
  }

  private List<String> findings(Pattern subject) {
    return sim.swarm().volumes().checkRestore().stream()
        .flatMap(finding -> subject.matcher(finding).results())
        .map(match -> match.group(1))
        .distinct()
        .toList();
  }

  /** Accepts the copies with the newest rows in place of the listed ones that lack them. */
  private void chooseNewestCopies(String volume) {
    List<Copy> listed = listed().stream().filter(copy -> copy.volume().equals(volume)).toList();
    List<Copy> newest = rows.filled(volume);
    Deque<Copy> unlisted =
        new ArrayDeque<>(newest.stream().filter(copy -> !listed.contains(copy)).toList());
    for (Copy outdated : listed) {
      if (newest.contains(outdated)) {
        accept(outdated);
      }
      if (newest.isEmpty() || newest.contains(outdated)) {
        continue;
      }
      try {
        replace(outdated, unlisted);
      } catch (ConflictException inUse) {
        withoutUsers(volume, () -> replace(outdated, unlisted));
      }
    }
    if (listed.isEmpty() && unlisted.size() == 1 && tryToAccept(unlisted.getFirst())) {
      unlisted.remove();
    } else if (listed.isEmpty() && !newest.isEmpty()) {
      for (String machine : sim.cluster().machines()) {
        if (!newest.contains(new Copy(volume, machine))) {
          rows.disk(machine).keySet().removeIf(outdated -> outdated.name().equals(volume));
        }
      }
    }
    unlisted.forEach(rows::waive); // The restored services have no slot for these copies.
  }

  private void replace(Copy outdated, Deque<Copy> unlisted) {
    if (canMove(outdated) && !unlisted.isEmpty()) {
      accept(outdated, unlisted.getFirst());
      unlisted.remove();
    } else {
      release(outdated);
    }
  }

  private boolean canMove(Copy copy) {
    return scope.volumes().get(copy.toString()).claims().stream()
        .allMatch(claim -> claim.slot() instanceof SlotKey.Numbered);
  }

  /** Accepts a copy, and returns false if no slot of the restored services would use it. */
  private boolean tryToAccept(Copy copy) {
    try {
      accept(copy);
      return true;
    } catch (NotFoundException _) {
      return false;
    }
  }
}
