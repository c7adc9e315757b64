package io.swarm4j.node;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.formation.internal.Formation;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.formation.internal.Resizing;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.Bootstrap;
import io.swarm4j.node.internal.ManagerPart;
import io.swarm4j.node.internal.MemberNode;
import io.swarm4j.node.internal.NodeLifecycle.State;
import io.swarm4j.node.internal.config.AddressSelection;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.formation.DeferredBackend;
import io.swarm4j.node.internal.formation.FormationFile;
import io.swarm4j.node.internal.formation.LastingProblems;
import io.swarm4j.node.internal.formation.MemberLists;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.TlsTrial;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.MeetClient;
import io.swarm4j.node.internal.rpc.MeetService;
import io.swarm4j.node.internal.rpc.NodeProtocol.Admission;
import io.swarm4j.node.internal.rpc.NodeProtocol.Claim;
import io.swarm4j.node.internal.rpc.NodeProtocol.Greeting;
import io.swarm4j.node.internal.rpc.NodeProtocol.Reply;
import io.swarm4j.node.internal.rpc.NodeServer;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.raft.internal.RaftLog;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.store.internal.file.StorageException;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Failures;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs a {@link SwarmNode} as one member of a cluster with a configured list of members. {@link
 * Formation} decides whether the member creates a swarm, joins one, or resumes its earlier swarm.
 * This class carries out those decisions on the node, its data directory and the network. It also
 * answers the requests of the other members.
 *
 * <p>This class records in a {@link FormationFile} how far the member has got in creating or
 * joining the swarm. While no manager is running, it runs a temporary server that answers on the
 * node's port.
 *
 * <p>It also owns the single {@link Host} that implements the application's {@code Swarm} API. This
 * object exists before the cluster is formed, so the application can start without the other
 * members. Until the cluster is formed, reads and writes through the API wait and may time out.
 *
 * <p>This class is thread-safe. {@code Formation} runs on the member's event loop, blocking steps
 * run on separate worker threads, and requests from other members arrive on gRPC threads.
 */
final class ClusterMember implements Formation.Member, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmNode.class);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** The interval between the checks of a member that leads or follows, and has no problem. */
  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(2);

  private final Closeables resources = new Closeables();
  private final long instance = Chance.secure().nextLong();
  private final AtomicBoolean started = new AtomicBoolean();
  private final Set<String> addressesWithOtherSecret = ConcurrentHashMap.newKeySet();
  private final NodeOperations node;
  private final Supplier<List<String>> troublesOfNode;
  private final Runnable onMember;
  private final NodeSettings settings;
  private final NodeDirectory directory;
  private final MemberList members;
  private final HostPort listen;

  /**
   * The configured id of the only swarm that this member may belong to, or null if it may belong to
   * any swarm.
   */
  private final @Nullable ClusterId requiredClusterId;

  /** The advertised address that was configured for this member, or null if none was configured. */
  private final @Nullable String advertised;

  private final FormationFile file;

  /**
   * The credentials of the temporary server, which no node trusts. They are created on first use.
   */
  private @Nullable NodeCredentials temporaryCredentials;

  private final GrpcEventLoops connections;
  private final Loop loop;
  private final BlockingWork work;
  private final LastingProblems lasting = new LastingProblems(); // Confined to the loop.
  private final MeetClient client;
  private final MeetService service;
  private final Formation formation;
  private final DeferredBackend backend;
  private final Host host;

  /** The progress that the {@link FormationFile} records, which the other members are told. */
  private volatile Phase phase = Phase.EMPTY;

  private volatile @Nullable NodeIdentity identity;
  private volatile boolean closing;

  /** The Raft group on this member's disk while the node is stopped, or an empty string. */
  private volatile String storedGroup = "";

  /**
   * A temporary server that answers the other cluster members on this node's port while this node
   * runs no manager. The field is null while the temporary server is not running.
   */
  private volatile @Nullable NodeServer formationServer;

  /**
   * Creates the member, which does nothing until {@link #start} is called.
   *
   * @param troublesOfNode returns the problems that the node reports to the application
   * @param onMember runs whenever the node has become usable
   */
  ClusterMember(
      NodeOperations node,
      NodeSettings settings,
      NodeDirectory directory,
      MemberList members,
      List<String> secrets,
      @Nullable ClusterId requiredClusterId,
      Supplier<List<String>> troublesOfNode,
      Runnable onMember) {
    this.troublesOfNode = troublesOfNode;
    this.onMember = onMember;
    this.requiredClusterId = requiredClusterId;
    this.node = node;
    this.settings = settings;
    this.directory = directory;
    this.members = members;
    NodeSettings settled =
        settings.with(
            AddressSelection.of(settings.addresses()).settle(members.entries()).inUse(),
            settings.cluster());
    listen = settled.listen();
    advertised =
        settings.addresses().advertise() == null
            ? null
            : Advertised.address(settled, listen.port()).toString();
    file = new FormationFile(settings.directory());
    Time time = settings.time();
    String name = "swarm-" + settings.hostname() + "-cluster";
    try {
      loop = resources.own(time.newLoop(name));
      work = resources.own(new BlockingWork(time, name + "-work", loop));
      // Deriving the keys takes about as long as loading TLS, so both run at the same time.
      CompletableFuture<ClusterSecret> derived = work.call(() -> new ClusterSecret(secrets));
      NodeCredentials forMeetings = credentialsForMeetings();
      // A single member that knows its own address opens no connection.
      if (members.majority() > 1 || advertised == null) {
        TlsTrial.require(forMeetings);
      }
      connections = resources.own(new GrpcEventLoops(name + "-net", time));
      ClusterSecret secret = Joining.await(derived);
      client = resources.own(new MeetClient(secret, forMeetings, connections));
      service = new MeetService(secret, time, this::reply);
      formation = new Formation(loop, this, Objects.toString(requiredClusterId, ""));
      backend = new DeferredBackend(loop, new Waiting(time), this::notReadyError);
      AuditTrail audit = new AuditTrail(time.now());
      host =
          resources.own(
              new Host(MemberNode.engineOptions(settings, audit), loop, backend, backend, backend));
    } catch (Throwable failed) {
      Closeables.undoAfter(failed, resources::close);
      throw failed;
    }
  }

  /**
   * Returns the credentials with which this member calls the others. Any certificate will do,
   * because the secret authenticates these calls, so a formed member saves the work of creating an
   * authority.
   */
  private NodeCredentials credentialsForMeetings() {
    try {
      if (directory.hasMembership() && !directory.isLocked()) {
        return directory.credentials();
      }
    } catch (StorageException damaged) {
      LOG.debug(
          "the saved credentials are unreadable; the start reports this if it needs them", damaged);
    }
    return temporaryCredentials();
  }

  private synchronized NodeCredentials temporaryCredentials() {
    if (temporaryCredentials == null) {
      temporaryCredentials = Bootstrap.trial(settings).credentials();
    }
    return temporaryCredentials;
  }

  /**
   * Resumes the node from its data directory if the stored state belongs to the configured members.
   * Otherwise starts listening for the other members and begins cluster formation.
   *
   * @param recovered whether the operator has just restored or recovered the cluster into this
   *     directory
   */
  void start(boolean recovered) {
    if (recovered || mayBeVoter()) {
      file.save(Phase.FORMED, members);
    } else if (file.phase() == Phase.ENTERING) {
      node.discard();
      file.delete();
    }
    Memory memory = directory.savedMembership();
    phase = memory == null ? Phase.EMPTY : file.phase();
    if (memory != null && (directory.isLocked() || belongsToConfiguredMembers(memory))) {
      resumeNode();
      return;
    }
    identity = memory == null ? null : checked(directory.credentials().identity());
    storedGroup = readGroup();
    listen();
    startFormation();
  }

  private String readGroup() {
    return RaftLog.groupIn(directory.log()).map(UUID::toString).orElse("");
  }

  /**
   * Checks whether an interrupted join has got so far that a formed swarm may need this member's
   * vote. The member then resumes from its log, and asks the leader again to add it.
   */
  private boolean mayBeVoter() {
    return file.joinsFormedSwarm() && directory.hasLogEntries() && directory.hasMembership();
  }

  private NodeIdentity checked(NodeIdentity own) {
    if (requiredClusterId != null && !requiredClusterId.equals(own.cluster())) {
      throw new ConflictException(
          "the data directory "
              + settings.directory()
              + " is of cluster "
              + own.cluster()
              + ", but the configured cluster id is "
              + requiredClusterId
              + ": correct the id, or give this member another directory");
    }
    return own;
  }

  /**
   * Checks whether the swarm on this node's disk was formed by the members that are configured now.
   * A swarm that was formed by other members may differ from the swarm that the configured members
   * run. The node therefore contacts those members before it resumes such a swarm.
   */
  private boolean belongsToConfiguredMembers(Memory memory) {
    return file.hasSameCluster(members)
        || memory.managers().stream().filter(members.entries()::contains).count()
            >= members.majority();
  }

  private void startFormation() {
    if (!started.getAndSet(true)) {
      formation.start();
      loop.execute(this::check);
    }
  }

  /** Periodically logs lasting problems, and keeps a member that was demoted reachable. */
  private void check() {
    if (closing) {
      return;
    }
    Timer next = loop.schedule(CHECK_INTERVAL, this::check);
    if (node.status().state() == State.WORKER && formationServer == null) {
      // Ignores a failure, because the next check tries again.
      var _ = step(this::listenAsWorker);
    }
    // This call also lets the node notice that it has become ready.
    List<String> problems = new ArrayList<>(troublesOfNode.get());
    MemberNode member = member();
    if (member == null) {
      problems.clear(); // Formation logs why a member has not started.
    }
    ManagerPart part = manager();
    if (part != null) {
      problems.removeAll(part.misplacedPeers()); // The search for peers logs these problems.
      problems.removeAll(part.rivals().conflicts());
    }
    problems.addAll(warnings());
    if (member != null && part != null && !part.isLeaderless()) {
      problems.addAll(member.troubles().brokenPeers());
    }
    lasting.update(problems, loop.nanoTime()).forEach(this::warn);
    if (part != null && problems.isEmpty()) {
      next.cancel();
      loop.schedule(IDLE_CHECK_INTERVAL, this::check);
    }
  }

  /** A promotion changes the state before it frees the port under the same monitor. */
  private synchronized void listenAsWorker() {
    if (node.status().state() == State.WORKER) {
      listen();
    }
  }

  /**
   * Returns the view of this member's manager on the cluster's size, or null if it has no state.
   */
  private @Nullable Resizing resizing() {
    ManagerPart part = manager();
    return part == null || phase != Phase.FORMED ? null : new Resizing(part.view(), members);
  }

  /** Returns the reasons why a working cluster is more fragile than it is configured to be. */
  List<String> warnings() {
    Resizing resizing = resizing();
    return resizing == null || activity() == Activity.LEADERLESS ? List.of() : resizing.warnings();
  }

  /** Checks whether a rolling update may stop the next member, given that this node takes part. */
  boolean allowsNextRestart() {
    Resizing resizing = resizing();
    NodeIdentity own = identity;
    return (resizing == null || own == null)
        ? formation.isAcceptedByLeader()
        : resizing.hasBeenAdded(own.node()) && !resizing.isShrinking(own.node());
  }

  /**
   * Prepares a node that is about to start. The node's server then also answers the requests that
   * the other cluster members send in order to form a swarm.
   */
  private void prepare(MemberNode fresh) {
    // Checks that the node belongs to the configured cluster. This must happen before the node
    // answers any request.
    identity = checked(fresh.identity());
    fresh.shareWith(service, host, this::stopListening);
  }

  private void resumeNode() {
    if (node.resume(this::prepare)) {
      continueAfterResume();
    }
  }

  /** Unlocks the node, and resumes it as a member of this cluster. */
  void unlock(String key) {
    node.unlock(key, this::prepare);
    continueAfterResume();
  }

  private void continueAfterResume() {
    storedGroup = "";
    if (phase == Phase.FORMED) {
      markFormed();
    }
    startFormation();
  }

  /** Records on disk that the cluster has formed, and then lets the application use the node. */
  private void markFormed() {
    if (phase != Phase.FORMED || !file.hasList(members)) {
      file.save(Phase.FORMED, members);
    }
    phase = Phase.FORMED;
    node.confirm(manager -> {
      if (manager == null) {
        host.taskAccess().endLogs();
      }
      backend.use(manager);
    });
    onMember.run();
  }

  private @Nullable MemberNode member() {
    return node.status().member();
  }

  /**
   * Returns the object that implements the application's {@code Swarm} API. It is the same instance
   * before and after the cluster has formed.
   */
  Host host() {
    return host;
  }

  MemberList members() {
    return members;
  }

  List<String> troubles() {
    List<String> found = new ArrayList<>(formation.troubles());
    Resizing resizing = resizing();
    if (resizing != null && activity() == Activity.LEADERLESS) {
      resizing.shrunkBelowMajority().ifPresent(found::add);
    }
    return found;
  }

  UnavailableException notReadyError() {
    return new UnavailableException(
        closing
            ? "this node is closed"
            : "this member is not part of its cluster yet: "
                + String.join("; ", troublesOfNode.get()));
  }

  @Override
  public Standing standing() {
    Phase now = phase;
    NodeIdentity own = identity;
    String swarm = own == null ? "" : own.cluster().toString();
    ManagerPart part = manager();
    return new Standing(
        instance,
        members,
        now,
        swarm,
        activity(),
        false,
        part == null ? storedGroup : part.group().groupId(),
        part == null ? 0 : part.group().voters().size());
  }

  private Activity activity() {
    MemberNode member = member();
    if (member == null) {
      return Activity.STOPPED;
    }
    ManagerPart part = member.manager();
    if (part != null && part.manager().isLeading()) {
      return Activity.LEADING;
    }
    boolean led =
        part != null
            && (phase == Phase.FORMED ? member.troubles().takesPart() : !part.isLeaderless());
    return led ? Activity.FOLLOWING : Activity.LEADERLESS;
  }

  private @Nullable ManagerPart manager() {
    MemberNode member = member();
    return member == null ? null : member.manager();
  }

  @Override
  public boolean seesAllMembers() {
    ManagerPart part = manager();
    return part != null && MemberReplacement.hasAllVoters(part.view(), members);
  }

  @Override
  public CompletionStage<List<String>> addresses() {
    return work.call(() -> {
      List<String> addresses = MemberLists.resolve(members);
      MemberNode member = member();
      if (member != null) {
        // Gives the node the current addresses of all cluster members as further addresses to
        // try. The node thus finds the managers even if all their addresses have changed at
        // once.
        member.alsoTry(addresses);
      }
      return addresses;
    });
  }

  @Override
  public CompletionStage<Standing> ask(String address) {
    if (address.equals(advertised)) {
      // Answer locally, because this member may be unable to reach its own advertised address.
      return CompletableFuture.completedFuture(standing());
    }
    return meet(address, null)
        .whenComplete((_, failure) -> warnOnSecretMismatch(address, failure))
        .thenApply(Reply::standing);
  }

  private void warnOnSecretMismatch(String address, @Nullable Throwable failure) {
    if (failure == null) {
      addressesWithOtherSecret.remove(address);
    } else if (Failures.cause(failure) instanceof PermissionDeniedException
        && addressesWithOtherSecret.add(address)) {
      warn(
          address
              + " has a different secret from this member; configure the same secret on all"
              + " members");
    }
  }

  private CompletionStage<Reply> meet(String address, @Nullable Claim claim) {
    NodeIdentity own = identity;
    Greeting greeting = new Greeting(standing(), own == null ? null : own.node(), claim);
    return work.call(() -> client.meet(HostPort.parse(address), greeting))
        .thenCompose(reply -> reply);
  }

  private AddressSelection at(String entry) {
    return AddressSelection.of(settings.addresses()).listedAt(HostPort.parse(entry));
  }

  @Override
  public CompletionStage<?> found(String ownAddress) {
    return step(() -> {
      LOG.info("no member of {} has stored state, so this member creates the swarm", members);
      enterSwarm(
          false,
          () ->
              node.create(at(ownAddress), settings.cluster(), Availability.ACTIVE, this::prepare));
    });
  }

  @Override
  public CompletionStage<?> join(String leader, String ownAddress) {
    String address = advertised == null ? ownAddress : advertised;
    return step(() -> {
      KeyPair pair = CertificateAuthority.newKey();
      Payload request = new Payload(CertificateAuthority.request(pair));
      Reply reply = claim(leader, new Claim(address, settings.hostname(), request));
      Admission admission = reply.admission();
      if (admission == null) {
        throw new Formation.MustWaitException(
            "waits until the leader at " + leader + " has a free manager position for this member");
      }
      boolean formed = reply.standing().phase() == Phase.FORMED;
      try (JoinWatch watch = new JoinWatch(loop, this)) {
        NodeOperations.Preparation watched =
            fresh -> {
              prepare(fresh);
              if (!formed) {
                watch.start(fresh::abandonJoin);
              }
            };
        enterSwarm(
            formed, () -> node.join(at(ownAddress), Joining.Result.of(pair, admission), watched));
      }

      if (formed) {
        confirmFormation();
      }
    });
  }

  private Reply claim(String leader, Claim claim) {
    try {
      return Joining.awaitForTask(meet(leader, claim));
    } catch (UnavailableException refused) {
      throw new Formation.MustWaitException(
          "waits to be admitted by the leader at " + leader + ": " + refused.getMessage(), refused);
    }
  }

  /**
   * Runs {@code entry}, which creates or joins the swarm. Beforehand, this method saves the phase
   * {@code ENTERING} to disk. If the process restarts before {@code entry} has succeeded, that
   * marker makes it start over with an empty data directory, unless it {@linkplain #mayBeVoter may
   * be a voter}.
   *
   * @param formed whether the swarm has already finished forming
   */
  private void enterSwarm(boolean formed, Runnable entry) {
    if (formed) {
      file.saveJoinOfFormedSwarm(members);
    } else {
      file.save(Phase.ENTERING, members);
    }
    phase = Phase.ENTERING;
    try {
      stopListening();
      entry.run();
      file.save(Phase.FORMING, members);
      phase = Phase.FORMING;
    } catch (RuntimeException | Error failed) {
      if (!closing && mayBeVoter()) {
        // Formation confirms the node if it runs, and otherwise resumes it.
        storedGroup = readGroup();
        phase = Phase.FORMING;
        if (member() == null) {
          listen();
        }
      } else if (!closing) {
        resetToEmpty();
      }
      throw failed;
    }
  }

  private void resetToEmpty() {
    phase = Phase.EMPTY;
    identity = null;
    storedGroup = "";
    backend.use(null);
    node.discard();
    file.delete();
    listen();
  }

  @Override
  public CompletionStage<?> confirm() {
    return step(this::confirmFormation);
  }

  private void confirmFormation() {
    MemberNode member = member();
    if (member != null) {
      markFormed();
      LOG.info(
          "this node is a member of the cluster {}, whose id is {}",
          members,
          member.identity().cluster());
    }
  }

  @Override
  public CompletionStage<?> resume() {
    return step(() -> {
      try {
        stopListening();
        resumeNode();
      } catch (RuntimeException | Error failed) {
        listen();
        throw failed;
      }
    });
  }

  @Override
  public CompletionStage<?> discard(String why) {
    return step(() -> {
      LOG.warn(
          "this member moves its copy of the state aside and joins the cluster again: {}", why);
      file.save(Phase.ENTERING, members);
      resetToEmpty();
    });
  }

  @Override
  public void releaseSurplus() {
    ManagerPart part = manager();
    if (part != null
        && MemberReplacement.surplus(part.view(), members, settings.time().now()) != null) {
      // The result is ignored, because this method is called again if the attempt fails.
      var _ = part.manager().control().submit(tx -> MemberReplacement.releaseSurplus(tx, members));
    }
  }

  @Override
  public void warn(String conflict) {
    LOG.warn("{}", conflict);
  }

  @Override
  public void delayed(String reason, boolean expected) {
    if (!closing) {
      LOG.atLevel(expected ? Level.INFO : Level.WARN)
          .log("this member is not part of its cluster yet: {}", reason);
    }
  }

  private CompletionStage<?> step(Runnable step) {
    return work.call(() -> {
      if (closing) {
        throw notReadyError();
      }
      step.run();
      return phase;
    });
  }

  private synchronized void listen() {
    if (formationServer == null && !closing) {
      formationServer =
          NodeServer.start(
              listen.resolve(),
              NodeTls.server(NodeTls.Source.of(temporaryCredentials())),
              connections,
              service);
    }
  }

  private synchronized void stopListening() {
    Closeables.quietly(formationServer);
    formationServer = null;
  }

  private CompletionStage<Reply> reply(Greeting greeting) {
    Standing caller = greeting.standing();
    formation.greetedBy(caller.instance());
    Standing own = standing();
    ManagerPart part = own.activity() == Activity.LEADING ? manager() : null;
    Claim claim = greeting.claim();
    if (claim != null) {
      if (part == null || !caller.members().isSameCluster(members)) {
        throw new UnavailableException(
            "the contacted member is not the leader of the cluster " + caller.members());
      }
      MemberList list = new Resizing(part.view(), members).listFor(caller.members());
      return part.joins().admit(list, claim).thenApply(admission -> new Reply(own, admission));
    }
    NodeId asker = greeting.node();

    if (part == null
        || asker == null
        || !caller.swarm().equals(own.swarm())
        || !MemberReplacement.isReplaced(part.view(), asker)) {
      return CompletableFuture.completedFuture(new Reply(own, null));
    }
    // Checks again after catching up with the Raft log, before telling the calling node that it has
    // been replaced. This manager may be a deposed leader that does not know the calling node yet.
    return part.caughtUp()
        .thenApply(_ ->
            new Reply(
                MemberReplacement.isReplaced(part.view(), asker) ? own.replacingAsker() : own,
                null));
  }

  /** Stops cluster formation from starting any further step. Called before the node is closed. */
  void stop() {
    closing = true;
    Closeables.runAll(backend::end, this::stopListening);
  }

  /** Releases the member's threads and connections. Called after the node has been closed. */
  @Override
  public void close() {
    Closeables.runAll(this::stop, resources::close);
  }
}
