package io.swarm4j.node;

import io.swarm4j.Admission;
import io.swarm4j.Program;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.Workers;
import io.swarm4j.agent.HostFacts;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.internal.ArtifactVersions;
import io.swarm4j.internal.ProgramImages;
import io.swarm4j.internal.assembly.NodeRuntimes;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.HostNames;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.node.internal.AddressSelection;
import io.swarm4j.node.internal.Advertised;
import io.swarm4j.node.internal.NodeAddresses;
import io.swarm4j.node.internal.NodeDirectory;
import io.swarm4j.node.internal.NodeSettings;
import io.swarm4j.node.internal.formation.FormationFile;
import io.swarm4j.node.internal.formation.MemberLists;
import io.swarm4j.node.internal.membership.FailoverSettings;
import io.swarm4j.node.internal.membership.Recovery;
import io.swarm4j.node.internal.pki.ClusterSecret;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.raft.RaftTiming;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.security.CertificateIssuer;
import io.swarm4j.store.seal.UnlockKey;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a node before it starts, or one of a swarm that is to be recovered. Not thread-safe.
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
  private @Nullable CertificateIssuer externalAuthority;
  private @Nullable UnlockKey unlockKey;
  private AccessPolicy access = AccessPolicy.OPEN;
  private final List<Integer> reservedPorts = new ArrayList<>();
  private final List<Admission> admission = new ArrayList<>();
  private @Nullable Duration electionTimeout;
  private @Nullable Duration failover;
  private boolean failoverChosen;
  private Time time = new RealTime();

  SwarmNodeBuilder(Path directory) {
    this.directory = directory;
  }

  /**
   * Makes this node one of a cluster whose members all have this list and the same {@link #secret}.
   * They start in any order, and form one swarm, of which each is a manager, once all have met. A
   * member that has lost its data directory takes its old place again.
   *
   * <p>A member finds its own entry by itself. It {@linkplain #listen listens} on the port of the
   * entries by default, and uses the next one as well.
   *
   * @param addresses {@code HOST[:PORT]} of each member, this one included: 1, or 3 or more
   * @throws io.swarm4j.model.InvalidSpecException if there are two, or one is there twice
   */
  public SwarmNodeBuilder members(List<String> addresses) {
    members = MemberLists.of(addresses);
    return this;
  }

  /**
   * The same for members that a DNS name resolves to, such as that of a headless service of
   * Kubernetes or of a compose service. Their addresses may change.
   *
   * @param dnsName {@code NAME[:PORT]}
   * @param expected how many members the cluster has: 1, or 3 or more
   * @see #members(List)
   */
  public SwarmNodeBuilder members(String dnsName, int expected) {
    members = MemberLists.named(dnsName, expected);
    return this;
  }

  /**
   * The secret by which {@link #members(List) members} know each other. It is never sent, stored or
   * logged. Two members need one secret in common, so you can change it in two rolling restarts:
   * first to {@code secret(next, former)}, then to {@code secret(next)}.
   *
   * @param secret random text of at least 16 characters
   * @param alsoAccepted up to three more
   * @throws io.swarm4j.model.InvalidSpecException if one is too short
   */
  public SwarmNodeBuilder secret(String secret, String... alsoAccepted) {
    Check.of("SwarmNode").present(secret, "secret").orThrow();
    secrets =
        ClusterSecret.check(Stream.concat(Stream.of(secret), Stream.of(alsoAccepted)).toList());
    return this;
  }

  /**
   * The id of the cluster that the {@link #members(List) members} have formed, as their log and
   * {@code docker info} show it. With it, a member never founds a swarm and takes part in no other:
   * members that are all empty wait, also behind a DNS name that no longer leads to the cluster.
   * Leave it out for the first start.
   *
   * @throws io.swarm4j.model.InvalidSpecException if it is no id
   */
  public SwarmNodeBuilder clusterId(String id) {
    Check.of("SwarmNode").present(id, "clusterId").orThrow();
    clusterId = ClusterId.parse(id);
    return this;
  }

  /** The node's name; by default the machine's. */
  public SwarmNodeBuilder hostname(String name) {
    hostname = HostNames.require(name);
    return this;
  }

  /**
   * Where a manager listens for other nodes; by default {@code 0.0.0.0:2377}; port 0: any.
   *
   * <p>A member remembers its addresses. This one and the other two replace them at a start if they
   * differ from what the builder was told before.
   */
  public SwarmNodeBuilder listen(String address) {
    listen = HostPort.parse(address);
    return this;
  }

  /**
   * Where other nodes find this one, if not where it listens: an address, which may be translated
   * one to one, a name, or a network interface. By default the node chooses an address of its host,
   * and keeps it for as long as the host has it.
   */
  public SwarmNodeBuilder advertise(String address) {
    advertise = address;
    return this;
  }

  /**
   * The address or network interface to which other nodes send the traffic of tasks, if not the
   * advertised one. Also that of its tasks and published ports, if the swarm gives out none.
   */
  public SwarmNodeBuilder dataAddress(String address) {
    dataAddress = address;
    return this;
  }

  /**
   * Where a member looks for managers when those that it remembers do not answer, as after they
   * have moved.
   *
   * @param addresses {@code HOST[:PORT]}; names are looked up for each connection
   */
  public SwarmNodeBuilder managers(List<String> addresses) {
    managers = addresses.stream().map(each -> HostPort.parse(each).toString()).toList();
    return this;
  }

  /**
   * Where other nodes find this one, as far as this builder was told: the address that a data plane
   * of the runtime needs.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the machine has several addresses and none was
   *     named
   */
  public String advertisedHost() {
    NodeSettings told = settings();
    AddressSelection places = AddressSelection.of(told.addresses()).settle(managers);
    return Advertised.address(told.with(places.inUse(), cluster), 0).host();
  }

  /** What runs the tasks; by default in-JVM code. */
  public SwarmNodeBuilder runtime(RuntimeFactory factory) {
    runtime = factory;
    return this;
  }

  /**
   * Closes a port to restricted services of the whole swarm, because this process listens on it, as
   * with an Engine API. Those of the node itself are closed anyway.
   */
  public SwarmNodeBuilder reservePort(int port) {
    Check.of("SwarmNode")
        .that(port >= 0 && port <= 65535, "reservePort", port, "0 to 65535")
        .orThrow();
    reservedPorts.add(port);
    return this;
  }

  /** One more runtime; see {@link io.swarm4j.Swarm.Builder#addRuntime}. */
  public SwarmNodeBuilder addRuntime(RuntimeFactory factory) {
    addedRuntimes.add(Objects.requireNonNull(factory, "factory"));
    return this;
  }

  /** Registers a program under an image name. Needs the artifact {@code swarm-programs}. */
  public SwarmNodeBuilder image(String image, Program program) {
    programs.add(image, program);
    return this;
  }

  /**
   * Has the {@link io.swarm4j.StandIn}s on the class path run the images of a stack for which
   * nothing else is registered. Needs the artifact {@code swarm-programs}.
   */
  public SwarmNodeBuilder standIns(Stack stack) {
    programs.addStandIns(stack);
    return this;
  }

  /** Declares workers, which the swarm shares out among the nodes that declare them. */
  public SwarmNodeBuilder declare(Workers workers) {
    return workers.specs().isEmpty() ? this : addRuntime(workers);
  }

  /** The images of the in-JVM runtime. */
  public SwarmNodeBuilder images(JvmImages registered) {
    images = registered;
    return this;
  }

  /** Labels of this node's engine, {@code engine.labels.*}. */
  public SwarmNodeBuilder engineLabels(Map<String, String> labels) {
    engineLabels = Map.copyOf(labels);
    return this;
  }

  /** The settings with which {@link SwarmNode#init()} begins a swarm. */
  public SwarmNodeBuilder cluster(ClusterSpec settings) {
    cluster = settings;
    return this;
  }

  /** How tasks are placed while this node leads. */
  public SwarmNodeBuilder placement(PlacementOptions options) {
    placement = options;
    return this;
  }

  /**
   * How long this manager hears nothing of the leader before it stands for election, at least; by
   * default 1 s, or a twelfth of {@link #failover}. Give all managers the same, well above their
   * longest pause and the round trip between them. A leader whose process ends is replaced at once,
   * whatever this is.
   *
   * @throws io.swarm4j.model.InvalidSpecException unless it is between 100 ms and 1 min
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
   * The time within which the tasks of a node that dies run elsewhere, fenced ones and those of the
   * leader too. Heartbeats, leases and the election timeout follow from it; by default they are
   * Docker's. With it, {@link SwarmNode#close()} hands tasks and leadership over, and a node that
   * returns gets its share of the tasks again.
   *
   * <p>For {@link #members(List) members} the default is 5 s. Give all managers the same value.
   * While they differ, they log a warning and the swarm uses the longest.
   *
   * @param time null for Docker's timing
   * @throws io.swarm4j.model.InvalidSpecException unless it is between 2 s and 10 min
   * @see ClusterSpec#failover
   */
  public SwarmNodeBuilder failover(@Nullable Duration time) {
    FailoverTiming.check(Check.of("SwarmNode"), time).orThrow();
    failover = time == null ? null : time.truncatedTo(ChronoUnit.MILLIS);
    failoverChosen = true;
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

  /** Whether ingress ports are open on 127.0.0.1, too, while this node leads. */
  public SwarmNodeBuilder publishOnLocalhost(boolean publish) {
    publishOnLocalhost = publish;
    return this;
  }

  /** Who signs certificates where the swarm's state does not hold the root's key. */
  public SwarmNodeBuilder externalAuthority(CertificateIssuer issuer) {
    externalAuthority = issuer;
    return this;
  }

  /**
   * The swarm's unlock key, for a manager that is locked; {@link SwarmNode#unlock} takes it later,
   * too.
   */
  public SwarmNodeBuilder unlockKey(String key) {
    unlockKey = UnlockKey.parse(key);
    return this;
  }

  /**
   * Adds a link to the chain that every request passes, such as {@link Admission#restricted}. A
   * request passes the links of the manager that takes it, and then those of the leader. Give the
   * same links to every node that may become a manager.
   */
  public SwarmNodeBuilder admission(Admission link) {
    admission.add(Objects.requireNonNull(link, "link"));
    return this;
  }

  /** Who may run commands in tasks; by default everybody. */
  public SwarmNodeBuilder access(AccessPolicy policy) {
    access = policy;
    return this;
  }

  /** Time and threads; by default those of the machine. Virtual time cannot drive sockets. */
  public SwarmNodeBuilder time(Time source) {
    time = source;
    return this;
  }

  /**
   * Opens the data directory and resumes from what it holds; a node that is no member waits for
   * {@link SwarmNode#init()} or {@link SwarmNode#join}. With {@link #members(List) members} it does
   * not wait for the others, and forms their cluster in the background.
   *
   * @throws SwarmException if the directory cannot be used, or what it holds is damaged
   */
  public SwarmNode start() {
    return start(false);
  }

  private SwarmNode start(boolean recovered) {
    ArtifactVersions.check();
    Check.of("SwarmNode")
        .that(
            members == null || !secrets.isEmpty(),
            Code.MISSING,
            "secret",
            "",
            "a secret that all members have")
        .that(
            members != null || secrets.isEmpty(),
            Code.MISSING,
            "members",
            "",
            "the members that have the secret")
        .that(
            members != null || clusterId == null,
            Code.MISSING,
            "members",
            "",
            "the members of the cluster that has the id")
        .orThrow();
    NodeSettings settings = settings();
    NodeDirectory opened = NodeDirectory.open(directory);
    SwarmNode node =
        new SwarmNode(settings, opened, members == null ? managers : members.entries());
    try {
      if (unlockKey != null && opened.isLocked()) {
        opened.unlock(unlockKey);
      }
      if (members != null) {
        node.form(members, secrets, clusterId, recovered);
        return node;
      }
      new FormationFile(directory).delete();
      node.resume();
      if (!node.isMember()) {
        Rehearsal.begin(settings);
      }
      return node;
    } catch (RuntimeException failed) {
      node.close();
      throw failed;
    }
  }

  private String defaultName(@Nullable HostPort listening) {
    String machine = HostFacts.describe("").hostname();
    return members == null || listening == null
        ? machine
        : MemberLists.hostname(members, machine, listening);
  }

  private NodeSettings settings() {
    HostPort listening = listen == null && members != null ? MemberLists.listen(members) : listen;
    String name = hostname != null ? hostname : defaultName(listening);
    RuntimeFactory factory =
        NodeRuntimes.of(
            runtime != null ? runtime : NodeRuntimes.inJvm(images, "swarm-"),
            programs.addedTo(addedRuntimes, images, directory));
    return new NodeSettings(
        directory,
        name,
        new NodeAddresses(
            listening, advertise == null ? null : HostPort.parse(advertise, 0), dataAddress),
        factory,
        FailoverSettings.announce(engineLabels, failover()),
        FailoverSettings.apply(cluster, failover()),
        placement,
        publishOnLocalhost,
        externalAuthority,
        access,
        admission,
        electionTimeout(),
        time,
        List.copyOf(reservedPorts));
  }

  /**
   * What would become of the swarm if this manager went on without the others, whose majority is
   * lost. Changes nothing; the node must not run.
   */
  public RecoveryPlan planRecovery() {
    return recovery().plan();
  }

  /**
   * Starts this manager as the only one of its swarm. The others are fenced: none of them takes
   * part again unless it joins anew with an empty directory.
   *
   * @param plan what was looked at
   * @throws ConflictException if the directory has changed since
   */
  public SwarmNode forceNewCluster(RecoveryPlan plan) {
    recovery().forceNewCluster(plan);
    return takeOver(start(true));
  }

  /**
   * Writes the state of a manager that does not run to a file, encrypted.
   *
   * @return what {@link #restore} will ask for, a secret
   */
  public String backup(Path file) {
    return recovery().backup(file);
  }

  /**
   * Starts a node in an empty directory as the first manager of the swarm in a backup. Its former
   * managers are given up; its workers are let in again.
   *
   * @param key what {@code backup} returned
   */
  public SwarmNode restore(Path file, String key) {
    recovery().restore(file, key);
    return takeOver(start(true));
  }

  private Recovery recovery() {
    return new Recovery(settings(), unlockKey);
  }

  private static SwarmNode takeOver(SwarmNode node) {
    try {
      node.takeOver();
      return node;
    } catch (RuntimeException failed) {
      node.close();
      throw failed;
    }
  }
}
