package io.swarm4j.raft.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.ratis.LeaderRequests;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.internal.Log.Replica;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.LogProgress;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine, which delivers committed entries and leadership changes to the store's
 * replica.
 *
 * <p>Every replica rejects an entry that was proposed in a different term than the term in which
 * Raft appended it, or that does not follow the current revision. This decision depends only on the
 * log, so all replicas agree, and the leader can safely propose entries that build on uncommitted
 * entries.
 *
 * <p>This class tracks the applied revision, the leadership status and the feature level. Ratis
 * calls it on its own threads, and a lock serializes the calls to the replica. After an entry fails
 * to apply, no later entry is applied.
 */
final class ReplicaStateMachine extends BaseStateMachine implements LeaderRequests.Owner {
  /**
   * The associated data for encrypting log entries, which prevents other encrypted data from being
   * accepted as an entry.
   */
  static final byte[] ENTRY = {'E'};

  private static final Message ACCEPTED = Message.EMPTY;
  private static final Message REFUSED = Message.valueOf("refused");
  private static final Message NOT_APPLIED = Message.valueOf("not applied");
  private static final long KEYS_RETRY_MILLIS = 500;
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateMachine.class);

  private final Replica replica;
  private final Seal seal;
  private final RaftSnapshots snapshots;
  private final Proposals proposals;
  private final KeyRotation rotation;
  private final Member member;
  private final LeaderRequests leaderRequests;

  /**
   * Held during each attempt to apply an entry or to load a snapshot, and during an installation.
   */
  private final ReentrantLock applying = new ReentrantLock();

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Object calls = new Object();
  private final LogProgress progress = new LogProgress();
  private long revision;
  private boolean leading;
  private int featureLevel;
  private volatile @Nullable RaftStorage storage;

  private volatile @Nullable KeysUnavailableException missingKey;

  /** Whether the replica has yet to receive the newest snapshot on disk. */
  private volatile boolean unloaded;

  /** Whether Ratis has paused the state machine in the current installation. */
  private boolean installing;

  /** Whether an earlier snapshot was waiting for its key when the current installation began. */
  private boolean wasPaused;

  /** The thread of Ratis that has loaded a received snapshot. */
  private @Nullable Thread loader;

  private volatile @Nullable Thread applier;
  private volatile @Nullable Thread logWriter;

  /** Whether the member has failed. If so, no later entry may be applied. */
  private volatile boolean halted;

  /**
   * Receives the state machine's events on behalf of the Raft member that owns it. The methods must
   * not block for long.
   */
  interface Member {

    /** Called after Ratis has opened the storage, and before it votes or appends an entry. */
    void storageOpened(RaftStorage storage) throws IOException;

    /** Called when an entry has been committed. */
    void committed();

    /**
     * Called when the state's feature level has increased, before that state is delivered to the
     * replica.
     */
    void levelRaised(int level);

    /** Called after each failed attempt to fetch a data key. */
    void keysMissing();

    /** Called when Ratis cannot write the log. */
    void logFailed(Throwable cause);

    /** Called when an entry or a snapshot cannot be applied. */
    void applyFailed(Throwable cause);
  }

  ReplicaStateMachine(
      Replica replica,
      Seal seal,
      RaftSnapshots snapshots,
      Proposals proposals,
      KeyRotation rotation,
      Member member,
      Time time) {
    this.replica = replica;
    this.seal = seal;
    this.snapshots = snapshots;
    this.proposals = proposals;
    this.rotation = rotation;
    this.member = member;
    this.leaderRequests = new LeaderRequests(this, time, member::logFailed);
  }

  @Override
  public LeaderRequests leaderRequests() {
    return leaderRequests;
  }

  /** Returns whether the reply to a write says that the replicas rejected the write. */
  static boolean isRefusal(Message reply) {
    return REFUSED.getContent().equals(reply.getContent());
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    this.storage = storage;
    member.storageOpened(storage);
    snapshots.open(storage);
    try {
      load();
    } catch (KeysUnavailableException later) {
      // The member has stopped between receiving a snapshot and fetching its key. A node can call
      // the leader only after its log has opened.
      if (!hasOtherVoters() || !snapshots.isIntact()) {
        throw later;
      }
      unloaded = true;
      setLastAppliedTermIndex(getLatestSnapshot().getTermIndex());
    }
    resume();
  }

  private boolean hasOtherVoters() throws IOException {
    LogEntryProto voters = VoterFiles.read(folder());
    return voters != null
        && voters.getConfigurationEntry().getPeersList().stream()
            .anyMatch(peer -> !peer.getId().equals(getId().toByteString()));
  }

  private Path folder() {
    return Objects.requireNonNull(storage).getStorageDir().getRoot().toPath();
  }

  /** Loads a snapshot whose key was missing at the start. Blocks until the key has been fetched. */
  void awaitSnapshotKey() {
    var _ = applyAfterSnapshot(() -> ACCEPTED);
  }

  @Override
  public boolean needsSnapshot() {
    KeysUnavailableException missing = missingKey;
    return missing != null && missing.isRetired();
  }

  @Override
  public void deleteReceivedParts() throws IOException {
    RaftSnapshots.deleteIncomplete(folder());
  }

  @Override
  public boolean tryBeginInstallation(long committed) {
    if (!applying.tryLock()) {
      return false;
    }
    if (!halted && !snapshots.isWriting() && (missingKey != null || isIdle(committed))) {
      return true;
    }
    applying.unlock();
    return false;
  }

  /**
   * Checks whether Ratis has nothing to apply or load. Shortly after {@link #reinitialize} returns,
   * Ratis clears its request for a load, even if that request is for a second snapshot. It calls no
   * method afterwards, but its thread then waits for the next commit.
   */
  private boolean isIdle(long committed) {
    return !isPaused()
        && getLastAppliedTermIndex().getIndex() >= committed
        && (loader == null || loader.getState() == Thread.State.TIMED_WAITING);
  }

  private boolean isPaused() {
    return getLifeCycleState() == LifeCycle.State.PAUSED;
  }

  @Override
  public void pause() {
    snapshots.prepareInstallation();
    installing = true;
    wasPaused = isPaused();
    if (!wasPaused) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  private void resume() {
    if (getLifeCycleState() != LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.STARTING);
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
  }

  @Override
  public void endInstallation() {
    try {
      if (!installing) {
        return;
      }
      installing = false;
      if (!snapshots.undoFailedInstallation()) {
        unloaded = true;
        missingKey = null;
        snapshots.rescan();
        snapshots.syncInstalled();
        snapshots.deleteReplaced();
      } else if (!wasPaused) {
        resume();
      }
    } catch (IOException failed) {
      halted = true;
      member.logFailed(failed);
    } finally {
      applying.unlock();
    }
  }

  @Override
  public void reinitialize() throws IOException {
    var _ =
        apply(() -> {
          load();
          loader = Thread.currentThread();
          resume();
          return ACCEPTED;
        });
    if (halted) {
      // Even a halted state machine must report the new snapshot. Ratis would otherwise wait for
      // the entries that it has deleted, and never close. If the rescan throws, Ratis closes
      // itself.
      snapshots.rescan();
      resume();
    }
  }

  private void load() throws IOException {
    RaftSnapshots.Loaded loaded = snapshots.load();
    if (loaded != null) {
      synchronized (calls) {
        revision = loaded.state().revision();
        progress.applied(loaded.at().getIndex(), revision);
        rotation.restored(loaded.at().getIndex());
        trackFeatureLevel(loaded.state().cluster());
        replica.restore(loaded.state());
        reportTerm(loaded.at().getTerm());
      }
      setLastAppliedTermIndex(loaded.at());
    }
    unloaded = false;
    snapshots.deleteReplaced();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots.storage();
  }

  /**
   * Waits for a snapshot that is being written, and closes the state machine. Ratis releases the
   * directory only after this method returns.
   */
  @Override
  public void close() throws IOException {
    applying.lock(); // Another thread may be loading a snapshot whose key was missing at the start.
    try {
      halted |= unloaded;
    } finally {
      applying.unlock();
    }
    snapshots.close();
    super.close();
  }

  /**
   * Writes a final snapshot if that makes the next start faster. Must be called after {@link
   * #close}.
   */
  void prepareNextStart() {
    snapshots.writeLast(replica);
  }

  /**
   * Returns the index of the newest snapshot on disk. This method writes nothing, because snapshots
   * are written in the background.
   */
  @Override
  public long takeSnapshot() {
    return isPaused() ? -1 : snapshots.newestIndex();
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setServerRole(RaftPeerRole.LEADER)
        .setLogData(request.getMessage().getContent())
        .setStateMachineContext(request.getMessage())
        .build();
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    member.committed();
    return applyAfterSnapshot(() -> applyEntry(transaction));
  }

  /**
   * Runs a step on the state of the newest snapshot, unless a received snapshot supersedes the
   * step.
   */
  private CompletableFuture<Message> applyAfterSnapshot(Step step) {
    return apply(() -> {
      if (isPaused()) {
        return NOT_APPLIED;
      }
      if (unloaded) {
        load();
      }
      return step.run();
    });
  }

  private interface Step {
    Message run() throws IOException;
  }

  /**
   * Applies an entry or a snapshot, and retries for as long as the required data keys cannot be
   * fetched. This method reports failures to the member instead of throwing, because Ratis would
   * close the member permanently without notifying the store or its callers.
   */
  private CompletableFuture<Message> apply(Step step) {
    applier = Thread.currentThread();
    for (int tries = 0; ; tries++) {
      applying.lock();
      try {
        Message result = halted ? NOT_APPLIED : step.run();
        missingKey = null;
        return CompletableFuture.completedFuture(result);
      } catch (KeysUnavailableException later) {
        missingKey = later;
        if (tries == 0) {
          LOG.warn(
              "manager {} is missing a data key and keeps trying to fetch it: {}",
              getId(),
              later.getMessage());
        }
      } catch (IOException | RuntimeException failed) {
        halted = true;
        member.applyFailed(failed);
        return CompletableFuture.completedFuture(NOT_APPLIED);
      } finally {
        applying.unlock();
      }
      member.keysMissing();
      if (isStoppedWithin(KEYS_RETRY_MILLIS)) {
        halted = true;
      }
    }
  }

  /**
   * Checks whether the state machine is loading a snapshot or waiting for a key, which may take
   * long.
   */
  boolean isCatchingUp() {
    return missingKey != null || unloaded || getLifeCycleState() != LifeCycle.State.RUNNING;
  }

  /** Notes the thread that writes the log, which calls this method before each sync. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    logWriter = Thread.currentThread();
    leaderRequests.truncation().flushing();
    return super.flush(index);
  }

  @Override
  public CompletableFuture<Void> truncate(long index) {
    try {
      leaderRequests.truncation().begin(getServer().join().getDivision(getGroupId()), index);
    } catch (IOException closed) {
      return CompletableFuture.failedFuture(closed);
    }
    return super.truncate(index);
  }

  LogProgress progress() {
    return progress;
  }

  boolean isApplyingThread() {
    return Thread.currentThread().equals(applier);
  }

  @Nullable Thread logWriter() {
    return logWriter;
  }

  private boolean isStoppedWithin(long millis) {
    try {
      return stopped.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /**
   * Stops waiting for encryption keys that this manager is missing. Otherwise, closing the Ratis
   * server would block on that wait.
   */
  void stopWaiting() {
    stopped.countDown();
  }

  /**
   * Returns whether the reply to a write or read says that the state machine has stopped applying
   * entries.
   */
  static boolean isNotApplied(Message reply) {
    return NOT_APPLIED.getContent().equals(reply.getContent());
  }

  private Message applyEntry(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    TermIndex at = TermIndex.valueOf(entry.getTerm(), entry.getIndex());
    ByteBuffer data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
    if (KeyRotation.isRotationEntry(data)) {
      return rotate(data, at) ? ACCEPTED : REFUSED;
    }
    List<LogEntry> entries =
        transaction.getStateMachineContext() instanceof Proposal own
            ? own.entries()
            : Batch.split(seal.open(data, ENTRY));
    boolean accepted = true;
    synchronized (calls) {
      rotation.applied(data, at.getIndex());
      for (LogEntry next : entries) {
        accepted &= accept(next, at);
      }
      progress.applied(at.getIndex(), revision);
      updateLastAppliedTermIndex(at);
      snapshots.applied(at, revision, data.remaining(), replica);
    }
    return accepted ? ACCEPTED : REFUSED;
  }

  private boolean rotate(ByteBuffer entry, TermIndex at) {
    synchronized (calls) {
      boolean accepted = rotation.apply(entry, at.getIndex());
      progress.applied(at.getIndex(), revision);
      updateLastAppliedTermIndex(at);
      if (accepted) {
        LOG.info("the data key was rotated: index={} keys={}", at.getIndex(), seal.ring());
        snapshots.requestSnapshot();
      }
      snapshots.applied(at, revision, entry.remaining(), replica);
      return accepted;
    }
  }

  /**
   * Deletes old encryption keys that no log entry needs any more. Called after the entries before
   * {@code firstIndex} have been removed from the log.
   */
  void compacted(long firstIndex) {
    synchronized (calls) {
      rotation.compacted(firstIndex);
    }
  }

  /**
   * Returns whether a log entry can be applied to the state with the given revision. The entry's
   * revision must be {@code revision + 1}. The term stored in the entry must also equal the Raft
   * term in which the entry was appended.
   *
   * @param at the entry's position in the Raft log
   * @throws io.swarm4j.store.internal.CorruptDataException if the state is empty although the
   *     entry's revision is greater than 1. This means that the first snapshot, which holds the
   *     Raft group's initial state, is missing
   */
  static boolean follows(LogEntry entry, TermIndex at, long revision, Path folder) {
    boolean ofItsTerm = entry.term() == at.getTerm();
    if (ofItsTerm && revision == 0 && entry.revision() > 1) {
      throw DamageErrors.missing(
          "the snapshot of revision " + (entry.revision() - 1) + " in " + folder);
    }
    return ofItsTerm && entry.revision() == revision + 1;
  }

  private boolean accept(LogEntry entry, TermIndex at) {
    if (!follows(entry, at, revision, snapshots.folder())) {
      LOG.info(
          "a stale or out-of-order log entry was rejected: index={} revision={} term={}, expected"
              + " revision={} term={}",
          at.getIndex(),
          entry.revision(),
          entry.term(),
          revision + 1,
          at.getTerm());
      progress.rejected();
      return false;
    }
    revision++;
    for (StoreObject put : entry.puts()) {
      if (put instanceof Cluster cluster) {
        trackFeatureLevel(cluster);
      }
    }
    replica.committed(entry);
    return true;
  }

  private void trackFeatureLevel(Cluster cluster) {
    if (cluster.featureLevel() > featureLevel) {
      featureLevel = cluster.featureLevel();
      member.levelRaised(featureLevel);
    }
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    if (term > 0) {
      awaitSnapshotKey();
      if (isPaused()) {
        return; // A received snapshot has brought newer voters.
      }
    }
    RaftStorage opened = Objects.requireNonNull(storage);
    try {
      synchronized (opened) {
        VoterFiles.store(
            folder(),
            LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build());
      }
    } catch (IOException failed) {
      halted = true; // No snapshot may replace the entry.
      member.logFailed(failed);
    }
    // Ignores a Raft configuration whose term is 0. Such a configuration does not come from a log
    // entry. It comes from a snapshot that is not installed yet.
    if (!halted && term > 0 && index > getLastAppliedTermIndex().getIndex()) {
      member.committed();
      updateLastAppliedTermIndex(term, index);
      // Reports the new term here, because every leader starts its term with a configuration entry.
      reportTerm(term);
    }
  }

  /**
   * Reports a term to the replica, unless the member has failed. The report also ends an earlier
   * failure.
   */
  void reportTerm(long term) {
    synchronized (calls) {
      if (!halted) {
        replica.termBegan(term);
      }
    }
  }

  @Override
  public void notifyLeaderReady() {
    synchronized (calls) {
      RaftServer server = getServer().join();
      try {
        var info = server.getDivision(getGroupId()).getInfo();
        // Checks that this member still leads. If leadership was lost in the meantime,
        // notifyNotLeader has already been called.
        if (info.isLeader() && !halted && !unloaded && !progress.isBehind()) {
          leading = true;
          proposals.begin(info.getCurrentTerm());
          replica.leadershipGained(info.getCurrentTerm());
        }
      } catch (IOException closed) {
        LOG.debug("this manager was elected after its log had closed: {}", closed.toString());
      }
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    synchronized (calls) {
      if (leading) {
        leading = false;
        proposals.end("this manager no longer leads the swarm", null);
        replica.leadershipLost();
      }
    }
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
    // Logs a message only if this manager was removed from its Raft group, and not if the whole
    // Ratis server is shutting down. A disk failure is reported through notifyLogFailed instead.
    if (!wholeServer) {
      LOG.info("{} is no longer one of the managers that keep the log", getId());
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    member.logFailed(cause);
  }

  /**
   * Gives up leadership, and notifies the replica that this manager has stopped participating in
   * the group.
   */
  void failed(UnavailableException why) {
    halted = true;
    notifyNotLeader(List.of());
    synchronized (calls) {
      replica.failed(why);
    }
  }

  /**
   * Completes immediately with an empty reply. A read only needs to know that all earlier entries
   * have been applied.
   */
  @Override
  public CompletableFuture<Message> query(Message request) {
    if (unloaded && !halted) {
      return CompletableFuture.failedFuture(
          new ReadException("manager " + getId() + " has not loaded its snapshot yet"));
    }
    return CompletableFuture.completedFuture(halted ? NOT_APPLIED : Message.EMPTY);
  }
}
