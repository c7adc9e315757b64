package io.swarm4j.raft.internal;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.GroupHistory.Count;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one group through rounds of random moves. After each round, all faults end, and every voter
 * must catch up. A move may fail or time out, so only that last wait depends on the machine's
 * speed. The seed chooses the moves, but the threads of Ratis make each run different.
 */
final class RandomFaults {
  private static final Logger LOG = LoggerFactory.getLogger(RandomFaults.class);
  private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("raft.patience", 180));
  private static final Duration NO_PROGRESS = Duration.ofSeconds(15);
  private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MOVE = Duration.ofMillis(1500);
  private static final Duration BRIEF = Duration.ofMillis(400);
  private static final Duration SLOW_SYNC = Duration.ofMillis(200);

  /** A manager that compacts rarely keeps entries which the others have replaced by a snapshot. */
  private static final List<Integer> SNAPSHOT_BYTES = List.of(600, 600, 2000, 100_000, 100_000);

  final GroupHistory history = new GroupHistory();

  private final Path directory;
  private final int size;
  private final Random random;
  private final FaultyLinks links;
  private final UUID group = UUID.randomUUID();
  private final KeyRing firstKeys = KeyRing.create(Chance.secure());
  private final Map<String, CheckedManager> managers = new ConcurrentSkipListMap<>();
  private final Set<String> leaving = new HashSet<>();
  private final List<String> moves = new ArrayList<>();
  private CompletableFuture<Void> voterChange;
  private RaftTiming timing = TestGroup.QUICK;
  private boolean keysWithheld;
  private int lastNumber;

  RandomFaults(Path directory, int size, boolean tcp, long seed) {
    this.directory = directory;
    this.size = size;
    this.random = new Random(seed);
    this.links = new FaultyLinks(tcp);
  }

  void fileStep(String operation) {
    managers.values().forEach(manager -> manager.fileStep(operation));
  }

  /** Runs at least one round, and at most the given number. */
  void run(int rounds, BooleanSupplier timeIsUp) throws Exception {
    try (links) {
      List<String> founders = Stream.generate(this::newId).limit(size).toList();
      for (String id : founders) {
        start(id, directory.resolve(id), founders);
      }
      settle();
      for (int round = 0; round == 0 || (round < rounds && !timeIsUp.getAsBoolean()); round++) {
        note("round " + round);
        for (int move = 0; move < 16; move++) {
          move();
          verify();
        }
        settle();
        history.count(Count.ROUNDS);
      }
      managers.values().forEach(manager -> manager.stop(false));
      for (CheckedManager manager : managers.values()) {
        awaitClosed(manager);
      }
      verify();
    } catch (Exception | AssertionError failed) {
      dumpThreads();
      throw new AssertionError(
          directory.getFileName()
              + ": "
              + failed.getMessage()
              + "\nmanagers: "
              + managers.values()
              + "\nmoves: "
              + moves,
          failed);
    } finally {
      managers.values().forEach(manager -> manager.stop(false));
    }
  }

  private void dumpThreads() throws IOException {
    List<String> lines = new ArrayList<>();
    Thread.getAllStackTraces()
        .forEach((thread, frames) -> {
          lines.add(thread.getName());
          Stream.of(frames).forEach(frame -> lines.add("  " + frame));
        });
    Files.write(directory.resolve("threads.txt"), lines);
  }

  private void move() throws Exception {
    try {
      switch (random.nextInt(13)) {
        case 0, 1, 2, 3, 4, 5 -> changeLinks();
        case 6 -> stop(any(managers.values()));
        case 7 -> disturb(any(managers.values()));
        case 8 -> restartStopped();
        case 9 -> rotateKeys();
        case 10 -> changeVoters();
        case 11 -> cutPowerOfAll();
        default -> transferLeadership(any(managers.values()));
      }
      any(managers.values()).read();
    } catch (SwarmException refused) {
      note("refused: " + refused.getMessage());
    }
  }

  private void changeLinks() throws Exception {
    if (links.minority().isEmpty()) {
      partition();
      write(2 + random.nextInt(random.nextBoolean() ? 4 : 12));
      return;
    }
    CheckedManager manager = managers.get(any(links.minority()));
    boolean disturbed = random.nextInt(3) == 0;
    if (disturbed) {
      disturb(manager);
    }
    note("reconnect " + manager.id());
    links.minority().remove(manager.id());
    boolean caughtUp =
        within(
            disturbed ? BRIEF : MOVE,
            () ->
                !manager.isRunning() || manager.state().revision() >= history.confirmedRevision());
    if (caughtUp && random.nextBoolean()) {
      transferLeadership(manager);
    } else if (!caughtUp && random.nextBoolean()) {
      note("cut again " + manager.id());
      links.minority().add(manager.id());
      write(6);
    }
  }

  /** Cuts off a minority. If that includes the leader, the leader gets a burst of writes. */
  private void partition() {
    Optional<CheckedManager> deposed = leader().filter(leader -> random.nextBoolean());
    Set<String> side = new TreeSet<>();
    deposed.ifPresent(leader -> side.add(leader.id()));
    while (side.size() < size / 2) {
      side.add(any(managers.keySet()));
    }
    note("cut " + side + deposed.map(leader -> " with a burst at " + leader.id()).orElse(""));
    links.minority().addAll(side);
    for (int i = 4 + random.nextInt(8); i > 0; i--) {
      deposed.ifPresent(leader -> leader.write(true));
    }
  }

  private void write(int count) throws Exception {
    if (!within(MOVE, () -> leader().isPresent())) {
      restartStopped();
      within(MOVE, () -> leader().isPresent());
    }
    int written = 0;
    while (written < count
        && leader().filter(leader -> succeeds(leader.write(random.nextInt(4) == 0))).isPresent()) {
      written++;
    }
    note("wrote " + written);
  }

  private void stop(CheckedManager manager) throws Exception {
    restartStopped();
    boolean crash = random.nextBoolean();
    note((crash ? "crash " : "stop ") + manager.id());
    manager.write(false);
    manager.stop(crash);
    write(random.nextInt(8));
  }

  /** Crashes all managers while their slow disks are syncing further writes. */
  private void cutPowerOfAll() throws Exception {
    note("power failure");
    managers.values().forEach(manager -> manager.cache.slowDown(SLOW_SYNC));
    write(1 + random.nextInt(3));
    leader().ifPresent(leader -> leader.write(false));
    LockSupport.parkNanos(random.nextLong(SLOW_SYNC.toNanos()));
    managers.values().forEach(manager -> manager.stop(true));
    restartStopped();
  }

  private void disturb(CheckedManager manager) {
    switch (random.nextInt(5)) {
      case 0, 1 -> {
        note("slow loading at " + manager.id());
        manager.holdLoading();
      }
      case 2 -> {
        // A majority that misses a key until the leader has deleted it needs an operator.
        if (!keysWithheld) {
          note("no keys for " + manager.id());
          manager.keysAvailable = false;
          keysWithheld = true;
        }
      }
      default -> {
        int steps = 1 + random.nextInt(20);
        note("crash " + manager.id() + " after " + steps + " steps");
        manager.crashAfter(steps);
      }
    }
  }

  private void rotateKeys() throws Exception {
    note("rotate keys");
    leader()
        .ifPresent(
            leader -> leader.log.rotateKeys().thenRun(() -> history.count(Count.KEY_ROTATIONS)));
    write(random.nextInt(6));
  }

  private void transferLeadership(CheckedManager next) {
    note("elect " + next.id());
    if (next.isRunning()
        && !links.minority().contains(next.id())
        && leader()
            .filter(leader -> succeeds(leader.log.transferLeadership(next.id())))
            .isPresent()) {
      within(BRIEF, () -> next.leadingTerm() > 0);
    }
  }

  /** Begins to add or remove a voter, once per round. The next moves disturb that change. */
  private void changeVoters() throws Exception {
    CheckedManager leader = leader().orElse(null);
    if (leader == null || voterChange != null) {
      return;
    }
    boolean remove = managers.size() > size;
    String id = remove ? any(managers.keySet()) : newId();
    note((remove ? "remove " : "add ") + id);
    if (remove) {
      leaving.add(id);
    } else {
      start(id, directory.resolve(id), List.of());
    }
    voterChange =
        (remove ? leader.log.remove(id) : leader.log.add(id))
            .thenRun(() -> history.count(Count.VOTER_CHANGES))
            .toCompletableFuture();
    within(Duration.ofMillis(random.nextInt(300)), voterChange::isDone);
  }

  private void settle() throws Exception {
    note("settle");
    links.minority().clear();
    managers.values().forEach(CheckedManager::endFaults);
    long start = System.nanoTime();
    long confirmed = history.confirmedRevision();
    long progress = start;
    for (String obstacle = trySettle(); !obstacle.isEmpty(); obstacle = trySettle()) {
      verify();
      if (history.confirmedRevision() > confirmed) {
        confirmed = history.confirmedRevision();
        progress = System.nanoTime();
      } else if (System.nanoTime() - progress > NO_PROGRESS.toNanos() && slowDownIfStarved()) {
        start = System.nanoTime();
        progress = start;
      }
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new AssertionError(obstacle + ", " + PATIENCE + " after the last fault");
      }
      Thread.sleep(20);
    }
    verify();
    voterChange = null;
    keysWithheld = false;
    leaving.clear();
  }

  /**
   * Restarts the managers with longer timeouts if the machine is too slow for an election, which
   * starts several threads. On a machine that is fast enough, no restart hides a stuck election.
   */
  private boolean slowDownIfStarved() throws Exception {
    long start = System.nanoTime();
    for (int i = 0; i < 10; i++) {
      Thread probe = new Thread(() -> {});
      probe.start();
      probe.join();
    }
    Duration timeout = timing.electionAfter();
    if (System.nanoTime() - start < timeout.toNanos()
        || timeout.compareTo(MAX_ELECTION_TIMEOUT) > 0) {
      return false;
    }
    timing = new RaftTiming(timeout.multipliedBy(3), timeout.multipliedBy(3));
    note("slow down to " + timing.electionAfter());
    managers.values().forEach(manager -> manager.stop(false));
    restartStopped();
    return true;
  }

  /**
   * Makes a write that every voter must read, and then closes the managers that are no voters.
   * Returns the step that has failed, or an empty string.
   */
  private String trySettle() throws Exception {
    restartStopped();
    CheckedManager leader = leader().orElse(null);
    if (leader == null) {
      return "there is no leader";
    }
    boolean changing = voterChange != null && !voterChange.isDone();
    List<String> voters;
    try {
      voters = leader.voters();
      if (!succeeds(leader.write(true))) {
        return leader.id() + " confirms no write";
      }
      if (changing) {
        return "the change of the voters does not end";
      }
      for (String id : voters) {
        if (!succeeds(managers.get(id).read())) {
          return id + " does not catch up with " + leader.id();
        }
        if (!managers.get(id).voters().equals(voters)) {
          return id + " has other voters than " + voters;
        }
      }
    } catch (UnavailableException stopped) {
      return stopped.getMessage();
    }
    for (CheckedManager manager : List.copyOf(managers.values())) {
      if (!voters.contains(manager.id())) {
        manager.stop(false);
        awaitClosed(manager);
        managers.remove(manager.id());
      }
    }
    return "";
  }

  private void verify() {
    history.verify();
    for (CheckedManager manager : managers.values()) {
      if (manager.failure() != null && !leaving.contains(manager.id())) {
        throw new AssertionError(manager.failure().getMessage(), manager.failure());
      }
    }
  }

  private void restartStopped() throws Exception {
    for (CheckedManager manager : managers.values()) {
      if (!manager.isRunning()) {
        awaitClosed(manager);
        verify();
        start(manager.id(), manager.directory(), List.of());
      }
    }
  }

  private void awaitClosed(CheckedManager manager) throws Exception {
    if (!within(PATIENCE, manager.closed::isDone)) {
      throw new AssertionError("close() of " + manager + " does not return");
    }
    manager.closed.get();
    try {
      manager.checkFiles();
    } catch (SwarmException damaged) {
      throw new AssertionError(damaged.getMessage(), damaged);
    }
  }

  private void start(String id, Path folder, List<String> founders) throws IOException {
    int snapshotAfter = any(SNAPSHOT_BYTES);
    note("start " + id + " with " + snapshotAfter);
    KeyVault keys =
        KeyVault.isIn(folder)
            ? KeyVault.open(folder, null)
            : KeyVault.create(folder, leader().map(leader -> leader.log.keys()).orElse(firstKeys));
    CheckedManager manager =
        new CheckedManager(
            new RaftOptions(
                id,
                group,
                folder,
                founders,
                links.plug(id),
                timing,
                keys,
                this::keysOfLeader,
                snapshotAfter,
                new RealTime()),
            history,
            links);
    managers.put(id, manager);
    try {
      manager.keysAvailable = false; // A node can call the leader only after its log has opened.
      manager.log.open(manager);
      manager.keysAvailable = true;
    } catch (RuntimeException failed) {
      if (!isPortTaken(failed)) {
        throw new AssertionError(id + " does not start: " + failed.getMessage(), failed);
      }
      manager.cache.close();
      start(id, folder, founders);
    }
  }

  private static boolean isPortTaken(Throwable failure) {
    return failure != null
        && (String.valueOf(failure.getMessage()).contains("already in use")
            || isPortTaken(failure.getCause()));
  }

  private KeyRing keysOfLeader() {
    return leader().orElseThrow(() -> new UnavailableException("there is no leader")).log.keys();
  }

  private Optional<CheckedManager> leader() {
    return managers.values().stream()
        .filter(manager -> manager.leadingTerm() > 0 && !links.minority().contains(manager.id()))
        .max(Comparator.comparingLong(CheckedManager::leadingTerm));
  }

  private String newId() {
    return directory.getFileName() + "-m" + ++lastNumber;
  }

  private <T> T any(Collection<T> choices) {
    return List.copyOf(choices).get(random.nextInt(choices.size()));
  }

  private void note(String move) {
    LOG.info("{}: {}", directory.getFileName(), move);
    moves.add(move.replace(directory.getFileName() + "-", ""));
  }

  private boolean succeeds(CompletionStage<?> call) {
    return call.handle((result, failure) -> failure == null)
        .toCompletableFuture()
        .completeOnTimeout(false, 5 * timing.electionAfter().toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private static boolean within(Duration limit, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(10_000_000);
    }
    return true;
  }
}
