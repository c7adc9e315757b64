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
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs several processes of an application that embeds a cluster, and observes their work through a
 * {@link FencedResource}. The members are numbered from 1. A "part" of their work is the
 * application's singleton or one of its shards.
 *
 * <p>This object owns the processes and the settings for their next start, and must be controlled
 * from one thread. To detect when a part has moved to another member, it inspects the members'
 * actual writes rather than the swarm's state. Comparing the times of these writes requires that
 * all members share this machine's clock.
 */
public final class MemberCluster implements AutoCloseable {
  /** The default number of members. */
  public static final int MEMBERS = 3;

  /**
   * The timeout for all waits. Anything that takes longer is considered stuck, even on a busy
   * machine.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The number of members that {@link #grow} adds. */
  private static final int GROWTH = 2;

  private static final int POLL_INTERVAL_MILLIS = 20;
  private static final String SECRET = "the secret of a cluster on this machine";

  private final Path directory;
  private final Duration failover;
  private final int period;
  private final List<String> addresses = new ArrayList<>();
  private final List<ManagerProcess> members = new ArrayList<>();
  private final int size;
  private final int[] versions;
  private final int[] copies;
  private final Duration[] extraFailover;
  private final boolean[] newSecret;
  private final boolean[] longerList;
  private final FencedResource resource;
  private final CallLedger ledger = new CallLedger();
  private final NoteLedger notes = new NoteLedger();
  private @Nullable LoopDisks disks;
  private int lostDisks;
  private boolean grown;

  /**
   * Creates a cluster of test applications without starting it. Each application declares a
   * singleton worker, sharded workers and a scheduled job.
   *
   * @param period the seconds between two runs of the scheduled job, which must divide 60. With 0,
   *     there is no scheduled job, and the singleton and the shards do no work
   */
  public MemberCluster(Path directory, Duration failover, int period) {
    this(directory, failover, period, MEMBERS);
  }

  MemberCluster(Path directory, Duration failover, int period, int size) {
    this.size = size;
    this.versions = IntStream.generate(() -> 1).limit(size + GROWTH).toArray();
    this.copies = new int[size + GROWTH];
    this.extraFailover = Collections.nCopies(size + GROWTH, Duration.ZERO).toArray(Duration[]::new);
    this.newSecret = new boolean[size + GROWTH];
    this.longerList = new boolean[size + GROWTH];
    this.directory = directory;
    this.failover = failover;
    this.period = period;
    this.resource = new FencedResource(Duration.ofSeconds(period));
  }

  /**
   * Starts all members on the loopback address, and waits until the work is distributed among them.
   */
  public void start() throws IOException, InterruptedException {
    start(null, null);
  }

  void start(@Nullable Switchboard network, @Nullable LoopDisks loopDisks)
      throws IOException, InterruptedException {
    disks = loopDisks;
    int port = network == null ? freePorts(size + GROWTH) : 0;
    // The additional addresses are for a longer list of members.
    for (int number = 1; number <= size + GROWTH; number++) {
      String address =
          network == null
              ? "127.0.0.1:" + (port + 2 * (number - 1))
              : network.listenAddress(number);
      addresses.add(address);
    }
    for (int number = 1; number <= size; number++) {
      members.add(newProcess(number, network));
    }
    for (int number = 1; number <= size; number++) {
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
        network == null ? addresses.get(number - 1) : network.listenAddress(number),
        network == null ? List.of() : network.add(number),
        line -> {
          resource.handle(name, line);
          ledger.handle(name, line);
          notes.handle(line);
        });
  }

  /**
   * Disconnects a member permanently, and starts a new process at its address from a copy of its
   * disk.
   *
   * @return the original process, which is still running
   */
  ManagerProcess replaceByCopy(int number, Switchboard network)
      throws IOException, InterruptedException {
    ManagerProcess original = process(number);
    Path disk = folder(number);
    copies[number - 1]++;
    createFolder(number);
    try {
      original.signal("STOP"); // Pause the process, so that the copy of its disk is consistent.
      Instant from = Instant.now();
      network.pull(number);
      Commands.run("cp", "-a", disk + "/.", folder(number) + "/");
      original.signal("CONT");
      resource.paused(name(number), from, Instant.now());
      // Without this, a later power failure would empty the files that the member never rewrites.
      Commands.run("sync", "-f", folder(number) + "/");
      members.set(number - 1, newProcess(number, network));
      restart(number);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      original.kill();
      throw failed;
    }
    return original;
  }

  /**
   * Adds one second to the failover time setting of a cluster member, or removes that second if an
   * earlier call added it. The change takes effect at the member's next start.
   */
  void changeFailover(int number) {
    extraFailover[number - 1] = Duration.ofSeconds(1).minus(extraFailover[number - 1]);
  }

  /**
   * Toggles a member between two configurations of the cluster secret. In one, the member has only
   * the original secret. In the other, it uses a new secret but still accepts the original one. The
   * change takes effect at the member's next start.
   */
  void changeSecret(int number) {
    newSecret[number - 1] ^= true;
  }

  /**
   * Toggles whether the list of member addresses that one cluster member is configured with
   * contains one more address. The change takes effect at the member's next start.
   */
  void changeList(int number) {
    longerList[number - 1] ^= true;
  }

  /**
   * Returns the longest failover time that any member is configured with, which is the value that
   * the cluster uses. The failover time is the time within which work moves off a lost node.
   */
  Duration longestFailover() {
    return failover.plus(Collections.max(List.of(extraFailover)));
  }

  /**
   * Finds a range of consecutive free ports, with two ports for each member, and returns the lowest
   * port. The range lies below the ephemeral ports.
   */
  public static int freePorts(int members) {
    while (true) {
      int first = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      if (IntStream.range(first, first + 2 * members).allMatch(MemberCluster::isFree)) {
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

  /** Returns the operations on the members that {@link AddressFaults} needs. */
  AddressFaults.Managers managers() {
    return new AddressFaults.Managers() {
      @Override
      public int size() {
        return size;
      }

      @Override
      public ManagerProcess process(int number) {
        return MemberCluster.this.process(number);
      }

      @Override
      public void restart(int number) throws IOException {
        MemberCluster.this.restart(number);
      }

      @Override
      public int leader(int asked) throws InterruptedException {
        return MemberCluster.this.leader(asked);
      }

      @Override
      public boolean confirmsNewWrite(int writer, Duration limit) throws InterruptedException {
        Instant since = Instant.now();
        Thread.sleep(limit.toMillis()); // The clients of each member write once per second.
        return ledger.hasConfirmedSince(since);
      }

      @Override
      public void awaitHealth(int number) throws InterruptedException {
        MemberCluster.this.awaitHealth(number);
      }
    };
  }

  FencedResource resource() {
    return resource;
  }

  NoteLedger notes() {
    return notes;
  }

  /** Checks that a member reads every note that has been confirmed so far. */
  void requireNotes(int number) throws InterruptedException {
    Instant now = Instant.now();
    notes.requireAll(now, awaitAnswer(number, "notes"), name(number));
  }

  void awaitVoters(int asked, int count) throws InterruptedException {
    await(count + " voters", () -> process(asked).ask("voters").equals("OK " + count));
  }

  /** Repeats a command until the member accepts it, and returns the text after {@code OK}. */
  String awaitAnswer(int number, String command) throws InterruptedException {
    String[] answer = {""};
    await(
        "the answer of " + name(number) + " to '" + command + "'",
        () -> {
          answer[0] = process(number).ask(command);
          return answer[0].startsWith("OK");
        });
    return answer[0].substring("OK".length()).strip();
  }

  /** Adds two members to the list of each later start, and returns their numbers. */
  List<Integer> grow(Switchboard network) throws IOException, InterruptedException {
    grown = true;
    while (members.size() < size + GROWTH) {
      members.add(newProcess(members.size() + 1, network));
    }
    Arrays.fill(versions, size, size + GROWTH, IntStream.of(versions).max().orElseThrow());
    return IntStream.rangeClosed(size + 1, size + GROWTH).boxed().toList();
  }

  /** Kills all members, and undoes {@link #grow}. The added members keep their disks. */
  void shrink() {
    grown = false;
    members.forEach(ManagerProcess::kill);
  }

  /**
   * Moves the disks of the members that {@link #grow} has added aside, as the manual demands for a
   * restore. Those members would otherwise return as a part of the former swarm.
   */
  void loseDisksOfAddedMembers() throws IOException {
    for (int number = size + 1; number <= members.size(); number++) {
      if (Files.exists(folder(number))) {
        loseDisk(number);
      }
    }
  }

  void loseDisk(int number) throws IOException {
    Path folder = folder(number);
    Files.move(folder, folder.resolveSibling(folder.getFileName() + "-lost-" + ++lostDisks));
  }

  private void createFolder(int number) throws IOException {
    if (Files.exists(folder(number))) {
      return;
    }
    if (disks == null) {
      Files.createDirectories(folder(number));
      return;
    }
    try {
      disks.place(number, folder(number));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException("the disk of " + name(number) + " was not created", stop);
    }
  }

  /** Restores a backup on a machine as a cluster of one member, whose work is not observed. */
  ManagerProcess restoreAlone(List<String> backup, Switchboard network, int machine)
      throws IOException {
    String address = network.listenAddress(machine);
    ManagerProcess restored =
        new ManagerProcess(
            MemberProgram.class,
            Files.createTempDirectory(directory, "restored"),
            "restored",
            address,
            network.prefix(machine),
            line -> {});
    restored.restart(
        address, failover.toString(), "1.0", "0", SECRET, backup.get(0), backup.get(1));
    return restored;
  }

  CallLedger ledger() {
    return ledger;
  }

  /**
   * Waits until the record watch of every member has reported a write that began after this method
   * was called.
   */
  void awaitWatches() throws InterruptedException {
    Instant now = Instant.now();
    for (int number = 1; number <= size; number++) {
      String member = name(number);
      await("the watch of " + member, () -> ledger.hasSeenSince(member, now));
    }
  }

  /** Starts a member with its current settings, killing it first if it is still running. */
  public void restart(int number) throws IOException {
    restart(number, List.of());
  }

  /**
   * Starts a member with its current settings and additional arguments for {@link MemberProgram},
   * killing it first if it is still running.
   */
  void restart(int number, List<String> more) throws IOException {
    createFolder(number);
    int listed = size + (grown ? GROWTH : longerList[number - 1] ? 1 : 0);
    Stream<String> settings =
        Stream.of(
            String.join(",", addresses.subList(0, listed)),
            failover.plus(extraFailover[number - 1]).toString(),
            versions[number - 1] + ".0",
            String.valueOf(period),
            newSecret[number - 1] ? "after " + SECRET + "," + SECRET : SECRET);
    process(number).restart(Stream.concat(settings, more.stream()).toArray(String[]::new));
  }

  /** Takes a backup on a member, and returns the path of its file and its key. */
  List<String> backup(int number) throws IOException {
    Path file = Files.createTempDirectory(directory, "backup").resolve("state");
    String answer = process(number).ask("backup " + file);
    if (!answer.startsWith("OK ")) {
      throw new IllegalStateException("the backup has failed: " + answer);
    }
    return List.of(file.toString(), answer.substring("OK ".length()));
  }

  /**
   * Upgrades the application of one member to the lowest version that any member has, plus one. A
   * member that already has a higher version keeps it. The change takes effect at the member's next
   * start.
   */
  void upgrade(int number) {
    versions[number - 1] =
        Math.max(versions[number - 1], IntStream.of(versions).limit(size).min().orElseThrow() + 1);
  }

  /** Waits until there is a leader and returns its member number. */
  public int leader() throws InterruptedException {
    return leader(1);
  }

  int leader(int asked) throws InterruptedException {
    String[] answer = {""};
    await(
        "a leader",
        () -> {
          answer[0] = process(asked).ask("leader");
          return answer[0].matches("OK m[0-9]");
        });
    return Integer.parseInt(answer[0].substring("OK m".length()));
  }

  /**
   * Returns the leases that the cluster member with the given number currently holds. The key is
   * the name of the leased work, which is the test program's singleton task or one of its shards.
   */
  Map<String, Holder> heldBy(int number) {
    Map<String, Holder> held = resource.holders();
    held.values().removeIf(holder -> !holder.member().equals(name(number)));
    return held;
  }

  /**
   * Kills a member, and returns how long it took until all its work was running on other members.
   */
  public Duration kill(int number) throws InterruptedException {
    Instant killed = Instant.now();
    process(number).kill();
    return awaitTakeover(number, heldBy(number), killed);
  }

  /**
   * Sends SIGTERM to a member, and returns the longest interruption of the singleton or any shard
   * that the member ran.
   */
  public Duration terminate(int number) throws InterruptedException {
    Map<String, Holder> held = heldBy(number);
    Instant asked = Instant.now();
    if (!process(number).terminate(TIMEOUT)) {
      throw new IllegalStateException(
          name(number) + " did not exit within " + TIMEOUT + " of SIGTERM");
    }
    awaitTakeover(number, held, asked);
    return held.entrySet().stream()
        .map(part -> resource.gapAfter(part.getKey(), part.getValue()))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /**
   * Waits until other members have taken over the singleton and all shards from a lost member.
   * Returns the time from the loss to the last takeover.
   *
   * @param number the number of the lost member
   * @param held the singleton and the shards that the lost member ran
   * @param lost when the member was lost
   */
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
   * Waits until all members are healthy, the singleton and every shard have an active lease holder,
   * and this work is evenly distributed among the members.
   */
  public void awaitShares() throws InterruptedException {
    for (int number = 1; number <= size; number++) {
      awaitHealth(number);
    }
    Instant since = period == 0 ? Instant.MIN : Instant.now();
    await("a worker for each part", () -> resource.allHeld(holder -> holder.last().isAfter(since)));
    await(
        "an even share for each member",
        () ->
            IntStream.rangeClosed(1, size)
                .allMatch(each -> heldBy(each).size() >= MemberProgram.SHARDS / size));
  }

  /** Waits until a member reports no troubles. After a timeout, the error lists its troubles. */
  void awaitHealth(int number) throws InterruptedException {
    ManagerProcess member = process(number);
    try {
      await("the health of " + name(number), () -> member.ask("troubles").strip().equals("OK"));
    } catch (IllegalStateException stuck) {
      throw new IllegalStateException(
          stuck.getMessage() + "; its troubles are: " + member.ask("troubles"), stuck);
    }
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "timed out after "
                + TIMEOUT
                + " while waiting for "
                + what
                + "; the holders are "
                + resource.holders());
      }
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
  }

  /** Returns the CPU time that a member has used since its last start. */
  public Duration processorTime(int number) {
    return process(number).processorTime();
  }

  /**
   * Returns a description of each violation: two lease holders that were active at the same time,
   * or a scheduled run that was lost or duplicated.
   */
  public List<String> violations() {
    return Stream.concat(resource.violations().stream(), ledger.violations().stream()).toList();
  }

  @Override
  public void close() {
    members.forEach(ManagerProcess::close);
  }

  /**
   * Waits until each request from before the given time has completed, is cancelled or has failed.
   */
  void awaitRequests(Instant before) throws InterruptedException {
    Supplier<List<String>> open =
        () -> ledger.unfinishedRequests(before, process(1).ask("failed-requests"));
    try {
      await("the enqueued requests", () -> open.get().isEmpty());
    } catch (IllegalStateException timeout) {
      throw new IllegalStateException(
          "these confirmed requests have no outcome: " + open.get(), timeout);
    }
  }
}
