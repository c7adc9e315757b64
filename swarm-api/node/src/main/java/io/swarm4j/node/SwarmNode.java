package io.swarm4j.node;

import io.swarm4j.Swarm;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.internal.calls.Uninterruptibly;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.node.NodeOperations.Preparation;
import io.swarm4j.node.internal.Backups;
import io.swarm4j.node.internal.ManagerPart;
import io.swarm4j.node.internal.MemberNode;
import io.swarm4j.node.internal.NodeInternals;
import io.swarm4j.node.internal.NodeLifecycle.State;
import io.swarm4j.node.internal.NodeLifecycle.Status;
import io.swarm4j.node.internal.Recovery;
import io.swarm4j.node.internal.Rehearsal;
import io.swarm4j.node.internal.config.AddressSelection;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.ThreadStarts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs this process as one node of a swarm that spans several processes or machines. The node
 * creates a swarm or joins one, and then remains a member across restarts until it leaves.
 *
 * <pre>{@code
 * try (SwarmNode node = SwarmNode.builder(Path.of("data")).start()) {
 *   if (!node.isMember()) {
 *     node.init();
 *   }
 *   node.swarm().services().apply(ServiceSpec.of("web", "hello"));
 * }
 * }</pre>
 *
 * <p>Other nodes {@linkplain #join(String, String) join} with this manager's {@link #address} and a
 * {@link #joinToken}. Alternatively, a node that is built with a list of {@link
 * SwarmNodeBuilder#members(List) members} creates or joins their swarm automatically.
 *
 * <p>On a manager, {@link #swarm()} reads the manager's own copy of the state, which always
 * includes that manager's own writes, and forwards writes to the current leader. On a worker, the
 * methods that need a manager throw an {@link UnavailableException}.
 *
 * <p>The node has exclusive use of its data directory, which holds its identity and, on a manager,
 * the replicated log. This class is thread-safe. Methods that change the membership block the
 * calling thread and run one at a time. The node installs no shutdown hooks, and its threads are
 * named daemon threads. {@link #close()} leaves nothing behind except the data directory and any
 * task's thread that ignores interrupts.
 *
 * <p>See {@code docs/cluster.md} and {@code docs/nodes-and-addresses.md} in the manual.
 */
public final class SwarmNode implements AutoCloseable {
  private final NodeSettings configuredSettings;
  private final NodeDirectory directory;
  private final NodeOperations operations;
  private final Closeables background = new Closeables();
  private final CompletableFuture<@Nullable Void> membership = new CompletableFuture<>();

  /** Forms the cluster if the node has a list of members. It is set once, while the node starts. */
  private volatile @Nullable ClusterMember clusterMember;

  /** Whether the node has been ready at some time since its start. */
  private volatile boolean wasReady;

  static {
    NodeInternals.install(
        new NodeInternals.Access() {
          @Override
          public @Nullable MemberNode member(Object node) {
            return ((SwarmNode) node).member();
          }

          @Override
          public MemberNode requireMember(Object node) {
            return ((SwarmNode) node).requireMember();
          }
        });
  }

  SwarmNode(NodeSettings settings, NodeDirectory directory, List<String> seeds) {

    this.configuredSettings = settings;
    this.directory = directory;
    this.operations = new NodeOperations(settings, directory, seeds);
  }

  /**
   * Returns a builder for a node that keeps its state in the given directory.
   *
   * @param dataDirectory the data directory, which is created if necessary and is locked while the
   *     node is open
   * @return a new builder
   */
  public static SwarmNodeBuilder builder(Path dataDirectory) {
    return new SwarmNodeBuilder(dataDirectory);
  }

  /**
   * Starts forming a cluster with the listed members in the background, or resumes the cluster that
   * they have already formed.
   */
  void form(
      MemberList members, List<String> secrets, @Nullable ClusterId required, boolean recovered) {
    ClusterMember cluster =
        new ClusterMember(
            operations,
            configuredSettings,
            directory,
            members,
            secrets,
            required,
            this::troubles,
            () -> membership.complete(null));
    clusterMember = background.own(cluster);
    cluster.start(recovered);
  }

  /**
   * Resumes the swarm in the data directory of a node without a list of members, if there is one.
   */
  void resume() {
    if (operations.resume(Preparation.NONE)) {
      membership.complete(null);
    }
  }

  private NodeIdentity becameMember(MemberNode started) {
    membership.complete(null);
    return started.identity();
  }

  /**
   * Returns the running components of this node, or null if the node is not in a swarm. A node that
   * was built with a list of members has these components even while the members are still forming
   * their swarm.
   */
  @Nullable MemberNode member() {
    return operations.status().member();
  }

  State state() {
    return operations.status().state();
  }

  /** Preloads the TLS classes in the background, while the node waits for init or join. */
  void warmUp() {
    background.own(TlsWarmUp.begin(configuredSettings));
  }

  /**
   * Returns whether this node is a member of a swarm. A node with a configured list of members
   * counts as a member only after the cluster has formed.
   *
   * @return true if this node is a member
   */
  public boolean isMember() {
    return operations.status().isUsable();
  }

  /**
   * Returns a stage that completes when this node first becomes a member after its start. A node
   * that resumes from its data directory is a member even without a quorum, so use {@link
   * #troubles()} to check whether it has one. Actions that are attached to the stage may block.
   *
   * @return a stage that fails with {@link UnavailableException} if the node is closed before it
   *     becomes a member
   * @since 0.3.0
   */
  public CompletionStage<@Nullable Void> whenMember() {
    ThreadFactory threads = time().newThreads("swarm-" + hostname() + "-results");
    return membership.isDone()
        ? membership.copy()
        : membership.whenCompleteAsync(
            (_, _) -> {}, run -> ThreadStarts.startOrWait(threads.newThread(run), time()));
  }

  private void requireUnconfigured() {
    ClusterMember cluster = clusterMember;
    if (cluster != null) {
      throw new ConflictException(
          "This node automatically creates or joins the swarm of the configured members "
              + cluster.members()
              + ". To init, join or leave manually, start the node without a list of members.");
    }
  }

  /** {@return the node id, role and cluster id of this node, or empty if it is not in a swarm} */
  public Optional<NodeIdentity> identity() {
    MemberNode present = member();
    return present == null ? Optional.empty() : Optional.of(present.identity());
  }

  /**
   * Creates a new swarm with this node as its first manager, using the builder's addresses and
   * settings.
   *
   * @return the identity of this node in the new swarm
   * @throws ConflictException if this node is already a member of a swarm, or has a configured list
   *     of members
   */
  public NodeIdentity init() {
    return init(EntryOptions.DEFAULT, configuredSettings.cluster());
  }

  /** {@return the settings with which {@link #init()} creates a swarm} */
  public ClusterSpec initialSettings() {
    return configuredSettings.cluster();
  }

  /**
   * Creates a new swarm with this node as its first manager, using the given addresses and
   * settings.
   *
   * @param options the addresses of this node, and whether it accepts tasks
   * @param cluster the settings of the new swarm
   * @return the identity of this node in the new swarm
   * @throws ConflictException if this node is already a member of a swarm, or has a configured list
   *     of members
   * @throws io.swarm4j.model.InvalidSpecException if the machine has several addresses and none was
   *     chosen to be advertised
   */
  public NodeIdentity init(EntryOptions options, ClusterSpec cluster) {
    requireUnconfigured();
    return becameMember(
        operations.create(addresses(options), cluster, options.availability(), Preparation.NONE));
  }

  private AddressSelection addresses(EntryOptions options) {
    return AddressSelection.of(configuredSettings.addresses())
        .with(options.listen(), options.advertise(), options.dataAddress());
  }

  /**
   * Joins a swarm in the role that the token grants, and blocks until this node has been admitted.
   *
   * @param token a join token of the swarm, as returned by {@link #joinToken}
   * @param manager the address of any manager, as {@code HOST[:PORT]}; the default port is 2377
   * @return the identity of this node in the swarm
   * @throws ConflictException if this node is already a member of a swarm, or has a configured list
   *     of members
   * @throws io.swarm4j.model.PermissionDeniedException if the token is not valid or has expired, or
   *     if the manager belongs to a different swarm
   * @throws UnavailableException if no manager is reachable, or if this node is closed during the
   *     call
   */
  public NodeIdentity join(String token, String manager) {
    return join(token, manager, null);
  }

  /**
   * Joins a swarm, and fails if the token does not grant the expected role. See {@link
   * #join(String, String)} for the other possible failures.
   *
   * @param token a join token of the swarm, as returned by {@link #joinToken}
   * @param manager the address of any manager, as {@code HOST[:PORT]}; the default port is 2377
   * @param role the expected role, or null to accept the role that the token grants
   * @return the identity of this node in the swarm
   */
  public NodeIdentity join(String token, String manager, @Nullable NodeRole role) {
    return join(token, manager, role, EntryOptions.DEFAULT);
  }

  /**
   * Joins a swarm with specific addresses and an initial availability. See {@link #join(String,
   * String)} for the possible failures.
   *
   * @param token a join token of the swarm, as returned by {@link #joinToken}
   * @param manager the address of any manager, as {@code HOST[:PORT]}; the default port is 2377
   * @param role the expected role, or null to accept the role that the token grants
   * @param options the addresses of this node, and whether it accepts tasks
   * @return the identity of this node in the swarm
   */
  public NodeIdentity join(
      String token, String manager, @Nullable NodeRole role, EntryOptions options) {
    return join(token, List.of(manager), role, options);
  }

  /**
   * Joins a swarm through any of several managers, and skips managers that are unreachable. The
   * node is admitted only once, whichever manager responds. See {@link #join(String, String)} for
   * the possible failures.
   *
   * @param token a join token of the swarm, as returned by {@link #joinToken}
   * @param managers the addresses of managers, each as {@code HOST[:PORT]}
   * @param role the expected role, or null to accept the role that the token grants
   * @param options the addresses of this node, and whether it accepts tasks
   * @return the identity of this node in the swarm
   */
  public NodeIdentity join(
      String token, List<String> managers, @Nullable NodeRole role, EntryOptions options) {
    requireUnconfigured();
    return becameMember(
        operations.join(addresses(options), token, managers, role, options.availability()));
  }

  /**
   * Leaves the swarm. This stops the node's tasks, notifies the managers, and deletes the
   * membership from the data directory.
   *
   * @param force whether to leave even if this node is a manager; a manager moves its log to the
   *     folder {@code former-states}, and the swarm ends with its last manager
   * @throws UnavailableException if this node is not in a swarm, or if it is a manager and {@code
   *     force} is false
   * @throws ConflictException if this node has a configured list of members
   */
  public void leave(boolean force) {
    requireUnconfigured();
    operations.leave(force);
    wasReady = false;
  }

  private MemberNode requireMember() {
    Status<MemberNode> status = operations.status();
    MemberNode present = status.member();
    ClusterMember cluster = clusterMember;
    if (cluster != null
        && status.state() != State.LOCKED
        && !status.state().isClosingOrClosed()
        && !status.isUsable()) {
      throw cluster.notReadyError();
    }
    if (present == null) {
      throw status.state().noMemberError();
    }
    return present;
  }

  /**
   * Removes all other managers from the swarm's state, after a recovery has started this node as
   * the only manager.
   */
  void takeOver() {
    ManagerPart part = requireMember().manager();
    if (part != null && part.group().isOnlyMember()) {
      Recovery.takeOver(part, host(), configuredSettings);
    }
    directory.endRecovery();
  }

  private Host host() {
    return requireMember().host();
  }

  /**
   * Returns the token with which any number of nodes can join the swarm in a role. Keep the token
   * secret.
   *
   * @param role the role that the token grants
   * @return the join token
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String joinToken(NodeRole role) {
    return security().joinToken(role);
  }

  /**
   * Replaces the join token of a role, so that the old token is no longer valid. Nodes that have
   * already joined are not affected.
   *
   * @param role the role that the token grants
   * @param expires the time at which the new token expires, or null if it never expires
   * @return the new join token
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String rotateJoinToken(NodeRole role, @Nullable Instant expires) {
    return security().issue(role, expires, false);
  }

  /**
   * Creates a join token with which only one node can join the swarm.
   *
   * @param role the role that the token grants
   * @param expires the time at which the token expires, or null if it never expires
   * @return the new join token
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String singleUseJoinToken(NodeRole role, @Nullable Instant expires) {
    return security().issue(role, expires, true);
  }

  /**
   * {@return the root certificate that the nodes of the swarm trust, in PEM format}
   *
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String rootCertificate() {
    return security().root();
  }

  /**
   * Starts rotating the swarm to a newly generated root certificate. The rotation continues in the
   * background until {@link #isRootChanging} returns false.
   *
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public void rotateRoot() {
    security().rotateRoot(CertificateAuthority.create(time()));
  }

  /**
   * Starts rotating the swarm to a root certificate that you supply. The rotation continues in the
   * background until {@link #isRootChanging} returns false.
   *
   * @param root the certificate in PEM format
   * @param key the EC or RSA private key of the certificate, in PEM format and without a passphrase
   * @throws io.swarm4j.model.InvalidSpecException if the certificate or key cannot be used, or if
   *     the certificate is the current root
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public void rotateRoot(String root, String key) {
    security().rotateRoot(CertificateAuthority.of(root, key, time()));
  }

  /**
   * Replaces the swarm's settings and selected secrets in one transaction, so that either all
   * changes take effect or none does.
   *
   * @param version the value of {@code swarm().view().cluster().meta().version()} that the caller
   *     has read
   * @param spec the new settings
   * @param secrets selects the join tokens, unlock key and root certificate to replace
   * @throws ConflictException if the cluster object has changed since the caller read it, or if a
   *     new unlock key is requested although auto-lock is disabled
   * @throws io.swarm4j.model.InvalidSpecException if the swarm cannot rotate to the given root
   *     certificate
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public void update(long version, ClusterSpec spec, NewSecrets secrets) {
    security().update(version, spec, secrets);
  }

  /**
   * {@return whether a rotation of the root certificate is in progress}
   *
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public boolean isRootChanging() {
    return security().isRootChanging();
  }

  /**
   * Returns the key that is needed to {@linkplain #unlock unlock} a manager after a restart. Keep
   * the key secret.
   *
   * @return the unlock key, or empty if {@link ClusterSpec#autoLock} is disabled
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public Optional<String> unlockKey() {
    return security().unlockKey();
  }

  /**
   * Replaces the unlock key, and also the data key that encrypts the managers' log. The method
   * waits up to five seconds until the new key opens this manager's files. The other managers
   * follow a moment later, and one that is down needs the former key for its next start.
   *
   * @return the new unlock key
   * @throws ConflictException if {@link ClusterSpec#autoLock} is disabled
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String rotateUnlockKey() {
    return security().rotateUnlockKey();
  }

  /**
   * Replaces the data key, so that the managers encrypt their log with a new key from now on. Call
   * this method on the leader.
   *
   * @return a stage that completes when the new key is in use, or fails with {@link
   *     UnavailableException} if this manager is not the leader
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public CompletionStage<Void> rotateDataKey() {
    host();
    return Objects.requireNonNull(requireMember().manager()).rotateKeys();
  }

  /**
   * {@return whether this node is a manager that cannot read its files until it is {@linkplain
   * #unlock unlocked}}
   */
  public boolean isLocked() {
    return directory.isLocked();
  }

  /**
   * Unlocks a locked manager, which then resumes its membership.
   *
   * @param key the swarm's unlock key, which begins with {@code SWMKEY-1-}
   * @throws ConflictException if this node is not locked
   * @throws io.swarm4j.store.seal.LockedException if the key is not the swarm's unlock key
   * @throws io.swarm4j.model.InvalidSpecException if the key is malformed
   */
  public void unlock(String key) {
    ClusterMember cluster = clusterMember;
    if (cluster != null) {
      cluster.unlock(key);
    } else {
      operations.unlock(key, Preparation.NONE);
      membership.complete(null);
    }
    if (Recovery.awaitsTakeOver(directory)) {
      takeOver();
    }
  }

  /**
   * Writes the swarm's state to an encrypted backup file, while the node keeps running. The backup
   * holds every write that was confirmed before this call. If this manager finds no leader within
   * 10 seconds, it backs up everything in its own log instead, and logs a warning. See {@code
   * docs/recovery.md} in the manual.
   *
   * @param file the file to write; an earlier backup at this path is replaced
   * @return the newly generated key of the backup, which {@link SwarmNodeBuilder#restore} requires;
   *     keep it secret
   * @throws ConflictException if the file exists and is not a backup, or if there is no leader and
   *     the file is newer than this manager's log
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String backup(Path file) {
    host();
    return Backups.write(Objects.requireNonNull(requireMember().manager()), file, time());
  }

  /**
   * Describes a backup without restoring it. The text gives the backup's time, swarm, revision and
   * numbers of objects. Its last line begins with {@code Warning:} if the backup may lack confirmed
   * writes.
   *
   * @param file the backup file
   * @param key the key with which to check the whole file, or null to read only the file's summary.
   *     A backup from before version 0.7.0 has no summary
   * @return several lines of text for an operator
   * @throws io.swarm4j.model.SwarmException if the file is missing or damaged, or the key is wrong
   * @since 0.7.0
   */
  public static String describeBackup(Path file, @Nullable String key) {
    return Backups.describe(file, key);
  }

  private SwarmSecurity security() {
    return new SwarmSecurity(
        host(),
        time(),
        key ->
            Optional.ofNullable(member())
                .map(MemberNode::manager)
                .ifPresent(part -> part.awaitUnlockKey(key)));
  }

  /**
   * Returns the API through which this manager reads and changes the swarm.
   *
   * <p>A node with a configured list of {@link SwarmNodeBuilder#members(List) members} provides the
   * API from its start. Until the cluster has formed, watches wait, and reads and writes fail after
   * 20 seconds with a message that says what the node is waiting for.
   *
   * <p>On a node without that list, a demotion closes the returned API and ends its watches. Call
   * this method again after a promotion.
   *
   * @return the API of the swarm
   * @throws UnavailableException if this node has no configured list of members and is a worker, is
   *     locked, or is not in a swarm
   */
  public Swarm swarm() {
    ClusterMember cluster = clusterMember;
    return SwarmInternals.swarmOn(cluster == null ? host() : cluster.host());
  }

  /**
   * Returns the API for the part of the swarm that this node knows without contacting a manager.
   *
   * <p>On a worker, the API shows the node's own tasks, with their logs and consoles, whether or
   * not a manager is reachable. It cannot change the swarm. On a manager, the result is equivalent
   * to {@link #swarm()}, except that a manager that knows of no leader behaves like a worker.
   *
   * @return the API for this node's local view
   * @throws UnavailableException if this node is not in a swarm
   * @since 0.2.0
   */
  public Swarm local() {
    return SwarmInternals.swarmOn(requireMember().local());
  }

  /**
   * {@return the addresses of the managers that this node knows, each as {@code host:port}, or an
   * empty list if it is not in a swarm}
   *
   * @since 0.2.0
   */
  public List<String> managers() {
    MemberNode present = member();
    return present == null ? List.of() : present.managers();
  }

  /**
   * Returns the feature level of this node's swarm, which workers with a data plane of their own
   * know too. A version with a lower level cannot run this node.
   *
   * @return the level, or 0 if this node is not a member or has not received the level since its
   *     start
   * @since 0.8.0
   */
  public int featureLevel() {
    MemberNode present = member();
    return present == null ? 0 : present.featureLevel();
  }

  /**
   * Returns the problems that prevent this node from taking part in a swarm, such as a missing
   * leader. This method is suitable for alerts. Use {@link #isReady} for a readiness probe.
   *
   * @return a description of each problem, or an empty list if the node is healthy
   * @since 0.2.0
   */
  public List<String> troubles() {
    Status<MemberNode> status = operations.status();
    State state = status.state();
    MemberNode present = status.member();
    ClusterMember cluster = clusterMember;
    if (present == null
        && (cluster == null || state.isClosingOrClosed() || state == State.LOCKED)) {
      return List.of(state.description());
    }
    if (present != null && present.troubles().failure().isPresent()) {
      return present.troubles().messages(); // The state of the cluster is no longer known.
    }
    List<String> found = new ArrayList<>(cluster == null ? List.of() : cluster.troubles());
    if ((state == State.FORMING || present == null) && found.isEmpty()) {
      found.add(state.description());
    }
    if (present != null && status.isUsable()) {
      found.addAll(present.troubles().messages());
      ManagerPart part = present.manager();
      if (part != null) {
        part.clockTrouble().ifPresent(found::add);
      }
      noteReadiness(present);
    }
    return found;
  }

  /**
   * Returns whether a rolling update may go on and requests may be sent to this process. Use this
   * method for the readiness probe of Kubernetes or of a load balancer.
   *
   * <p>A node becomes ready when it first takes part in its swarm after its start. A manager must
   * vote by then, and one of its own calls must have reached the leader. A cluster that shrinks
   * must have removed its absent voters. The kernel's data plane must have taken over the
   * containers that an earlier process has left running. The node then stays ready until it is
   * closed or its log has failed for good, even if a worker fails or the swarm loses its majority.
   * Such trouble affects all members alike, so it would take the whole application offline. This
   * method does not block. See {@code docs/kubernetes.md} in the manual.
   *
   * @return true if this node is ready
   * @since 0.6.0
   */
  public boolean isReady() {
    Status<MemberNode> status = operations.status();
    MemberNode present = status.member();
    if (present != null && status.isUsable()) {
      noteReadiness(present);
    }
    return wasReady
        && (present == null
            || !(present.troubles().hasLostLog() || present.troubles().isBehindItsLog()))
        && !status.state().isClosingOrClosed();
  }

  private void noteReadiness(MemberNode present) {
    ClusterMember cluster = clusterMember;
    if (!wasReady
        && present.troubles().allowsReadiness()
        && (cluster == null || cluster.allowsNextRestart())) {
      wasReady = true;
    }
  }

  /**
   * Returns the problems of a swarm that still works. A manager reports each peer that is broken,
   * whose state differs from its own, or at whose address another node answers, and a restored copy
   * of its swarm that runs beside the original. A member of a cluster also reports too few live
   * voters to survive a restart. The node also logs these problems if they last.
   *
   * @return a description of each problem, or an empty list if there is none
   * @since 0.6.0
   */
  public List<String> warnings() {
    ClusterMember cluster = clusterMember;
    List<String> found = new ArrayList<>(cluster == null ? List.of() : cluster.warnings());
    MemberNode present = operations.status().member();
    ManagerPart part = present == null ? null : present.manager();
    if (present != null && part != null && !part.isLeaderless()) {
      found.addAll(present.troubles().brokenPeers());
      found.addAll(part.misplacedPeers());
      found.addAll(part.rivals().conflicts());
    }
    if (part != null) {
      part.comparison().differences().forEach(each -> found.add(each.toString()));
    }
    if (Rehearsal.isOf(configuredSettings)) {
      found.add(Rehearsal.NOTICE);
    }
    return found;
  }

  /**
   * Returns the reason why this node needs a restart, such as a failed disk or a full heap. Use
   * this method for a liveness probe. It does not block.
   *
   * <p>A missing majority, a full disk and a hanging disk are reported only by {@link #troubles},
   * because the node resumes by itself. So are a stall of unknown cause and the deleted directory
   * of the only manager, because a restart may do harm. See {@code
   * docs/replication.md#when-a-manager-is-broken} in the manual.
   *
   * @return the error message, or empty if this node needs no restart
   * @since 0.2.0
   */
  public Optional<String> failure() {
    MemberNode present = member();
    return present == null ? Optional.empty() : present.troubles().failure();
  }

  /**
   * Returns the networks to which this node's tasks are attached, and the ingress network. This
   * method also works on a worker.
   *
   * @return the networks, or an empty list if this node is not in a swarm
   * @since 0.2.0
   */
  public List<Network> networks() {
    MemberNode present = member();
    return present == null ? List.of() : present.networks();
  }

  /**
   * {@return the address at which other nodes reach this manager, for example to join, as {@code
   * host:port}}
   *
   * @throws UnavailableException if this node is not a manager of a swarm
   */
  public String address() {
    ManagerPart part = requireMember().manager();
    if (part == null) {
      host(); // Called only for its exception, which says that this node is a worker.
    }
    return Objects.requireNonNull(part).address().toString();
  }

  /** {@return the host name under which this node appears in the swarm} */
  public String hostname() {
    return configuredSettings.hostname();
  }

  /** {@return the node's source of time, threads and randomness} */
  public Time time() {
    return configuredSettings.time();
  }

  /**
   * {@return the id of this node in its swarm}
   *
   * @throws UnavailableException if this node is not in a swarm
   */
  public NodeId id() {
    return requireMember().identity().node();
  }

  /**
   * Moves this node's tasks to other nodes and waits for them to stop here, so that the node can be
   * shut down without losing requests. The node accepts tasks again after its next start.
   *
   * <p>The node keeps its tasks if an operator has paused it, or if no other node accepts tasks.
   *
   * @param limit how long to wait for the tasks on this node to stop
   * @throws UnavailableException if this node is not in a swarm, or cannot reach the leader
   * @since 0.2.0
   */
  public void drain(Duration limit) {
    Check.of("SwarmNode").duration(limit, "limit").orThrow();
    requireMember().drain(limit);
  }

  /**
   * Prepares this node for the replacement of its process while its containers keep running. Most
   * applications need {@link #detach(Duration)} instead. When this method has returned, end the JVM
   * without closing the node, because closing stops all tasks. A node that is started with the same
   * data directory then takes the containers over.
   *
   * <p>The node accepts no new tasks from now on, and a leader hands over its leadership. Tasks
   * that are fenced or have a {@code StopAfter} policy are stopped first, because no process could
   * enforce their leases during the restart. The swarm replaces them as usual. If the process
   * outlasts a positive wait, the node stays prepared, and {@link #troubles} says so.
   *
   * @param wait for how long the managers wait for the node before they move its tasks, at most one
   *     hour. With zero, the leader is not asked, and the usual timeouts apply
   * @throws UnavailableException if this node is not in a swarm, or no leader confirms the wait
   *     within 15 seconds. The node then continues as before
   * @throws io.swarm4j.model.InvalidSpecException if {@code wait} is negative or above one hour
   * @since 0.6.0
   */
  public void prepareRestart(Duration wait) {
    checkWait(wait);
    requireMember().prepareRestart(wait);
  }

  private static void checkWait(Duration wait) {
    Check.of("SwarmNode")
        .that(
            !wait.isNegative() && wait.compareTo(RestartNotice.MAX_WAIT) <= 0,
            "wait",
            wait,
            "0 to 1 hour")
        .orThrow();
  }

  /**
   * Ends this node for a redeployment of its application, and leaves its containers and their
   * networks running. A node that is started with the same data directory adopts them.
   *
   * <pre>{@code
   * SwarmNode node = SwarmNode.builder(Path.of("data")).start();
   * Thread hook = new Thread(() -> node.detach(Duration.ofMinutes(2)));
   * java.lang.Runtime.getRuntime().addShutdownHook(hook);
   * }</pre>
   *
   * <p>This method does what {@link #prepareRestart} does, and also stops Java tasks and host
   * processes. It then releases the node's threads, ports and data directory. If no leader confirms
   * the wait within 15 seconds, it logs a warning and detaches all the same. Further calls, also of
   * {@link #close}, have no effect, and methods that need a swarm throw an {@link
   * UnavailableException}.
   *
   * <p>Until the next process has had a session with the leader, its own call of this method asks
   * only for the rest of the wait, so failed starts do not prolong it. See {@code
   * docs/containers-on-several-machines.md} in the manual.
   *
   * @param wait for how long the managers wait for the node before they move its tasks, at most one
   *     hour. With zero, the leader is not asked, and the usual timeouts apply
   * @throws io.swarm4j.model.InvalidSpecException if {@code wait} is negative or above one hour.
   *     The node then continues as before
   * @since 0.11.0
   */
  public void detach(Duration wait) {
    checkWait(wait);
    Duration limit = closeLimit();
    end(State.DETACHED, (member, caller) -> member.detach(wait, limit, caller));
  }

  private Duration closeLimit() {
    return Host.closeLimit(() -> requireMember().local().known());
  }

  /**
   * Stops this node, and gives each task at most 15 seconds to stop. If a declared worker has a
   * stop grace period of more than 10 seconds, the limit is 1.5 times the longest such period. See
   * {@link #close(Duration)} for the details.
   */
  @Override
  public void close() {
    close(closeLimit());
  }

  /**
   * Stops this node's tasks and connections, with a limit on how long tasks may take to stop. The
   * node remains a member of its swarm, and resumes when it is started again with the same data
   * directory.
   *
   * <p>If a {@linkplain SwarmNodeBuilder#failover failover time} is set, the node first hands over
   * its tasks, and then its leadership, to other nodes. A {@link #join} that is in progress fails.
   * This method can be called more than once and from several threads, and it takes a bounded time.
   * Afterwards, methods that need a swarm throw an {@link UnavailableException} that says that the
   * node is closed.
   *
   * <p>Containers and their networks stay if the node has not begun to adopt them, or if its
   * runtime is detached. They also stay, with a warning, if the managers still wait for the restart
   * that an earlier process has announced, and this process has not reached them yet.
   *
   * <p>Every step of closing runs even if an earlier step has failed, and the first failure is
   * thrown at the end. An exception from the {@code close} method of a runtime is only logged.
   *
   * @param limit the longest grace period for any task, even if its service specifies a longer one
   * @see io.swarm4j.Swarm#close(Duration)
   * @since 0.2.0
   */
  public void close(Duration limit) {
    Duration bounded = Host.boundedCloseLimit(limit);
    end(State.CLOSED, (member, caller) -> member.close(bounded, caller));
  }

  /**
   * Ends this node, unless another call has done so.
   *
   * @param ending ends the running components, and receives the host of a cluster member's API
   */
  private void end(State last, BiConsumer<MemberNode, @Nullable Host> ending) {
    Uninterruptibly.run(
        time(),
        "swarm-" + hostname() + "-",
        () ->
            Closeables.runAll(
                this::stopFormation,
                () -> operations.close(last, member -> release(member, last, ending))));
  }

  private void stopFormation() {
    ClusterMember cluster = clusterMember;
    if (cluster != null) {
      cluster.stop();
    }
  }

  private void release(
      @Nullable MemberNode member, State last, BiConsumer<MemberNode, @Nullable Host> ending) {
    ClusterMember cluster = clusterMember;
    Closeables.runAll(
        () -> {
          if (member != null) {
            ending.accept(member, cluster == null ? null : cluster.host());
          }
        },
        background::close,
        // The directory is released last, because a step of cluster formation may still write to
        // it.
        () -> Closeables.quietly(directory),
        () -> membership.completeExceptionally(new UnavailableException(last.description())));
  }
}
