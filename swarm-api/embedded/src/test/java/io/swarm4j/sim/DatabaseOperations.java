package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Draws the actions of operators and tenants on a database, an application with uploads, their
 * backups, a migration job and a stack with readers. Meanwhile {@link ConfirmedRows} judges the
 * data, {@link LastingWaits} the progress, and {@link ExpectedReports} what the swarm says.
 */
final class DatabaseOperations implements AutoCloseable {
  private static final int STEPS = 20;
  private static final List<String> WORKERS = List.of("w1", "w2", "w3");
  private static final List<String> DATABASES = List.of("db", "pg", "sql");

  private static final List<String> STACK = List.of("shop_app", "shop_proxy", "shop_shipper");
  private static final Pattern OTHER_NODE =
      Pattern.compile("volume (\\S+) is on another node, (\\w+)");
  private static final Pattern USERS = Pattern.compile("stop the services? (.*?), and then");

  final SimulatedSwarm sim;
  final ConfirmedRows rows;
  final LastingWaits waits;
  private final boolean withNeighbors;
  private final SimulatedCluster cluster;
  private final Chance chance;
  private final Swarm scope;
  private final ScopeId scopeId;
  private final String data;
  private final boolean mayPrefer;
  private final boolean hasPartitions;
  private final Map<String, Map<Held, Set<Integer>>> unmounted = new TreeMap<>();
  private View backup;
  private boolean restoresOften;
  private boolean hasLateNodes;

  /** The volumes that a user has moved or given up since the backup. */
  private final Set<String> decided = new TreeSet<>();

  /**
   * Prepares a run.
   *
   * @param withNeighbors whether to add the stack, the migration job and further readers
   */
  DatabaseOperations(long seed, int keptTrace, boolean withNeighbors) {
    this.withNeighbors = withNeighbors;
    chance = Chance.seeded(seed);
    sim =
        SimulatedSwarm.builder()
            .seed(seed)
            .managers(1)
            .workers(WORKERS.size())
            .keptTrace(keptTrace)
            .image("db", SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(6)))
            .image("dump", SimulatedImage.exits(Duration.ofSeconds(30), 0))
            .start();
    cluster = sim.cluster();
    boolean tenant = chance.withProbability(0.5);
    scope = tenant ? sim.swarm().scopes().create("acme", ScopeQuota.NONE) : sim.swarm();
    scopeId = tenant ? sim.swarm().scopes().get("acme").id() : null;
    data = any(List.of("data", "data-{{.Task.Slot}}"));
    mayPrefer = chance.withProbability(0.4);
    hasPartitions = seed % 2 == 0;
    rows = new ConfirmedRows(sim, scope);
    waits = new LastingWaits(rows);
  }

  /** Makes a third of the steps release a volume, restore the swarm or drain a node. */
  DatabaseOperations withFrequentRestores() {
    restoresOften = true;
    return this;
  }

  /**
   * Leaves machines off during restores, and often powers a database's machine off before its data
   * is moved or given up. Copies then diverge.
   */
  DatabaseOperations withLateNodes() {
    hasLateNodes = true;
    return withFrequentRestores();
  }

  void run() {
    sim.swarm().nodes().availability("m1", Node.Availability.PAUSE);
    backup = cluster.view();
    createDatabase();
    scope.services().create(spec("web", "web").withVolume("uploads", "/uploads"));
    for (int i = 0; i < STEPS; i++) {
      pass(1 + chance.nextInt(25));
      try {
        if (withNeighbors && chance.withProbability(0.5)) {
          stepOfNeighbors();
        } else {
          step(i);
        }
      } catch (ConflictException | NotFoundException refused) {
        cluster.note("refused: " + refused.getMessage());
      }
    }
    List.copyOf(unmounted.keySet()).forEach(this::toggleDisk);
    WORKERS.forEach(this::activate);
    pass(60);
    waits.waiting().stream().limit(1).forEach(this::followAdvice);
    List<String> all =
        scope.services().list().stream()
            .filter(service -> !service.spec().mode().isJob())
            .map(Service::name)
            .toList();
    all.forEach(name ->
        scope.services().update(name, spec -> spec.withLabel(ConfirmedRows.POLICY, "prefers")));
    pass(60);
    requireRunning(all);
    if (hasPartitions) {
      returnToSeparatedNode(any(WORKERS));
    }
  }

  /**
   * Separates a node until its tasks have moved away, and then forces them back. The node reports
   * the end of a slot's former task together with the start of the newest one.
   */
  private void returnToSeparatedNode(String node) {
    cluster.note(node + " is separated from the manager, and then is the only active node");
    cluster.network().partition(List.of(node), List.of("m1"));
    pass(50);
    WORKERS.stream()
        .filter(other -> !other.equals(node))
        .forEach(other -> sim.swarm().nodes().availability(other, Node.Availability.DRAIN));
    pass(10);
    cluster.network().heal();
    pass(60);
  }

  private void step(int number) {
    String node = any(WORKERS);
    boolean favored = restoresOften && chance.withProbability(0.35);
    if (hasLateNodes && chance.withProbability(0.15)) {
      diverge(node);
    }
    switch (favored ? any(List.of(15, 15, 16, 9)) : chance.nextInt(hasPartitions ? 20 : 18)) {
      case 0, 1 -> scale(database(), chance.nextInt(4));
      case 2, 3 -> {
        remove(database());
        pass(any(List.of(0, 0, 20)));
        createDatabase();
      }
      case 4 ->
          scope.services().update(database(), spec -> withMounts(spec.withImage("db:" + number)));
      case 5 -> scope.services().rollback(database());
      case 6 -> scope.services().update(database(), this::withPolicy);
      case 7, 8 -> createBackup();
      case 9 -> sim.swarm().nodes().availability(node, Node.Availability.DRAIN);
      case 10 -> cluster.powerOff(node, false);
      case 11 -> WORKERS.forEach(this::activate);
      case 12 -> whileAsleep(() -> prune(node));
      case 13 -> toggleDisk(node);
      case 14 -> whileAsleep(() -> move(node));
      case 15 -> whileAsleep(this::giveUp);
      case 16 -> restore();
      case 18, 19 -> partition(node);
      default -> {
        rows.limits.lateNodes.leaderDeposed();
        cluster.deposeLeader();
      }
    }
    if (number == 0 || chance.withProbability(0.1)) {
      backup = cluster.view();
      rows.backedUp();
      decided.clear();
      cluster.note("a backup is taken");
    }
  }

  /** Moves or gives up the data while its node is off, and restores without the new node. */
  private void diverge(String to) {
    List<String> homes = rows.machinesOf(anyDataVolume());
    homes.forEach(home -> cluster.powerOff(home, false));
    pass(20);
    whileAsleep(chance.withProbability(0.7) ? () -> move(to) : this::giveUp);
    pass(20);
    cluster.powerOff(to, false);
    restore();
    homes.forEach(cluster::powerOn);
    pass(60);
    cluster.powerOn(to);
    pass(15);
  }

  private void stepOfNeighbors() {
    switch (chance.nextInt(14)) {
      case 0, 1 -> deployStack();
      case 2, 3 -> scale(any(STACK), 1 + chance.nextInt(3));
      case 4 -> scale(any(List.of("web", "backup", "shipper")), chance.nextInt(4));
      case 5 -> {
        remove("shipper");
        scope
            .services()
            .create(
                spec("shipper", "shipper")
                    .withMount(Mount.volume("log", "/log").withReadOnly(true)));
      }
      case 6, 7 -> migrate();
      case 8 -> {
        scale(database(), 0);
        migrate();
        pass(any(List.of(10, 40)));
        scale(database(), 1);
      }
      case 9 -> {
        List<SimulatedContainer> tasks = rows.running(any(WORKERS));
        if (!tasks.isEmpty()) {
          cluster.crashTask(any(tasks).task(), 1);
        }
      }
      case 10 -> sim.swarm().nodes().availability(any(WORKERS), Node.Availability.PAUSE);
      case 11 -> scope.services().update(database(), spec -> spec.withImage("db:2"));
      case 12 -> {
        remove("files");
        if (scopeId == null) {
          scope
              .services()
              .create(spec("files", "files").withMount(Mount.bind("/srv/files", "/files")));
        }
      }
      default -> shrinkDuringOutage();
    }
  }

  private void deployStack() {
    String file =
        String.format(
            Locale.ROOT,
            """
            x-policy: &policy {swarm4j.moves.local-data: %s}
            services:
              app: {image: app, volumes: [%s"static:/static"], deploy: {replicas: %d, labels: *policy}}
              proxy: {image: proxy, volumes: ["static:/static:ro"], deploy: {replicas: %d, labels: *policy}}
              shipper: {image: shipper, volumes: ["logs:/logs:ro"], deploy: {replicas: %d, labels: *policy}}
            volumes: {static: {}, logs: {}}
            """,
            mayPrefer ? any(List.of("prefers", "requires")) : "requires",
            any(List.of("", "\"logs:/logs\", ", "\"logs:/logs\", ")),
            1 + chance.nextInt(2),
            1 + chance.nextInt(3),
            1 + chance.nextInt(2));
    cluster.note("the stack is deployed");
    scope.stacks().deployText(file, ComposeOptions.of("shop"));
    rows.observe();
  }

  /** Runs a job that mounts the database's volume for writing. */
  private void migrate() {
    if (!exists("migrate")) {
      scope
          .services()
          .create(
              spec("migrate", "dump")
                  .withVolume(anyDataVolume(), "/data")
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withJob(JobPolicy.builder().onRequest(true).build()));
    }
    scope.jobs().run("migrate", Map.of());
  }

  /** Scales the database down while a node is off, which can leave it without its first slot. */
  private void shrinkDuringOutage() {
    String node = any(WORKERS);
    scale(database(), 2);
    pass(20);
    cluster.powerOff(node, false);
    pass(30);
    scale(database(), 1);
    activate(node);
  }

  /** Gives up a volume for which a task waits on another node, as the task's message advises. */
  private void followAdvice(Task task) {
    Matcher advice = OTHER_NODE.matcher(task.status().err());
    if (!advice.find()) {
      return;
    }
    Matcher users = USERS.matcher(task.status().err());
    if (users.find()) {
      for (String name : users.group(1).split(", ", -1)) {
        if (scope.services().get(name).spec().mode().isJob()) {
          remove(name);
        } else {
          scale(name, 0);
        }
      }
    }
    pass(15);
    String volume = advice.group(1);
    String from = advice.group(2);
    try {
      scope.volumes().release(volume + "@" + from);
      rows.givenUp(volume, from);
    } catch (ConflictException refused) {
      rows.found(
          ConfirmedRows.Flaw.REFUSED_REMEDY, task.status().err() + ": " + refused.getMessage());
    } catch (NotFoundException gone) {
      cluster.note("refused: " + gone.getMessage());
    }
    pass(50);
  }

  private void scale(String service, int replicas) {
    if (!exists(service)) {
      throw NotFoundException.of(
          "service", service); // The name may be the prefix of another service's id.
    }
    scope.services().scale(service, replicas);
    rows.observe();
  }

  private <T> T any(List<T> choices) {
    return choices.get(chance.nextInt(choices.size()));
  }

  private void pass(int seconds) {
    rows.observe();
    for (int left = seconds; left > 0; left -= 10) {
      sim.pass(Duration.ofSeconds(Math.min(left, 10)));
      rows.tick();
      waits.tick();
      // Nodes cannot tell two volumes of one name apart, so a replaced volume never comes back.
      unmounted.forEach((node, volumes) -> volumes.keySet().removeAll(disk(node).keySet()));
    }
  }

  private boolean exists(String name) {
    return scope.services().list().stream().anyMatch(service -> service.name().equals(name));
  }

  private String database() {
    return DATABASES.stream().filter(this::exists).findFirst().orElse("db");
  }

  private void remove(String name) {
    if (exists(name)) {
      scope.services().remove(name);
    }
  }

  private ServiceSpec spec(String name, String image) {
    return withPolicy(ServiceSpec.of(name, image));
  }

  private ServiceSpec withPolicy(ServiceSpec spec) {
    String policy = mayPrefer ? any(List.of("prefers", "requires")) : "requires";
    cluster.note(spec.name() + " " + policy);
    return scopeId != null && policy.equals("requires")
        ? spec.withLabels(Map.of())
        : spec.withLabel(ConfirmedRows.POLICY, policy);
  }

  private ServiceSpec withMounts(ServiceSpec spec) {
    Mount files = Mount.volume(data, "/data");
    Mount log = Mount.volume("log", "/log");
    List<Mount> mounts = any(List.of(List.of(files), List.of(files), List.of(log, files)));
    return spec.withTask(spec.task().withContainer(spec.task().container().withMounts(mounts)));
  }

  private void createDatabase() {
    scope.services().create(withMounts(spec(any(DATABASES), "db")));
  }

  private String anyDataVolume() {
    return data.replace("{{.Task.Slot}}", any(List.of("1", "1", "2")));
  }

  private void createBackup() {
    String name = any(List.of("backup", "dump"));
    remove(name);
    ServiceSpec spec = spec(name, name);
    for (String volume :
        any(List.of(List.of(anyDataVolume()), List.of("uploads", anyDataVolume())))) {
      spec = spec.withMount(Mount.volume(volume, "/" + volume).withReadOnly(true));
    }
    scope
        .services()
        .create(name.equals("dump") ? spec.withMode(new ServiceMode.ReplicatedJob(1, 1)) : spec);
  }

  private void activate(String node) {
    cluster.powerOn(node);
    sim.swarm().nodes().availability(node, Node.Availability.ACTIVE);
  }

  /** Separates a worker from the manager until the worker is down, while its tasks keep running. */
  private void partition(String node) {
    cluster.note(node + " is separated from the manager");
    cluster.network().partition(List.of(node), List.of("m1"));
    pass(40);
    cluster.network().heal();
  }

  private Map<Held, Set<Integer>> disk(String node) {
    return cluster.machine(node).disk.volumes;
  }

  private void whileAsleep(Runnable action) {
    scale(database(), 0);
    pass(15);
    try {
      action.run();
    } finally {
      scale(database(), 1);
    }
  }

  /** Prunes at the engine's own socket, where the swarm cannot prevent it. */
  private void prune(String node) {
    cluster.note("the volumes of " + node + " are pruned");
    disk(node)
        .keySet()
        .retainAll(
            rows.running(node).stream()
                .flatMap(task -> SimulatedDisk.mountedBy(task.context()).stream())
                .toList());
  }

  /** Reboots a machine without its volumes, or puts back those that have not been replaced. */
  private void toggleDisk(String node) {
    cluster.powerOff(node, false);
    Map<Held, Set<Integer>> returning = unmounted.remove(node);
    cluster.note("the disk of " + node + (returning == null ? " is missing" : " is back"));
    if (returning == null) {
      unmounted.put(node, new LinkedHashMap<>(disk(node)));
      disk(node).clear();
    } else {
      returning.forEach((volume, content) -> {
        if (disk(node).putIfAbsent(volume, content) == null) {
          rows.returned(volume.name(), node);
        }
      });
    }
    cluster.powerOn(node);
  }

  private void move(String to) {
    Held volume = new Held(scopeId, anyDataVolume());
    List<String> homes = rows.machinesOf(volume.name());
    if (homes.isEmpty()
        || homes.contains(to)
        || disk(to).containsKey(volume)
        || !cluster.running().contains(to)) {
      return;
    }
    String from = any(homes);
    if (rows.areAllIn(volume.name(), from, disk(from).getOrDefault(volume, Set.of()))) {
      remove("backup");
      remove("dump");
      pass(10);
      cluster.note(volume.name() + " is copied from " + from + " to " + to);
      disk(to).put(volume, new TreeSet<>(disk(from).get(volume)));
      decided.add(volume.name());
      scope.volumes().accept(volume.name() + "@" + from, to);
      rows.moved(volume.name(), from, to);
    }
  }

  private void giveUp() {
    List<Volume> all = scope.volumes().list();
    if (all.isEmpty()) {
      return;
    }
    Volume volume = any(all);
    cluster.note(volume.qualifiedName() + " is given up");
    if (chance.withProbability(0.5)) {
      scope.volumes().release(volume.qualifiedName());
    } else {
      scope.volumes().delete(volume.qualifiedName());
    }
    rows.givenUp(volume.name(), volume.hostname());
    decided.add(volume.name());
  }

  private void restore() {
    if (!hasLateNodes) {
      WORKERS.forEach(cluster::powerOn);
    }
    pass(15);
    rows.restored();
    waits.undecided.addAll(decided);
    cluster.power().restore(backup);
    pass(10);
  }

  private void requireRunning(List<String> services) {
    services.stream()
        .filter(this::exists)
        .flatMap(name -> scope.services().tasks(name).stream())
        .filter(task -> task.isDesiredAlive() && task.state() != TaskState.RUNNING)
        .forEach(
            task -> rows.found(ConfirmedRows.Flaw.NEEDLESS_WAIT, task.id() + " " + task.status()));
  }

  @Override
  public void close() {
    sim.close();
  }
}
