package io.swarm4j.node;

import io.swarm4j.Admission;
import io.swarm4j.ImageResolver;
import io.swarm4j.Program;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.Workers;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.Resizing;
import io.swarm4j.internal.assembly.NodeRuntimes;
import io.swarm4j.internal.runtime.ImageBuilders;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.workers.WorkerOverview;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.model.internal.HostNames;
import io.swarm4j.node.internal.MemberNode;
import io.swarm4j.node.internal.Recovery;
import io.swarm4j.node.internal.Rehearsal;
import io.swarm4j.node.internal.config.AddressSelection;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeAddresses;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.config.RestartDeadline;
import io.swarm4j.node.internal.formation.FormationFile;
import io.swarm4j.node.internal.formation.MemberLists;
import io.swarm4j.node.internal.membership.DataPlanes;
import io.swarm4j.node.internal.membership.FailoverSettings;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.os.internal.ArtifactVersions;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.raft.internal.RaftTiming;
import io.swarm4j.raft.internal.ratis.SharedThreads;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import io.swarm4j.raft.internal.ratis.TransportInitializer;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.security.CertificateIssuer;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link SwarmNode}. A builder can also back up, restore and recover the
 * data directory of a node that is not running.
 *
 * <p>This example starts one member of a cluster in which all three processes have the same
 * configuration:
 *
 * <pre>{@code
 * SwarmNode node =
 *     SwarmNode.builder(Path.of("/var/lib/shop"))
 *         .members(List.of("a:2377", "b:2377", "c:2377"))
 *         .secret(System.getenv("CLUSTER_SECRET"))
 *         .declare(Workers.builder().singleton("billing", lease -> lease.awaitEnd()).build())
 *         .start();
 * }</pre>
 *
 * <p>Without a list of members, the node waits for {@link SwarmNode#init()} or {@link
 * SwarmNode#join(String, String)} after its first start. A builder is not thread-safe. See {@code
 * docs/cluster-members.md} and {@code docs/recovery.md} in the manual.
 */
public final class SwarmNodeBuilder {
  private static final Duration FAILOVER_OF_MEMBERS = Duration.ofSeconds(5);

  private final Path directory;
  private @Nullable String hostname;
  private @Nullable HostPort listen;
  private List<String> managers = List.of();
  private @Nullable MemberList members;
  private List<String> secrets = List.of();
  private @Nullable ClusterId clusterId;
  private @Nullable String advertise;
  private @Nullable String dataAddress;
  private JvmImages images = JvmImages.NONE;
  private final ProgramImages programs = new ProgramImages();
  private @Nullable RuntimeFactory runtime;
  private final List<RuntimeFactory> addedRuntimes = new ArrayList<>();
  private Map<String, String> engineLabels = Map.of();
  private ClusterSpec cluster = ClusterSpec.DEFAULT;
  private PlacementOptions placement = PlacementOptions.DEFAULT;
  private boolean publishOnLocalhost;
  private boolean publishOnIpv6;
  private @Nullable CertificateIssuer externalAuthority;
  private @Nullable UnlockKey unlockKey;
  private AccessPolicy access = AccessPolicy.OPEN;
  private final List<Integer> reservedPorts = new ArrayList<>();
  private final List<Admission> admission = new ArrayList<>();
  private ImageResolver imageResolver = ImageResolver.NONE;
  private @Nullable Duration electionTimeout;
  private @Nullable Duration failover;
  private boolean failoverChosen;
  private @Nullable Path fenceCommand;
  private @Nullable String group;
  private Time time = new RealTime();

  SwarmNodeBuilder(Path directory) {
    this.directory = directory;
  }

  /**
   * Makes this node a member of a cluster that forms automatically from a fixed list of addresses.
   * All members must have the same list and the same {@link #secret}.
   *
   * <p>The members can start in any order. When all of them have contacted each other, they form
   * one swarm in which each member is a manager. A member that has lost its data directory
   * automatically rejoins in its former position.
   *
   * <p>Each member finds its own entry in the list. By default it {@linkplain #listen listens} on
   * the port that the entries have, and it also uses the next two ports. Members on the same
   * machine therefore need ports that are at least 3 apart.
   *
   * @param addresses the address of every member, including this one, as {@code HOST[:PORT]}; the
   *     default port is 2377
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the list is empty or has exactly two members,
   *     or if an address is malformed or occurs twice
   * @since 0.3.0
   */
  public SwarmNodeBuilder members(List<String> addresses) {
    members = MemberLists.of(addresses);
    return this;
  }

  /**
   * Makes this node a member of a cluster that forms automatically from the addresses of a DNS
   * name. The name can be that of a headless Kubernetes service or of a compose service, and its
   * addresses may change. In all other respects, this method behaves like {@link #members(List)}.
   *
   * @param dnsName the name that resolves to all members, as {@code NAME[:PORT]}; the default port
   *     is 2377
   * @param expected the number of members, which must be 1 or at least 3
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or the number is invalid
   * @since 0.3.0
   */
  public SwarmNodeBuilder members(String dnsName, int expected) {
    members = MemberLists.named(dnsName, expected);
    return this;
  }

  /**
   * Sets the shared secret with which the {@link #members(List) members} authenticate each other. A
   * secret is required if members are configured. It is never transmitted, stored or logged.
   *
   * <p>Two members need to have only one secret in common, so you can change the secret with two
   * rolling restarts. First restart with {@code secret(next, former)}, and then with {@code
   * secret(next)}.
   *
   * @param secret a random text of at least 16 characters
   * @param alsoAccepted up to three additional secrets that are accepted as well
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if a secret is too short, if {@code secret} is a
   *     file name or an unexpanded variable, or if there are more than four secrets
   * @since 0.3.0
   */
  public SwarmNodeBuilder secret(String secret, String... alsoAccepted) {
    Check.of("SwarmNode")
        .that(
            secret != null,
            Code.MISSING,
            "secret",
            "",
            "a random text that all members share, but null was passed; if you read the secret from an environment variable, set that variable")
        .orThrow();
    secrets =
        ClusterSecret.check(Stream.concat(Stream.of(secret), Stream.of(alsoAccepted)).toList());
    return this;
  }

  /**
   * Pins this member to the cluster that the {@link #members(List) members} have already formed.
   * Omit the id for the first start, and then copy it from a member's log or from {@code docker
   * info}.
   *
   * <p>With an id, a member never creates a swarm and never takes part in a different one. If all
   * members have empty data directories, for example because a DNS name no longer leads to the
   * running cluster, they wait instead of forming a second swarm.
   *
   * @param id the id of the cluster
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the id is malformed
   * @since 0.4.0
   */
  public SwarmNodeBuilder clusterId(String id) {
    Check.of("SwarmNode").present(id, "clusterId").orThrow();
    clusterId = ClusterId.parse(id);
    return this;
  }

  /**
   * Sets the host name under which the node appears in the swarm. The default is the machine's host
   * name, with a suffix if the configured members can share a machine.
   *
   * @param name up to 253 letters, digits, dots, hyphens and underscores
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the name is invalid
   */
  public SwarmNodeBuilder hostname(String name) {
    hostname = HostNames.require(name);
    return this;
  }

  /**
   * Sets the address on which a manager listens for other nodes. The default is {@code
   * 0.0.0.0:2377}. If {@link #members(List) members} are configured, the default is {@code 0.0.0.0}
   * with the members' port.
   *
   * <p>A node that belongs to a swarm stores its listen, {@linkplain #advertise advertised} and
   * {@linkplain #dataAddress data} addresses, and uses them again after a restart. An address that
   * is set on this builder replaces the stored address only if the setting has changed since the
   * previous start.
   *
   * @param address the address as {@code HOST[:PORT]}, where port 0 selects any free port
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the address is malformed
   */
  public SwarmNodeBuilder listen(String address) {
    listen = HostPort.parse(address);
    return this;
  }

  /**
   * Sets the address at which other nodes reach this node, if that differs from the listen address.
   * By default, the node chooses an address of its host and keeps it for as long as the host has
   * that address.
   *
   * @param address an IP address (which may be translated by one-to-one NAT), a host name, or the
   *     name of a network interface
   * @return this builder
   */
  public SwarmNodeBuilder advertise(String address) {
    advertise = address;
    return this;
  }

  /**
   * Sets the address to which other nodes send the traffic for this node's tasks. The default is
   * the advertised address. If the swarm allocates no addresses, the node's tasks and published
   * ports also use this address.
   *
   * @param address an IP address or the name of a network interface
   * @return this builder
   */
  public SwarmNodeBuilder dataAddress(String address) {
    dataAddress = address;
    return this;
  }

  /**
   * Sets additional addresses at which the node looks for managers if the managers that it
   * remembers do not respond, for example because they have moved. By default there are none.
   *
   * @param addresses the addresses as {@code HOST[:PORT]}; host names are resolved again for each
   *     connection
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if an address is malformed
   * @since 0.3.0
   */
  public SwarmNodeBuilder managers(List<String> addresses) {
    managers = addresses.stream().map(each -> HostPort.parse(each).toString()).toList();
    return this;
  }

  /**
   * Returns the host that the node would advertise to other nodes with the builder's current
   * settings. A runtime that supplies its own data plane needs this address before the node starts.
   *
   * @return the advertised host, without a port
   * @throws io.swarm4j.model.InvalidSpecException if the machine has several addresses and none was
   *     chosen
   * @since 0.2.0
   */
  public String advertisedHost() {
    NodeSettings told = settings();
    AddressSelection places = AddressSelection.of(told.addresses()).settle(managers);
    return Advertised.address(told.with(places.inUse(), cluster), 0).host();
  }

  /**
   * Sets the runtime that runs this node's tasks, for example as containers or processes. By
   * default, tasks run the Java code that was registered with {@link #images}.
   *
   * @param factory creates the runtime
   * @return this builder
   */
  public SwarmNodeBuilder runtime(RuntimeFactory factory) {
    runtime = factory;
    return this;
  }

  /**
   * Reserves a port on which this process listens, such as that of an Engine API. No service that
   * is subject to the {@linkplain Admission#restricted restricted profile} may then publish that
   * port anywhere in the swarm. The node's own ports are reserved automatically.
   *
   * @param port the port to reserve
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the port is not within 0 to 65535
   * @since 0.4.0
   */
  public SwarmNodeBuilder reservePort(int port) {
    Check.of("SwarmNode")
        .that(port >= 0 && port <= 65535, "reservePort", port, "0 to 65535")
        .orThrow();
    reservedPorts.add(port);
    return this;
  }

  /**
   * Adds a runtime to this node, in addition to its Java images or the runtime that {@link
   * #runtime} has set. {@link io.swarm4j.Swarm.Builder#addRuntime} describes how a task's runtime
   * is chosen.
   *
   * @param factory creates the additional runtime
   * @return this builder
   * @since 0.3.0
   */
  public SwarmNodeBuilder addRuntime(RuntimeFactory factory) {
    addedRuntimes.add(Objects.requireNonNull(factory, "factory"));
    return this;
  }

  /**
   * Registers a program as an image, so that each task of the image runs as a separate process.
   * This requires the artifact {@code swarm-programs}.
   *
   * @param image the image name that service specs refer to, such as {@code shop/orders:1}
   * @param program the program that each task runs
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or is already registered
   *     for another program
   * @since 0.3.0
   */
  public SwarmNodeBuilder image(String image, Program program) {
    programs.add(image, program);
    return this;
  }

  /**
   * Uses locally installed programs as substitutes for the images of a stack. For each image of the
   * stack that is not otherwise registered, the {@link io.swarm4j.StandIn} providers on the class
   * path are asked for a program. This requires the artifact {@code swarm-programs}.
   *
   * @param stack the stack whose images need substitutes; this method does not deploy it
   * @return this builder
   * @since 0.4.0
   */
  public SwarmNodeBuilder standIns(Stack stack) {
    programs.addStandIns(stack);
    return this;
  }

  /**
   * Declares singleton, sharded, scheduled and on-request workers on this node. The swarm
   * distributes each worker among the nodes that declare it.
   *
   * @param workers the workers
   * @return this builder
   * @since 0.3.0
   */
  public SwarmNodeBuilder declare(Workers workers) {
    return workers.specs().isEmpty() ? this : addRuntime(workers);
  }

  /**
   * Sets the Java images that this node's default runtime can run in this JVM. By default there are
   * none.
   *
   * @param registered the images, which replace any that were set before
   * @return this builder
   */
  public SwarmNodeBuilder images(JvmImages registered) {
    images = registered;
    return this;
  }

  /**
   * Sets the engine labels of this node, which placement constraints refer to as {@code
   * engine.labels.*}. By default there are none.
   *
   * @param labels the labels, which replace any that were set before
   * @return this builder
   */
  public SwarmNodeBuilder engineLabels(Map<String, String> labels) {
    engineLabels = Map.copyOf(labels);
    return this;
  }

  /**
   * Sets the settings with which this node creates a new swarm. The default is {@link
   * ClusterSpec#DEFAULT}, which has Docker's defaults.
   *
   * @param settings the settings of a new swarm
   * @return this builder
   */
  public SwarmNodeBuilder cluster(ClusterSpec settings) {
    cluster = settings;
    return this;
  }

  /**
   * Sets the strategy, and any custom filters and scorers, that the scheduler uses while this node
   * is the leader. By default, tasks are spread over the nodes.
   *
   * @param options the placement options
   * @return this builder
   */
  public SwarmNodeBuilder placement(PlacementOptions options) {
    placement = options;
    return this;
  }

  /**
   * Sets the minimum time without contact to the leader after which this manager starts an
   * election. The default is one second or, if a {@link #failover} time is set, one twelfth of that
   * time.
   *
   * <p>Give all managers the same value, and choose it well above their longest process pause and
   * the round-trip time between them. A leader whose process exits is replaced immediately,
   * regardless of this timeout.
   *
   * @param timeout the election timeout; {@link #start} rejects a value that is longer than the
   *     failover time allows
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the timeout is not between 100 milliseconds
   *     and one minute
   * @since 0.3.0
   */
  public SwarmNodeBuilder electionTimeout(Duration timeout) {
    Check.of("SwarmNode")
        .that(
            timeout.compareTo(Duration.ofMillis(100)) >= 0
                && timeout.compareTo(Duration.ofMinutes(1)) <= 0,
            "electionTimeout",
            timeout,
            "between 100ms and 1m")
        .orThrow();
    electionTimeout = timeout;
    return this;
  }

  /**
   * Sets the time within which the tasks of a failed node are running on other nodes. This includes
   * fenced tasks and the tasks of the leader's node. The heartbeat period, the lease duration and
   * the election timeout are derived from this time.
   *
   * <p>The default is 5 seconds for a node with configured {@link #members(List) members}, and
   * Docker's timing otherwise. Give all managers the same value. While their values differ, they
   * log a warning and the swarm uses the longest one.
   *
   * <p>With a failover time, {@link SwarmNode#close()} also hands over the node's tasks and
   * leadership, and a node that returns receives its share of the tasks again. See {@code
   * docs/leases-and-failover.md} in the manual.
   *
   * @param time the failover time, or null for Docker's timing
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the time is not between 2 seconds and 10
   *     minutes
   * @see ClusterSpec#failover
   * @since 0.3.0
   */
  public SwarmNodeBuilder failover(@Nullable Duration time) {
    FailoverTiming.check(Check.of("SwarmNode"), time).orThrow();
    failover = time == null ? null : time.truncatedTo(ChronoUnit.MILLIS);
    failoverChosen = true;
    return this;
  }

  /**
   * Sets the program that cuts a silent node off from shared storage. The leader runs it before it
   * replaces a single writer whose lease has expired, and retries until the program exits with 0
   * within a minute. By default, there is no such program.
   *
   * <p>The program's arguments are the node's name, address and id, the service's name and the
   * task's id. No shell interprets them. Set the program on all managers, because a leader without
   * one waits if another manager has one. See {@code docs/volumes.md} in the manual.
   *
   * @param program the executable file
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the path is not that of an executable file
   * @since 0.8.0
   */
  public SwarmNodeBuilder fenceCommand(Path program) {
    Check.of("SwarmNode")
        .that(
            Files.isRegularFile(program) && Files.isExecutable(program),
            "fenceCommand",
            program,
            "the path of an executable file, without arguments")
        .orThrow();
    fenceCommand = program.toAbsolutePath();
    return this;
  }

  private @Nullable Duration failover() {
    if (failoverChosen) {
      return failover;
    }
    return cluster.failover() == null && members != null ? FAILOVER_OF_MEMBERS : cluster.failover();
  }

  private Duration electionTimeout() {
    FailoverTiming timing = FailoverTiming.ofNullable(failover());
    if (timing == null) {
      return Objects.requireNonNullElse(electionTimeout, RaftTiming.LAN.electionAfter());
    }
    Duration longest = timing.electionTimeout();
    Duration chosen = Objects.requireNonNullElse(electionTimeout, longest);
    Check.of("SwarmNode")
        .that(
            chosen.compareTo(longest) <= 0,
            "electionTimeout",
            FailoverTiming.text(chosen),
            "at most "
                + FailoverTiming.text(longest)
                + ", or a failover of "
                + FailoverTiming.text(timing.failover())
                + " cannot be kept; leave the election timeout out, or raise failover")
        .orThrow();
    return chosen;
  }

  /**
   * Sets whether ports that are published in ingress mode are also opened on 127.0.0.1. The default
   * is false. Published ports are open on the node's {@linkplain #advertise advertised address}
   * regardless of this setting, unless that address is a loopback address.
   *
   * <p>With {@code true}, the node claims each published port for its whole machine, so a service
   * does not converge while another program has the port on either address. With {@code false}, the
   * node can share its machine with other swarms. A port that is taken on the advertised address is
   * then listed in {@link io.swarm4j.Swarm#portProblems()}, but the service still converges.
   *
   * @param publish whether to open the ports on 127.0.0.1
   * @return this builder
   */
  public SwarmNodeBuilder publishOnLocalhost(boolean publish) {
    publishOnLocalhost = publish;
    return this;
  }

  /**
   * Sets whether the user-space data plane also opens published ports on the IPv6 addresses that
   * the host has when the node starts. The default is {@code false}. The ports are always open on
   * the advertised address. For the kernel's data plane, use {@code KernelDocker.meshIpv6}.
   *
   * @param publish whether to open the ports on IPv6
   * @return this builder
   * @since 0.10.0
   */
  public SwarmNodeBuilder publishOnIpv6(boolean publish) {
    publishOnIpv6 = publish;
    return this;
  }

  /**
   * Sets an external certificate authority, which signs the certificates of nodes if the swarm's
   * state does not contain the root certificate's private key. By default there is none.
   *
   * @param issuer the external authority
   * @return this builder
   */
  public SwarmNodeBuilder externalAuthority(CertificateIssuer issuer) {
    externalAuthority = issuer;
    return this;
  }

  /**
   * Sets the key with which a locked manager is unlocked at its start. Without the key, a locked
   * manager waits for {@link SwarmNode#unlock}.
   *
   * @param key the swarm's unlock key, which begins with {@code SWMKEY-1-}
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the key is malformed
   */
  public SwarmNodeBuilder unlockKey(String key) {
    unlockKey = UnlockKey.parse(key);
    return this;
  }

  /**
   * Adds an admission hook, such as {@link Admission#restricted}, which may change or reject every
   * request. By default there are no hooks.
   *
   * <p>A request passes the hooks of the manager that receives it, and then the hooks of the
   * leader. Give the same hooks to every node that may become a manager.
   *
   * @param link the hook, which runs after the hooks that were added before
   * @return this builder
   * @since 0.3.0
   */
  public SwarmNodeBuilder admission(Admission link) {
    admission.add(Objects.requireNonNull(link, "link"));
    return this;
  }

  /**
   * Sets a resolver that pins image tags to digests when a spec is stored through this node's
   * {@link SwarmNode#swarm}. All tasks of a release then run the same image, and applying a spec
   * again deploys a tag that has moved. By default, tags are stored unchanged.
   *
   * @param resolver the resolver, which the node does not close
   * @return this builder
   * @since 0.13.0
   */
  public SwarmNodeBuilder imageResolver(ImageResolver resolver) {
    imageResolver = Objects.requireNonNull(resolver, "resolver");
    return this;
  }

  /**
   * Sets the policy that decides who may run commands in tasks and attach to tasks. By default,
   * every caller may do so.
   *
   * @param policy the access policy
   * @return this builder
   */
  public SwarmNodeBuilder access(AccessPolicy policy) {
    access = policy;
    return this;
  }

  /**
   * Sets the node's source of time, threads and randomness. The default is real time. Virtual time
   * does not work here, because a node uses real sockets.
   *
   * @param source the source of time
   * @return this builder
   */
  public SwarmNodeBuilder time(Time source) {
    time = source;
    return this;
  }

  /**
   * Starts the node, and resumes the membership that is stored in its data directory, if there is
   * one.
   *
   * <p>A node that is not a member waits for {@link SwarmNode#init()} or {@link
   * SwarmNode#join(String, String)}. With configured {@link #members(List) members}, this method
   * does not wait for the other members, and the cluster forms in the background. Use {@link
   * SwarmNode#whenMember()} to wait for that.
   *
   * @return the running node, which the caller must close
   * @throws io.swarm4j.model.InvalidSpecException if the settings are inconsistent, for example if
   *     members are configured without a secret
   * @throws SwarmException if the data directory cannot be used or its content is damaged
   */
  public SwarmNode start() {
    checkMembership();
    if (members != null) {
      TransportInitializer.requireUnsafe();
    }
    boolean rehearses = NodeDirectory.isRehearsal(directory);
    NodeSettings settings = rehearses ? Rehearsal.isolate(settings()) : settings();
    new WorkerOverview(addedRuntimes, time.now())
        .logInCluster(members == null ? List.of() : members.entries());
    NodeDirectory opened = NodeDirectory.open(directory, unlockKey);
    if (RestartDeadline.isKeptByCaller(this)) {
      opened.leaveDeadlineToCaller();
    }
    List<String> seeds = members == null ? managers : members.entries();
    SwarmNode node =
        Closeables.startOrUndo(() -> new SwarmNode(settings, opened, seeds), opened::close);
    try {
      if (group != null) {
        requireWorker(opened);
      }
      boolean recovered = Recovery.awaitsTakeOver(opened);
      if (members != null && !rehearses) {
        node.form(members, secrets, clusterId, recovered);
      } else {
        new FormationFile(directory).delete();
        node.resume();
        if (!node.isMember()) {
          node.warmUp();
        }
      }
      MemberNode member = node.member();
      if (group != null && member != null) {
        member.follow(group);
      }
      if (recovered && node.isMember()) {
        node.takeOver();
      }
      return node;
    } catch (Throwable failed) {
      Closeables.undoAfter(failed, node::close);
      throw failed;
    } finally {
      SharedThreads.leaveCallingThread();
    }
  }

  /**
   * Checks these settings against each other and against the data directory, without starting a
   * node or changing a file. Another process may be using the directory, so an application can call
   * this method before it {@linkplain SwarmNode#prepareRestart replaces} that process. Ports, the
   * runtime and a manager's log are not checked.
   *
   * @throws io.swarm4j.model.SwarmException if a node could not start with these settings
   * @since 0.7.0
   */
  public void validate() {
    checkMembership();
    NodeSettings settings = settings();
    try (NodeDirectory saved = NodeDirectory.inspect(directory, unlockKey)) {
      NodeDirectory.Memory memory = saved.savedMembership();
      if (memory == null) {
        return;
      }
      DataPlanes.requireNoOther(settings, memory.address());
      saved.addressSelection(); // Throws if the file is damaged.
      if (!saved.isLocked()) {
        ClusterId own = saved.credentials().identity().cluster();
        Check.of("SwarmNode")
            .that(
                clusterId == null || clusterId.equals(own),
                Code.CONTRADICTION,
                "clusterId",
                clusterId,
                own + ", the id of the swarm in " + directory)
            .orThrow();
      }
    }
  }

  private void requireWorker(NodeDirectory opened) {
    if (!opened.hasMembership() || opened.hasLogEntries()) {
      throw new ConflictException(
          directory
              + " does not belong to a worker, and only a worker can follow another Raft group; omit the group, and let a manager join with an empty data directory");
    }
  }

  private void checkMembership() {
    ArtifactVersions.check();
    Check.of("SwarmNode")
        .that(
            members == null || !secrets.isEmpty(),
            Code.MISSING,
            "secret",
            "",
            "a secret that all members share; call secret(...) on the builder with the same random text on every member, such as the output of `openssl rand -hex 32`")
        .that(
            members != null || secrets.isEmpty(),
            Code.MISSING,
            "members",
            "",
            "the addresses of the members; they are required when secret is set")
        .that(
            members != null || clusterId == null,
            Code.MISSING,
            "members",
            "",
            "the addresses of the members; they are required when clusterId is set")
        .orThrow();
  }

  private String defaultName(@Nullable HostPort listening) {
    String machine = HostFacts.describe("").hostname();
    return members == null || listening == null
        ? machine
        : MemberLists.hostname(members, machine, listening);
  }

  private NodeSettings settings() {
    TlsProvider.check();
    HostPort listening = listen == null && members != null ? MemberLists.listen(members) : listen;
    String name = hostname != null ? hostname : defaultName(listening);
    RuntimeFactory factory =
        NodeRuntimes.of(
            runtime != null ? runtime : NodeRuntimes.inJvm(images, "swarm-"),
            programs.addedTo(addedRuntimes, runtime != null, images, directory));
    return new NodeSettings(
        directory,
        name,
        new NodeAddresses(
            listening, advertise == null ? null : HostPort.parse(advertise, 0), dataAddress),
        factory,
        Resizing.announce(FailoverSettings.announce(engineLabels, failover()), members),
        FailoverSettings.apply(cluster, failover()),
        placement,
        publishOnLocalhost,
        publishOnIpv6,
        externalAuthority,
        access,
        admission,
        imageResolver,
        electionTimeout(),
        time,
        List.copyOf(reservedPorts),
        fenceCommand,
        new ImageBuilders());
  }

  /**
   * Predicts what would become of the swarm if this manager continued alone, after the majority of
   * the managers has been lost. This method changes nothing. The node must not be running.
   *
   * @return the plan, which you can inspect and then pass to {@link #forceNewCluster}
   * @throws io.swarm4j.model.NotFoundException if the data directory does not belong to a manager
   * @throws SwarmException if the data directory is in use or its content is damaged
   */
  public RecoveryPlan planRecovery() {
    return recovery().plan();
  }

  /**
   * Starts this manager as the only manager of its swarm, to recover from the loss of a quorum. The
   * other managers are excluded permanently. They can take part again only by joining with an empty
   * data directory.
   *
   * @param plan the result of {@link #planRecovery}
   * @return the running node, which the caller must close
   * @throws ConflictException if the data directory has changed since the plan was created
   */
  public SwarmNode forceNewCluster(RecoveryPlan plan) {
    recovery().forceNewCluster(plan);
    return start();
  }

  /**
   * Writes the state of a manager that is not running to an encrypted backup file. To back up a
   * running manager, use {@link SwarmNode#backup}.
   *
   * @param file the file to write; an earlier backup at this path is replaced
   * @return the newly generated key of the backup, which {@link #restore} requires; keep it secret
   * @throws io.swarm4j.model.NotFoundException if the data directory does not belong to a manager
   * @throws ConflictException if the file exists and is not a backup, or is newer than the log of
   *     this manager
   */
  public String backup(Path file) {
    return recovery().backup(file);
  }

  /**
   * Restores a swarm from a backup into an empty data directory, and starts this node as its only
   * manager. The swarm's former managers are removed, while its workers can connect again.
   *
   * @param file the backup file
   * @param key the key that was returned when the backup was written
   * @return the running node, which the caller must close
   * @throws io.swarm4j.model.NotFoundException if the file does not exist
   * @throws ConflictException if the data directory already holds a node, if the configured members
   *     still run the swarm and have a leader, if another node has the host's kernel data plane, or
   *     if the backup is that of an embedded swarm. The restore can then be repeated
   * @throws SwarmException if the backup is damaged or the key is wrong
   */
  public SwarmNode restore(Path file, String key) {
    checkMembership();
    Recovery recovery = recovery();
    recovery.restore(
        file,
        key,
        swarm -> {
          if (members != null && !secrets.isEmpty()) {
            RestoreCheck.requireNoWorkingCluster(swarm, members, secrets, recovery.settings());
          }
        });
    try {
      return start();
    } catch (ConflictException refused) {
      Closeables.undoAfter(refused, recovery::undoRestore);
      throw refused;
    }
  }

  /**
   * Restores a backup into an empty data directory for inspection, and starts this node as an
   * isolated manager. This is safe beside the running swarm. The node contacts and admits no other
   * node, starts no task, and runs no fence command. It ignores this builder's addresses, members,
   * runtimes and admission hooks. The directory remains a rehearsal at each later {@link #start}.
   *
   * <p>See {@code docs/recovery.md} in the manual.
   *
   * @param file the backup file
   * @param key the key that was returned when the backup was written
   * @return the running node, which the caller must close
   * @throws io.swarm4j.model.NotFoundException if the file does not exist
   * @throws ConflictException if the data directory already holds a node, or if the backup is that
   *     of an embedded swarm
   * @throws SwarmException if the backup is damaged or the key is wrong
   * @since 0.11.0
   */
  public SwarmNode rehearse(Path file, String key) {
    new Recovery(Rehearsal.isolate(settings()), unlockKey).restore(file, key, _ -> {});
    return start();
  }

  /**
   * Makes a worker change to another Raft group of its swarm when it starts. By default, a worker
   * follows a restored or recovered swarm only after its own group has shown no leader for 30 s. If
   * the worker finds no leader of the named group within 30 s, it logs a warning and stays. Use
   * {@link #managers} for an address that the worker does not know yet. {@link #start} throws a
   * {@link ConflictException} if the node is not a worker.
   *
   * @param id the group's id, which the worker's log and the doctor name
   * @return this builder
   * @throws io.swarm4j.model.InvalidSpecException if the id is not a UUID
   * @since 0.11.0
   */
  public SwarmNodeBuilder followGroup(String id) {
    Check.of("SwarmNode")
        .that(
            id.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"),
            "followGroup",
            id,
            "the id of a Raft group, which is a UUID; copy it from the worker's log or the doctor")
        .orThrow();
    group = UUID.fromString(id).toString();
    return this;
  }

  private Recovery recovery() {
    return new Recovery(settings(), unlockKey);
  }
}
