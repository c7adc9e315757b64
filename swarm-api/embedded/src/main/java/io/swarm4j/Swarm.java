package io.swarm4j;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.event.AuditReport;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.Folders;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.ProgramImages;
import io.swarm4j.internal.SwarmOptions;
import io.swarm4j.internal.SwarmOptionsBuilder;
import io.swarm4j.internal.api.ClusterApi;
import io.swarm4j.internal.api.ConfigsApi;
import io.swarm4j.internal.api.DoctorApi;
import io.swarm4j.internal.api.JobsApi;
import io.swarm4j.internal.api.NetworksApi;
import io.swarm4j.internal.api.NodesApi;
import io.swarm4j.internal.api.RebalanceApi;
import io.swarm4j.internal.api.ScopesApi;
import io.swarm4j.internal.api.SecretsApi;
import io.swarm4j.internal.api.ServicesApi;
import io.swarm4j.internal.api.StacksApi;
import io.swarm4j.internal.api.TasksApi;
import io.swarm4j.internal.api.UsageApi;
import io.swarm4j.internal.api.VolumesApi;
import io.swarm4j.internal.assembly.EmbeddedCluster;
import io.swarm4j.internal.history.HistoryApi;
import io.swarm4j.internal.records.ControllerHost;
import io.swarm4j.internal.records.RecordsApi;
import io.swarm4j.internal.records.TransactCall;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UsageReport;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.Actor;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A swarm in this JVM: its managers keep services at what their specs say, and its nodes run the
 * tasks.
 *
 * <pre>{@code
 * try (Swarm swarm = Swarm.builder().managers(1).workers(2).image("hello", task -> task.awaitStop()).start()) {
 *   swarm.services().apply(ServiceSpec.of("web", "hello").withReplicas(3));
 *   swarm.services().awaitConverged("web", Duration.ofSeconds(10));
 * }
 * }</pre>
 *
 * <p>The swarm that a builder starts names and lists what is in the default scope; its {@link
 * #view}, its watches and its {@link #nodes} cover all {@link #scopes}.
 *
 * <p>Thread-safe. A JVM can have several swarms. A swarm installs no hooks or handlers, its threads
 * are daemons with its name, and {@link #close()} leaves nothing behind.
 */
public final class Swarm implements AutoCloseable {
  /** What a data directory holds beside the state. */
  private static final String TASK_FILES = "runtime";

  /** Reaches all scopes, unless this is the API of one. */
  private final Host engine;

  /** Confined to the scope in which this API names and lists things. */
  private final Host own;

  Swarm(Host engine) {
    this.engine = engine;
    this.own = engine.confined();
  }

  /**
   * For other packages of this library.
   *
   * @deprecated use {@link #builder}
   */
  @Deprecated
  public static Swarm on(Host host) {
    return new Swarm(host);
  }

  /** Returns a builder for a swarm; by default with one manager and no workers. */
  public static Builder builder() {
    return new Builder();
  }

  /** The name given to the builder, which is also part of the names of the swarm's threads. */
  public String name() {
    return engine.options().name();
  }

  /** The scope whose objects this API names and lists; empty for the default scope. */
  public String scope() {
    return engine.scope();
  }

  /** Separates tenants. */
  public Scopes scopes() {
    return new ScopesApi(engine.requireOperator("scopes"), Swarm::new);
  }

  public Services services() {
    return new ServicesApi(own, own.registry(), false);
  }

  public Nodes nodes() {
    return new NodesApi(engine.requireOperator("nodes"));
  }

  /** What has happened to services, tasks and nodes, and why. */
  public History history() {
    return new HistoryApi(own::view);
  }

  /**
   * Does something on behalf of a user, whom the history then names: {@code swarm.as("alice", () ->
   * swarm.services().scale("web", 5))}.
   *
   * @param user the user's name
   * @param work asks the swarm on the thread on which it is called
   */
  public <T> T as(String user, Supplier<T> work) {
    return Actor.as(user, work);
  }

  /** Spreads running tasks evenly again. */
  public Rebalance rebalance() {
    return new RebalanceApi(engine.requireOperator("rebalancing"));
  }

  public Tasks tasks() {
    return new TasksApi(own);
  }

  public Jobs jobs() {
    return new JobsApi(own);
  }

  public Networks networks() {
    return new NetworksApi(own);
  }

  public Secrets secrets() {
    return new SecretsApi(own);
  }

  public Configs configs() {
    return new ConfigsApi(own);
  }

  /** Which node has which volume. */
  public SwarmVolumes volumes() {
    return new VolumesApi(own);
  }

  /**
   * The program's own records of a kind, in this scope.
   *
   * @param kind 1 to 63 letters, digits, '_', '.' and '-'
   */
  public <T> Records<T> records(String kind, Records.Codec<T> codec) {
    return new RecordsApi<>(own, kind, codec);
  }

  /**
   * Changes records, services and other objects together: all or nothing, and once for each request
   * id of this scope. An id is kept for 24 hours, unless the swarm has more than 100,000.
   *
   * <p>{@code work} is called on this thread, and again on a thread of the swarm whenever what it
   * read has changed before the commit; it must not wait for the swarm. What it throws is thrown
   * here, and nothing is written.
   *
   * <p>If the id was committed before, nothing is written. The content must then be the same: the
   * calls on the transaction, with their arguments, up to and including the first read. To tell
   * requests apart that differ only after it, use {@link #transact(String, String, Consumer)}.
   *
   * @return the revision of the commit, also when that was an earlier call's
   * @throws ConflictException if the id was used with other content
   * @throws io.swarm4j.model.UnavailableException if the outcome is unknown; repeat the call
   */
  public long transact(String requestId, Consumer<SwarmTransaction> work) {
    return TransactCall.of(own, requestId, null, work).join();
  }

  /**
   * Like {@link #transact(String, Consumer)}, for a request that says what it is. {@code work} is
   * not called if the id was committed before.
   *
   * @param content such as the body of an HTTP request; only its hash is stored
   */
  public long transact(String requestId, String content, Consumer<SwarmTransaction> work) {
    return TransactCall.of(own, requestId, Objects.requireNonNull(content, "content"), work).join();
  }

  /** Asynchronous version of {@link #transact(String, Consumer)}. */
  public CompletionStage<Long> transactAsync(String requestId, Consumer<SwarmTransaction> work) {
    return TransactCall.of(own, requestId, null, work).start();
  }

  /** Asynchronous version of {@link #transact(String, String, Consumer)}. */
  public CompletionStage<Long> transactAsync(
      String requestId, String content, Consumer<SwarmTransaction> work) {
    return TransactCall.of(own, requestId, Objects.requireNonNull(content, "content"), work)
        .start();
  }

  /**
   * Runs a controller for some records whenever the manager of this process leads. Register it in
   * every process that can lead.
   */
  public Controller.Registration control(Records<?> records, Controller controller) {
    return ControllerHost.start(own, records, controller);
  }

  public Stacks stacks() {
    return new StacksApi(own);
  }

  /**
   * What the tasks of this scope use and have used, with those of removed services. The swarm that
   * you started reports on all scopes. See {@link Services#usage}.
   */
  public UsageReport usage() {
    return engine.join(usageAsync());
  }

  /** Asynchronous version of {@link #usage}. */
  public CompletionStage<UsageReport> usageAsync() {
    return new UsageApi(engine).ofScope(engine.equals(own) ? scope() : null);
  }

  /**
   * The record of commands, attachments and refusals in tasks that were requested through this
   * object.
   */
  public AuditTrail audit() {
    return engine.requireOperator("the audit trail").options().audit();
  }

  /**
   * The same from all managers, also those in other processes. The report names managers that did
   * not answer.
   *
   * @param limit how long to wait for their answers
   */
  public AuditReport auditReport(Duration limit) {
    return engine.waiting().join(auditReportAsync(limit), limit.plusSeconds(5));
  }

  /** Asynchronous version of {@link #auditReport}. */
  public CompletionStage<AuditReport> auditReportAsync(Duration limit) {
    return engine
        .requireOperator("the audit trail")
        .nodes()
        .auditReport(limit)
        .map(engine::forUsers)
        .orElseGet(
            () ->
                CompletableFuture.completedFuture(
                    new AuditReport(List.of(audit().part(name())), List.of())));
  }

  /** Resolves image tags to digests. */
  public ImageResolver imageResolver() {
    return engine.options().registry();
  }

  /** What this process has done for the swarm; cheap enough to be read every few seconds. */
  public Counts counts() {
    Path directory = engine.requireOperator("the swarm's counts").options().dataDirectory();
    return new Counts(
        engine.state().isLeading(),
        engine.state().counts(),
        engine.network().traffic(),
        directory == null ? 0 : Folders.size(directory, TASK_FILES));
  }

  /** Finds and repairs differences between the intended and the actual network configuration. */
  public Doctor doctor() {
    return new DoctorApi(engine.requireOperator("the doctor"));
  }

  /**
   * Injects partitions, latency, crashes and power failures.
   *
   * @throws ConflictException unless the swarm was started with {@link Builder#faults}
   */
  public Faults faults() {
    return engine
        .requireOperator("faults")
        .nodes()
        .faults()
        .orElseThrow(
            () ->
                new ConflictException(
                    "swarm "
                        + name()
                        + " has no faults switched on; start it with Swarm.builder().faults(true),"
                        + " or use the FaultScript of a simulated swarm"));
  }

  /** The swarm's source of time, threads and randomness. */
  public Time time() {
    return engine.options().time();
  }

  /**
   * Replaces the swarm's settings, if they are still at the version that the caller has seen.
   *
   * @param version {@code view().cluster().meta().version()} of what was read
   */
  public CompletionStage<Cluster> updateAsync(long version, ClusterSpec spec) {
    return new ClusterApi(engine.requireOperator("the swarm's settings")).update(version, spec);
  }

  /**
   * Blocking version of {@link #updateAsync}.
   *
   * @throws io.swarm4j.model.UnavailableException if no manager stores the settings in time
   */
  public Cluster update(long version, ClusterSpec spec) {
    return engine.join(updateAsync(version, spec));
  }

  /**
   * Ends an upgrade: all nodes have this version, and none returns to an earlier one. From then on
   * the swarm may store and send data that only this version understands. Without this call it does
   * so when a request needs it.
   *
   * @throws io.swarm4j.model.ConflictException if some nodes have an earlier version, naming them
   * @see io.swarm4j.model.FeatureLevel
   */
  public Cluster finishUpgrade() {
    return engine.join(finishUpgradeAsync());
  }

  /** Asynchronous version of {@link #finishUpgrade}. */
  public CompletionStage<Cluster> finishUpgradeAsync() {
    return new ClusterApi(engine.requireOperator("the swarm's settings")).finishUpgrade();
  }

  /** The newest committed state, as an immutable snapshot. Getting it is cheap. */
  public View view() {
    return engine.view();
  }

  /** The newest state that this process knows: never waits, also while no manager leads. */
  public View knownView() {
    return engine.known();
  }

  /** The history of {@link #knownView()}: never waits, also while no manager leads. */
  public History knownHistory() {
    return new HistoryApi(own::known);
  }

  /**
   * Watches committed changes.
   *
   * @param after the revision that the caller has seen, usually that of {@link #view()}
   * @param filter which changes are wanted
   * @param listener called in order on a thread of the swarm; a slow one delays only itself
   * @return ends the watch
   */
  public AutoCloseable watch(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return engine.watches().listen(after, filter, listener);
  }

  /**
   * Watches all committed changes in batches, for a listener that is in no hurry: it is not woken
   * by each commit.
   *
   * @param delay how long the first commit of a batch waits for further ones
   * @see #watch(long, Predicate, ChangeFeed.Listener)
   */
  public AutoCloseable watchInBatches(long after, Duration delay, ChangeFeed.Listener listener) {
    return engine.watches().watchInBatches(after, delay, listener);
  }

  /**
   * Watches what happens from now on. If events are no longer to be had, as when this manager has
   * caught up from a snapshot, that is logged, and the watch continues with later ones.
   *
   * @param listener called in order on a thread of the swarm; a slow one delays only itself
   * @return ends the watch
   */
  public AutoCloseable watch(Consumer<SwarmEvent> listener) {
    return watchEvents((event, after) -> listener.accept(event));
  }

  /**
   * Like {@link #watch(Consumer)}, with the state in which each event has left the swarm.
   *
   * @param listener called in order on a thread of the swarm; a slow one delays only itself
   * @return ends the watch
   */
  public AutoCloseable watchEvents(BiConsumer<SwarmEvent, View> listener) {
    return engine.watches().watch(listener);
  }

  /**
   * Waits until the committed state satisfies a condition.
   *
   * @return whether it did in time
   */
  @CheckReturnValue
  public boolean await(Predicate<View> condition, Duration timeout) {
    return engine.watches().await(condition, timeout);
  }

  /** Asynchronous version of {@link #await}. */
  @CheckReturnValue
  public CompletionStage<Boolean> awaitAsync(Predicate<View> condition, Duration timeout) {
    return engine.watches().awaitAsync(condition, timeout);
  }

  /** Addresses at which a node's published ports answer, by host name of the node. */
  public Map<String, String> nodeAddresses() {
    return engine.nodes().nodeAddresses();
  }

  /**
   * The address of the name server for each network in use, by name of the network: port 53 of the
   * network's gateway address, or 10053 where port 53 needs a privilege. A program that asks from
   * the address of a task sees the names on all networks of that task.
   */
  public Map<String, InetSocketAddress> nameServers() {
    Map<String, InetSocketAddress> byName = new TreeMap<>();
    View view = own.known();
    engine
        .network()
        .nameServers()
        .forEach(
            (id, address) -> {
              Network network = view.network(id);
              if (network != null) {
                byName.put(network.name(), address);
              }
            });
    return byName;
  }

  /**
   * Published ports that should be open but are not, with the node and the cause; normally empty.
   * {@link Services#health} returns those of one service.
   */
  public List<PortProblem> portProblems() {
    return engine.network().portProblems();
  }

  /**
   * Ends all tasks, nodes and managers; the same as {@link #close(Duration)} with 15 s. Calls that
   * wait for something in the swarm end with an {@link io.swarm4j.model.UnavailableException}.
   */
  @Override
  public void close() {
    engine.close();
  }

  /**
   * Ends all tasks, nodes and managers. Tasks end as in a scale-down: they get their stop signal,
   * and are killed after their grace period.
   *
   * <p>Can be called more than once, takes a limited time, and leaves no thread, timer, port or
   * process, even if the caller is interrupted. On a thread of the swarm itself, such as that of a
   * task or watcher, it returns at once and continues in the background.
   *
   * @param limit longest grace period, whatever the services say
   */
  public void close(Duration limit) {
    Check.of("Swarm").duration(limit, "limit").orThrow();
    engine.close(limit);
  }

  /** Whether both are ways to the same manager. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Swarm swarm && swarm.engine == engine;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(engine);
  }

  /** Configures and starts a swarm. Not thread-safe. */
  public static final class Builder {
    private static final int BLOCK_PREFIX = 16;

    private String name = "swarm";
    private int managers = 1;
    private int workers;
    private final List<NodeOptions> extraNodes = new ArrayList<>();
    private final JvmImages.Builder images = JvmImages.builder();
    private final ProgramImages programs = new ProgramImages();
    private @Nullable RuntimeFactory runtime;
    private final Map<String, RuntimeFactory> runtimeOf = new LinkedHashMap<>();
    private final List<RuntimeFactory> addedRuntimes = new ArrayList<>();
    private Time time = new RealTime();
    private ClusterSpec cluster = ClusterSpec.DEFAULT;
    private PlacementOptions placement = PlacementOptions.DEFAULT;
    private @Nullable Path dataDirectory;
    private boolean network = true;
    private boolean localhost;
    private boolean faults;
    private @Nullable Subnet block;
    private Duration startTimeout = Duration.ofSeconds(30);
    private AccessPolicy access = AccessPolicy.OPEN;
    private final List<Admission> admission = new ArrayList<>();
    private ImageResolver registry = ImageResolver.NONE;

    private Builder() {}

    /** Name of the swarm, which is also part of the names of its threads. */
    public Builder name(String newName) {
      name = Objects.requireNonNull(newName, "name");
      return this;
    }

    /** Number of manager nodes, named m1, m2, …; they run tasks, too. */
    public Builder managers(int count) {
      managers = count;
      return this;
    }

    /** Number of worker nodes, named w1, w2, …. */
    public Builder workers(int count) {
      workers = count;
      return this;
    }

    /** One more node, with name, role and labels of its own. */
    public Builder node(NodeOptions node) {
      extraNodes.add(node);
      return this;
    }

    /** Registers Java code under an image name. */
    public Builder image(String image, JvmImage code) {
      images.image(image, code);
      return this;
    }

    /** Registers Java code under an image name, with ports, health check and commands. */
    public Builder image(String image, JvmImage code, Consumer<JvmImages.ImageBuilder> more) {
      images.image(image, code, more);
      return this;
    }

    /** Registers a program under an image name. Needs the artifact {@code swarm-programs}. */
    public Builder image(String image, Program program) {
      programs.add(image, program);
      return this;
    }

    /**
     * Has the {@link StandIn}s on the class path run the images of a stack for which nothing else
     * is registered. Needs the artifact {@code swarm-programs}.
     */
    public Builder standIns(Stack stack) {
      programs.addStandIns(stack);
      return this;
    }

    /** Registers images that were built before. */
    public Builder images(JvmImages more) {
      images.images(more);
      return this;
    }

    /** What runs tasks on every node; by default the Java code registered by {@link #image}. */
    public Builder runtime(RuntimeFactory factory) {
      runtime = factory;
      return this;
    }

    /** What runs tasks on one node. Nodes can have different runtimes. */
    public Builder runtime(String node, RuntimeFactory factory) {
      runtimeOf.put(node, factory);
      return this;
    }

    /**
     * One more runtime for every node, beside its Java images or the one of {@link #runtime}. A
     * task runs on the first that has registered its image, else on one that pulls images.
     */
    public Builder addRuntime(RuntimeFactory factory) {
      addedRuntimes.add(Objects.requireNonNull(factory, "factory"));
      return this;
    }

    /** Declares workers on every node. Their services exist when {@link #start} returns. */
    public Builder declare(Workers declared) {
      return declared.specs().isEmpty() ? this : addRuntime(declared);
    }

    /** Source of time, threads and randomness; real time by default. */
    public Builder time(Time newTime) {
      time = newTime;
      return this;
    }

    /** Settings of a new swarm. Existing data keeps its settings. */
    public Builder cluster(ClusterSpec spec) {
      cluster = spec;
      return this;
    }

    /** How tasks are placed: strategy, and your own filters and scorers. */
    public Builder placement(PlacementOptions options) {
      placement = options;
      return this;
    }

    /**
     * Where the state is kept, encrypted; by default only in memory. Several managers have a folder
     * each, and replicate their log by Raft. Other files in the directory are left alone.
     */
    public Builder dataDirectory(Path directory) {
      dataDirectory = directory;
      return this;
    }

    /**
     * Whether tasks get addresses, and services balanced ports, on the loopback network; true by
     * default. There is no network on virtual time.
     */
    public Builder network(boolean enabled) {
      network = enabled;
      return this;
    }

    /**
     * Addresses for nodes, services and tasks instead of loopback addresses, for tasks on other
     * machines or in containers. This must be a subnet {@code /16} that is local on this machine
     * ({@code ip route add local 10.164.0.0/16 dev lo}) and that is routed here from the places
     * where tasks run.
     */
    public Builder addresses(Subnet newBlock) {
      block = newBlock;
      return this;
    }

    /** Whether published ports are open on 127.0.0.1 as well as on each node's own address. */
    public Builder publishOnLocalhost(boolean enabled) {
      localhost = enabled;
      return this;
    }

    /**
     * Whether {@link Swarm#faults} can be used; false by default. The traffic of tasks then passes
     * relays, which costs some speed, so this is for tests.
     */
    public Builder faults(boolean enabled) {
      faults = enabled;
      return this;
    }

    /** Adds a link to the chain that every request passes, such as {@link Admission#restricted}. */
    public Builder admission(Admission link) {
      admission.add(Objects.requireNonNull(link, "link"));
      return this;
    }

    /** Who may run commands in tasks and attach to them; by default everybody. */
    public Builder access(AccessPolicy policy) {
      access = policy;
      return this;
    }

    /**
     * Resolves image tags to digests when specs are stored, so that all tasks run the same image.
     * By default tags stay as they are. The resolver is not closed with the swarm.
     */
    public Builder imageResolver(ImageResolver resolver) {
      registry = resolver;
      return this;
    }

    /** How long {@link #start} may take until all nodes are ready. */
    public Builder startTimeout(Duration timeout) {
      startTimeout = timeout;
      return this;
    }

    /**
     * Starts the swarm, and returns when it has a leader and all nodes are ready. If that fails, it
     * closes everything that it has started.
     */
    public Swarm start() {
      List<NodeOptions> nodes = new ArrayList<>();
      for (int i = 1; i <= managers; i++) {
        nodes.add(NodeOptions.manager("m" + i));
      }
      for (int i = 1; i <= workers; i++) {
        nodes.add(NodeOptions.worker("w" + i));
      }
      nodes.addAll(extraNodes);
      Check check = Check.of("Swarm");
      check
          .that(!name.isBlank(), Fault.Code.MISSING, "name", name, "a name")
          .that(workers >= 0, "workers", workers, "0 or more")
          .that(
              nodes.stream().anyMatch(node -> node.role() == NodeRole.MANAGER),
              "managers",
              managers,
              "at least one manager")
          .unique(nodes, NodeOptions::name, "nodes")
          .duration(startTimeout, "startTimeout")
          .that(
              !faults || !(time instanceof VirtualTime),
              "faults",
              faults,
              "false on virtual time, where a SimulatedSwarm has the faults")
          .that(
              block == null || (block.address().isV4() && block.prefix() == BLOCK_PREFIX),
              "addresses",
              block,
              "a subnet /16 of IPv4")
          .orThrow();
      SwarmOptionsBuilder options =
          SwarmOptions.named(name, time)
              .nodes(nodes)
              .images(images.build())
              .runtimeOf(runtimeOf)
              .addedRuntimes(programs.addedTo(addedRuntimes, images.build(), dataDirectory))
              .cluster(cluster)
              .placement(placement)
              .network(network && time instanceof RealTime)
              .localhost(localhost)
              .faults(faults)
              .startTimeout(startTimeout)
              .access(access)
              .admission(admission)
              .registry(registry);
      if (runtime != null) {
        options.runtime(runtime);
      }
      if (dataDirectory != null) {
        options.dataDirectory(dataDirectory);
      }
      if (block != null) {
        options.block(block);
      }
      return new Swarm(EmbeddedCluster.start(options.build()).host());
    }
  }
}
