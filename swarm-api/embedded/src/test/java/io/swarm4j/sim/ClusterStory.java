package io.swarm4j.sim;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Generates the steps of the {@code cluster} scenario, in which three instances of an application
 * form a cluster and run the singletons, shards and jobs that it declares in code. The instances
 * are killed, paused, disconnected, reconfigured and upgraded, and they lose their disks. Faults
 * are frequent while the cluster forms, and occasional afterwards.
 */
final class ClusterStory extends Story {
  private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
  private static final Duration MEETING = Duration.ofSeconds(3);
  private static final int FAULTS = 8;
  private static final int RELEASES = 3;

  private final boolean withClusterId;

  private ClusterStory(Plan plan, Chance chance, boolean withClusterId) {
    super(plan, chance);
    this.withClusterId = withClusterId;
  }

  static Scenario scenario() {
    return scenario(true);
  }

  /**
   * Returns the {@code cluster} scenario. In one of its faults, the members' DNS names are pointed
   * at new instances with empty disks.
   *
   * @param withClusterId whether those new instances are configured with the id of the existing
   *     cluster
   */
  static Scenario scenario(boolean withClusterId) {
    return new Scenario(
        "cluster",
        "members form a cluster from one list under kills, pauses, partitions, lost disks and"
            + " upgrades",
        ClusterStory::swarm,
        (plan, chance) -> new ClusterStory(plan, chance, withClusterId).write());
  }

  static SimulationOptions.Builder swarm(SimulationOptions.Builder swarm) {
    return swarm
        .workers(0)
        .cluster(ClusterSpec.DEFAULT.withFailover(Duration.ofSeconds(5)).withRebalance(true))
        .image(SimulatedApplication.JOB_IMAGE, SimulatedImage.exits(Duration.ofSeconds(2), 0));
  }

  private void write() {
    plan.at(at, "all members are off, with empty disks", SimulatedCluster::members);
    boolean together = chance.withProbability(0.3);
    for (String member : MEMBERS) {
      Duration start = together ? at : chance.between(at, MEETING.dividedBy(2));
      step(start, "start " + member, all -> all.start(member));
    }
    for (int i = chance.nextInt(5); i > 0; i--) {
      at = chance.between(Duration.ZERO, MEETING);
      fault(MEETING);
    }
    at = MEETING;
    for (int i = 0; i < FAULTS; i++) {
      at = at.plus(chance.between(Duration.ZERO, Duration.ofSeconds(12)));
      fault(Duration.ofSeconds(chance.withProbability(0.1) ? 30 : 8));
    }
    if (chance.withProbability(0.3)) {
      Duration from = chance.between(MEETING, at);
      plan.during(
          from,
          from.plusSeconds(15),
          InjectedFault.of(
              "switch the members' names to empty copies",
              c -> c.members().switchNames(withClusterId),
              c -> c.members().stopCopies()));
    }
    for (int i = chance.nextInt(4); i > 0; i--) {
      pauseWorker(any(List.of("billing", "consume", "report", "audit")));
    }
  }

  private void pauseWorker(String worker) {
    Duration from = chance.between(MEETING, at);
    boolean makeUp = chance.withProbability(0.5);
    plan.during(
        from,
        from.plus(chance.between(Duration.ZERO, Duration.ofSeconds(30))),
        InjectedFault.of(
            "pause the worker " + worker,
            c -> operate(c, "pause " + worker, (app, tx) -> app.pause(tx, worker)),
            c -> operate(c, "resume " + worker, (app, tx) -> app.resume(tx, worker, makeUp))));
  }

  private static void operate(
      SimulatedCluster cluster,
      String what,
      BiConsumer<SimulatedApplication, Transaction> request) {
    if (cluster.options().parts() instanceof SimulatedApplication application) {
      Users.request(cluster, what, tx -> request.accept(application, tx));
    }
  }

  private void fault(Duration longest) {
    String member = any(MEMBERS);
    Duration end = at.plus(chance.between(Duration.ZERO, longest));
    if (chance.withProbability(0.25)) {
      reconfigure(any(MEMBERS), end);
    }
    switch (chance.nextInt(9)) {
      case 0 -> outage(member, end, "kill", all -> all.kill(member, false));
      case 1 -> outage(member, end, "power off", all -> all.kill(member, true));
      case 2, 3 -> outage(member, end, "lose the disk of", all -> all.loseDisk(member));
      case 4 -> outage(member, end, "restore an old disk of", all -> all.restoreOldDisk(member));
      case 5 ->
          plan.during(
              at,
              end,
              InjectedFault.of(
                  "pause " + member,
                  c -> c.members().pause(member),
                  c -> c.members().resume(member)));
      case 6 -> {
        List<String> others = MEMBERS.stream().filter(each -> !each.equals(member)).toList();
        List<String> cut = chance.withProbability(0.7) ? others : List.of(any(others));
        plan.during(at, end, InjectedFault.partition(List.of(member), cut));
      }
      case 7 -> upgrade(at, member, 1 + chance.nextInt(RELEASES));
      default -> {
        int release = 1 + chance.nextInt(RELEASES);
        for (int i = 0; i < MEMBERS.size(); i++) {
          upgrade(at.plus(end.minus(at).multipliedBy(i)), MEMBERS.get(i), release);
        }
      }
    }
  }

  /**
   * Adds a fault in which an operator restarts a member with a different member list or secret, and
   * later reverts the change.
   */
  private void reconfigure(String member, Duration end) {
    boolean list = chance.withProbability(0.5);
    BiConsumer<SimulatedMembers, Boolean> change =
        list ? (all, on) -> all.changeList(member, on) : (all, on) -> all.changeSecret(member, on);
    plan.during(
        chance.between(at, end),
        end.plusSeconds(2),
        InjectedFault.of(
            "give " + member + " another " + (list ? "list" : "secret"),
            c -> change.accept(c.members(), true),
            c -> change.accept(c.members(), false)));
  }

  private void upgrade(Duration when, String member, int release) {
    step(
        when,
        "restart " + member + " with release " + release,
        all -> all.upgrade(member, release));
  }

  private void outage(String member, Duration end, String text, Consumer<SimulatedMembers> begin) {
    plan.during(
        at,
        end,
        InjectedFault.of(
            text + " " + member, c -> begin.accept(c.members()), c -> c.members().start(member)));
  }

  private void step(Duration when, String text, Consumer<SimulatedMembers> action) {
    plan.at(when, text, c -> action.accept(c.members()));
  }
}
