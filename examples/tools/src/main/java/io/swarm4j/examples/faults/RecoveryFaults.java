package io.swarm4j.examples.faults;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes a cluster through power failures, resizing, backups and a mistaken restore. Each fault ends
 * with all members running, and throws {@link IllegalStateException} if a guarantee was broken.
 */
final class RecoveryFaults {
  /** The number of the disconnected machine on which backups are restored. */
  private static final int SPARE_MACHINE = 99;

  private final MemberCluster cluster;
  private final Switchboard network;
  private final Random random;
  private final List<Integer> all;
  private int checkedBackups;

  RecoveryFaults(MemberCluster cluster, int size, Switchboard network, Random random)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.network = network;
    this.random = random;
    this.all = IntStream.rangeClosed(1, size).boxed().toList();
    network.add(SPARE_MACHINE);
    network.pull(SPARE_MACHINE);
  }

  /** Cuts the power of all members, and optionally leaves a torn write at the end of each log. */
  String cutPower(LoopDisks disks, boolean tears) throws IOException, InterruptedException {
    disks.cutPower(all.stream().map(cluster::process).toList());
    int torn = 0;
    for (int member : all) {
      torn += tears && TornWrite.appendTo(cluster.folder(member), random) ? 1 : 0;
    }
    restart(all);
    return "all members lost their unsynced data"
        + (tears ? ", and " + torn + " logs were torn" : "");
  }

  /**
   * Adds two members while one member is down. Then leaves a bare majority that includes the member
   * that missed the change, and finally returns to the former size.
   */
  String resizeWithout(int absent) throws IOException, InterruptedException {
    all.forEach(member -> cluster.process(member).kill());
    List<Integer> added = cluster.grow(network);
    List<Integer> informed = Stream.concat(others(absent).stream(), added.stream()).toList();
    restart(informed);
    for (int member : informed) {
      cluster.awaitHealth(member);
    }
    cluster.awaitVoters(added.get(0), all.size() + added.size());

    informed.subList(0, informed.size() / 2).forEach(member -> cluster.process(member).kill());
    cluster.restart(absent);
    cluster.awaitHealth(absent);
    cluster.requireNotes(absent);

    cluster.shrink();
    restart(all);
    cluster.awaitVoters(absent, all.size());
    return "it missed the growth to "
        + (all.size() + added.size())
        + " members, and then completed a majority";
  }

  /** Kills all members, and takes a backup on the first one that returns. */
  String backUpAlone(int member) throws IOException, InterruptedException {
    Instant stored = Instant.now();
    cluster.requireNotes(member); // The member's own log now has all notes from before this read.
    all.forEach(each -> cluster.process(each).kill());
    cluster.restart(member);
    List<String> backup = cluster.backup(member);
    restart(others(member));
    check(backup, stored);
    return "its backup had every write of its log";
  }

  /**
   * Restores an outdated backup at one member's address, as a cluster of one, beside the others.
   */
  String restoreOn(int member) throws IOException, InterruptedException {
    Instant began = Instant.now();
    List<String> backup = cluster.backup(member);
    cluster.awaitWatches();
    cluster.process(member).kill();
    try (ManagerProcess restored = cluster.restoreAlone(backup, network, member)) {
      // A member that starts asks all addresses before it has a leader of its own.
      int restarted = others(member).get(0);
      cluster.restart(restarted);
      for (ManagerProcess side : List.of(cluster.process(restarted), restored)) {
        cluster.await(
            "the report of the second swarm", () -> side.ask("problems").contains("second swarm"));
      }
      for (int other : others(member)) {
        cluster.requireNotes(other);
      }
      compare(restored, began);
    }
    cluster.loseDisk(member);
    cluster.restart(member);
    return "both swarms kept their data, and reported the conflict";
  }

  /**
   * Restores a backup on a disconnected machine, and looks for the notes from before {@code time}.
   */
  void check(List<String> backup, Instant time) throws IOException {
    try (ManagerProcess restored = cluster.restoreAlone(backup, network, SPARE_MACHINE)) {
      compare(restored, time);
    }
  }

  private void compare(ManagerProcess restored, Instant time) {
    cluster.notes().requireAll(time, restored.require("notes"), "the restored backup");
    checkedBackups++;
  }

  int checkedBackups() {
    return checkedBackups;
  }

  private List<Integer> others(int member) {
    return all.stream().filter(each -> each != member).toList();
  }

  private void restart(List<Integer> members) throws IOException {
    for (int member : members) {
      cluster.restart(member);
    }
  }
}
