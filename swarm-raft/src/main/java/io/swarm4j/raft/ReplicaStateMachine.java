package io.swarm4j.raft;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Log.Replica;
import io.swarm4j.store.LogEntry;
import io.swarm4j.store.seal.Seal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands committed entries and leadership to the store's replica.
 *
 * <p>Every replica rejects by itself, from the entry alone, what was proposed under another
 * leadership than the one that appended it, and what does not follow on the newest revision.
 */
final class ReplicaStateMachine extends BaseStateMachine {
  /** What entries are sealed with, so that nothing else passes for one. */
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
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Object calls = new Object();
  private long revision;
  private boolean leading;
  private int featureLevel;

  /** An entry or a snapshot was not applied, so nothing behind it may be. */
  private volatile boolean halted;

  /** What the state machine tells its member. No method may block for long. */
  interface Member {

    /** Ratis has opened the storage, and has neither voted nor appended since. */
    void storageOpened() throws IOException;

    /** An entry is committed. */
    void committed();

    /** The feature level of the state was raised; told before the state is handed over. */
    void levelRaised(int level);

    /** The log cannot be written. */
    void logFailed(Throwable cause);

    /** An entry or a snapshot cannot be applied. */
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
  }

  /** Whether the reply to a write says that replicas did not accept it. */
  static boolean isRefusal(Message reply) {
    return REFUSED.getContent().equals(reply.getContent());
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    member.storageOpened();
    snapshots.open(storage);
    load();
  }

  @Override
  public void pause() {
    snapshots.syncReceived();
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    snapshots.reopen();
    var unused =
        apply(
            () -> {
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
        note(loaded.state().cluster());
        replica.restore(loaded.state());
        replica.termBegan(loaded.at().getTerm());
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

  /** Ratis gives the directory free only after this. */
  @Override
  public void close() throws IOException {
    snapshots.close();
    super.close();
  }

  /** Writes a snapshot, if that makes the next start faster. To be called once closed. */
  void prepareNextStart() {
    snapshots.writeLast(replica);
  }

  /** Snapshots are written in the background; this tells which one is the newest on disk. */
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
   * Applies an entry or a snapshot, and tries again while the keys for it cannot be fetched. Throws
   * nothing: Ratis would close the member for good, and tell neither the store nor its callers.
   */
  private CompletableFuture<Message> apply(Step step) {
    for (int tries = 0; !halted; tries++) {
      try {
        return CompletableFuture.completedFuture(step.run());
      } catch (KeysUnavailableException later) {
        if (tries == 0) {
          LOG.warn("{} lacks a data key, and keeps asking: {}", getId(), later.getMessage());
        }
        halted = isStoppedWithin(KEYS_RETRY_MILLIS);
      } catch (IOException | RuntimeException failed) {
        halted = true;
        member.applyFailed(failed);
      }
    }
    return CompletableFuture.completedFuture(NOT_APPLIED);
  }

  private boolean isStoppedWithin(long millis) {
    try {
      return stopped.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Ends the wait for keys, for which Ratis's close would wait. */
  void stopWaiting() {
    stopped.countDown();
  }

  /** Whether a write or a read got this reply from a state machine that applies nothing more. */
  static boolean isNotApplied(Message reply) {
    return NOT_APPLIED.getContent().equals(reply.getContent());
  }

  private Message applyEntry(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    TermIndex at = TermIndex.valueOf(entry.getTerm(), entry.getIndex());
    ByteBuffer data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
    if (KeyRotation.isOne(data)) {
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
        LOG.info("data key rotated: index={} keys={}", at.getIndex(), seal.ring());
        snapshots.hurry();
      }
      snapshots.applied(at, revision, entry.remaining(), replica);
      return accepted;
    }
  }

  /** Entries before the given one are no longer in the log. */
  void compacted(long firstIndex) {
    synchronized (calls) {
      rotation.compacted(firstIndex);
    }
  }

  /**
   * Whether every replica accepts an entry on top of a revision.
   *
   * @param at where it stands in the log
   * @throws io.swarm4j.store.CorruptDataException if it builds on a state where there is none: a
   *     group that began with a state has that in its first snapshot alone
   */
  static boolean follows(LogEntry entry, TermIndex at, long revision, Path folder) {
    boolean ofItsTerm = entry.term() == at.getTerm();
    if (ofItsTerm && revision == 0 && entry.revision() > 1) {
      throw Damage.missing("the snapshot of revision " + (entry.revision() - 1) + " in " + folder);
    }
    return ofItsTerm && entry.revision() == revision + 1;
  }

  private boolean accept(LogEntry entry, TermIndex at) {
    if (!follows(entry, at, revision, snapshots.folder())) {
      LOG.info(
          "entry refused: index={} revision={} term={}, expected revision={} term={}",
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
        note(cluster);
      }
    }
    replica.committed(entry);
    return true;
  }

  private void note(Cluster cluster) {
    if (cluster.featureLevel() > featureLevel) {
      featureLevel = cluster.featureLevel();
      member.levelRaised(featureLevel);
    }
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    // Without a term it is no entry, but has come with a snapshot that is not installed yet.
    if (!halted && term > 0 && index > getLastAppliedTermIndex().getIndex()) {
      member.committed();
      updateLastAppliedTermIndex(term, index);
      synchronized (calls) {
        replica.termBegan(term); // a leader begins with the configuration
      }
    }
  }

  @Override
  public void notifyLeaderReady() {
    synchronized (calls) {
      RaftServer server = getServer().join();
      try {
        var info = server.getDivision(getGroupId()).getInfo();
        if (info.isLeader() && !halted) { // else the loss was told already
          leading = true;
          proposals.begin(info.getCurrentTerm());
          replica.leadershipGained(info.getCurrentTerm());
        }
      } catch (IOException closed) {
        LOG.debug("leadership came too late: {}", closed.toString());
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
    if (!wholeServer) { // a disk that fails is told by notifyLogFailed
      LOG.info("{} is no longer one of the managers that keep the log", getId());
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    member.logFailed(cause);
  }

  /** Tells the replica that this manager takes part no more. */
  void failed(UnavailableException why) {
    notifyNotLeader(List.of());
    synchronized (calls) {
      replica.failed(why);
    }
  }

  /** Completes at once: a read only has to know that all before it has been applied. */
  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(halted ? NOT_APPLIED : Message.EMPTY);
  }
}
