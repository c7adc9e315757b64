package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.sim.ConfirmedRows.Copy;
import io.swarm4j.sim.ConfirmedRows.Flaw;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Draws faults and the actions of users on a database, an application with uploads, and their
 * readers and jobs. {@link ConfirmedRows} judges the data meanwhile. At the end, all machines
 * return, and a {@link CarefulOperator} must get every task to run.
 */
final class DatabaseOperations implements AutoCloseable {
  private static final int STEPS = 14;
  private static final List<String> WORKERS = List.of("w1", "w2", "w3");
  private static final List<String> DATABASES = List.of("db", "pg", "sql");
  private static final List<String> STACK = List.of("shop_app", "shop_proxy", "shop_shipper");
  private static final String PER_SLOT = "data-{{.Task.Slot}}";

  enum Step {
    SCALE,
    RESUME,
    STOPGAP,
    RECREATE,
    RENAME,
    UPDATE,
    ROLLBACK,
    PLACE,
    POLICY,
    READER,
    JOB,
    STACK,
    SCALE_OTHER,
    CRASH,
    DRAIN,
    POWER_CUT,
    PARTITION,
    REJOIN,
    TOGGLE_DISK,
    PRUNE,
    HEAL,
    MOVE,
    GIVE_UP,
    NEW_LEADER,
    RESTORE,
    TRANSFER
  }

  final SimulatedSwarm sim;
  final ConfirmedRows rows;
  final CarefulOperator operator;

  private final FaultyTransfers transfers;
  private final RowsMode mode;
  private final SimulatedCluster cluster;
  private final Chance chance;
  private final Swarm scope;
  private final boolean isTenant;
  private final Mount data;
  private final boolean mayPrefer;

  /** Whether users ask for a copy on each node, by a global service or a limit of replicas. */
  private final boolean maySpread;

  private final Map<String, Map<Held, Set<Integer>>> unmounted = new TreeMap<>();
  private View backup;
  private Set<Copy> copiesOfBackup;

  DatabaseOperations(RowsMode mode, long seed, int keptTrace) {
    this.mode = mode;
    chance = Chance.seeded(seed * 4 + List.of(RowsMode.values()).indexOf(mode));
    SimulatedImage slow = SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(6));
    sim =
        SimulatedSwarm.builder()
            .seed(seed)
            .managers(1)
            .workers(WORKERS.size())
            .keptTrace(keptTrace)
            .image(ConfirmedRows.SERVER, slow.withVolumes(List.of(ConfirmedRows.SERVER_DATA)))
            .image("app", slow)
            .image("dump", SimulatedImage.exits(Duration.ofSeconds(8), 0))
            .start();
    cluster = sim.cluster();
    isTenant = chance.withProbability(0.3);
    scope = isTenant ? sim.swarm().scopes().create("acme", ScopeQuota.NONE) : sim.swarm();
    data = anyStorage();
    mayPrefer = chance.withProbability(0.25);
    maySpread = chance.withProbability(0.4);
    rows = new ConfirmedRows(sim, scope);
    operator = new CarefulOperator(sim, scope, rows, chance);
    transfers = new FaultyTransfers(sim, scope, rows, operator, chance);
  }

  private Mount anyStorage() {
    String target = ConfirmedRows.SERVER_DATA;
    Mount plain = Mount.volume("data", target);
    Mount share = plain.withDriverOptions(Map.of("type", "nfs", "device", ":/data"));
    List<Mount> kinds = new ArrayList<>(List.of(plain, plain, Mount.volume(PER_SLOT, target)));
    if (!isTenant) {
      kinds.add(Mount.bind("/srv/data", target));
      kinds.addAll(Collections.nCopies(mode == RowsMode.SERVERS ? 3 : 1, share));
    }
    return any(kinds);
  }

  void run() {
    sim.swarm().nodes().availability("m1", Node.Availability.PAUSE);
    backUp();
    createDatabase(any(DATABASES));
    scope.services().create(spec("web", "app").withVolume("uploads", "/uploads"));
    for (int i = 0; i < STEPS && rows.flaws.isEmpty(); i++) {
      operator.pass(1 + chance.nextInt(chance.withProbability(0.3) ? 4 : 25));
      if (chance.withProbability(i == 0 ? 0.8 : 0.1)) {
        backUp();
      }
      Step step = any(chance.withProbability(0.5) ? mode.favored() : mode.steps());
      cluster.note("step " + step);
      transfers.mayLoseTrack |= List.of(Step.REJOIN, Step.TOGGLE_DISK, Step.RESTORE).contains(step);
      try {
        carryOut(step, any(WORKERS));
      } catch (ConflictException | NotFoundException | UnavailableException refused) {
        if (step == Step.RESTORE) {
          throw refused;
        }
        cluster.note("refused: " + refused.getMessage());
      }
    }
    if (rows.flaws.isEmpty()) {
      transfers.stopFaults();
      List.copyOf(unmounted.keySet()).forEach(this::toggleDisk);
      heal();
      operator.pass(30);
      operator.endWaits();
      transfers.requireNoLeftovers();
    }
  }

  private void carryOut(Step step, String node) {
    switch (step) {
      case SCALE -> scale(database(), chance.nextInt(4));
      case RESUME -> stopAndResume();
      case STOPGAP -> addAndRemoveReplica();
      case RECREATE -> {
        DATABASES.forEach(this::remove);
        operator.pass(any(List.of(0, 0, 3, 20)));
        createDatabase(any(DATABASES));
      }
      case RENAME -> {
        String former = database();
        createDatabase(any(DATABASES));
        operator.pass(any(List.of(0, 3, 20)));
        remove(chance.withProbability(0.8) ? former : "");
      }
      case UPDATE -> update(database(), this::withNewVersion);
      case ROLLBACK -> scope.services().rollback(existing(database()));
      case PLACE -> update(any(List.of(database(), database(), "web")), this::withAnyPlacement);
      case POLICY -> update(any(List.of(database(), database(), "web")), this::withPolicy);
      case READER -> createReader();
      case JOB -> runJob();
      case STACK -> deployStack();
      case SCALE_OTHER ->
          scale(
              any(chance.withProbability(0.5) ? STACK : List.of("web", "backup")),
              chance.nextInt(4));
      case CRASH -> rows.running(node).forEach(task -> cluster.crashTask(task.task(), 1));
      case DRAIN ->
          sim.swarm()
              .nodes()
              .availability(node, any(List.of(Node.Availability.DRAIN, Node.Availability.PAUSE)));
      case POWER_CUT -> cluster.powerOff(node, false);
      case PARTITION -> {
        cutOff(node);
        operator.pass(any(List.of(0, 30)));
      }
      case REJOIN -> removeAndJoinAgain(node);
      case TOGGLE_DISK -> toggleDisk(node);
      case PRUNE -> prune(node);
      case HEAL -> heal();
      case MOVE -> move(node);
      case GIVE_UP -> giveUp();
      case NEW_LEADER -> cluster.deposeLeader();
      case RESTORE -> restore();
      case TRANSFER -> transfers.carryOutAny(anyCopy(), node, this::backUp);
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(chance.nextInt(choices.size()));
  }

  private boolean exists(String name) {
    return scope.services().list().stream().anyMatch(service -> service.name().equals(name));
  }

  /** Returns the name of a service, which could otherwise be taken for the prefix of an id. */
  private String existing(String name) {
    if (!exists(name)) {
      throw NotFoundException.of("service", name);
    }
    return name;
  }

  private String database() {
    return DATABASES.stream().filter(this::exists).findFirst().orElse("db");
  }

  private void remove(String name) {
    if (exists(name)) {
      scope.services().remove(name);
    }
  }

  private void update(String name, UnaryOperator<ServiceSpec> change) {
    ServiceSpec spec = change.apply(scope.services().get(existing(name)).spec());
    note(spec);
    scope.services().update(name, _ -> spec);
  }

  private void create(ServiceSpec spec) {
    note(spec);
    scope.services().create(spec);
  }

  private void note(ServiceSpec spec) {
    cluster.note(
        "%s: %s %s %s, at most %s per node, %s, mounts %s"
            .formatted(
                spec.name(),
                spec.mode(),
                spec.labels(),
                spec.task().placement().constraints(),
                spec.task().placement().maxReplicasPerNode(),
                spec.effectiveUpdate().order(),
                spec.task().container().mounts().stream().map(Mount::source).toList()));
  }

  private void scale(String name, int replicas) {
    update(name, spec -> spec.mode().isGlobal() ? spec : spec.withReplicas(replicas));
  }

  private ServiceSpec spec(String name, String image) {
    return withPolicy(ServiceSpec.of(name, image));
  }

  private ServiceSpec withPolicy(ServiceSpec spec) {
    return spec.withLabels(
        mayPrefer && chance.withProbability(0.6)
            ? Map.of(ConfirmedRows.POLICY, "prefers")
            : Map.of());
  }

  private ServiceSpec withMounts(ServiceSpec spec) {
    Mount log = Mount.volume("log", "/log");
    List<Mount> mounts = any(List.of(List.of(data), List.of(data), List.of(log, data)));
    return spec.withContainer(container -> container.withMounts(mounts));
  }

  private ServiceSpec withNewVersion(ServiceSpec spec) {
    return withMounts(spec)
        .withImage(ConfirmedRows.SERVER + ":" + chance.nextInt(100))
        .withUpdate(UpdatePolicy.builder().order(any(List.of(UpdateOrder.values()))).build());
  }

  private ServiceSpec withAnyPlacement(ServiceSpec spec) {
    Placement placement =
        !isTenant && chance.withProbability(0.4)
            ? Placement.constrained("node.hostname" + any(List.of("==", "!=")) + any(WORKERS))
            : Placement.ANYWHERE.withMaxReplicasPerNode(
                maySpread && !spec.mode().isGlobal() ? chance.nextInt(2) : 0);
    return CarefulOperator.withPlacement(spec, _ -> placement);
  }

  private void createDatabase(String name) {
    ServiceSpec spec = withMounts(spec(name, ConfirmedRows.SERVER));
    if (maySpread && chance.withProbability(0.6)) {
      spec =
          chance.withProbability(0.3) && !data.source().equals(PER_SLOT)
              ? spec.withMode(new ServiceMode.Global())
              : CarefulOperator.withPlacement(
                  spec.withReplicas(2), placement -> placement.withMaxReplicasPerNode(1));
    }
    create(chance.withProbability(0.15) ? withAnyPlacement(spec) : spec);
  }

  private Mount anyData() {
    return data.withSource(data.source().replace("{{.Task.Slot}}", any(List.of("1", "1", "2"))));
  }

  private void createReader() {
    String name = any(List.of("backup", "dump"));
    remove(name);
    ServiceSpec spec = spec(name, name).withMount(anyData().withReadOnly(true));
    if (chance.withProbability(0.4)) {
      spec = spec.withMount(Mount.volume("uploads", "/uploads").withReadOnly(true));
    }
    if (chance.withProbability(0.3) && exists("web")) {
      spec =
          spec.withTask(
              spec.task()
                  .withDependsOn(
                      List.of(
                          new Dependency("web", Dependency.DependencyCondition.STARTED, false))));
    }
    create(name.equals("dump") ? spec.withMode(new ServiceMode.ReplicatedJob(1, 1)) : spec);
  }

  /** Runs a job that writes to the database's files. */
  private void runJob() {
    if (!exists("migrate")) {
      create(
          spec("migrate", "dump")
              .withMount(anyData())
              .withMode(new ServiceMode.ReplicatedJob(1, 1))
              .withJob(JobPolicy.builder().onRequest(true).build()));
    }
    scope.jobs().run("migrate", Map.of());
  }

  private void deployStack() {
    String file =
        """
        services:
          app: {image: app, volumes: [%s"static:/static"], deploy: {replicas: %s}}
          proxy: {image: proxy, volumes: ["static:/static:ro"], deploy: {replicas: %s}}
          shipper: {image: shipper, volumes: ["logs:/logs:ro"], depends_on: [%s]}
        volumes: {static: {}, logs: {}}
        """
            .formatted(
                any(List.of("", "\"logs:/logs\", ")),
                1 + chance.nextInt(2),
                1 + chance.nextInt(2),
                any(List.of("", "app")));
    scope.stacks().deployText(file, ComposeOptions.of("shop"));
  }

  private List<Task> wanted(String service) {
    return scope.services().tasks(existing(service)).stream().filter(Task::isDesiredAlive).toList();
  }

  private List<SlotKey> slots(String service) {
    return wanted(service).stream().map(Task::slot).distinct().sorted().toList();
  }

  /** Checks whether a replicated service runs in each of its slots, on local data. */
  private boolean isServing(String service) {
    ServiceSpec spec = scope.services().get(existing(service)).spec();
    return data.driverOptions().isEmpty()
        && spec.mode().equals(new ServiceMode.Replicated(wanted(service).size()))
        && !wanted(service).isEmpty()
        && wanted(service).stream()
            .allMatch(task ->
                task.state() == TaskState.RUNNING
                    && cluster.view().specOf(task).task().equals(spec.task()));
  }

  /**
   * Stops the database, and requires that it resumes in its last slots, which have the newest rows.
   */
  private void stopAndResume() {
    String name = database();
    if (!isServing(name) || DATABASES.stream().filter(this::exists).count() > 1) {
      return;
    }
    ServiceSpec spec = scope.services().get(name).spec();
    List<SlotKey> before = slots(name);
    String next = chance.withProbability(0.5) ? name : any(DATABASES);
    if (next.equals(name) && chance.withProbability(0.5)) {
      scale(name, 0);
    } else {
      remove(name);
    }
    operator.pass(any(List.of(0, 10)));
    scope.services().apply(spec.withName(next));
    operator.pass(1);
    if (!slots(next).equals(before)) {
      rows.found(Flaw.WRONG_SLOT, next + " resumes in " + slots(next) + " after " + before);
    }
  }

  /** Adds a replica while the database's machine is off, and then removes one of the two. */
  private void addAndRemoveReplica() {
    String name = database();
    if (!isServing(name) || slots(name).size() != 1) {
      return;
    }
    List<SlotKey> before = slots(name);
    boolean hasOnlyCopy =
        !mayPrefer
            && rows.inUse().stream().filter(copy -> copy.volume().contains("data")).count() == 1;
    String home = cluster.machineOf(wanted(name).getFirst().nodeId());
    cluster.powerOff(home, false);
    operator.pass(25);
    scale(name, 2);
    operator.pass(10);
    if (chance.withProbability(0.4)) {
      // Without the older data, the added slot remains, and the database must resume in it.
      operator.listed().stream()
          .filter(copy -> copy.machine().equals(home))
          .forEach(operator::release);
      scale(name, 1);
      operator.pass(10);
      stopAndResume();
      return;
    }
    scale(name, 1);
    operator.pass(1);
    if (hasOnlyCopy && data.source().equals(PER_SLOT) && !slots(name).equals(before)) {
      rows.found(Flaw.WRONG_SLOT, name + " keeps " + slots(name) + " instead of " + before);
    }
  }

  private void cutOff(String node) {
    cluster.note(node + " is separated from the manager");
    cluster.network().partition(List.of(node), List.of("m1"));
  }

  private void heal() {
    cluster.network().heal();
    for (String node : WORKERS) {
      cluster.powerOn(node);
      sim.swarm().nodes().availability(node, Node.Availability.ACTIVE);
    }
  }

  /** Removes a node whose machine is off, and lets the machine join again with its disk. */
  private void removeAndJoinAgain(String node) {
    cluster.powerOff(node, false);
    Map<Held, Set<Integer>> disk = rows.disk(node);
    cluster.join(cluster.submit(_ -> null));
    cluster.removeWorker(node);
    rows.removed(node);
    operator.pass(any(List.of(2, 20)));
    CompletionStage<NodeId> joined = cluster.addWorker(node, Map.of());
    rows.disk(node).putAll(disk);
    cluster.join(joined);
    operator.pass(2);
    backUp(); // The simulator cannot let a machine join a restored swarm that lacks its node.
  }

  /** Reboots a machine without its volumes, or brings them back with or without a reboot. */
  private void toggleDisk(String node) {
    operator.pass(1);
    Map<Held, Set<Integer>> returning = unmounted.remove(node);
    if (returning == null || chance.withProbability(0.5)) {
      cluster.powerOff(node, false);
    }
    cluster.note("the disk of " + node + (returning == null ? " is missing" : " is back"));
    if (returning == null) {
      unmounted.put(node, new LinkedHashMap<>(rows.disk(node)));
      rows.disk(node).clear();
      rows.lostOn(node);
    } else {
      // Nodes do not check what a volume contains, so a volume that was used again never returns.
      returning.forEach((volume, content) -> {
        if (rows.mayReturn(new Copy(volume.name(), node), content)) {
          rows.disk(node).putIfAbsent(volume, content);
        }
      });
    }
    cluster.powerOn(node);
  }

  /** Prunes at the engine's own socket, where the swarm cannot prevent it. */
  private void prune(String node) {
    if (chance.withProbability(0.5)) {
      rows.running(node).forEach(task -> cluster.crashTask(task.task(), 1));
    }
    cluster.note("the volumes of " + node + " are pruned");
    rows.disk(node)
        .keySet()
        .retainAll(
            rows.running(node).stream()
                .flatMap(task -> SimulatedDisk.mountedBy(task.context()).stream())
                .toList());
    rows.lostOn(node);
  }

  /** Returns any listed copy, and mostly one of the database. */
  private Copy anyCopy() {
    List<Copy> all = operator.listed();
    List<Copy> ofDatabase = all.stream().filter(copy -> copy.volume().contains("data")).toList();
    if (all.isEmpty()) {
      throw new NotFoundException("there is no volume");
    }
    return any(ofDatabase.isEmpty() || chance.withProbability(0.3) ? all : ofDatabase);
  }

  /**
   * Copies a volume to another machine and accepts it, or returns to that machine's former copy.
   */
  private void move(String machine) {
    Copy from = anyCopy();
    Copy to = new Copy(from.volume(), machine);
    if (operator.listed().contains(to) || !cluster.running().contains(machine)) {
      return;
    }
    operator.withoutUsers(
        from.volume(),
        () -> {
          if (operator.listed().contains(to)) {
            return;
          }
          if (!rows.exists(to) || chance.withProbability(0.7)) {
            rows.copyByHand(from, to);
          }
          operator.accept(from, to);
        });
  }

  private void giveUp() {
    Copy copy = anyCopy();
    Runnable action =
        chance.withProbability(0.5) ? () -> operator.release(copy) : () -> operator.delete(copy);
    try {
      action.run();
    } catch (ConflictException inUse) {
      operator.withoutUsers(copy.volume(), action);
    }
  }

  private void backUp() {
    cluster.join(cluster.submit(_ -> null));
    cluster.note("a backup is taken");
    backup = cluster.view();
    copiesOfBackup = rows.inUse();
    rows.backedUp();
  }

  private void restore() {
    if (chance.withProbability(0.5)) {
      cluster.network().heal();
      WORKERS.forEach(cluster::powerOn);
    }
    operator.pass(10);
    if (chance.withProbability(0.5)) {
      cluster.powerOff(any(WORKERS), false);
    }
    if (chance.withProbability(0.4)) {
      cutOff(any(WORKERS));
    }
    cluster.power().restore(backup);
    operator.pass(any(List.of(3, 15, 50)));
    List<String> known = operator.listed().stream().map(Copy::volume).toList();
    operator.confirmRestore(copiesOfBackup);
    unmounted.forEach((node, disk) ->
        disk.keySet().stream()
            .filter(volume -> !known.contains(volume.name()))
            .forEach(volume -> rows.hiddenDuringRestore(new Copy(volume.name(), node))));
  }

  @Override
  public void close() {
    sim.close();
  }
}
