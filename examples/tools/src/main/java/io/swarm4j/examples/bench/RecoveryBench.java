package io.swarm4j.examples.bench;

import io.swarm4j.examples.TestBed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Compares how soon {@link TwoSwarms} replace the tasks of a worker after a crash of one task, a
 * drain, and the silent loss of the worker. Both swarms receive the same docker commands.
 */
final class RecoveryBench {
  private static final int TASKS = 5;
  private static final int HEARTBEAT_MILLIS = 2_000;

  private final TestBed bed;
  private final int workerHost;
  private final DockerSide side;
  private final String manager;
  private final String worker;

  private RecoveryBench(TestBed bed, int workerHost, DockerSide side) {
    this.bed = bed;
    this.workerHost = workerHost;
    this.side = side;
    this.manager = side.node("manager");
    this.worker = side.node("worker");
    side.docker("swarm update --dispatcher-heartbeat " + HEARTBEAT_MILLIS + "ms");
  }

  static List<Measurement> run(Extent extent) {
    return TwoSwarms.compare(
        extent,
        swarms -> {
          RecoveryBench ours = new RecoveryBench(swarms.bed(), TwoSwarms.OUR_WORKER, swarms.ours());
          RecoveryBench theirs =
              new RecoveryBench(swarms.bed(), TwoSwarms.DOCKERS_WORKER, swarms.docker());
          int tasks = extent.of(TASKS, 1);
          if (!extent.smallest()) {
            ours.round(tasks, new Stopwatch("Swarm4J's warm-up"));
            theirs.round(tasks, new Stopwatch("Docker's warm-up"));
          }
          Stopwatch swarm4j = new Stopwatch("Swarm4J");
          Stopwatch docker = new Stopwatch("Docker");
          for (int i = 0; i < extent.samples(); i++) {
            ours.round(tasks, swarm4j);
            theirs.round(tasks, docker);
          }
          return swarm4j.comparedWith(docker, 0.8);
        });
  }

  private void round(int tasks, Stopwatch watch) throws InterruptedException {
    setAvailability(manager, "drain");
    side.create(tasks);
    ProcessHandle task = side.anyTask();
    watch.time("docker: crashed task", () -> side.awaitReplacements(1, task::destroyForcibly));

    setAvailability(manager, "active");
    watch.time(
        "docker: drain",
        () -> side.awaitReplacements(tasks, () -> setAvailability(worker, "drain")));

    setAvailability(worker, "active");
    side.awaitReplacements(tasks, () -> setAvailability(manager, "drain"));
    setAvailability(manager, "active");
    // The time until a node counts as lost depends on the age of its last heartbeat.
    Thread.sleep(ThreadLocalRandom.current().nextInt(HEARTBEAT_MILLIS));
    watch.time(
        "docker: lost node",
        () -> side.awaitReplacements(tasks, () -> changeDropRules("--insert")));

    changeDropRules("--delete");
    side.remove();
    side.awaitReady(worker);
    side.awaitDeletedContainers();
  }

  private void setAvailability(String node, String availability) {
    side.docker("node update --availability " + availability + " " + node);
  }

  /** Inserts or deletes the firewall rules that cut the worker's host off. */
  private void changeDropRules(String action) {
    for (String rule : List.of("OUTPUT -o eth0 -j DROP", "INPUT -i eth0 -j DROP")) {
      List<String> command = new ArrayList<>(bed.on(workerHost, "iptables"));
      command.addAll(List.of(("--wait " + action + " " + rule).split(" ")));
      TestBed.execute(command);
    }
  }
}
