package io.swarm4j.node;

import io.swarm4j.Swarm;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Guests;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.Uninterruptibly;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.AddressSelection;
import io.swarm4j.node.internal.ManagerPart;
import io.swarm4j.node.internal.MemberNode;
import io.swarm4j.node.internal.NodeDirectory;
import io.swarm4j.node.internal.NodeDirectory.Memory;
import io.swarm4j.node.internal.NodeSettings;
import io.swarm4j.node.internal.Relocation;
import io.swarm4j.node.internal.membership.Bootstrap;
import io.swarm4j.node.internal.membership.DataPlanes;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.membership.ManagerLoss;
import io.swarm4j.node.internal.membership.Recovery;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.SwarmSecurity;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.seal.LockedException;
import io.swarm4j.store.seal.UnlockKey;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a node: it begins a swarm or joins one, and is a member from then on, over
 * restarts, until it leaves.
 *
 * <pre>{@code
 * try (SwarmNode node = SwarmNode.builder(Path.of("data")).start()) {
 *   if (!node.isMember()) {
 *     node.init();
 *   }
 *   node.swarm().services().create(ServiceSpec.of("web", "hello"));
 * }
 * }</pre>
 *
 * <p>A node that is built with {@link SwarmNodeBuilder#members(List) members} founds or joins their
 * swarm by itself.
 *
 * <p>On a manager the typed APIs read its own copy of the state, which is never older than what it
 * has written itself, and writes go to the leader, whichever manager that is. On a worker they are
 * refused. Thread-safe. A node is a guest in its JVM: it installs no hooks, its threads are named
 * daemons, and {@link #close()} leaves nothing behind but its data directory.
 */
public final class SwarmNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmNode.class);

  private final NodeSettings told;
  private final NodeDirectory directory;
  private final List<String> seeds;
  private final CompletableFuture<@Nullable Void> membership = new CompletableFuture<>();
  private volatile @Nullable ClusterMember configured;
  private volatile NodeSettings settings;
  private volatile @Nullable MemberNode member;
  private volatile @Nullable LeaderCalls awaited;
  private volatile boolean closing;
  private boolean closed;

  SwarmNode(NodeSettings settings, NodeDirectory directory, List<String> seeds) {
    this.seeds = seeds;
    this.told = settings;
    this.settings = settings;
    this.directory = directory;
  }

  /**
   * Starts to describe a node.
   *
   * @param dataDirectory what it keeps; of this process alone while the node is open
   */
  public static SwarmNodeBuilder builder(Path dataDirectory) {
    return new SwarmNodeBuilder(dataDirectory);
  }

  /** Forms a cluster with the listed members from now on. */
  void form(
      MemberList members, List<String> secrets, @Nullable ClusterId required, boolean recovered) {
    ClusterMember cluster = new ClusterMember(this, told, directory, members, secrets, required);
    configured = cluster;
    cluster.start(recovered);
  }

  /** Resumes as the member that the data directory says this node is, if any. */
  synchronized void resume() {
    if (closed || directory.memory() == null) {
      return;
    }
    if (isLocked()) {
      LOG.warn("this manager is locked: unlock it with the swarm's unlock key");
      return;
    }
    settings = told.with(Relocation.atStart(directory, told.addresses(), seeds), told.cluster());
    Memory memory = Objects.requireNonNull(directory.memory());
    DataPlanes.requireNoOther(settings, memory.address());
    OwnCredentials own = new OwnCredentials(directory, directory.credentials());
    Rehearsal.end();
    MemberNode resumed = new MemberNode(settings, directory, own, memory);
    begin(
        resumed,
        () -> {
          ManagerGroup group =
              resumed.identity().role() == NodeRole.MANAGER
                  ? ManagerGroup.rejoin(settings, own, directory, memory)
                  : null;
          if (group != null) {
            resumed.manage(group);
          } else if (resumed.identity().role() == NodeRole.MANAGER) {
            resumed.renewSoon(); // it was about to become a manager, and is told how again
          }
        });
    NodeIdentity identity = resumed.identity();
    LOG.info("continues as node {} of swarm {}", identity.node(), identity.cluster());
  }

  private void begin(MemberNode fresh, Runnable work) {
    ClusterMember cluster = configured;
    try {
      fresh.alsoTry(seeds);
      if (cluster != null) {
        cluster.prepare(fresh);
      }
      work.run();
      fresh.start();
      member = fresh;
    } catch (RuntimeException failed) {
      Closeables.quietly(fresh);
      throw failed;
    }
    if (cluster != null) {
      cluster.running(fresh);
    } else {
      becameMember();
    }
  }

  void becameMember() {
    membership.complete(null);
  }

  /** The parts that run, also while a configured cluster is still forming. */
  @Nullable MemberNode member() {
    return member;
  }

  /** Ends a membership without telling a manager, and empties the directory. */
  synchronized void discard() {
    if (!closed) {
      Closeables.quietly(member);
      member = null;
      directory.clear();
      settings = told;
    }
  }

  /** Whether this node is a member of a swarm; of a configured cluster, once that is formed. */
  public boolean isMember() {
    ClusterMember cluster = configured;
    return member != null && (cluster == null || cluster.isFormed());
  }

  /**
   * Completes when this node is a member for the first time since its start. That does not need a
   * quorum if it resumes from its data directory; {@link #troubles()} tells whether it has one.
   *
   * @return fails with {@link UnavailableException} if the node is closed before; what is attached
   *     to it may block
   */
  public CompletionStage<@Nullable Void> whenMember() {
    ThreadFactory threads = time().newThreads("swarm-" + hostname() + "-results");
    return membership.isDone()
        ? membership.copy()
        : membership.whenCompleteAsync(
            (done, failure) -> {}, run -> threads.newThread(run).start());
  }

  private void requireUnconfigured() {
    ClusterMember cluster = configured;
    if (cluster != null) {
      throw new ConflictException(
          "This node founds or joins the swarm of the members "
              + cluster.members()
              + " by itself. To init, join or leave by hand, start it without members.");
    }
  }

  /** Who this node is in its swarm; empty if it is in none. */
  public Optional<NodeIdentity> identity() {
    MemberNode present = member;
    return present == null ? Optional.empty() : Optional.of(present.identity());
  }

  /**
   * Begins a swarm with this node as its first manager.
   *
   * @throws ConflictException if it is a member of one
   */
  public NodeIdentity init() {
    return init(EntryOptions.DEFAULT, told.cluster());
  }

  /** The settings with which {@link #init()} begins a swarm. */
  public ClusterSpec initialSettings() {
    return told.cluster();
  }

  /**
   * Begins a swarm with this node as its first manager.
   *
   * @param options where it is found, and whether it takes tasks
   * @param cluster the swarm's settings
   * @throws ConflictException if it is a member of one
   */
  public NodeIdentity init(EntryOptions options, ClusterSpec cluster) {
    requireUnconfigured();
    return found(
        AddressSelection.of(told.addresses()).with(options), cluster, options.availability());
  }

  synchronized NodeIdentity found(
      AddressSelection named, ClusterSpec cluster, Availability availability) {
    requireNoMember();
    AddressSelection places = named.settle(List.of());
    NodeSettings chosen = told.with(places.inUse(), cluster);
    DataPlanes.requireAddress(chosen);
    Rehearsal.end();
    Bootstrap bootstrap = Bootstrap.prepare(chosen);
    OwnCredentials own = new OwnCredentials(directory, bootstrap.credentials());
    Memory nobody = new Memory(chosen.hostname(), "", List.of());
    return enter(
        chosen,
        places,
        own,
        () -> new MemberNode(chosen, directory, own, nobody),
        fresh -> {
          ManagerPart part = fresh.manage(ManagerGroup.found(chosen, own, directory));
          directory.save(bootstrap.writeFirstState(part, fresh.host(), availability));
        });
  }

  /** Begins to be a member; if that fails nothing of it is left. */
  private NodeIdentity enter(
      NodeSettings chosen,
      AddressSelection places,
      OwnCredentials own,
      Supplier<MemberNode> parts,
      Consumer<MemberNode> work) {
    try {
      settings = chosen;
      directory.save(places);
      directory.save(own.credentials());
      MemberNode fresh = parts.get();
      begin(fresh, () -> work.accept(fresh));
      return fresh.identity();
    } catch (RuntimeException failed) {
      settings = told;
      try {
        directory.clear();
      } catch (RuntimeException kept) {
        failed.addSuppressed(kept);
      }
      throw failed;
    }
  }

  /**
   * Joins a swarm; the role is the token's.
   *
   * @param token a join token
   * @param manager address of any manager, {@code HOST[:PORT]}
   * @throws ConflictException if this node is a member of a swarm
   * @throws io.swarm4j.model.PermissionDeniedException if the token is not, or no longer, valid, or
   *     the manager is not of the token's swarm
   * @throws UnavailableException if no manager can be reached, or this node is closed meanwhile
   */
  public NodeIdentity join(String token, String manager) {
    return join(token, manager, null);
  }

  /**
   * Joins a swarm in a role, and is refused if the token is one for the other role.
   *
   * @see #join(String, String)
   */
  public NodeIdentity join(String token, String manager, @Nullable NodeRole role) {
    return join(token, manager, role, EntryOptions.DEFAULT);
  }

  /**
   * Joins a swarm with further options.
   *
   * @param role null for the token's
   * @param options where this node is found, and whether it takes tasks
   * @see #join(String, String)
   */
  public NodeIdentity join(
      String token, String manager, @Nullable NodeRole role, EntryOptions options) {
    return join(token, List.of(manager), role, options);
  }

  /**
   * Joins a swarm of which several managers are known: one that is unreachable is passed over. It
   * is admitted once, whichever of them answers.
   *
   * @param managers addresses of any managers, {@code HOST[:PORT]}
   * @see #join(String, String, NodeRole, EntryOptions)
   */
  public synchronized NodeIdentity join(
      String token, List<String> managers, @Nullable NodeRole role, EntryOptions options) {
    requireUnconfigured();
    requireNoMember();
    JoinToken parsed = JoinToken.parse(token);
    List<HostPort> addresses = managers.stream().map(HostPort::parse).toList();
    AddressSelection places = AddressSelection.of(told.addresses()).with(options).settle(managers);
    NodeSettings chosen = told.with(places.inUse(), told.cluster());
    DataPlanes.requireAddress(chosen);
    Rehearsal.end();
    try {
      return settle(
          chosen,
          places,
          Joining.join(chosen, parsed, addresses, role, options.availability(), this::waitFor));
    } finally {
      awaited = null;
    }
  }

  /** Takes the place that the leader of a configured cluster has given. */
  synchronized void settle(AddressSelection named, Joining.Result admitted) {
    requireNoMember();
    try {
      AddressSelection places = named.settle(admitted.managers());
      settle(told.with(places.inUse(), told.cluster()), places, admitted);
    } finally {
      awaited = null;
    }
  }

  /** Becomes the member that the managers have admitted, or tells them that it does not come. */
  private NodeIdentity settle(NodeSettings chosen, AddressSelection places, Joining.Result joined) {
    Memory memory = new Memory(chosen.hostname(), joined.address(), joined.managers());
    OwnCredentials own = new OwnCredentials(directory, joined.credentials());
    try {
      return enter(
          chosen,
          places,
          own,
          () -> {
            DataPlanes.requireSame(chosen, joined.address());
            directory.save(memory);
            return new MemberNode(chosen, directory, own, memory);
          },
          fresh -> {
            if (joined.group() != null) {
              waitFor(fresh.calls());
              fresh.takePart(
                  fresh.manage(ManagerGroup.enter(chosen, own, directory, joined.group())));
            }
          });
    } catch (RuntimeException failed) {
      Joining.takeBack(chosen, joined);
      throw failed;
    }
  }

  /** Lets {@link #close()} end calls that a thread waits for while it holds this node's lock. */
  private void waitFor(LeaderCalls calls) {
    awaited = calls;
    if (closing) {
      calls.close();
    }
  }

  private void requireNoMember() {
    if (closed) {
      throw new UnavailableException("this node is closed");
    }
    if (member != null || isLocked()) {
      throw new ConflictException(
          "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
              + " join another one.");
    }
    if (directory.memory() != null) {
      throw new ConflictException(
          "This node is part of a swarm, but could not continue as its member. Restart it, or use"
              + " \"docker swarm leave --force\" to end its membership.");
    }
  }

  /**
   * Leaves the swarm: stops this node's tasks and forgets the membership.
   *
   * @param force whether a manager may leave, too: the last one takes the swarm with it
   * @throws UnavailableException if this node is in no swarm, or is a manager and may not leave
   */
  public synchronized void leave(boolean force) {
    requireUnconfigured();
    if (force && member == null && (isLocked() || directory.memory() != null)) {
      directory.clear(); // it does not run, and no manager can be told
      return;
    }
    MemberNode leaving = require();
    ManagerPart part = leaving.manager();
    if (part != null && !force && !leaving.isRemoved()) {
      throw new UnavailableException(
          "You are attempting to leave the swarm on a node that is participating as a manager. "
              + ManagerLoss.of(part.view())
              + " Use `--force` to ignore this message.");
    }
    leaving.endTasks(Host.CLOSE_LIMIT);
    if (!isLastManager(leaving) && !leaving.isRemoved()) {
      try {
        leaving.notifyLeave().toCompletableFuture().join();
      } catch (CompletionException unheard) {
        LOG.warn(
            "no manager heard that this node leaves; remove it there: {}",
            Waiting.cause(unheard).getMessage());
      }
    }
    member = null;
    leaving.close();
    directory.clear();
    settings = told;
  }

  private static boolean isLastManager(MemberNode leaving) {
    ManagerPart part = leaving.manager();
    return part != null && ManagerLoss.of(part.view()).isTotal();
  }

  private MemberNode require() {
    MemberNode present = member;
    if (present == null && isLocked()) {
      throw LockedException.keyNeeded();
    }
    ClusterMember cluster = configured;
    if (cluster != null && (present == null || !cluster.isFormed())) {
      throw cluster.absence();
    }
    if (present == null) {
      throw new UnavailableException(
          "This node is not part of a swarm. Call init or join first, or use \"docker swarm init\""
              + " or \"docker swarm join\".");
    }
    return present;
  }

  /** Lets this manager, which was started as the only one of its swarm, give up the others. */
  void takeOver() {
    Recovery.takeOver(Objects.requireNonNull(require().manager()), host(), settings);
  }

  private Host host() {
    return require().host();
  }

  /** The token that admits any number of nodes of a role. It is a secret. */
  public String joinToken(NodeRole role) {
    return security().joinToken(role);
  }

  /**
   * Voids the token of a role and makes another one; nodes that have joined are not concerned.
   *
   * @param expires when the new one ends; null for never
   */
  public String rotateJoinToken(NodeRole role, @Nullable Instant expires) {
    return security().issue(role, expires, false);
  }

  /**
   * Makes a token that admits one node.
   *
   * @param expires when it ends; null for never
   */
  public String singleUseJoinToken(NodeRole role, @Nullable Instant expires) {
    return security().issue(role, expires, true);
  }

  /** The root certificate that nodes trust, PEM. */
  public String rootCertificate() {
    return security().root();
  }

  /** Begins to change to a new root certificate; {@link #isRootChanging} tells when it is done. */
  public void rotateRoot() {
    security().rotateRoot(CertificateAuthority.create(settings.time()));
  }

  /**
   * Begins to change to a root certificate that the user brings along.
   *
   * @param root the certificate, PEM
   * @param key its private key, EC or RSA, in PEM without a passphrase
   * @throws io.swarm4j.model.InvalidSpecException if they are unfit
   */
  public void rotateRoot(String root, String key) {
    security().rotateRoot(CertificateAuthority.of(root, key, settings.time()));
  }

  /**
   * Replaces settings and secrets of the swarm: all of them, or nothing.
   *
   * @param version of the swarm's record, as the caller has seen it
   * @throws ConflictException if the record is another one by now, or managers are not locked and
   *     have no key
   * @throws io.swarm4j.model.InvalidSpecException if the swarm can not change to that root
   */
  public void update(long version, ClusterSpec spec, NewSecrets secrets) {
    security().update(version, spec, secrets);
  }

  /** Whether a change of the root certificate is under way. */
  public boolean isRootChanging() {
    return security().isRootChanging();
  }

  /**
   * What a manager that is started again asks for, a secret; empty unless {@link
   * ClusterSpec#autoLock}.
   */
  public Optional<String> unlockKey() {
    return security().unlockKey();
  }

  /**
   * Replaces the unlock key, and the data key with it.
   *
   * @throws ConflictException if managers are not locked
   */
  public String rotateUnlockKey() {
    return security().rotateUnlockKey();
  }

  /**
   * Encrypts the managers' log with a new data key from now on. On the manager that leads.
   *
   * @return completes once it is in force; fails with {@link UnavailableException} if another
   *     manager leads
   */
  public CompletionStage<Void> rotateDataKey() {
    host();
    return Objects.requireNonNull(require().manager()).rotateKeys();
  }

  /** Whether this is a manager whose files can only be read with the unlock key. */
  public boolean isLocked() {
    return directory.isLocked();
  }

  /**
   * Unlocks a locked manager.
   *
   * @param key the swarm's unlock key, {@code SWMKEY-1-…}
   * @throws ConflictException if it is not locked
   * @throws io.swarm4j.store.seal.LockedException if it is another key
   * @throws io.swarm4j.model.InvalidSpecException if it is no key at all
   */
  public synchronized void unlock(String key) {
    if (!isLocked()) {
      throw new ConflictException("swarm is not locked");
    }
    directory.unlock(UnlockKey.parse(key));
    try {
      resume();
    } catch (RuntimeException failed) {
      directory.relock();
      throw failed;
    }
  }

  /**
   * Writes this manager's copy of the state to a file, encrypted.
   *
   * @return what {@link SwarmNodeBuilder#restore} will ask for, a secret
   */
  public String backup(Path file) {
    host();
    return Recovery.backup(Objects.requireNonNull(require().manager()).view(), file);
  }

  private SwarmSecurity security() {
    return new SwarmSecurity(host(), settings.time());
  }

  /**
   * The swarm, as this manager sees and changes it. A node with {@link
   * SwarmNodeBuilder#members(List) members} has it from its start: until the cluster is formed,
   * watches wait, and reads and writes fail after 20 s with what the node waits for.
   *
   * @throws UnavailableException if this node is a worker, or in no swarm
   */
  @SuppressWarnings("deprecation") // deprecated for users only
  public Swarm swarm() {
    ClusterMember cluster = configured;
    return Swarm.on(cluster == null ? host() : cluster.host());
  }

  /**
   * The swarm as far as this node knows it by itself: on a manager the same as {@link #swarm()}, on
   * a worker its own tasks, with their logs and consoles, whether or not a manager is in reach. A
   * worker changes nothing in the swarm. A manager that knows of no leader is like a worker here.
   *
   * @throws UnavailableException if this node is in no swarm
   */
  @SuppressWarnings("deprecation") // deprecated for users only
  public Swarm local() {
    return Swarm.on(require().local());
  }

  /**
   * Has the swarm hold addresses for a container that this node's engine runs by itself.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  public Guests.Place attach(Guests.Guest guest) {
    return require().worker().attach(guest);
  }

  /**
   * Tells what the engine has called such a container.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  public void identify(Guests.Identity identity) {
    require().worker().identify(identity);
  }

  /**
   * Gives the addresses of such a container back.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  public void detach(ServiceId guest) {
    MemberNode present = member;
    if (present != null) {
      present.worker().detach(guest);
    }
  }

  /** Where this node finds managers, {@code host:port}; empty in no swarm. */
  public List<String> managers() {
    MemberNode present = member;
    return present == null ? List.of() : present.managers();
  }

  /**
   * What keeps this node from doing its part in a swarm, such as that no manager leads; empty if
   * nothing does.
   */
  public List<String> troubles() {
    MemberNode present = member;
    ClusterMember cluster = configured;
    if (present == null && (cluster == null || closing || isLocked())) {
      return List.of(isLocked() ? "this manager is locked" : "this node is in no swarm");
    }
    List<String> found = new ArrayList<>(cluster == null ? List.of() : cluster.troubles());
    if (present != null && isMember()) {
      found.addAll(present.troubles());
    }
    return found;
  }

  /** Why this manager can continue only after a restart, such as a disk that was full. */
  public Optional<String> failure() {
    MemberNode present = member;
    ManagerPart part = present == null ? null : present.manager();
    return part == null
        ? Optional.empty()
        : part.manager().store().failure().map(Throwable::getMessage);
  }

  /** The networks that this node's tasks are on, which a worker knows, too; none in no swarm. */
  public List<Network> networks() {
    MemberNode present = member;
    return present == null ? List.of() : present.networks();
  }

  /** Where other nodes find this manager's node API, {@code host:port}. */
  public String address() {
    ManagerPart part = require().manager();
    if (part == null) {
      host(); // says that this is a worker
    }
    return Objects.requireNonNull(part).address().toString();
  }

  /** The node's name. */
  public String hostname() {
    return settings.hostname();
  }

  /** Source of the node's time and threads. */
  public Time time() {
    return settings.time();
  }

  /** The id of this node; fails if it is in no swarm. */
  public NodeId id() {
    return require().identity().node();
  }

  /**
   * Has this node's tasks moved to other nodes, for a stop that loses no request. It gets tasks
   * again when it is started once more. A node keeps its tasks if an operator has paused it, or no
   * other node takes any.
   *
   * @param limit how long to wait for the tasks to end here
   * @throws UnavailableException if this node is in no swarm, or reaches no manager that leads
   */
  public void drain(Duration limit) {
    Check.of("SwarmNode").duration(limit, "limit").orThrow();
    require().drain(limit);
  }

  /**
   * Stops this node's tasks and connections; it remains a member. A {@link #join} that is under way
   * fails. With {@link SwarmNodeBuilder#failover}, its tasks and then its leadership go to other
   * nodes first. Idempotent, bounded in time.
   */
  @Override
  public void close() {
    close(Host.CLOSE_LIMIT);
  }

  /**
   * The same with a say in how long tasks may take to end.
   *
   * @param limit longest grace period of a task, whatever the services say
   * @see io.swarm4j.Swarm#close(Duration)
   */
  public void close(Duration limit) {
    Uninterruptibly.run(
        time(),
        "swarm-" + hostname() + "-",
        () -> {
          ClusterMember cluster = configured;
          if (cluster != null) {
            cluster.stop();
          }
          endJoin();
          try {
            end(limit);
          } finally {
            Closeables.quietly(cluster);
            membership.completeExceptionally(new UnavailableException("this node is closed"));
          }
        });
  }

  private void endJoin() {
    closing = true;
    LeaderCalls calls = awaited;
    if (calls != null) {
      calls.close();
    }
  }

  private synchronized void end(Duration limit) {
    if (closed) {
      return;
    }
    closed = true;
    MemberNode present = member;
    member = null;
    if (present != null) {
      present.close(limit);
    }
    directory.close();
  }
}
