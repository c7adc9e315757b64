package io.swarm4j.examples.containers;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Takes three machines through a list of events, while a client calls the published port of each
 * machine. A seed chooses whether an event hits the leader, and how long the machine stays away.
 *
 * <p>Each event has a period in which requests to the other machines may fail. A redeployment may
 * fail no request and no lookup of a name, and neither a redeployment nor a killed program that
 * returns in time may replace a container. The database must keep its machine and all confirmed
 * rows, and the worker must work again.
 */
final class FleetSequence {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final long POLL_MILLIS = 250;
  private static final int CONTAINERS = 11;

  /** The time in which the other machines must stop choosing a task that cannot serve. */
  private static final long WITHDRAWAL_MILLIS = 3000;

  /** The failover time of the tutorial. */
  private static final long FAILOVER_MILLIS = 60_000;

  /** The shortest time for which a killed program keeps its containers. */
  private static final long RETURN_MILLIS = FAILOVER_MILLIS * 45 / 100;

  /**
   * What the tutorial promises for one event.
   *
   * @param mayFailUntil the time until which requests may fail
   */
  private record Promise(long mayFailUntil, boolean keepsContainers) {}

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private final List<FleetMember> members;
  private final Lan lan;
  private final Random random;

  FleetSequence(List<FleetMember> members, Lan lan, Random random) {
    this.members = members;
    this.lan = lan;
    this.random = random;
  }

  /**
   * Deploys the services, runs the events, and reports each event with its counts.
   *
   * @throws Violation at the first broken promise
   */
  void run(List<FleetEvent> events, Consumer<String> report)
      throws IOException, InterruptedException {
    for (FleetMember member : members) {
      member.start();
    }
    settle();
    FleetMember home = databaseHome();
    lan.startClient(members.stream().map(FleetMember::address).toList());
    await("the client gets no answer", () -> !lan.calls(0, now()).isEmpty());
    try (Witness witness = new Witness(home.machine, "volume=shop-db")) {
      for (FleetEvent event : events) {
        play(event, home, report);
        witness.checkDatabase();
        databaseHome();
      }
      report.accept(witness.summary());
    }
  }

  private void play(FleetEvent event, FleetMember home, Consumer<String> report)
      throws IOException, InterruptedException {
    String leader = members.get(0).ask("leader");
    boolean hitsLeader = random.nextBoolean();
    List<FleetMember> candidates =
        members.stream().filter(each -> each.toString().equals(leader) == hitsLeader).toList();
    if (candidates.isEmpty()) {
      throw new Violation("the swarm has no leader: " + leader);
    }
    FleetMember victim = candidates.get(random.nextInt(candidates.size()));
    Set<String> replaced = containers();
    long begun = now();
    Promise promise = cause(event, victim, hitsLeader);
    settle();
    long ended = now();
    Thread.sleep(2L * MeshClient.TIMEOUT_MILLIS);

    replaced.removeAll(containers());
    List<Lan.Call> calls =
        lan.calls(begun, ended).stream()
            .filter(call -> event.isSeamless() || !call.address().equals(victim.address()))
            .toList();
    List<Lan.Call> failed = calls.stream().filter(Lan.Call::failed).toList();
    var times = failed.stream().mapToLong(Lan.Call::begun).summaryStatistics();
    report.accept(
        String.format(
            Locale.ROOT,
            "%s of %s (%s%s): %d of %d requests failed within %.1f s, %d containers replaced%s,"
                + " settled after %d s",
            event,
            victim,
            hitsLeader ? "leader" : "follower",
            victim.equals(home) ? ", database" : "",
            failed.size(),
            calls.size(),
            failed.isEmpty() ? 0.0 : (times.getMax() - times.getMin()) / 1000.0,
            replaced.size(),
            promise.keepsContainers() ? "" : " (allowed)",
            (ended - begun) / 1000));
    List<Lan.Call> late = new ArrayList<>(failed);
    late.removeIf(call -> call.begun() < promise.mayFailUntil());
    lan.calls(ended, ended + MeshClient.TIMEOUT_MILLIS).stream()
        .filter(Lan.Call::failed)
        .forEach(late::add);
    if (!late.isEmpty()) {
      throw new Violation(
          late.size()
              + " requests should not have failed, such as "
              + late.get(0)
              + ", which began "
              + (late.get(0).begun() - begun)
              + " ms after the event");
    }
    for (FleetMember member : event.isSeamless() ? members : List.<FleetMember>of()) {
      List<String> lookups = member.failedLookupsSince(begun);
      if (!lookups.isEmpty()) {
        throw new Violation(
            lookups.size()
                + " lookups have failed on "
                + member
                + ", the first at "
                + lookups.getFirst());
      }
    }
    if (!replaced.isEmpty() && promise.keepsContainers()) {
      throw new Violation("the containers " + replaced + " were replaced");
    }
  }

  /** Causes an event and its repair. */
  private Promise cause(FleetEvent event, FleetMember victim, boolean leads)
      throws IOException, InterruptedException {
    long begun = now();
    long absence = 2000L + random.nextInt(8000);
    return switch (event) {
      case REDEPLOYMENT -> {
        victim.end("TERM");
        Thread.sleep(absence);
        victim.start();
        yield new Promise(begun, true);
      }
      case ROLLING_REDEPLOYMENT -> {
        // The order visits each pair of neighbors in both directions, because a node chooses which
        // other node answers for it.
        for (int step : List.of(0, 1, 2, 0, 2, 1, 0)) {
          FleetMember next = members.get((members.indexOf(victim) + step) % members.size());
          next.end("TERM");
          next.start();
          awaitReady(next);
        }
        yield new Promise(begun, true);
      }
      case KILL -> {
        victim.end("KILL");
        long killed = now();
        Thread.sleep(absence);
        victim.start();
        awaitReady(victim);
        // A killed leader counts as a silent node, whose containers keep their traffic.
        yield new Promise(
            leads ? now() : killed + WITHDRAWAL_MILLIS, now() - begun < RETURN_MILLIS);
      }
      case REBOOT -> {
        victim.end("TERM");
        victim.machine.stopEngine();
        long stopped = now();
        victim.machine.switchOff();
        Thread.sleep(absence);
        victim.machine.boot();
        victim.start();
        yield new Promise(stopped + WITHDRAWAL_MILLIS, false);
      }
      case POWER_CUT -> {
        victim.machine.cutPower();
        Thread.sleep(random.nextBoolean() ? absence : FAILOVER_MILLIS);
        victim.machine.boot();
        victim.start();
        yield new Promise(begun + FAILOVER_MILLIS, false);
      }
      case ENGINE_RESTART -> {
        victim.machine.stopEngine();
        Thread.sleep(absence);
        victim.machine.startEngine();
        yield new Promise(begun + FAILOVER_MILLIS, false);
      }
    };
  }

  /** Waits until all programs are ready, and until all services work. */
  private void settle() throws IOException, InterruptedException {
    for (FleetMember member : members) {
      awaitReady(member);
    }
    FleetMember first = members.get(0);
    await(
        "the services do not converge",
        () ->
            first.ask("deploy?1").equals("deployed")
                && first.ask("balanced").equals("true")
                && containers().size() == CONTAINERS);
    long converged = now();
    FleetMember home = databaseHome();
    await("the worker does not reach the database", () -> home.hasWorkAfter(converged));
  }

  private static void awaitReady(FleetMember member) throws IOException, InterruptedException {
    await(member + " is not ready", member::isReady);
  }

  private Set<String> containers() throws IOException, InterruptedException {
    Set<String> all = new TreeSet<>();
    for (FleetMember member : members) {
      all.addAll(member.containers());
    }
    return all;
  }

  /** Returns the only machine on which the database has ever run. */
  private FleetMember databaseHome() throws IOException, InterruptedException {
    List<FleetMember> homes = new ArrayList<>();
    for (FleetMember member : members) {
      if (member.hasDatabaseVolume()) {
        homes.add(member);
      }
    }
    if (homes.size() != 1) {
      throw new Violation("the database has a volume on the machines " + homes);
    }
    return homes.get(0);
  }

  static void await(String otherwise, Condition condition)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - end > 0) {
        throw new Violation(otherwise);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static long now() {
    return System.currentTimeMillis();
  }
}
