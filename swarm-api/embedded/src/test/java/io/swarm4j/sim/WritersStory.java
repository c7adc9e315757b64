package io.swarm4j.sim;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Generates the steps of the {@code writers} scenario, in which services with and without the label
 * of a single writer compete for one folder. Two further single writers have a local and a shared
 * volume.
 *
 * <p>The services first go through the faults of {@link FencesStory}. Episodes follow, in each of
 * which an operator changes a service while its machine is lost. At the end, the storage is passed
 * on to the tasks that still wait, and the swarm settles only if they all start.
 */
final class WritersStory extends Story {
  private static final Mount FOLDER = Mount.bind("/mnt/share", "/data");
  private static final ServiceSpec DATABASE = writer("database", FOLDER);
  private static final ServiceSpec IMPORTER =
      ServiceSpec.of("importer", "stubborn").withMount(FOLDER);
  private static final ServiceSpec ARCHIVE =
      withHome(writer("archive", Mount.volume("archive", "/data")));
  private static final ServiceSpec FILES =
      withHome(
          writer(
              "files",
              Mount.volume("files", "/data")
                  .withDriverOptions(Map.of("type", "nfs", "device", "nas:/files"))));
  private static final List<Function<String, InjectedFault>> LOSSES =
      List.of(
          InjectedFault::kill,
          InjectedFault::isolation,
          FencesStory::pause,
          InjectedFault::powerOff);
  private static final int EPISODES = 2;
  private static final int SCALINGS = 8;

  private WritersStory(Plan plan, Chance chance) {
    super(plan, chance);
  }

  static Scenario scenario() {
    SimulatedImage stubborn = SimulatedImage.builder().ignoresStop(true).build();
    return new Scenario(
        "writers",
        "services compete for shared storage during the faults of fences, rollbacks, removals and faults of the engine",
        swarm ->
            swarm
                .workers(2)
                .image("stubborn", stubborn)
                .image("once", SimulatedImage.exits(Duration.ofSeconds(3), 0)),
        (plan, chance) -> new WritersStory(plan, chance).write());
  }

  private static ServiceSpec writer(String name, Mount mount) {
    return ServiceSpec.of(name, "stubborn")
        .withMount(mount)
        .withLabel(FenceLabels.SINGLE_WRITER, "/data");
  }

  private static ServiceSpec withHome(ServiceSpec spec) {
    return spec.withLabel("swarm4j.moves.local-data", "requires");
  }

  private void write() {
    List.of(DATABASE, writer("standby", FOLDER), FILES).forEach(this::create);
    at = Duration.ofSeconds(10);
    create(IMPORTER);
    Duration end = FencesStory.addTo(plan, chance);
    for (int i = 1; i <= SCALINGS; i++) {
      at = end.multipliedBy(i).dividedBy(SCALINGS + 1);
      scale("database", 1 - i % 2);
      scale("standby", chance.nextInt(2));
      disturbEngines(at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(30))));
    }
    at = end;
    List.of("shards", "ledger").forEach(this::remove);
    scale("standby", 0);
    create(ARCHIVE);
    for (int i = 0; i < EPISODES; i++) {
      FencesStory.changeFailover(plan, chance, at);
      pass(40, 60);
      any(List.<Runnable>of(this::shortenGrace, this::giveUpImporter, this::redeployArchive)).run();
    }
    passStorageOn();
  }

  /**
   * Raises the stop grace period, loses the machine of the stopping task, and takes the period
   * back.
   */
  private void shortenGrace() {
    update(
        "database",
        "raise the stop grace period",
        spec -> withGrace(spec, Duration.ofSeconds(120)));
    lose("database", Duration.ofSeconds(170), 20);
    pass(0, 10);
    switch (chance.nextInt(3)) {
      case 0 -> plan.at(at, "roll database back", c -> Users.rollback(c, "database"));
      case 1 ->
          update(
              "database",
              "lower the stop grace period",
              spec -> withGrace(spec, Duration.ofSeconds(1)));
      default -> {
        remove("database");
        pass(1, 5);
        create(DATABASE);
      }
    }
    perhapsElect();
    pass(175, 180);
    update("database", "restore the spec", _ -> DATABASE);
    pass(130, 135);
  }

  private static ServiceSpec withGrace(ServiceSpec spec, Duration grace) {
    return spec.withTask(
        spec.task().withContainer(spec.task().container().withStopGracePeriod(grace)));
  }

  /**
   * Gives the folder to the service without a label, loses its machine, and gives the folder back.
   */
  private void giveUpImporter() {
    scale("database", 0);
    pass(15, 20);
    lose("importer", Duration.ofSeconds(90), 5);
    pass(0, 40);
    if (chance.withProbability(0.3)) {
      scale("importer", 0);
    }
    remove("importer");
    perhapsElect();
    scale("database", 1);
    pass(100, 110);
    create(IMPORTER);
  }

  /**
   * Removes the service with a local volume, and creates it again while the volume's machine is
   * lost.
   */
  private void redeployArchive() {
    lose("archive", Duration.ofSeconds(120), 5);
    remove("archive");
    pass(1, 80);
    create(ARCHIVE);
    disturbEngines(at);
    pass(130, 135);
  }

  private void passStorageOn() {
    create(
        IMPORTER.withName("job").withImage("once").withMode(new ServiceMode.ReplicatedJob(1, 1)));
    scale("standby", 1);
    for (String service : List.of("database", "standby")) {
      pass(20, 30);
      if (chance.withProbability(0.5)) {
        remove(service);
      } else {
        scale(service, 0);
      }
    }
  }

  /**
   * Loses the machine on which a service runs now, after a random delay of up to the given seconds.
   */
  private void lose(String service, Duration length, int latest) {
    Function<String, InjectedFault> kind = any(LOSSES);
    List<InjectedFault> chosen = new ArrayList<>();
    plan.at(
        at,
        "find the machine of " + service,
        c -> {
          chosen.clear();
          machinesOf(c, service).stream().limit(1).map(kind).forEach(chosen::add);
        });
    pass(1, latest);
    plan.during(
        at,
        at.plus(length),
        InjectedFault.of(
            "lose the machine of " + service,
            c -> chosen.forEach(fault -> fault.begin(c)),
            c -> chosen.forEach(fault -> fault.end(c))));
  }

  private static List<String> machinesOf(SimulatedCluster cluster, String name) {
    View view = cluster.view();
    Service service = view.serviceNamed(name);
    List<Task> tasks = service == null ? List.of() : view.tasksOf(service.id());
    return cluster.machines().stream()
        .filter(machine ->
            tasks.stream().anyMatch(task -> cluster.runtime(machine).isRunning(task.id())))
        .toList();
  }

  private void disturbEngines(Duration when) {
    boolean forgets = chance.withProbability(0.5);
    Consumer<SimulatedWriter> fault =
        forgets ? SimulatedWriter::forgottenByEngine : SimulatedWriter::restartedByEngine;
    plan.at(
        when,
        "the engines " + (forgets ? "forget" : "restart") + " the containers of single writers",
        c -> c.machines().forEach(machine -> c.runtime(machine).writers().forEach(fault)));
  }

  private void perhapsElect() {
    pass(0, 10);
    if (chance.withProbability(0.5)) {
      plan.at(at, "depose the leader", SimulatedCluster::deposeLeader);
    }
  }

  private void scale(String service, int replicas) {
    update(service, "set the replicas to " + replicas, spec -> spec.withReplicas(replicas));
  }

  private void remove(String service) {
    plan.at(at, "remove " + service, c -> Users.remove(c, service));
  }

  private void pass(int leastSeconds, int mostSeconds) {
    at = at.plus(chance.between(Duration.ofSeconds(leastSeconds), Duration.ofSeconds(mostSeconds)));
  }
}
