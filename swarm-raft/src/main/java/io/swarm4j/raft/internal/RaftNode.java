package io.swarm4j.raft.internal;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import io.swarm4j.raft.internal.ratis.Appenders;
import io.swarm4j.raft.internal.ratis.BindCheck;
import io.swarm4j.raft.internal.ratis.DiskWatch;
import io.swarm4j.raft.internal.ratis.Division;
import io.swarm4j.raft.internal.ratis.DuplicateAppendFilter;
import io.swarm4j.raft.internal.ratis.DurableReplies;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.raft.internal.ratis.HostGuard;
import io.swarm4j.raft.internal.ratis.LateEntries;
import io.swarm4j.raft.internal.ratis.LeaderCallInterceptor;
import io.swarm4j.raft.internal.ratis.LeaderWatch;
import io.swarm4j.raft.internal.ratis.MemberWatch;
import io.swarm4j.raft.internal.ratis.OpenConnections;
import io.swarm4j.raft.internal.ratis.PeerConnections;
import io.swarm4j.raft.internal.ratis.QuorumCheck;
import io.swarm4j.raft.internal.ratis.RatisDisk;
import io.swarm4j.raft.internal.ratis.RatisFollower;
import io.swarm4j.raft.internal.ratis.RatisInternals;
import io.swarm4j.raft.internal.ratis.RoleThreads;
import io.swarm4j.raft.internal.ratis.SharedThreads;
import io.swarm4j.raft.internal.ratis.Shortages;
import io.swarm4j.raft.internal.ratis.StaleVoters;
import io.swarm4j.raft.internal.ratis.ThreadWatch;
import io.swarm4j.raft.internal.ratis.TransportInitializer;
import io.swarm4j.raft.internal.ratis.VoteFile;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.internal.DiskSpace;
import io.swarm4j.store.internal.Log.Replica;
import io.swarm4j.store.internal.LogHealth;
import io.swarm4j.store.internal.LogStoppedException;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.CpuShare;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.RealThread;
import io.swarm4j.time.internal.ThreadStarts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Ratis server of one manager, which hosts a single Raft group.
 *
 * <p>This class owns the server, its state machine, and the watchdogs that monitor the disk, the
 * leader and the peer connections on their own loops. An instance is started only once, and {@link
 * RaftLog} replaces it to restart the member.
 *
 * <p>Requests may be submitted on any thread. They call the server's objects directly on that
 * thread, without a Ratis client. This avoids queues and thread switches, but depends on internals
 * of Ratis.
 */
final class RaftNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /** Timeout for leadership transfers and log compaction requests, in milliseconds. */
  private static final long TIMEOUT_MILLIS = 10_000;

  private final RaftOptions options;
  private final RaftGroupId group;
  private final MemberDirectory directory;
  private final ReplicaStateMachine stateMachine;
  private final Events events;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final LateEntries late = new LateEntries();
  private final Appenders appenders = new Appenders();
  private Runnable cleanup = () -> {};
  private @Nullable RaftServer server;
  private volatile @Nullable Division division;
  private @Nullable RoleThreads roleThreads;
  private volatile @Nullable QuorumCheck quorum;
  private volatile @Nullable ThreadWatch threadWatch;
  private final AtomicReference<@Nullable UnavailableException> lost = new AtomicReference<>();
  private volatile @Nullable Loop retries;

  /** Whether the latest read has failed because this member lags behind the leader. */
  private volatile boolean lagging;

  private volatile boolean closing;
  private volatile boolean diskStalled;

  /**
   * Creates a member of the Raft group, but does not start it.
   *
   * @param reopen a callback that replaces this instance with a new one. It runs on a separate
   *     thread if the disk was full, or if Ratis shuts this member down at a time when the member
   *     is not part of the group
   * @param fixedVoters whether the group never has other voters than the founders in the options
   */
  RaftNode(
      RaftOptions options,
      Replica replica,
      Seal seal,
      Proposals proposals,
      Consumer<RaftNode> reopen,
      boolean fixedVoters) {
    HostGuard.install();
    RatisInternals.resolve();
    this.directory = new MemberDirectory(options, fixedVoters);
    this.options = options;
    this.events = new Events(reopen);
    this.group = RaftGroupId.valueOf(options.group());
    RaftSnapshots snapshots =
        new RaftSnapshots(
            seal,
            options.time().newThreads("swarm-raft-" + options.id() + "-snapshot"),
            options.snapshotAfter(),
            options.time()::now,
            this::compact);
    this.stateMachine =
        new ReplicaStateMachine(
            replica,
            seal,
            snapshots,
            proposals,
            new KeyRotation(options.keys(), seal),
            events,
            options.time());
  }

  /**
   * Starts the Ratis server and its watchdogs. If this fails, everything that was started is closed
   * again.
   */
  synchronized void start() {
    addCleanup(directory.lock());
    try {
      startServer();
    } catch (NoSuchMethodError | NoSuchFieldError | AbstractMethodError missing) {
      close();
      throw RatisInternals.unsupported(missing);
    } catch (RuntimeException | Error failed) {
      close();
      throw failed;
    }
  }

  /** Notifies the replica that the log works again, after this node has replaced a failed one. */
  void reportResumption() {
    stateMachine.reportTerm(appliedTerm());
  }

  /** Checks whether this member has stopped because of a failure. */
  boolean hasFailed() {
    return lost.get() != null;
  }

  private void startServer() {
    RatisSettings.requireUsable(options.directory());
    List<String> founders = directory.prepare(this::peer);
    if (options.transport() instanceof RaftTransport.Tcp tcp) {
      BindCheck.check(tcp.bind());
      TransportInitializer.run();
      addCleanup(SharedThreads.useWithGrpc());
      addCleanup(MemberResolver.use(options.group().toString(), options.id(), tcp.addresses()));
    } else {
      addCleanup(SharedThreads.use());
    }
    RaftProperties properties = RatisSettings.properties(options);
    LeaderWatch watch = new LeaderWatch();
    DuplicateAppendFilter known = new DuplicateAppendFilter();
    DurableReplies durable = new DurableReplies();
    ThreadGroup threads = new ThreadGroup("swarm-raft-" + options.id());
    LeaderCallInterceptor leaders = new LeaderCallInterceptor();
    StaleVoters votes = new StaleVoters();
    OpenConnections.Inbound inbound = new OpenConnections.Inbound();
    try {
      RaftServer built =
          RaftServer.newBuilder()
              .setServerId(RaftPeerId.valueOf(options.id()))
              .setGroup(RaftGroup.valueOf(group, founders.stream().map(this::peer).toList()))
              .setStateMachineRegistry(_ -> {
                RatisSettings.ofMember(properties, options.timing());
                return stateMachine;
              })
              .setProperties(properties)
              .setParameters(
                  RatisSettings.parameters(
                      options, appenders, leaders, votes, inbound, durable, watch, known, late))
              .setOption(RaftStorage.StartupOption.RECOVER)
              .setThreadGroup(threads)
              .build();
      server = built;
      durable.begin(built, group);
      leaders.begin(built);
      votes.begin(built);
      if (options.transport() instanceof RaftTransport.Tcp tcp) {
        registerPeers(tcp.addresses(), built.getServerRpc());
      }
      built.start();
      Division own = Division.of(built.getDivision(group));
      RoleThreads ofRole = new RoleThreads(own.ratis());
      roleThreads = ofRole;
      Loop watching = options.time().newLoop("swarm-raft-" + options.id() + "-watch");
      retries = watching;
      BlockingWork reads =
          new BlockingWork(options.time(), "swarm-raft-" + options.id() + "-reads", watching);
      addCleanup(reads::finish);
      quorum = new QuorumCheck(own, appenders, reads, watching);
      division = own;
      if (stateMachine.isCatchingUp()) {
        runOnNewThread("keys", stateMachine::awaitSnapshotKey);
      }
      known.begin(own::lastCommitted);
      addCleanup(
          new MemberWatch(
                  () -> MemberFile.isMissing(options.directory()), own, ofRole, watching, events)
              ::close);
      Loop disk = options.time().newLoop("swarm-raft-" + options.id() + "-disk");
      addCleanup(
          new DiskWatch(new RatisDisk(own.ratis()), options.timing().diskTimeout(), disk, events)
              ::close);
      threadWatch =
          new ThreadWatch(
              threads, () -> awaitedEntry(own), CpuShare::weight, disk, events::applyFailed);
      if (options.transport() instanceof RaftTransport.Tcp tcp) {
        Loop loop = options.time().newLoop("swarm-raft-" + options.id() + "-peers");
        OpenConnections open =
            new OpenConnections(
                new PeerConnections(built, group, own, () -> tcp.addresses().all().keySet()),
                inbound,
                loop);
        addCleanup(open::close);
        addCleanup(tcp.addresses().onMove(open::moved));
        RatisFollower follower = new RatisFollower(built, own, tcp.addresses()::find);
        watch.begin(follower, options.time().newLoop("swarm-raft-" + options.id() + "-leader"));
        addCleanup(watch::close);
      }
    } catch (IOException | RuntimeException failed) {
      throw RaftFailures.ofStart(options, failed);
    }
  }

  private long awaitedEntry(Division own) {
    long next = stateMachine.getLastAppliedTermIndex().getIndex() + 1;
    return next > own.lastCommitted() || diskStalled || stateMachine.isCatchingUp() ? -1 : next;
  }

  /**
   * Registers the gRPC target name of every known Raft member with the Ratis transport, now and
   * whenever the address book changes. The transport keeps the first target name that it receives
   * for a member. Registering the names here therefore ensures that the transport uses names that
   * are resolved through the local address book.
   */
  private void registerPeers(AddressBook book, RaftPeer.Add transport) {
    Runnable add =
        () -> transport.addRaftPeers(book.all().keySet().stream().map(this::peer).toList());
    addCleanup(book.onChange(add));
    add.run();
  }

  /**
   * Registers a cleanup action for {@link #close()}. The actions run in reverse order of
   * registration.
   */
  private void addCleanup(Runnable end) {
    Runnable rest = cleanup;
    cleanup =
        () -> {
          try {
            end.run();
          } finally {
            rest.run();
          }
        };
  }

  private RaftPeer peer(String id) {
    return RaftPeer.newBuilder()
        .setId(id)
        .setAddress(MemberResolver.target(options.group().toString(), id, options.id()))
        .build();
  }

  /**
   * Stops the server after a fatal error, before it can damage more data on disk. If this manager
   * was the leader, another manager takes over.
   */
  private void fail(UnavailableException failure) {
    // Records the failure, which makes this Raft member reject all further reads.
    if (!closing && lost.compareAndSet(null, failure)) {
      stateMachine.failed(failure);
      if (LogStoppedException.resumes(failure)) {
        events.replaceMember();
      } else {
        runOnNewThread("lost", this::close);
      }
      LOG.error("{}", failure.getMessage(), failure.getCause());
    }
  }

  private void runOnNewThread(String name, Runnable work) {
    Thread thread =
        options.time().newThreads("swarm-raft-" + options.id() + "-" + name).newThread(work);
    Loop loop = retries;
    if (loop == null) {
      thread.start();
    } else {
      ThreadStarts.startSoon(thread, loop);
    }
  }

  /** Handles the events that the state machine and the watchdogs report for this member. */
  private final class Events
      implements ReplicaStateMachine.Member, MemberWatch.Findings, DiskWatch.Findings {
    private final Consumer<RaftNode> reopen;
    private final AtomicBoolean replaced = new AtomicBoolean();
    private final CommitMark mark =
        new CommitMark(options.directory().resolve(options.group().toString()));

    Events(Consumer<RaftNode> reopen) {
      this.reopen = reopen;
    }

    void replaceMember() {
      if (!replaced.getAndSet(true)) {
        runOnNewThread("reopen", () -> reopen.accept(RaftNode.this));
      }
    }

    @Override
    public void storageOpened(RaftStorage storage) throws IOException {
      VoteFile.install(storage, this::logFailed);
      directory.opened();
    }

    @Override
    public void committed() {
      appenders.committed();
    }

    /**
     * Records the new feature level in the member file. A failure is only logged, because the next
     * start records the level again.
     */
    @Override
    public void levelRaised(int level) {
      try {
        MemberFile.raiseFeatureLevel(options.directory(), level);
      } catch (SwarmException failed) {
        LOG.warn(
            "feature level {} could not be recorded in the manager's directory; the next start"
                + " tries again: {}",
            level,
            failed.getMessage());
      }
    }

    @Override
    public void logFailed(Throwable cause) {
      Division own = division;
      boolean holdsLastCopy =
          own != null
              && own.members().equals(List.of(options.id()))
              && MemberFile.isMissing(options.directory());
      fail(
          holdsLastCopy
              ? RaftFailures.lastCopy(options, cause)
              : Shortages.behind(options.id(), cause)
                  .filter(_ -> !DiskSpace.isFull(options.directory(), cause))
                  .orElseGet(
                      () -> DiskSpace.lost("manager " + options.id(), options.directory(), cause)));
    }

    @Override
    public void applyFailed(Throwable cause) {
      if (DiskSpace.isFull(options.directory(), cause)) {
        logFailed(cause);
      } else {
        fail(RaftFailures.ended(options.id(), cause));
      }
    }

    @Override
    public void keysMissing() {
      Division own = division;
      if (own != null && own.isLeader()) {
        // Only another leader can supply the keys. The next attempt repeats a failed request.
        var _ = transferLeadership(null);
      }
    }

    @Override
    public void committedUpTo(long index) {
      mark.advanceTo(index);
    }

    @Override
    public void directoryDeleted() {
      logFailed(
          new IOException(
              "the directory was deleted; the committed state is still in memory, and you can save"
                  + " it with a backup"));
    }

    @Override
    public void closedInGroup() {
      if (closing || hasFailed()) {
        return;
      }
      fail(
          Shortages.now(options.id(), options.time())
              .orElseGet(() ->
                  new UnavailableException(
                      "manager "
                          + options.id()
                          + " takes no part in the swarm: its log was closed, either because the node was"
                          + " removed from the managers or after an error that is shown in the node's"
                          + " output. Start the node again")));
    }

    @Override
    public void closedOutsideGroup() {
      if (!closing && lost.get() == null) {
        replaceMember();
      }
    }

    @Override
    public void stalled() {
      Thread writer = stateMachine.logWriter();
      if (writer != null && ThreadWatch.hasEnded(writer)) {
        applyFailed(
            new IllegalStateException(
                "the thread that writes its log has ended, for example because the heap was full"));
      }
      diskStalled = true;
      trouble().map(Trouble::message).ifPresent(LOG::warn);
    }

    @Override
    public void overtaken(String successor) {
      LOG.warn(
          "manager {} is transferring leadership to {}, because its own disk has stalled",
          options.id(),
          successor);
      // Ignores the result, because DiskWatch calls this method again if the transfer fails.
      var _ = transferLeadership(successor);
    }

    @Override
    public void recovered() {
      diskStalled = false;
      LOG.info("the disk of manager {} is responding again", options.id());
    }
  }

  LogHealth health() {
    return new LogHealth(
        trouble(), lagging || stateMachine.isCatchingUp(), stateMachine.progress());
  }

  /** Returns the reason why this member cannot work at the moment. */
  private Optional<Trouble> trouble() {
    Division own = division;
    ThreadWatch watch = threadWatch;
    if (hasFailed() || own == null || watch == null) {
      return Optional.empty();
    }
    if (stateMachine.progress().isBehind()) {
      return Optional.of(
          new Trouble(
              Cause.STATE_BEHIND,
              "the state of manager "
                  + options.id()
                  + " lacks confirmed writes that its log has applied, so the manager only votes. Move its data directory away, and let it join again; see docs/recovery.md#the-states-of-managers-differ"));
    }
    if (stateMachine.needsSnapshot()) {
      return Optional.of(
          new Trouble(
              Cause.BLOCKED,
              "manager "
                  + options.id()
                  + " cannot decrypt its log, because the data key was rotated again before the manager could fetch it. The manager resumes when the leader has compacted its log. To repair it sooner, remove the node and let it join again"));
    }
    if (watch.isStuck()) {
      return Optional.of(
          new Trouble(
              Cause.BLOCKED,
              "manager "
                  + options.id()
                  + " applies no more entries of its log. Check the disk of "
                  + options.directory()
                  + ", take a thread dump, and restart the node if the problem lasts"));
    }
    if (own.ratis().getRaftConf().getCurrentPeers().isEmpty()
        && own.ratis().getRaftConf().getLogEntryIndex() >= 0) {
      return Optional.of(
          new Trouble(
              Cause.VOTERS_LOST,
              "manager "
                  + options.id()
                  + " confirms nothing, because the file "
                  + VoterFiles.NAME
                  + " in "
                  + options.directory()
                  + " has lost the list of voters. Start the other managers, whose leader sends that list. If they cannot elect a leader, force a new cluster as docs/recovery.md describes"));
    }
    return diskStalled
        ? Optional.of(
            new Trouble(
                Cause.DISK_STALLED,
                String.format(
                    Locale.ROOT,
                    "manager %s cannot write its log: the disk of %s has completed no write for more"
                        + " than %d s. The manager resumes when the disk responds again; check the"
                        + " disk",
                    options.id(),
                    options.directory(),
                    options.timing().diskTimeout().toSeconds())))
        : Optional.empty();
  }

  private Division division() {
    UnavailableException failure = lost.get();
    if (failure != null) {
      throw new UnavailableException(String.valueOf(failure.getMessage()), failure);
    }
    Division present = division;
    if (present == null) {
      throw notStarted();
    }
    return present;
  }

  /**
   * Appends a proposal to the Raft log. The stage completes with whether the replicas accepted the
   * proposal when they applied it.
   */
  CompletionStage<Boolean> write(Proposal proposal) {
    return submit(proposal, RaftClientRequest.writeRequestType())
        .thenApply(reply -> !ReplicaStateMachine.isRefusal(reply.getMessage()));
  }

  /**
   * Returns a stage that completes when this member has applied every entry that was committed
   * before the call. The leader supplies the commit index, and a majority of the members confirms
   * that the leader has not been replaced.
   *
   * <p>Before contacting the leader, this method notes the term of the last applied entry. Any
   * leader that it reaches afterwards has at least that term. The majority is asked to confirm the
   * noted term. If entries of a newer term have been applied in the meantime, the method starts
   * again.
   */
  CompletionStage<@Nullable Void> read() {
    QuorumCheck check = quorum;
    if (check == null) {
      return CompletableFuture.failedFuture(notStarted());
    }
    long term = appliedTerm();
    QuorumCheck.Round round = check.begin();
    return submit(Message.EMPTY, RaftClientRequest.readRequestType())
        .whenComplete((_, failure) ->
            lagging =
                failure != null && Failures.cause(failure).getCause() instanceof ReadException)
        .thenCompose(_ -> appliedTerm() == term ? round.confirm(term) : read());
  }

  Appenders appenders() {
    return appenders;
  }

  private long appliedTerm() {
    return stateMachine.getLastAppliedTermIndex().getTerm();
  }

  private UnavailableException closed() {
    return new UnavailableException("manager " + options.id() + " is closed");
  }

  private UnavailableException notStarted() {
    return new UnavailableException("manager " + options.id() + " is not started");
  }

  private CompletionStage<RaftClientReply> submit(Message message, RaftClientRequest.Type type) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(RaftPeerId.valueOf(options.id()))
            .setGroupId(group)
            .setCallId(calls.incrementAndGet())
            .setMessage(message)
            .setType(type)
            .build();
    Call call = () -> division().requests().submitClientRequestAsync(request);
    // Ratis closes the member if the callback of a read adds another read to the queue that it is
    // iterating over.
    boolean nested = request.isReadOnly() && stateMachine.isApplyingThread();
    return (nested ? callOnNewThread(call) : callRatis(call))
        .thenApply(reply -> {
          if (ReplicaStateMachine.isNotApplied(reply.getMessage())) {
            throw Objects.requireNonNullElseGet(lost.get(), this::closed);
          }
          return reply;
        });
  }

  CompletionStage<@Nullable Void> change(MembershipChange change) {
    if (change.member().equals(options.id()) && !change.members().contains(options.id())) {
      return handOver(change);
    }
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(change.former().stream().map(this::peer).toList())
            .setListenersInCurrentConf(List.of())
            .setServersInNewConf(change.members().stream().map(this::peer).toList())
            .build();
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            client, RaftPeerId.valueOf(options.id()), group, calls.incrementAndGet(), arguments);
    return callRatis(() -> started().setConfigurationAsync(request)).thenApply(_ -> null);
  }

  /**
   * Handles a request to remove the leader itself. Transfers leadership to a remaining member, and
   * then fails so that the caller repeats the request on the new leader.
   */
  private CompletionStage<@Nullable Void> handOver(MembershipChange change) {
    String successor =
        members().stream()
            .filter(member -> member.reachable() && change.members().contains(member.id()))
            .map(RaftMember::id)
            .findFirst()
            .orElseThrow();
    return transferLeadership(successor)
        .thenCompose(_ ->
            CompletableFuture.failedFuture(
                new UnavailableException(
                    "manager "
                        + options.id()
                        + " has handed leadership to "
                        + successor
                        + "; send the removal request to the new leader")));
  }

  CompletionStage<@Nullable Void> transferLeadership(@Nullable String member) {
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            client,
            RaftPeerId.valueOf(options.id()),
            group,
            calls.incrementAndGet(),
            member == null ? null : RaftPeerId.valueOf(member),
            TIMEOUT_MILLIS);
    return callRatis(() -> started().transferLeadershipAsync(request)).thenApply(_ -> null);
  }

  /** Asks Ratis to delete the log entries that the newest snapshot covers. */
  private void compact() {
    SnapshotManagementRequest request =
        SnapshotManagementRequest.newCreate(
            client,
            RaftPeerId.valueOf(options.id()),
            group,
            calls.incrementAndGet(),
            TIMEOUT_MILLIS);
    callRatis(() -> started().snapshotManagementAsync(request))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.info("the log was not compacted: {}", failure.getMessage());
          } else {
            stateMachine.compacted(division().firstIndex());
          }
        });
  }

  private RaftServer started() {
    division();
    RaftServer present = server;
    if (present == null) {
      throw closed();
    }
    return present;
  }

  Optional<String> leader() {
    return division().leader();
  }

  /**
   * Returns the time since a majority last confirmed this member as the leader. Returns zero for
   * the in-process transport, whose managers are assumed never to be partitioned.
   */
  Duration unconfirmedFor() {
    return options.transport() instanceof RaftTransport.Tcp
        ? division().unconfirmedFor(appenders.unconfirmedMillis())
        : Duration.ZERO;
  }

  List<RaftMember> members() {
    Division own = division();
    String leader = own.leader().orElse("");
    Set<String> inReach = own.reachableMembers(options.timing().longestSilence().toMillis());
    return own.members().stream()
        .map(id -> new RaftMember(id, id.equals(leader), inReach.contains(id)))
        .toList();
  }

  /** An asynchronous call to Ratis, which may also throw before it returns a future. */
  private interface Call {
    CompletableFuture<RaftClientReply> make() throws IOException;
  }

  private CompletionStage<RaftClientReply> callOnNewThread(Call call) {
    CompletableFuture<CompletionStage<RaftClientReply>> reply = new CompletableFuture<>();
    runOnNewThread("read", () -> reply.complete(callRatis(call)));
    return reply.thenCompose(stage -> stage);
  }

  private static CompletionStage<RaftClientReply> callRatis(Call call) {
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = call.make();
    } catch (IOException | RuntimeException | OutOfMemoryError refused) {
      return CompletableFuture.failedFuture(RaftFailures.of(refused));
    }
    return reply.handle((answer, broken) -> {
      Throwable failed = broken != null ? broken : answer.getException();
      if (failed != null) {
        throw new CompletionException(RaftFailures.of(failed));
      }
      return answer;
    });
  }

  @Override
  public synchronized void close() {
    closing = true;
    stateMachine.stopWaiting();
    RaftServer open = server;
    server = null;
    if (open != null) {
      addCleanup(() -> close(open));
    }
    Runnable steps = cleanup;
    cleanup = () -> {};
    steps.run();
  }

  private void close(RaftServer open) {
    late.dropFromNowOn();
    stateMachine.leaderRequests().close();
    if (options.transport() instanceof RaftTransport.InJvm jvm) {
      // Leave the network first, because a closing server logs each incoming call as an error.
      jvm.network().leave(options.id(), open);
    }
    while (roleThreads != null && !roleThreads.startMissing()) {
      RealThread.sleepUntil(
          options.time(), MonotonicTime.now(options.time()).plus(ThreadStarts.RETRY));
    }
    try {
      open.close();
      if (division == null || lost.get() != null || MemberFile.isMissing(options.directory())) {
        return;
      }
      // Writes a final snapshot to speed up the next start. This happens after the server has
      // closed, so that the other managers do not wait for a leader that is busy writing. Managers
      // that share one JVM skip the snapshot, because they replay the log quickly with code that is
      // already JIT-compiled.
      if (options.transport() instanceof RaftTransport.Tcp) {
        stateMachine.prepareNextStart();
      }
      CleanStop.write(GroupFolders.of(options.directory(), options.group()));
    } catch (IOException | RuntimeException failed) {
      LOG.warn("manager {} did not shut down cleanly", options.id(), failed);
    }
  }
}
