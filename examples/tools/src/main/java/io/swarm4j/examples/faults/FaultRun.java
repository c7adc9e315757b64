package io.swarm4j.examples.faults;

import io.swarm4j.sim.registers.Operation;
import io.swarm4j.sim.registers.Workload;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into several manager processes while clients continuously write and read. One
 * manager at a time is killed, paused or disconnected, or gets a full or slow disk. Managers also
 * restart at each other's addresses, through {@link AddressFaults}.
 *
 * <p>Each read must see the newest write that was confirmed before it, and after each fault all
 * managers must have the newest write. The history of the clients that overwrite values must be
 * linearizable.
 *
 * <p>The object owns the processes, the clients and, if it may create them, a private network and a
 * small file system. The calling thread injects the faults. The processes run in real time, so the
 * seed does not reproduce a run exactly.
 */
final class FaultRun implements AutoCloseable {
  private static final Duration RECOVERY = Duration.ofSeconds(90);
  private static final int MAX_PAUSE_MILLIS = 400;

  /**
   * How long the test suspends all writes before it isolates the leader. This gives every manager
   * time to answer a read after the last write.
   */
  private static final long IDLE_MILLIS = 700;

  /** The number of the manager whose disk is small enough to be filled. */
  private static final int ON_SMALL_DISK = 3;

  private final Path directory;
  private final int size;
  private final Random random;
  private final boolean onlyPauses;
  private final Consumer<String> log;
  private final ConfirmedWrites ledger = new ConfirmedWrites();
  private final Workload workload;
  private final Clients clients;
  private final List<ManagerProcess> managers = new ArrayList<>();
  private final boolean privileged = Switchboard.isPossible();
  private @Nullable Switchboard network;
  private @Nullable AddressFaults addresses;
  private boolean mounted;

  /** Injects one kind of fault into a manager for the given number of milliseconds. */
  private interface FaultInjector {
    void strike(int manager, long millis) throws IOException, InterruptedException;
  }

  /** An action that begins or ends a fault on a manager. */
  private interface Step {
    void on(int manager) throws IOException, InterruptedException;
  }

  private record Kind(String name, FaultInjector fault) {}

  /**
   * Creates a run whose faults are chosen by the seed.
   *
   * @param onlyPauses whether the only faults are short pauses of the leader, which must not cost
   *     it the leadership
   */
  FaultRun(Path directory, int size, long seed, boolean onlyPauses, Consumer<String> log) {
    this.size = size;
    this.directory = directory;
    this.random = new Random(seed);
    this.workload = new Workload(List.of(Operation.Kind.values()), Chance.seeded(seed));
    this.clients = new Clients(ledger, workload);
    this.onlyPauses = onlyPauses;
    this.log = log;
  }

  /**
   * Injects faults for the given time or until the first violation, and then checks the final state
   * of all managers. Returns the confirmed writes and the violations.
   */
  ConfirmedWrites run(Duration time) throws IOException, InterruptedException {
    deploy();
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end && ledger.isSound()) {
      for (Kind kind : round()) {
        if (System.nanoTime() < end && ledger.isSound()) {
          strike(kind);
        }
      }
      if (!workload.violations().isEmpty()) {
        break;
      }
    }
    return finish();
  }

  /** Injects each fault that changes addresses once, and then checks the final state. */
  ConfirmedWrites runAddressFaults() throws IOException, InterruptedException {
    // These faults restart many managers, which start slowly while the clients use all processors.
    clients.slowDown(500);
    deploy();
    for (Kind kind : addressFaults()) {
      if (ledger.isSound()) {
        strike(kind);
      }
    }
    return finish();
  }

  private ConfirmedWrites finish() throws IOException, InterruptedException {
    if (!ledger.isSound()) {
      // Some managers may be stopped or locked out, so their final state cannot be read.
      managers.forEach(ManagerProcess::kill);
    }
    clients.stop();
    Files.write(directory.resolve("history.txt"), workload.history());
    ledger.check(workload);
    for (int number = 1; number <= size && ledger.isSound(); number++) {
      String all = managers.get(number - 1).require("all");
      ledger.check("manager " + number, new TreeSet<>(Set.of(all.split(","))));
    }
    return ledger;
  }

  private void deploy() throws IOException, InterruptedException {
    if (!privileged) {
      log.accept(
          "skipping partitions, full disks and address changes, because they need root and iproute2");
    }
    Switchboard cables = privileged ? new Switchboard() : null;
    network = cables;
    if (cables != null) {
      Path small = Files.createDirectories(directory.resolve("m" + ON_SMALL_DISK));
      Commands.run("mount", "-t", "tmpfs", "-o", "size=96m", "tmpfs", small.toString());
      mounted = true;
      addresses = new AddressFaults(new AllManagers(), cables, directory, random);
    }
    for (int number = 1; number <= size; number++) {
      Path own = Files.createDirectories(directory.resolve("m" + number)).resolve("data");
      managers.add(
          cables == null
              ? new ManagerProcess(own, "m" + number, "127.0.0.1:0", List.of())
              : new ManagerProcess(
                  own, "m" + number, cables.listenAddress(number), cables.add(number)));
    }
    ManagerProcess first = managers.get(0);
    first.require("init");
    String address = first.require("address");
    for (ManagerProcess other : managers.subList(1, size)) {
      other.require("join " + first.require("token") + " " + address);
    }
    first.require("write first");
    ledger.confirm("first");
    for (int number = 1; number <= size; number++) {
      clients.start("m" + number, managers.get(number - 1));
    }
  }

  private List<Kind> addressFaults() {
    AddressFaults faults = Objects.requireNonNull(addresses, "address changes need root");
    return List.of(
        new Kind("at a stopped manager's address", (any, millis) -> log.accept(faults.reuse())),
        new Kind("swapped", (manager, millis) -> log.accept(faults.swap(manager))),
        new Kind("rotated", (any, millis) -> log.accept(faults.rotateAll())),
        new Kind(
            "displaced by another swarm",
            (manager, millis) -> log.accept(faults.lendToAnotherSwarm(manager))));
  }

  /**
   * Returns the faults of one round, with each kind once. The faults that replace the leader come
   * first, so that even a short run includes them. The others follow in random order.
   */
  private List<Kind> round() {
    List<Kind> kinds = new ArrayList<>();
    if (onlyPauses) {
      kinds.add(new Kind("paused", (manager, millis) -> pauseLeader(millis)));
      return kinds;
    }
    kinds.add(new Kind("killed", this::kill));
    kinds.add(new Kind("stopped and continued", this::pause));
    kinds.add(new Kind("on a slow disk", this::slowDown));
    if (privileged) {
      kinds.add(new Kind("cut off", this::cutOff));
      kinds.add(new Kind("on a full disk", (manager, millis) -> fill(millis)));
      kinds.addAll(addressFaults());
    }
    Collections.shuffle(kinds, random);
    kinds.add(
        0,
        new Kind(
            "stopped as the leader and replaced",
            (any, millis) -> replaceLeader(this::stop, this::resume, millis)));
    Switchboard cables = network;
    if (cables != null) {
      kinds.add(
          0,
          new Kind(
              "cut off as the leader and replaced",
              (any, millis) -> replaceLeader(cables::pull, cables::plugIn, millis)));
    }
    return kinds;
  }

  private void strike(Kind kind) throws IOException, InterruptedException {
    int victim = 1 + random.nextInt(size);
    long millis = onlyPauses ? 1L + random.nextInt(MAX_PAUSE_MILLIS) : 300L + random.nextInt(3700);
    long begin = System.nanoTime();
    try {
      kind.fault.strike(victim, millis);
      for (int number = 1; number <= size; number++) {
        awaitNewestWrite(number);
      }
    } catch (IllegalStateException broken) {
      ledger.violation("when a manager was " + kind.name + ": " + broken.getMessage());
      return;
    }
    log.accept(
        String.format(
            Locale.ROOT,
            "a manager was %s; the check of all managers finished after %.1f s",
            kind.name,
            (System.nanoTime() - begin) / 1e9));
  }

  private void awaitNewestWrite(int number) throws InterruptedException {
    String write = ledger.newest();
    long end = System.nanoTime() + RECOVERY.toNanos();
    String answer = ask(number, "has " + write);
    while (!answer.equals("OK true")) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("manager " + number + " did not recover: " + answer);
      }
      Thread.sleep(50);
      answer = ask(number, "has " + write);
    }
  }

  private String ask(int number, String line) {
    return managers.get(number - 1).ask(line);
  }

  private void kill(int manager, long millis) throws IOException, InterruptedException {
    managers.get(manager - 1).kill();
    Thread.sleep(millis);
    managers.get(manager - 1).restart();
  }

  private void pause(int manager, long millis) throws IOException, InterruptedException {
    stop(manager);
    Thread.sleep(millis);
    resume(manager);
  }

  private void stop(int manager) throws IOException, InterruptedException {
    managers.get(manager - 1).signal("STOP");
  }

  private void resume(int manager) throws IOException, InterruptedException {
    managers.get(manager - 1).signal("CONT");
  }

  /** Returns the number of the leader, waiting until the swarm's state names exactly one. */
  private int leader(int asked) throws InterruptedException {
    long end = System.nanoTime() + RECOVERY.toNanos();
    String answer = ask(asked, "leader");
    while (!answer.matches("OK m\\d")) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "no leader was elected in time; the last answer was: " + answer);
      }
      Thread.sleep(50);
      answer = ask(asked, "leader");
    }
    return Integer.parseInt(answer.substring("OK m".length()));
  }

  private void pauseLeader(long millis) throws IOException, InterruptedException {
    int leader = leader(1);
    pause(leader, millis);
    int next = leader(1);
    if (next != leader) {
      ledger.violation("the leadership moved to m" + next + " after a short pause of m" + leader);
    }
  }

  /**
   * Cuts the leader off from the other managers, so that they elect a new leader. The isolation
   * lasts until they have confirmed a write, and then for another {@code millis} milliseconds.
   *
   * <p>The clients send no writes to the old leader, so it has no sign that its state is outdated.
   * This makes it most likely to serve a stale read.
   */
  private void replaceLeader(Step isolate, Step restore, long millis)
      throws IOException, InterruptedException {
    int leader = leader(1);
    clients.writeTo(any -> false);
    Thread.sleep(IDLE_MILLIS);
    isolate.on(leader);
    int before = ledger.count();
    clients.writeTo(other -> !other.equals(managers.get(leader - 1)));
    long begin = System.nanoTime();
    while (ledger.count() == before && System.nanoTime() - begin < RECOVERY.toNanos()) {
      Thread.sleep(10);
    }
    if (ledger.count() == before) {
      ledger.violation("no write was confirmed while m" + leader + " was isolated");
    } else {
      log.accept(
          "m" + leader + " was replaced after " + (System.nanoTime() - begin) / 1_000_000 + " ms");
    }
    Thread.sleep(millis);
    restore.on(leader);
    clients.writeTo(any -> true);
  }

  private void cutOff(int manager, long millis) throws IOException, InterruptedException {
    Switchboard cables = Objects.requireNonNull(network);
    cables.pull(manager);
    Thread.sleep(millis);
    cables.plugIn(manager);
  }

  /**
   * Fills the small disk for the given time. Afterwards the manager is restarted, because a manager
   * that failed to write does not recover without a restart.
   */
  private void fill(long millis) throws IOException, InterruptedException {
    Path ballast = directory.resolve("m" + ON_SMALL_DISK).resolve("ballast");
    byte[] piece = new byte[64 << 10];
    try (OutputStream out = Files.newOutputStream(ballast)) {
      while (true) {
        out.write(piece);
      }
    } catch (IOException full) {
      Thread.sleep(millis);
    }
    Files.delete(ballast);
    managers.get(ON_SMALL_DISK - 1).restart();
  }

  /**
   * Slows down a manager's disk by writing and syncing a large file continuously, which delays each
   * sync of the managers.
   */
  private void slowDown(int manager, long millis) throws IOException {
    Path busy = directory.resolve("m" + manager).resolve("busy");
    long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
    try (FileChannel file =
        FileChannel.open(busy, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (System.nanoTime() < end) {
        file.write(ByteBuffer.allocate(4 << 20), 0);
        file.force(true);
      }
    }
    Files.delete(busy);
  }

  private final class AllManagers implements AddressFaults.Managers {
    @Override
    public int size() {
      return size;
    }

    @Override
    public ManagerProcess process(int number) {
      return managers.get(number - 1);
    }

    @Override
    public void restart(int number) throws IOException {
      process(number).restart();
    }

    @Override
    public int leader(int asked) throws InterruptedException {
      return FaultRun.this.leader(asked);
    }

    @Override
    public boolean confirmsNewWrite(int writer, Duration limit) {
      String command = "write minority-" + Integer.toHexString(random.nextInt());
      return CompletableFuture.supplyAsync(
              () -> ask(writer, command), work -> new Thread(work, "minority-write").start())
          .completeOnTimeout("", limit.toMillis(), TimeUnit.MILLISECONDS)
          .join()
          .startsWith("OK");
    }

    @Override
    public void awaitHealth(int number) throws InterruptedException {
      awaitNewestWrite(number);
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    managers.forEach(ManagerProcess::close);
    clients.stop();
    if (mounted) {
      Commands.run("umount", directory.resolve("m" + ON_SMALL_DISK).toString());
    }
    if (network != null) {
      network.close();
    }
  }
}
