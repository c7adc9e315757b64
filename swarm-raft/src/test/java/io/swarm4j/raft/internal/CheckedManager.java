package io.swarm4j.raft.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.GroupHistory.Count;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.store.internal.seal.KeyRing;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * One run of a manager, from its start to its stop or crash. The state is a single service that
 * names the latest write, so snapshots stay small. Each change is reported to the group's history.
 */
final class CheckedManager implements Log.Replica {
  private static final ServiceId SERVICE = new ServiceId(1, 1);
  private static final AtomicLong NUMBERS = new AtomicLong();

  final RaftLog log;
  final WriteCache cache;
  final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** Completes when a stop or a crash has determined {@link #directory}. */
  final CompletableFuture<Void> directoryReady = new CompletableFuture<>();

  volatile boolean keysAvailable = true;

  private final RaftOptions options;
  private final GroupHistory history;
  private final FaultyLinks links;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicInteger stepsToCrash = new AtomicInteger();
  private volatile CompletableFuture<Void> loading = CompletableFuture.completedFuture(null);
  private volatile String fatalOperation;
  private volatile Path directory;
  private volatile View state = View.EMPTY;
  private volatile long leadingTerm;
  private volatile UnavailableException failure;
  private long proposedTerm;
  private long proposedRevision;

  CheckedManager(RaftOptions options, GroupHistory history, FaultyLinks links) {
    this.options = options;
    this.history = history;
    this.links = links;
    this.directory = options.directory();
    this.cache = new WriteCache(options.id());
    this.log = new RaftLog(options.withMissingKeys(this::fetchKeys));
  }

  private KeyRing fetchKeys() {
    step();
    if (!keysAvailable) {
      throw new UnavailableException("the keys are withheld");
    }
    return options.missingKeys().get();
  }

  String id() {
    return options.id();
  }

  /** Returns the directory for the next start. */
  Path directory() {
    return directory;
  }

  List<String> voters() {
    return log.members().stream().map(RaftMember::id).toList();
  }

  boolean isRunning() {
    return !stopped.get();
  }

  /** Returns the term in which this manager believes that it leads, or else 0. */
  long leadingTerm() {
    return isRunning() ? leadingTerm : 0;
  }

  UnavailableException failure() {
    return failure;
  }

  /** Proposes a write. A full write is appended without waiting for the earlier writes. */
  CompletionStage<Void> write(boolean full) {
    long term = leadingTerm;
    long revision = (term == proposedTerm ? proposedRevision : state.revision()) + 1;
    proposedTerm = term;
    proposedRevision = revision;
    String name = id() + "-" + NUMBERS.incrementAndGet();
    Service service =
        new StoreTransaction(View.EMPTY, Instant.EPOCH, 1)
            .put(Service.create(SERVICE, ServiceSpec.of(name, "image")));
    List<Id> padding = Collections.nCopies(full ? Proposals.FULL_CHANGES : 0, new ServiceId(1, 2));
    return log.propose(new LogEntry(term, revision, Instant.EPOCH, List.of(service), padding))
        .thenRun(() -> {
          if (isRunning()) {
            history.confirmed(id(), revision, name);
          }
        });
  }

  /** Makes a linearizable read, which must see every write that was confirmed before. */
  CompletionStage<Void> read() {
    long confirmed = history.confirmedRevision();
    return log.barrier()
        .thenRun(() -> {
          if (state.revision() < confirmed && isRunning()) {
            history.violated(this + " lacks the confirmed writes up to revision " + confirmed);
          }
        });
  }

  void holdLoading() {
    if (loading.isDone()) {
      loading = new CompletableFuture<>();
    }
  }

  void crashAfter(int steps) {
    fatalOperation = null;
    stepsToCrash.set(steps);
  }

  /** Crashes the manager after the next file operation whose description contains the text. */
  void crashAt(String operation) {
    fatalOperation = operation;
  }

  void endFaults() {
    stepsToCrash.set(0);
    keysAvailable = true;
    cache.speedUp();
    loading.complete(null);
  }

  /** Receives a file operation of any manager from {@link FileSteps}. */
  void fileStep(String operation) {
    if (operation.contains(options.directory() + File.separator)) {
      if (operation.contains("Files.move")
          && operation.endsWith(File.separator + LogFiles.SNAPSHOTS)) {
        history.count(Count.INSTALLED_SNAPSHOTS);
      }
      String fatal = fatalOperation;
      if (fatal != null && operation.contains(fatal)) {
        stop(true);
      }
      step();
    }
  }

  private void step() {
    if (stepsToCrash.decrementAndGet() == 0) {
      stop(true);
    }
  }

  /**
   * Begins to close the manager. A crash loses the unsynced entries, and nothing that the manager
   * still does has an effect.
   */
  void stop(boolean crash) {
    if (stopped.getAndSet(true)) {
      return;
    }
    if (crash) {
      links.unplug(id());
      boolean interrupted = Thread.interrupted();
      directory = directory.resolveSibling(id() + "-" + NUMBERS.incrementAndGet());
      if (cache.copyAsAfterPowerFailure(
          options.directory(), directory, state.revision() % 2 == 1)) {
        history.count(Count.CRASHES_WITH_LOST_WRITES);
      }
      history.count(Count.CRASHES);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    directoryReady.complete(null);
    loading.complete(null);
    cache.close();
    closed.completeAsync(
        () -> {
          log.close();
          links.unplug(id());
          return null;
        },
        work -> options.time().newThreads("close-" + id()).newThread(work).start());
  }

  /** Reports the stored entries that the snapshot covers, which a leader may send to others. */
  void checkFiles() throws IOException {
    LogFiles files = LogFiles.of(directory.resolve(options.group().toString()));
    if (files.snapshot() == null) {
      return;
    }
    TermIndex snapshot = LogFiles.lastEntryOf(files.snapshot());
    history.stored(id(), snapshot);
    List<TermIndex> entries = new ArrayList<>();
    files
        .segments()
        .forEach(segment -> LogFiles.read(segment, entry -> entries.add(TermIndex.valueOf(entry))));
    long index = snapshot.getIndex();
    Collections.reverse(entries);
    for (TermIndex entry : entries) {
      if (entry.getIndex() == index) {
        history.stored(id(), entry);
        index--;
      }
    }
  }

  @Override
  public void restore(View snapshot) {
    step();
    if (isRunning()) {
      loading.join();
    }
    advanceTo(snapshot);
  }

  @Override
  public void committed(LogEntry entry) {
    if (entry.revision() != state.revision() + 1) {
      history.violated(this + " has skipped to revision " + entry.revision());
    }
    advanceTo(View.of(entry.revision(), entry.puts()));
  }

  private void advanceTo(View next) {
    state = next;
    if (isRunning()) {
      next.services()
          .forEach(service -> history.applied(id(), next.revision(), service.spec().name()));
    }
  }

  @Override
  public void termBegan(long term) {}

  @Override
  public void leadershipGained(long term) {
    leadingTerm = term;
    history.elected(id(), term);
  }

  @Override
  public void leadershipLost() {
    leadingTerm = 0;
  }

  @Override
  public void failed(UnavailableException why) {
    if (isRunning()) {
      failure = why;
    }
  }

  @Override
  public View state() {
    return state;
  }

  @Override
  public String toString() {
    return id()
        + " at revision "
        + state.revision()
        + log.trouble().map(text -> " (" + text + ")").orElse("");
  }
}
