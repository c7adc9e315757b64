package io.swarm4j.raft.internal;

import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.time.Chance;
import io.swarm4j.time.RealTime;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** A Raft group of managers in one JVM, each with its own directory. */
final class TestGroup implements AutoCloseable {
  /** Short timeouts, because tests have to wait for elections. */
  static final RaftTiming QUICK = new RaftTiming(Duration.ofMillis(300), Duration.ofMillis(50));

  final TestNetwork network = new TestNetwork();
  final Path directory;
  private final UUID group = UUID.randomUUID();
  private final KeyRing keys = KeyRing.create(Chance.secure());
  private final Map<String, TestRaftMember> managers = new ConcurrentSkipListMap<>();
  private long snapshotAfter = RaftOptions.SNAPSHOT_AFTER;
  private RaftTiming timing = QUICK;

  TestGroup(Path directory) {
    this.directory = directory;
  }

  TestGroup snapshotAfter(long bytes) {
    snapshotAfter = bytes;
    return this;
  }

  TestGroup timing(RaftTiming other) {
    timing = other;
    return this;
  }

  RaftOptions options(String id, String... founders) {
    Path mine = directory.resolve(id);
    return new RaftOptions(
        id,
        group,
        mine,
        List.of(founders),
        new RaftTransport.InJvm(network),
        timing,
        KeyVault.isIn(mine) ? KeyVault.open(mine, null) : KeyVault.create(mine, keys),
        this::newestKeys,
        snapshotAfter,
        new RealTime());
  }

  private KeyRing newestKeys() {
    return managers.values().stream()
        .map(manager -> manager.log.keys())
        .max(Comparator.comparingInt(KeyRing::newest))
        .orElseThrow();
  }

  /** Starts a new group with the given managers as its founders. */
  TestGroup found(String... ids) {
    for (String id : ids) {
      start(options(id, ids));
    }
    return this;
  }

  TestRaftMember start(RaftOptions options) {
    TestRaftMember manager = new TestRaftMember(options);
    managers.put(options.id(), manager);
    return manager.open();
  }

  /** Starts a manager from its existing directory. */
  TestRaftMember restart(String id) {
    return start(options(id));
  }

  void stop(String id) {
    managers.remove(id).close();
  }

  TestRaftMember get(String id) {
    return managers.get(id);
  }

  /** Waits until one of the managers leads, and returns it. */
  TestRaftMember awaitLeader() throws Exception {
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (System.nanoTime() < deadline) {
      for (TestRaftMember manager : managers.values()) {
        if (manager.leads() && !network.isCut(manager.id())) {
          return manager;
        }
      }
      Thread.sleep(5);
    }
    throw new AssertionError("nobody leads of " + managers.keySet());
  }

  /** Waits until one of the managers leads in a later term. */
  TestRaftMember awaitLeaderAfter(long term) throws Exception {
    for (TestRaftMember leader = awaitLeader(); ; leader = awaitLeader()) {
      if (leader.term() > term) {
        return leader;
      }
      Thread.sleep(5);
    }
  }

  /**
   * Waits until every manager has the service. A manager that has never received an entry takes no
   * part in elections.
   */
  void awaitOnAll(String service) throws Exception {
    for (TestRaftMember manager : all()) {
      manager.await("service " + service, copy -> copy.has(service));
    }
  }

  /** Checks whether a manager's log still contains the very first entry. */
  boolean hasFirstEntry(String id) {
    return hasFile(id, "log_(inprogress_0|0-\\d+)");
  }

  private boolean hasFile(String id, String pattern) {
    Path entries = directory.resolve(id).resolve(group.toString()).resolve("current");
    try (Stream<Path> files = Files.list(entries)) {
      return files.anyMatch(file -> file.getFileName().toString().matches(pattern));
    } catch (IOException | UncheckedIOException moved) {
      return true;
    }
  }

  /**
   * Checks whether a manager still has a log segment that starts at one of the first few entries.
   */
  boolean hasEntriesOfTheBeginning(String id) {
    return hasFile(id, "log_(inprogress_[0-5]|[0-5]-\\d+)");
  }

  /** Returns the size of a manager's largest complete snapshot, or 0 if it has none. */
  long snapshotBytes(String id) {
    File folder = directory.resolve(id).resolve(group.toString()).resolve("sm").toFile();
    return Stream.of(folder.listFiles((parent, name) -> name.matches("snapshot\\.\\d+_\\d+")))
        .mapToLong(File::length)
        .max()
        .orElse(0);
  }

  /** Returns a manager that is not the leader. */
  TestRaftMember follower() throws Exception {
    TestRaftMember leader = awaitLeader();
    return managers.values().stream().filter(one -> one != leader).findFirst().orElseThrow();
  }

  List<TestRaftMember> all() {
    return List.copyOf(managers.values());
  }

  void stopAll() {
    closeTogether(all());
    managers.clear();
  }

  /** Closes the managers in parallel, because each can take up to a second. */
  static void closeTogether(List<TestRaftMember> managers) {
    managers.stream()
        .map(one -> CompletableFuture.runAsync(one::close, work -> new Thread(work).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    stopAll();
  }
}
