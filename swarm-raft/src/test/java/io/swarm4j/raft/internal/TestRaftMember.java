package io.swarm4j.raft.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** A Raft log with a minimal replica of the state, without a manager's other components. */
final class TestRaftMember implements Log.Replica, AutoCloseable {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final RaftLog log;
  private View state = View.EMPTY;
  private long term;
  private long newestTerm;
  private boolean leading;
  private int restored;
  private int lost;
  private UnavailableException failure;

  TestRaftMember(RaftOptions options) {
    this(new RaftLog(options));
  }

  TestRaftMember(RaftLog log) {
    this.log = log;
  }

  TestRaftMember open() {
    log.open(this);
    return this;
  }

  String id() {
    return log.id();
  }

  /** Proposes an entry that creates a service with the given name. */
  CompletionStage<Void> write(String name) {
    return log.propose(entry(name));
  }

  /**
   * Returns the entry that {@link #write} proposes, in the last term in which this manager was the
   * leader.
   */
  LogEntry entry(String name) {
    return entry(ServiceSpec.of(name, "image"));
  }

  /** Returns an entry that creates the service. */
  synchronized LogEntry entry(ServiceSpec spec) {
    StoreTransaction tx = new StoreTransaction(state, NOW, Integer.MAX_VALUE);
    Service service = tx.put(Service.create(new ServiceId(1, spec.name().hashCode()), spec));
    return new LogEntry(term, tx.revision(), NOW, List.of(service), List.of());
  }

  /** Raises the feature level of the state. */
  void writeAndAwait(int featureLevel) throws Exception {
    log.propose(entry(featureLevel)).toCompletableFuture().get(TIMEOUT.toSeconds(), SECONDS);
  }

  /**
   * Writes ten entries per second until a change has ended, and throws if the change has failed.
   */
  void writeUntil(CompletionStage<Void> change) throws Exception {
    CompletableFuture<Void> result = change.toCompletableFuture();
    while (true) {
      try {
        result.get(100, MILLISECONDS);
        return;
      } catch (TimeoutException pending) {
        writeAndAwait(1);
      }
    }
  }

  private synchronized LogEntry entry(int featureLevel) {
    StoreTransaction tx = new StoreTransaction(state, NOW, Integer.MAX_VALUE);
    Cluster cluster = tx.put(tx.cluster().withFeatureLevel(featureLevel));
    return new LogEntry(term, tx.revision(), NOW, List.of(cluster), List.of());
  }

  void writeAndAwait(String name) throws Exception {
    writeAndAwait(ServiceSpec.of(name, "image"));
  }

  void writeAndAwait(ServiceSpec spec) throws Exception {
    log.propose(entry(spec)).toCompletableFuture().get(TIMEOUT.toSeconds(), SECONDS);
  }

  @Override
  public synchronized void restore(View view) {
    state = view;
    restored++;
    notifyAll();
  }

  @Override
  public synchronized void committed(LogEntry entry) {
    StoreTransaction tx = new StoreTransaction(state, entry.at(), Integer.MAX_VALUE);
    entry.puts().forEach(tx::put);
    state = tx.result();
    notifyAll();
  }

  @Override
  public synchronized void termBegan(long newTerm) {
    newestTerm = newTerm;
    notifyAll();
  }

  @Override
  public synchronized void leadershipGained(long newTerm) {
    term = newTerm;
    leading = true;
    notifyAll();
  }

  @Override
  public synchronized void leadershipLost() {
    leading = false;
    lost++;
    notifyAll();
  }

  @Override
  public synchronized void failed(UnavailableException why) {
    failure = why;
    notifyAll();
  }

  /** Returns the reason why the log has failed, or null if it has not. */
  synchronized UnavailableException failure() {
    return failure;
  }

  @Override
  public synchronized View state() {
    return state;
  }

  synchronized boolean leads() {
    return leading;
  }

  synchronized long term() {
    return term;
  }

  synchronized long newestTerm() {
    return newestTerm;
  }

  synchronized int restored() {
    return restored;
  }

  synchronized int lost() {
    return lost;
  }

  boolean has(String service) {
    return state().serviceNamed(service) != null;
  }

  /** Waits until the condition holds for this manager. */
  synchronized void await(String what, Predicate<TestRaftMember> condition) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.test(this)) {
      long left = (deadline - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        throw new AssertionError(id() + ": " + what + " did not happen in " + TIMEOUT);
      }
      // Poll as well, because no notification arrives for conditions outside the replica.
      wait(Math.min(left, 50));
    }
  }

  @Override
  public void close() {
    log.close();
  }
}
