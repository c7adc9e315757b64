package io.swarm4j.raft;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.ratis.SnapshotFailures;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.Log.Replica;
import io.swarm4j.store.LogEntry;
import io.swarm4j.store.seal.Seal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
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
final class ReplicaStateMachine extends BaseStateMachine implements SnapshotFailures.Owner {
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
  private final SnapshotFailures snapshotFailures;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Object calls = new Object();
  private long revision;
  private boolean leading;
  private int featureLevel;
  private volatile @Nullable RaftStorage storage;

  private volatile boolean awaitsKeys;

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
      Member member) {
    this.replica = replica;
    this.seal = seal;
    this.snapshots = snapshots;
    this.proposals = proposals;
    this.rotation = rotation;
    this.member = member;
    this.snapshotFailures = new SnapshotFailures(member::logFailed);
  }

  @Override
  public SnapshotFailures snapshotFailures() {
    return snapshotFailures;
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
    load();
  }

  @Override
  public void pause() {
    snapshots.prepareInstallation();
    // The state machine is still paused if Ratis has failed to install the previous snapshot.
    if (getLifeCycleState() != LifeCycle.State.PAUSED) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public void reinitialize() throws IOException {
    // Even a halted state machine must report the new snapshot. Ratis would otherwise wait for the
    // entries that it has just deleted, and never close. If the rescan throws, Ratis closes itself.
    snapshots.rescan();
    snapshots.deleteReplaced();
    snapshotFailures.installed();
    var unused =
        apply(
            () -> {
              snapshots.syncInstalled();
              load();
              return ACCEPTED;
            });
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  private void load() throws IOException {
    RaftSnapshots.Loaded loaded = snapshots.load();
    if (loaded != null) {
      synchronized (calls) {
        revision = loaded.state().revision();
        rotation.restored(loaded.at().getIndex());
        trackFeatureLevel(loaded.state().cluster());
        replica.restore(loaded.state());
        reportTerm(loaded.at().getTerm());
      }
      setLastAppliedTermIndex(loaded.at());
    }
    if (getLifeCycleState() == LifeCycle.State.NEW) {
      getLifeCycle().transition(LifeCycle.State.STARTING);
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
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
    return snapshots.newestIndex();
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
    return apply(() -> applyEntry(transaction));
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
    for (int tries = 0; !halted; tries++) {
      try {
        Message result = step.run();
        awaitsKeys = false;
        return CompletableFuture.completedFuture(result);
      } catch (KeysUnavailableException later) {
        awaitsKeys = true;
        if (tries == 0) {
          LOG.warn(
              "manager {} is missing a data key and keeps trying to fetch it: {}",
              getId(),
              later.getMessage());
        }
        if (isStoppedWithin(KEYS_RETRY_MILLIS)) {
          halted = true;
        }
      } catch (IOException | RuntimeException failed) {
        halted = true;
        member.applyFailed(failed);
      }
    }
    return CompletableFuture.completedFuture(NOT_APPLIED);
  }

  /**
   * Checks whether the state machine is loading a snapshot or waiting for a key, which may take
   * long.
   */
  boolean isCatchingUp() {
    return awaitsKeys || getLifeCycleState() != LifeCycle.State.RUNNING;
  }

  /** Notes the thread that writes the log, which calls this method before each sync. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    logWriter = Thread.currentThread();
    return super.flush(index);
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
      updateLastAppliedTermIndex(at);
      snapshots.applied(at, revision, data.remaining(), replica);
    }
    return accepted ? ACCEPTED : REFUSED;
  }

  private boolean rotate(ByteBuffer entry, TermIndex at) {
    synchronized (calls) {
      boolean accepted = rotation.apply(entry, at.getIndex());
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
   * @throws io.swarm4j.store.CorruptDataException if the state is empty although the entry's
   *     revision is greater than 1. This means that the first snapshot, which holds the Raft
   *     group's initial state, is missing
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
    RaftStorage opened = Objects.requireNonNull(storage);
    try {
      synchronized (opened) {
        VoterFiles.store(
            opened.getStorageDir().getRoot().toPath(),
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
        if (info.isLeader() && !halted) {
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
    return CompletableFuture.completedFuture(halted ? NOT_APPLIED : Message.EMPTY);
  }
}
