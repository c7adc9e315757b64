package io.swarm4j.examples.faults;

import io.swarm4j.examples.faults.FencedResource.Holder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Breaks a member that keeps running, with a full disk, a hanging disk or a firewall. An election,
 * a change of the voters or a snapshot happens meanwhile. The member must resume without a restart,
 * and must still have every confirmed write after one. A violation throws {@link
 * IllegalStateException}.
 */
final class BrokenMemberFaults {
  private final MemberCluster cluster;
  private final List<Integer> all;
  private final Duration failover;
  private final Random random;
  private int firewalls;

  BrokenMemberFaults(MemberCluster cluster, int size, Duration failover, Random random) {
    this.cluster = cluster;
    this.all = IntStream.rangeClosed(1, size).boxed().toList();
    this.failover = failover;
    this.random = random;
  }

  /** Fills the disk of the member, or the disks of all members during an election. */
  String fillDisk(int member, LoopDisks disks) throws IOException, InterruptedException {
    if (random.nextInt(4) == 0) {
      int leader = cluster.leader();
      for (int each : all) {
        disks.fill(each);
      }
      cluster.process(leader).kill();
      Thread.sleep(failover.toMillis());
      for (int each : all) {
        disks.free(each);
      }
      cluster.restart(leader);
      return resume(member, "all disks were full during an election");
    }
    Map<String, Holder> held = cluster.heldBy(member);
    disks.fill(member);
    String outcome = "it was brief";
    if (random.nextBoolean()) {
      fillLog(member, 2); // The log fails only when it has used its preallocated space.
      outcome = awaitTakeover(member, held);
    }
    outcome += disturb(member);
    disks.free(member);
    return resume(member, outcome);
  }

  String hangDisk(int member, LoopDisks disks) throws IOException, InterruptedException {
    Map<String, Holder> held = cluster.heldBy(member);
    disks.freeze(member, true);
    String outcome;
    try {
      outcome = awaitTakeover(member, held) + disturb(member);
    } finally {
      disks.freeze(member, false);
    }
    return resume(member, outcome);
  }

  /** Closes the port for nodes, the Raft port or both. The other members must be able to write. */
  String closePorts(int member, Switchboard network) throws IOException, InterruptedException {
    String ports = List.of("2377-2378", "2378", "2377").get(firewalls++ % 3);
    Map<String, Holder> held = cluster.heldBy(member);
    network.closePorts(member, ports);
    String outcome = "port " + ports + " was closed";
    if (ports.endsWith("2378")) { // A follower needs only its Raft port.
      outcome += ", " + awaitTakeover(member, held);
    }
    fillLog(member, 1);
    outcome += disturb(member);
    network.openPorts(member);
    return resume(member, outcome);
  }

  private String awaitTakeover(int member, Map<String, Holder> held) throws InterruptedException {
    return "its work ran elsewhere after "
        + cluster.awaitTakeover(member, held, Instant.now()).toMillis()
        + " ms";
  }

  /** Causes a random event among the other members, and returns its description. */
  private String disturb(int member) throws IOException, InterruptedException {
    int event = random.nextInt(3);
    if (event == 0) {
      fillLog(member, 5);
      return ", and the others wrote a snapshot";
    }
    int leader = cluster.leader(next(member));
    int other = leader == member ? next(member) : leader;
    cluster.process(other).kill();
    if (event == 1) {
      cluster.loseDisk(other);
    }
    cluster.restart(other);
    Thread.sleep(failover.toMillis());
    return ", and "
        + MemberCluster.name(other)
        + (event == 1 ? " was replaced as a voter" : " was killed");
  }

  private String resume(int member, String outcome) throws IOException, InterruptedException {
    for (int each : all) {
      cluster.awaitHealth(each);
    }
    cluster.awaitVoters(member, all.size());
    cluster.restart(member);
    cluster.requireNotes(member);
    return outcome;
  }

  /** Runs a member under a CPU quota while it catches up. The member must not count as broken. */
  String throttle(int member) throws IOException, InterruptedException {
    ManagerProcess process = cluster.process(member);
    Instant from = Instant.now();
    try (CpuQuota quota = new CpuQuota(process.handle().pid())) {
      quota.limitTo(10);
      while (Instant.now().isBefore(from.plus(failover.multipliedBy(3)))) {
        fillLog(member, 1);
        String reports = cluster.awaitAnswer(next(member), "problems");
        String failure = cluster.awaitAnswer(member, "failure");
        if (reports.contains("is broken") || !failure.isEmpty()) {
          throw new IllegalStateException("a slow member counts as broken: " + reports + failure);
        }
        Thread.sleep(1000);
      }
    }
    cluster.resource().paused(MemberCluster.name(member), from, Instant.now());
    return "it had a tenth of a core, and did not count as broken";
  }

  private void fillLog(int broken, int megabytes) throws InterruptedException {
    for (int i = 0; i < megabytes; i++) {
      cluster.awaitAnswer(next(broken), "fill");
    }
  }

  private int next(int member) {
    return member % all.size() + 1;
  }
}
