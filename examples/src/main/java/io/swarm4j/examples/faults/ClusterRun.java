package io.swarm4j.examples.faults;

import io.swarm4j.examples.faults.FencedResource.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a {@link MemberCluster} through random faults, one at a time. After each, all work must run
 * again, evenly shared.
 */
final class ClusterRun implements AutoCloseable {
  private final Random random;
  private final Duration failover;
  private final Consumer<String> log;
  private final MemberCluster cluster;
  private final List<Duration> takeovers = new ArrayList<>();
  private @Nullable Switchboard network;
  private int lostDisks;

  enum Kind {
    KILL,
    PAUSE,
    PARTITION,
    LOST_DISK,
    UPGRADE
  }

  ClusterRun(Path directory, long seed, Duration failover, Consumer<String> log) {
    this.random = new Random(seed);
    this.failover = failover;
    this.log = log;
    this.cluster = new MemberCluster(directory, failover, period(failover));
  }

  /** At least two scheduled runs are due during each failover. */
  private static int period(Duration failover) {
    return IntStream.of(30, 10, 5, 2)
        .filter(seconds -> 2L * seconds <= failover.toSeconds())
        .findFirst()
        .orElse(1);
  }

  /** Runs until the first violation; returns what must never happen and has. */
  List<String> run(int faults) throws IOException, InterruptedException {
    List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    if (Switchboard.isPossible()) {
      network = new Switchboard();
    } else {
      log.accept("without root and iproute2 no member is cut off");
      kinds.remove(Kind.PARTITION);
    }
    List<String> found = new ArrayList<>();
    try {
      cluster.start(network);
      for (int done = 0; done < faults && cluster.violations().isEmpty(); done++) {
        if (done % kinds.size() == 0) {
          Collections.shuffle(kinds, random);
        }
        log.accept(done + 1 + ": " + strike(kinds.get(done % kinds.size())));
        cluster.awaitShares();
      }
      Instant end = Instant.now();
      cluster.await("the scheduled runs until " + end, () -> cluster.resource().hasRunSince(end));
    } catch (IllegalStateException stuck) {
      found.add(String.valueOf(stuck.getMessage()));
    }
    found.addAll(cluster.violations());
    log.accept(cluster.resource().report());
    log.accept(
        takeovers.stream().filter(time -> time.compareTo(failover) <= 0).count()
            + " of "
            + takeovers.size()
            + " takeovers were within the failover time of "
            + failover.toMillis()
            + " ms");
    return found;
  }

  /** Every second fault hits the leader. Returns what has happened, once the fault is over. */
  private String strike(Kind kind) throws IOException, InterruptedException {
    int leader = cluster.leader();
    int member =
        random.nextBoolean() ? leader : (leader + random.nextInt(2)) % MemberCluster.MEMBERS + 1;
    Thread.sleep(random.nextInt(300));
    String outcome =
        switch (kind) {
          case KILL -> kill(member, false);
          case LOST_DISK -> kill(member, true);
          case PAUSE -> pause(member);
          case PARTITION -> partition(member);
          case UPGRADE -> upgrade(member);
        };
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + " of "
        + MemberCluster.name(member)
        + (member == leader ? ", the leader: " : ": ")
        + outcome;
  }

  private String kill(int member, boolean losesDisk) throws IOException, InterruptedException {
    Instant killed = Instant.now();
    cluster.process(member).kill();
    if (losesDisk) {
      Path folder = cluster.folder(member);
      Files.move(folder, folder.resolveSibling(folder.getFileName() + "-lost-" + ++lostDisks));
    }
    String outcome = last(member, killed);
    cluster.restart(member);
    return outcome;
  }

  private String pause(int member) throws IOException, InterruptedException {
    Instant from = Instant.now();
    cluster.process(member).signal("STOP");
    try {
      return last(member, from);
    } finally {
      cluster.process(member).signal("CONT");
      cluster.resource().paused(MemberCluster.name(member), from, Instant.now());
    }
  }

  private String partition(int member) throws IOException, InterruptedException {
    Switchboard cables = Objects.requireNonNull(network);
    cables.pull(member);
    String outcome = last(member, Instant.now());
    cables.plugIn(member);
    return outcome;
  }

  private String upgrade(int member) throws IOException, InterruptedException {
    Duration gap = cluster.terminate(member);
    cluster.upgrade(member);
    cluster.restart(member);
    return "its work stood still for " + gap.toMillis() + " ms";
  }

  /** A third of the faults end at some moment of the failover; the others outlast it. */
  private String last(int member, Instant since) throws InterruptedException {
    if (random.nextInt(3) == 0) {
      long millis = random.nextLong(failover.toMillis());
      Thread.sleep(millis);
      return "over after " + millis + " ms";
    }
    Map<String, Holder> held = cluster.heldBy(member);
    Duration takeover = cluster.awaitTakeover(member, held, since);
    takeovers.add(takeover);
    return "its work ran elsewhere after " + takeover.toMillis() + " ms";
  }

  @Override
  public void close() throws IOException, InterruptedException {
    cluster.close();
    if (network != null) {
      network.close();
    }
  }
}
