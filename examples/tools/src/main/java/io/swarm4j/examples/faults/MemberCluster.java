package io.swarm4j.examples.faults;

import io.swarm4j.examples.faults.FencedResource.Holder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three processes of an application that embeds its cluster, and the resource that their workers
 * write to. Members have the numbers 1 to 3.
 */
public final class MemberCluster implements AutoCloseable {
  public static final int MEMBERS = 3;

  /** What takes longer than this, even on a busy machine, does not happen any more. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final int POLL_INTERVAL_MILLIS = 20;
  private static final String SECRET = "the secret of a cluster on this machine";

  private final Path directory;
  private final Duration failover;
  private final int period;
  private final List<String> addresses = new ArrayList<>();
  private final List<ManagerProcess> members = new ArrayList<>();
  private final int[] versions = {1, 1, 1};
  private final int[] copies = {0, 0, 0};
  private final Duration[] extraFailover = {Duration.ZERO, Duration.ZERO, Duration.ZERO};
  private final boolean[] newSecret = new boolean[MEMBERS];
  private final boolean[] longerList = new boolean[MEMBERS];
  private final FencedResource resource;

  /**
   * Starts nothing yet.
   *
   * @param period seconds between two scheduled runs, a divisor of 60; 0 for idle workers and no
   *     schedule
   */
  public MemberCluster(Path directory, Duration failover, int period) {
    this.directory = directory;
    this.failover = failover;
    this.period = period;
    this.resource = new FencedResource(Duration.ofSeconds(period));
  }

  /** Starts all members on the loopback address, and waits until they share the work. */
  public void start() throws IOException, InterruptedException {
    start(null);
  }

  void start(@Nullable Switchboard network) throws IOException, InterruptedException {
    int port = network == null ? freePorts() : 0;
    for (int number = 1; number <= MEMBERS + 1; number++) { // the last never starts
      String address =
          network == null
              ? "127.0.0.1:" + (port + 2 * (number - 1))
              : network.address(number) + ":2377";
      addresses.add(address);
    }
    for (int number = 1; number <= MEMBERS; number++) {
      members.add(newProcess(number, network));
    }
    for (int number = 1; number <= MEMBERS; number++) {
      restart(number);
    }
    awaitShares();
  }

  private ManagerProcess newProcess(int number, @Nullable Switchboard network)
      throws IOException, InterruptedException {
    String name = name(number);
    return new ManagerProcess(
        MemberProgram.class,
        folder(number),
        name,
        addresses.get(number - 1),
        network == null ? List.of() : network.add(number),
        line -> resource.handle(name, line));
  }

  /**
   * Cuts a member off for good, and starts a copy of its disk at its address.
   *
   * @return the original, which still runs
   */
  ManagerProcess replaceByCopy(int number, Switchboard network)
      throws IOException, InterruptedException {
    ManagerProcess original = process(number);
    Path disk = folder(number);
    copies[number - 1]++;
    try {
      original.signal("STOP"); // a snapshot of the disk is of one moment
      Instant from = Instant.now();
      network.pull(number);
      Commands.run("cp", "-a", disk.toString(), folder(number).toString());
      original.signal("CONT");
      resource.paused(name(number), from, Instant.now());
      members.set(number - 1, newProcess(number, network));
      restart(number);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      original.kill();
      throw failed;
    }
    return original;
  }

  /**
   * From its next start on, a member asks for a failover time that is a second longer, or no more.
   */
  void changeFailover(int number) {
    extraFailover[number - 1] = Duration.ofSeconds(1).minus(extraFailover[number - 1]);
  }

  /** From its next start on, a member has a new secret and accepts the first, or has that again. */
  void changeSecret(int number) {
    newSecret[number - 1] ^= true;
  }

  /** From its next start on, a member's list has a fourth address, or no more. */
  void changeList(int number) {
    longerList[number - 1] ^= true;
  }

  /** The failover time that the cluster has by the settings of its members. */
  Duration longestFailover() {
    return failover.plus(Collections.max(List.of(extraFailover)));
  }

  /** The first of two ports for each member, below those that the system gives out by itself. */
  private static int freePorts() {
    while (true) {
      int first = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      if (IntStream.range(first, first + 2 * (MEMBERS + 1)).allMatch(MemberCluster::isFree)) {
        return first;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  static String name(int number) {
    return "m" + number;
  }

  Path folder(int number) {
    int copy = copies[number - 1];
    return directory.resolve(name(number) + (copy == 0 ? "" : "-copy-" + copy));
  }

  ManagerProcess process(int number) {
    return members.get(number - 1);
  }

  FencedResource resource() {
    return resource;
  }

  /** Starts a member that has ended. */
  public void restart(int number) throws IOException {
    restart(number, List.of());
  }

  /** The same, with more arguments for the {@link MemberProgram}. */
  void restart(int number, List<String> more) throws IOException {
    Files.createDirectories(folder(number));
    Stream<String> settings =
        Stream.of(
            String.join(",", longerList[number - 1] ? addresses : addresses.subList(0, MEMBERS)),
            failover.plus(extraFailover[number - 1]).toString(),
            versions[number - 1] + ".0",
            String.valueOf(period),
            newSecret[number - 1] ? "after " + SECRET + "," + SECRET : SECRET);
    process(number).restart(Stream.concat(settings, more.stream()).toArray(String[]::new));
  }

  /** Makes a backup; returns its file and its key. */
  List<String> backup() throws IOException, InterruptedException {
    Path file = Files.createTempDirectory(directory, "backup").resolve("state");
    String answer = process(leader()).ask("backup " + file);
    if (!answer.startsWith("OK ")) {
      throw new IllegalStateException("the backup has failed: " + answer);
    }
    return List.of(file.toString(), answer.substring("OK ".length()));
  }

  /** From its next start on, a member has the version after that of the oldest one. */
  void upgrade(int number) {
    versions[number - 1] =
        Math.max(versions[number - 1], IntStream.of(versions).min().orElseThrow() + 1);
  }

  /** The member that leads. */
  public int leader() throws InterruptedException {
    String[] answer = {""};
    await(
        "a leader",
        () -> {
          answer[0] = process(1).ask("leader");
          return answer[0].matches("OK m[0-9]");
        });
    return Integer.parseInt(answer[0].substring("OK m".length()));
  }

  /** The parts that a member holds now. */
  Map<String, Holder> heldBy(int number) {
    Map<String, Holder> held = resource.holders();
    held.values().removeIf(holder -> !holder.member().equals(name(number)));
    return held;
  }

  /** Kills a member; returns how long it took until all its work ran elsewhere. */
  public Duration kill(int number) throws InterruptedException {
    Instant killed = Instant.now();
    process(number).kill();
    return awaitTakeover(number, heldBy(number), killed);
  }

  /** Sends a member SIGTERM; returns the longest time for which a part of its work stood still. */
  public Duration terminate(int number) throws InterruptedException {
    Map<String, Holder> held = heldBy(number);
    Instant asked = Instant.now();
    if (!process(number).terminate(TIMEOUT)) {
      throw new IllegalStateException(
          name(number) + " has not ended " + TIMEOUT + " after SIGTERM");
    }
    awaitTakeover(number, held, asked);
    return held.entrySet().stream()
        .map(part -> resource.gapAfter(part.getKey(), part.getValue()))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Waits until the others hold all parts; returns how long after the loss they had the last. */
  Duration awaitTakeover(int number, Map<String, Holder> held, Instant lost)
      throws InterruptedException {
    await(
        "a worker for each part of " + name(number),
        () -> resource.allHeld(holder -> !holder.member().equals(name(number))));
    Instant last =
        held.entrySet().stream()
            .map(part -> resource.takenOver(part.getKey(), part.getValue()))
            .flatMap(Optional::stream)
            .reduce(lost, (one, other) -> one.isAfter(other) ? one : other);
    return Duration.between(lost, last);
  }

  /**
   * Waits until all members are healthy, every part is worked on, and each member has its share.
   */
  public void awaitShares() throws InterruptedException {
    for (int number = 1; number <= MEMBERS; number++) {
      ManagerProcess member = process(number);
      await("the health of " + name(number), () -> member.ask("troubles").strip().equals("OK"));
    }
    Instant since = period == 0 ? Instant.MIN : Instant.now();
    await("a worker for each part", () -> resource.allHeld(holder -> holder.last().isAfter(since)));
    await(
        "an even share for each member",
        () ->
            IntStream.rangeClosed(1, MEMBERS)
                .allMatch(each -> heldBy(each).size() >= MemberProgram.SHARDS / MEMBERS));
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "waited "
                + TIMEOUT
                + " in vain for "
                + what
                + "; the holders are "
                + resource.holders());
      }
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
  }

  /** The processor time that a member has used since its last start. */
  public Duration processorTime(int number) {
    return process(number).processorTime();
  }

  /** Holders that overlapped, and scheduled runs that were lost or doubled. */
  public List<String> violations() {
    return resource.violations();
  }

  @Override
  public void close() {
    members.forEach(ManagerProcess::close);
  }
}
