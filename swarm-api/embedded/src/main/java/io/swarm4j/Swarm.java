package io.swarm4j;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.event.AuditReport;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.assembly.EmbeddedCluster;
import io.swarm4j.internal.history.HistoryApi;
import io.swarm4j.internal.host.ExitHook;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.internal.jobs.JobsApi;
import io.swarm4j.internal.jobs.WorkersApi;
import io.swarm4j.internal.nodes.ClusterApi;
import io.swarm4j.internal.nodes.DoctorApi;
import io.swarm4j.internal.nodes.NodesApi;
import io.swarm4j.internal.nodes.RebalanceApi;
import io.swarm4j.internal.nodes.UsageApi;
import io.swarm4j.internal.records.ControllerHost;
import io.swarm4j.internal.records.RecordsApi;
import io.swarm4j.internal.records.TransactCall;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.internal.runtime.ContainerRuntimes.ForApplications;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.internal.runtime.SwarmOptionsBuilder;
import io.swarm4j.internal.scopes.QuotaReport;
import io.swarm4j.internal.scopes.ScopesApi;
import io.swarm4j.internal.services.ConfigsApi;
import io.swarm4j.internal.services.NetworksApi;
import io.swarm4j.internal.services.SecretsApi;
import io.swarm4j.internal.services.ServicesApi;
import io.swarm4j.internal.services.TasksApi;
import io.swarm4j.internal.services.VolumesApi;
import io.swarm4j.internal.stacks.ImagesApi;
import io.swarm4j.internal.stacks.StacksApi;
import io.swarm4j.internal.workers.WorkerOverview;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UsageReport;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.Times;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The entry point to a swarm, which is a group of nodes that run services. The swarm's managers
 * keep each service in the state that its spec describes, and its nodes run the tasks.
 *
 * <p>The {@linkplain #builder() builder} starts a complete swarm inside this JVM. With {@link
 * Builder#docker}, its tasks are containers on this machine's engine:
 *
 * <pre>{@code
 * Swarm swarm = Swarm.builder().docker().closeOnExit().start();
 * swarm.services().apply(ServiceSpec.of("web", "nginx:1.27").withReplicas(2).withPort(8080, 80));
 * swarm.services().awaitConverged("web", Duration.ofMinutes(5));
 * swarm.awaitClosed();
 * }</pre>
 *
 * <p>Tasks can also be {@linkplain Builder#image(String, JvmImage) Java code} or {@linkplain
 * Program programs}, which need no engine.
 *
 * <p>For a swarm that spans several processes, obtain an instance from {@code SwarmNode.swarm()}
 * instead.
 *
 * <p>The instance that you start is the operator's API. Its methods look up and list the objects of
 * the default scope, while its {@link #view}, its watches and its {@link #nodes} cover all {@link
 * #scopes}. The instance of a named scope is a tenant's API, which is confined to the objects of
 * that scope.
 *
 * <p>This class is thread-safe, and a JVM can run several swarms. Close a swarm when your program
 * ends. It installs a shutdown hook only with {@link Builder#closeOnExit} or {@link
 * Builder#detachOnExit}. Its threads are daemon threads whose names contain the name of the swarm.
 * {@link #close()} stops all of them, except for a task's thread that ignores interrupts.
 *
 * <p>See {@code docs/java-api.md} in the manual.
 */
public final class Swarm implements AutoCloseable {
  /**
   * The subdirectory of the data directory that holds the files of tasks rather than the swarm's
   * state.
   */
  private static final String TASK_FILES = "runtime";

  /**
   * The backend that implements this API. It normally has access to the objects of all tenants. If
   * this instance was created for one scope, the backend has access only to that scope.
   */
  private final Host engine;

  /**
   * The API backend for lookups and listings, which sees only the objects of this instance's scope.
   */
  private final Host scoped;

  static {
    SwarmInternals.install(swarm -> swarm.engine, Swarm::new);
  }

  Swarm(Host engine) {
    this.engine = engine;
    this.scoped = engine.confined();
  }

  /**
   * {@return a new builder, which by default creates an in-memory swarm with one manager and no
   * workers}
   */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Checks whether a swarm with {@link Builder#containers} could start here, and logs the reason if
   * it could not. Use this method to fall back to {@linkplain Builder#standIns stand-ins}.
   *
   * @return true if the artifact {@code swarm-docker} is present and a container engine answers
   * @since 0.6.0
   */
  public static boolean canRunContainers() {
    Optional<String> obstacle = ContainerRuntimes.obstacle();
    obstacle.ifPresent(why -> LoggerFactory.getLogger(Swarm.class).info("{}", why));
    return obstacle.isEmpty();
  }

  /**
   * {@return the name that was given to the builder, which also appears in the names of the swarm's
   * threads}
   */
  public String name() {
    return engine.options().name();
  }

  /**
   * {@return the name of the scope whose objects this instance looks up and lists, or an empty
   * string for the default scope}
   *
   * @since 0.3.0
   */
  public String scope() {
    return engine.scope();
  }

  /**
   * {@return the API for creating and managing scopes, which separate tenants}
   *
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   * @since 0.3.0
   */
  public Scopes scopes() {
    return new ScopesApi(engine.requireOperator("scopes"), Swarm::new);
  }

  /**
   * Returns how much of each quota is used. A tenant gets the limits of its own scope. The operator
   * gets the quotas by label, followed by the limits of all scopes.
   *
   * @return one entry for each limited resource of each quota
   * @since 0.6.0
   */
  public List<QuotaUse> quotas() {
    return QuotaReport.of(engine);
  }

  /** {@return the API for creating, updating, inspecting and removing services} */
  public Services services() {
    return new ServicesApi(scoped, scoped.registry(), false);
  }

  /**
   * {@return the API for adding, updating, draining and removing nodes}
   *
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   */
  public Nodes nodes() {
    return new NodesApi(engine.requireOperator("nodes"));
  }

  /**
   * {@return the history of what has happened to services, tasks and nodes, and why}
   *
   * @since 0.2.0
   */
  public History history() {
    return new HistoryApi(scoped::view, scoped.serviceEntries());
  }

  /**
   * Runs code on behalf of a user, so that the history, admission hooks, the access policy and the
   * audit trail attribute its requests, commands, attachments and logs to that user. This method
   * does not authenticate the user.
   *
   * <pre>{@code
   * swarm.as("alice", () -> swarm.services().scale("web", 5));
   * }</pre>
   *
   * @param <T> the type of the result
   * @param user the name of the user
   * @param work the code to run on the calling thread; only the requests that it makes on this
   *     thread are attributed to the user
   * @return the result of {@code work}
   * @throws io.swarm4j.model.InvalidSpecException if the name is longer than 128 characters or
   *     contains control characters
   * @since 0.2.0
   */
  public <T> T as(String user, Supplier<T> work) {
    return Actor.as(user, work);
  }

  /**
   * {@return the API for spreading running tasks evenly over the nodes}
   *
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   * @since 0.2.0
   */
  public Rebalance rebalance() {
    return new RebalanceApi(engine.requireOperator("rebalancing"));
  }

  /**
   * {@return the API for inspecting and signalling individual tasks, and for running commands in
   * them}
   */
  public Tasks tasks() {
    return new TasksApi(scoped);
  }

  /** {@return the API for starting, awaiting and cancelling the runs of jobs} */
  public Jobs jobs() {
    return new JobsApi(scoped);
  }

  /**
   * {@return the API for listing, pausing and resuming declared workers, and for starting,
   * cancelling and retrying their runs}
   *
   * @throws io.swarm4j.model.PermissionDeniedException if this is the swarm of a tenant
   * @since 0.8.0
   */
  public WorkerOperations workers() {
    return new WorkersApi(engine.requireOperator("declared workers").inDefaultScope());
  }

  /** {@return the API for creating, inspecting and removing networks} */
  public Networks networks() {
    return new NetworksApi(scoped);
  }

  /** {@return the API for creating, rotating and removing secrets} */
  public Secrets secrets() {
    return new SecretsApi(scoped);
  }

  /** {@return the API for creating, rotating and removing configs} */
  public Configs configs() {
    return new ConfigsApi(scoped);
  }

  /**
   * {@return the API for listing and releasing the named volumes of all nodes}
   *
   * @since 0.3.0
   */
  public SwarmVolumes volumes() {
    return new VolumesApi(scoped);
  }

  /**
   * {@return the operations that build images, and that keep the logins for registries}
   *
   * @since 0.13.0
   */
  public SwarmImages images() {
    return new ImagesApi(scoped);
  }

  /**
   * Returns a typed key-value store for the program's own records of one kind, in the scope of this
   * instance. A kind does not need to be created before it is used.
   *
   * @param <T> the type of the values
   * @param kind the name of the record type, which consists of 1 to 63 letters, digits,
   *     underscores, dots and hyphens; it must begin with a letter or digit, and must not begin
   *     with {@code swarm4j.}
   * @param codec converts the values to bytes and back
   * @return the records of that kind
   * @throws io.swarm4j.model.InvalidSpecException if the kind is invalid
   * @since 0.3.0
   */
  public <T> Records<T> records(String kind, Records.Codec<T> codec) {
    return new RecordsApi<>(scoped, kind, codec);
  }

  /**
   * Changes records, services and other objects atomically, and at most once for each request id.
   *
   * <pre>{@code
   * Records<String> apps = swarm.records("app", Records.Codec.TEXT);
   * swarm.transact(
   *     "create-wiki",
   *     tx -> {
   *       tx.put(apps, "wiki", "wiki:1");
   *       tx.apply(ServiceSpec.of("wiki", "wiki:1")).ownedBy(apps, "wiki");
   *     });
   * }</pre>
   *
   * <p>The function {@code work} is first called on the calling thread. If anything that it has
   * read changes before the commit, it is called again on a thread of the swarm. It must therefore
   * have no side effects, and it must not wait for the swarm. If the function throws an exception,
   * nothing is written and this method rethrows the exception.
   *
   * <p>If the request id has already been committed in this scope, nothing is written. The repeated
   * request must then have the same content, which consists of the calls on the transaction and
   * their arguments, up to and including the first read. To distinguish requests that differ only
   * after their first read, use {@link #transact(String, String, Consumer)}. The swarm keeps a
   * request id for 24 hours, and refuses a new id if it has as many as its heap allows.
   *
   * <p>See {@code docs/records.md} in the manual.
   *
   * @param requestId an id of 1 to 255 characters that makes the request safe to repeat
   * @param work the function that reads and writes through the transaction
   * @return the revision of the commit, which may be the commit of an earlier call with the same id
   * @throws ConflictException if the id has already been used for a request with different content
   * @throws io.swarm4j.model.UnavailableException if the outcome is unknown; repeat the call with
   *     the same id
   * @since 0.3.0
   */
  public long transact(String requestId, Consumer<SwarmTransaction> work) {
    return TransactCall.of(scoped, requestId, null, work).join();
  }

  /**
   * Changes several objects atomically and at most once, and identifies the request by content that
   * the caller supplies. If the request id has already been committed, {@code work} is not called.
   * In all other respects, this method behaves like {@link #transact(String, Consumer)}.
   *
   * @param requestId an id of 1 to 255 characters that makes the request safe to repeat
   * @param content a text that describes the request, such as the body of an HTTP request; only its
   *     hash is stored
   * @param work the function that reads and writes through the transaction
   * @return the revision of the commit, which may be the commit of an earlier call with the same id
   * @throws ConflictException if the id has already been used for a request with different content
   * @throws io.swarm4j.model.UnavailableException if the outcome is unknown; repeat the call with
   *     the same id
   * @since 0.3.0
   */
  public long transact(String requestId, String content, Consumer<SwarmTransaction> work) {
    return TransactCall.of(scoped, requestId, Objects.requireNonNull(content, "content"), work)
        .join();
  }

  /**
   * Changes several objects atomically and at most once, without waiting for the commit. See {@link
   * #transact(String, Consumer)} for the details and the possible failures.
   *
   * <p>One thread's calls whose functions read nothing are committed in the order of the calls. See
   * {@code docs/records.md#the-order-of-asynchronous-transactions} in the manual for the limits.
   *
   * @param requestId an id of 1 to 255 characters that makes the request safe to repeat
   * @param work the function that reads and writes through the transaction
   * @return a stage that completes with the revision of the commit
   * @since 0.3.0
   */
  public CompletionStage<Long> transactAsync(String requestId, Consumer<SwarmTransaction> work) {
    return TransactCall.of(scoped, requestId, null, work).start();
  }

  /**
   * Changes several objects atomically and at most once, without waiting for the commit, and
   * identifies the request by content that the caller supplies. See {@link #transact(String,
   * String, Consumer)} for the details and the possible failures.
   *
   * @param requestId an id of 1 to 255 characters that makes the request safe to repeat
   * @param content a text that describes the request, such as the body of an HTTP request; only its
   *     hash is stored
   * @param work the function that reads and writes through the transaction
   * @return a stage that completes with the revision of the commit
   * @since 0.3.0
   */
  public CompletionStage<Long> transactAsync(
      String requestId, String content, Consumer<SwarmTransaction> work) {
    return TransactCall.of(scoped, requestId, Objects.requireNonNull(content, "content"), work)
        .start();
  }

  /**
   * Registers a controller for one kind of records. The controller runs only while the manager of
   * this process is the leader, so register it in every process that can become the leader.
   *
   * @param records the records to reconcile, as returned by {@link #records}
   * @param controller the code that reconciles the swarm with one record
   * @return a registration that stops the controller when it is closed
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed
   * @since 0.3.0
   */
  public Controller.Registration control(Records<?> records, Controller controller) {
    return ControllerHost.start(scoped, records, controller);
  }

  /** {@return the API for deploying and removing stacks from compose files} */
  public Stacks stacks() {
    return new StacksApi(scoped);
  }

  /**
   * Returns the current and accumulated resource usage of all tasks in this scope, including the
   * tasks of removed services. The operator's instance reports on all scopes. {@link
   * Services#usage} returns the usage of a single service.
   *
   * @return the usage report
   * @throws io.swarm4j.model.UnavailableException if the swarm has no leader
   * @since 0.3.0
   */
  public UsageReport usage() {
    return engine.join(usageAsync());
  }

  /**
   * Collects the resource usage of all tasks in this scope asynchronously. See {@link #usage} for
   * the details and the possible failures.
   *
   * @return a stage that completes with the usage report
   * @since 0.3.0
   */
  public CompletionStage<UsageReport> usageAsync() {
    return new UsageApi(engine).ofScope(engine.equals(scoped) ? scope() : null);
  }

  /**
   * Returns the audit trail of the requests to run commands in tasks and to attach to tasks,
   * including rejected requests. The trail covers only the requests that were made through this
   * process; {@link #auditReport} covers all managers.
   *
   * @return the audit trail
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   */
  public AuditTrail audit() {
    return engine.requireOperator("the audit trail").options().audit();
  }

  /**
   * Collects the {@linkplain #audit audit trails} of all managers, including managers in other
   * processes.
   *
   * @param limit how long to wait for the managers to respond
   * @return the combined report, which also names the managers that did not respond
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   */
  public AuditReport auditReport(Duration limit) {
    return engine.waiting().joinTimed(auditReportAsync(limit), limit);
  }

  /**
   * Collects the audit trails of all managers asynchronously. See {@link #auditReport} for the
   * details and the possible failures.
   *
   * @param limit how long to wait for the managers to respond
   * @return a stage that completes with the combined report, which also names the managers that did
   *     not respond
   */
  public CompletionStage<AuditReport> auditReportAsync(Duration limit) {
    return engine
        .requireOperator("the audit trail")
        .nodes()
        .auditReport(limit)
        .map(engine::forUsers)
        .orElseGet(() ->
            CompletableFuture.completedFuture(
                new AuditReport(List.of(audit().part(name())), List.of())));
  }

  /**
   * {@return the resolver that the swarm uses to resolve image tags to digests, which is {@link
   * ImageResolver#NONE} by default}
   */
  public ImageResolver imageResolver() {
    return engine.options().registry();
  }

  /**
   * Returns statistics of the work that this process has done for the swarm. This method is cheap
   * enough to be called every few seconds.
   *
   * @return the current statistics
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   * @since 0.2.0
   */
  public Counts counts() {
    Path directory = engine.requireOperator("the swarm's counts").options().dataDirectory();
    return new Counts(
        engine.state().isLeading(),
        engine.state().counts(),
        engine.network().traffic(),
        directory == null ? 0 : Folders.size(directory, TASK_FILES));
  }

  /**
   * {@return the API for finding and repairing differences between the intended and the actual
   * network configuration}
   *
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   */
  public Doctor doctor() {
    return engine.requireOperator("the doctor").singleton(DoctorApi.class, DoctorApi::new);
  }

  /**
   * {@return the API for injecting partitions, latency, crashes and power failures}
   *
   * @throws ConflictException if fault injection was not enabled with {@link Builder#faults}
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   * @since 0.3.0
   */
  public Faults faults() {
    return engine
        .requireOperator("faults")
        .nodes()
        .faults()
        .orElseThrow(() ->
            new ConflictException(
                "the swarm '"
                    + name()
                    + "' has no faults switched on; give the @SwarmTest a parameter of type Faults,"
                    + " start the swarm with Swarm.builder().faults(true), or use the FaultScript of a simulated swarm"));
  }

  /** {@return the swarm's source of time, threads and randomness} */
  public Time time() {
    return engine.options().time();
  }

  /**
   * Replaces the swarm's settings asynchronously, provided that they have not changed since the
   * caller read them. See {@link #update} for the possible failures.
   *
   * @param version the value of {@code view().cluster().meta().version()} that the caller has read
   * @param spec the new settings
   * @return a stage that completes with the cluster object that holds the new settings
   */
  public CompletionStage<Cluster> updateAsync(long version, ClusterSpec spec) {
    return new ClusterApi(engine.requireOperator("the swarm's settings")).update(version, spec);
  }

  /**
   * Replaces the swarm's settings, provided that they have not changed since the caller read them.
   *
   * @param version the value of {@code view().cluster().meta().version()} that the caller has read
   * @param spec the new settings
   * @return the cluster object that holds the new settings
   * @throws ConflictException if the cluster object has changed since the caller read it
   * @throws io.swarm4j.model.InvalidSpecException if the new settings change the data path port
   * @throws io.swarm4j.model.UnavailableException if no manager commits the settings in time
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   */
  public Cluster update(long version, ClusterSpec spec) {
    return engine.join(updateAsync(version, spec));
  }

  /**
   * Completes an upgrade by declaring that all nodes run this version and that none will be
   * downgraded. From then on, the swarm may store and send data that earlier versions do not
   * understand. If you do not call this method, the swarm completes the upgrade automatically when
   * a request needs a new feature. See {@code docs/upgrades.md} in the manual.
   *
   * @return the cluster object with the raised feature level
   * @throws ConflictException if some nodes still run an earlier version; the message names them
   * @throws io.swarm4j.model.PermissionDeniedException if this instance belongs to a tenant's scope
   * @see io.swarm4j.model.FeatureLevel
   * @since 0.2.0
   */
  public Cluster finishUpgrade() {
    return engine.join(finishUpgradeAsync());
  }

  /**
   * Completes an upgrade asynchronously. See {@link #finishUpgrade} for the details and the
   * possible failures.
   *
   * @return a stage that completes with the cluster object with the raised feature level
   * @since 0.3.0
   */
  public CompletionStage<Cluster> finishUpgradeAsync() {
    return new ClusterApi(engine.requireOperator("the swarm's settings")).finishUpgrade();
  }

  /**
   * Returns an immutable snapshot of the latest committed state. The state is not copied, so this
   * method is cheap.
   *
   * <p>If the managers are separate processes, this method first confirms with the leader that the
   * snapshot contains every committed write, and may block for that. {@link #knownView()} never
   * blocks.
   *
   * @return the snapshot
   * @throws io.swarm4j.model.UnavailableException if the managers are separate processes and there
   *     is no leader
   */
  public View view() {
    return engine.view();
  }

  /**
   * Returns an immutable snapshot of the latest state that this process knows. This method never
   * blocks, even while the swarm has no leader, but the snapshot may be out of date.
   *
   * @return the snapshot
   * @since 0.2.0
   */
  public View knownView() {
    return engine.known();
  }

  /**
   * Returns the history as far as this process knows it. Like {@link #knownView()}, its methods
   * never block, even while the swarm has no leader.
   *
   * @return the history, which may lack the latest events
   * @since 0.2.0
   */
  public History knownHistory() {
    return new HistoryApi(scoped::known, scoped.serviceEntries());
  }

  /**
   * Watches the committed changes that follow a revision. If the listener falls so far behind that
   * the changes are no longer kept, its {@code lost} method is called and the watch ends.
   *
   * @param after the last revision that the caller has seen, usually that of {@link #view()}
   * @param filter selects the changes to deliver
   * @param listener is called in order on a thread of the swarm; a slow listener delays only its
   *     own notifications
   * @return a handle that stops the watch when it is closed
   * @throws ConflictException if the changes after that revision are no longer kept
   */
  public AutoCloseable watch(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return engine.watches().listen(after, filter, listener);
  }

  /**
   * Watches all committed changes and delivers them in batches. Use this method if latency does not
   * matter, to avoid waking the listener for every commit.
   *
   * @param after the last revision that the caller has seen, usually that of {@link #view()}
   * @param delay how long to collect further commits after the first commit of a batch
   * @param listener is called in order on a thread of the swarm
   * @return a handle that stops the watch when it is closed
   * @see #watch(long, Predicate, ChangeFeed.Listener)
   * @since 0.2.0
   */
  public AutoCloseable watchInBatches(long after, Duration delay, ChangeFeed.Listener listener) {
    return engine.watches().watchInBatches(after, delay, listener);
  }

  /**
   * Watches the events that occur from now on, such as the creation of a task or a change to a
   * service.
   *
   * <p>Events can be missed if the listener is too slow, or if this manager catches up from a
   * snapshot. In that case a warning is logged, and the watch continues with later events.
   *
   * @param listener is called in order on a thread of the swarm; a slow listener delays only its
   *     own notifications
   * @return a handle that stops the watch when it is closed
   */
  public AutoCloseable watch(Consumer<SwarmEvent> listener) {
    return watchEvents((event, _) -> listener.accept(event));
  }

  /**
   * Watches the events that occur from now on, and passes each event together with the state that
   * resulted from it. In all other respects, this method behaves like {@link #watch(Consumer)}.
   *
   * @param listener is called in order on a thread of the swarm; a slow listener delays only its
   *     own notifications
   * @return a handle that stops the watch when it is closed
   * @since 0.2.0
   */
  public AutoCloseable watchEvents(BiConsumer<SwarmEvent, View> listener) {
    return engine.watches().watch(listener);
  }

  /**
   * Waits until the committed state satisfies a condition. The condition is tested at the start and
   * again whenever the state changes.
   *
   * @param condition the condition, which may be called on a thread of the swarm
   * @param timeout how long to wait
   * @return true if the condition was satisfied, or false if the timeout expired first
   * @throws io.swarm4j.model.UnavailableException if the swarm is closed before or during the wait
   */
  @CheckReturnValue
  public boolean await(Predicate<View> condition, Duration timeout) {
    return engine.watches().await(condition, timeout);
  }

  /**
   * Waits asynchronously until the committed state satisfies a condition. See {@link #await} for
   * the details and the possible failures.
   *
   * @param condition the condition, which may be called on a thread of the swarm
   * @param timeout how long to wait
   * @return a stage that completes with true if the condition was satisfied, or false if the
   *     timeout expired first
   */
  @CheckReturnValue
  public CompletionStage<Boolean> awaitAsync(Predicate<View> condition, Duration timeout) {
    return engine.watches().awaitAsync(condition, timeout);
  }

  /**
   * Returns the addresses at which the nodes of an embedded swarm serve published ports.
   *
   * @return the IP address of each running node, by host name, or an empty map if the nodes are
   *     separate processes
   */
  public Map<String, String> nodeAddresses() {
    return engine.nodes().nodeAddresses();
  }

  /**
   * Returns the address of the DNS server of each network that is in use. The server listens on the
   * network's gateway address, on port 53 or, if that port requires privileges, on port 10053. A
   * query from the address of a task can resolve the names on all networks of that task.
   *
   * @return the address of each DNS server, by network name
   */
  public Map<String, InetSocketAddress> nameServers() {
    Map<String, InetSocketAddress> byName = new TreeMap<>();
    View view = scoped.known();
    engine
        .network()
        .nameServers()
        .forEach((id, address) -> {
          Network network = view.network(id);
          if (network != null) {
            byName.put(network.name(), address);
          }
        });
    return byName;
  }

  /**
   * Returns the published ports that should be open but are not, each with its node and the cause.
   * {@link Services#health} returns the problems of a single service.
   *
   * @return the port problems, which is normally an empty list
   */
  public List<PortProblem> portProblems() {
    return engine.network().portProblems();
  }

  /**
   * Stops all tasks, nodes and managers, and gives each task at most 15 seconds to stop. If a
   * declared worker has a stop grace period of more than 10 seconds, the limit is 1.5 times the
   * longest such period. See {@link #close(Duration)} for the details.
   */
  @Override
  public void close() {
    engine.close();
  }

  /**
   * Stops all tasks, nodes and managers, with a limit on how long tasks may take to stop. Tasks are
   * stopped as in a scale-down. They receive their stop signal, and are killed after their grace
   * period. Calls that are still waiting for the swarm fail with an {@link
   * io.swarm4j.model.UnavailableException}.
   *
   * <p>This method can be called more than once, and it takes a bounded time. Even if the caller is
   * interrupted, it leaves no timer, port or process behind, and no thread except a task's thread
   * that ignores interrupts. Such a thread is named in the log. When called on one of the swarm's
   * own threads, such as that of a task or a watch listener, this method returns immediately and
   * closing continues in the background.
   *
   * <p>Closing the instance of a scope has no effect. To stop a {@code SwarmNode}, close the node
   * rather than its swarm.
   *
   * @param limit the longest grace period for any task, even if its service specifies a longer one
   * @throws io.swarm4j.model.InvalidSpecException if the limit is negative
   * @since 0.2.0
   */
  public void close(Duration limit) {
    Check.of("Swarm").duration(limit, "limit").orThrow();
    engine.close(limit);
  }

  /**
   * Closes this swarm, but leaves its containers running, so that the application can restart
   * without restarting them. The next swarm with the same data directory adopts them. Their
   * published ports are closed in the meantime, and nothing replaces a container that exits.
   *
   * <p>The tasks that cannot run without this process are stopped first, as by {@link #close()}.
   * These are Java tasks, programs, host processes, and containers that are fenced or have the
   * disconnect policy {@code StopAfter}. A runtime that cannot detach is closed.
   *
   * <p>This method works in a shutdown hook, and a later {@link #close()} has no effect. Detaching
   * the instance of a scope has no effect either.
   *
   * @throws ConflictException if the swarm has no data directory, or belongs to a {@code
   *     SwarmNode}, which has its own method. The swarm then keeps running
   * @since 0.11.0
   */
  public void detach() {
    engine.detach();
  }

  /**
   * Blocks until this swarm has been closed or detached. The swarm's threads are daemon threads, so
   * a program that only runs services calls this method at the end of {@code main} to stay alive.
   *
   * <p>The instance of a scope waits for the whole swarm. The swarm of a {@code SwarmNode} counts
   * as closed when that node is closed, or no longer serves this instance.
   *
   * @throws InterruptedException if the calling thread is interrupted. The swarm keeps running
   * @see Builder#closeOnExit
   * @see Builder#detachOnExit
   * @since 0.12.0
   */
  public void awaitClosed() throws InterruptedException {
    engine.ending().await();
  }

  /**
   * Returns whether the other object is a {@code Swarm} that gives access to the same manager and
   * the same scopes.
   *
   * @since 0.2.0
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Swarm swarm && swarm.engine == engine;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(engine);
  }

  /**
   * Configures and starts a swarm whose nodes all run in this JVM.
   *
   * <pre>{@code
   * try (Swarm swarm =
   *     Swarm.builder()
   *         .name("orders")
   *         .docker()
   *         .image("reports", task -> task.awaitStop())
   *         .dataDirectory(Path.of("data"))
   *         .start()) {
   *   swarm.services().apply(ServiceSpec.of("cache", "redis:7")); // runs as a container
   *   swarm.services().apply(ServiceSpec.of("reports", "reports")); // runs in this JVM
   * }
   * }</pre>
   *
   * <p>By default, the swarm has one manager and no workers, keeps its state in memory, and runs
   * only registered Java code. To run containers, call {@link #docker} in an application, or {@link
   * #containers} in a test. Most settings are validated by {@link #start}. A builder is not
   * thread-safe. See {@code docs/java-api.md} in the manual.
   */
  public static final class Builder {
    private static final int BLOCK_PREFIX = 16;

    private String name = "swarm";
    private int managers = 1;
    private int workers;
    private final List<NodeOptions> extraNodes = new ArrayList<>();
    private final JvmImages.Builder images = JvmImages.builder();
    private final ProgramImages programs = new ProgramImages();
    private @Nullable List<Stack> containers;
    private boolean docker;
    private @Nullable RuntimeFactory runtime;
    private final Map<String, RuntimeFactory> runtimeOf = new LinkedHashMap<>();
    private final List<RuntimeFactory> addedRuntimes = new ArrayList<>();
    private Time time = new RealTime();
    private ClusterSpec cluster = ClusterSpec.DEFAULT;
    private PlacementOptions placement = PlacementOptions.DEFAULT;
    private @Nullable Path dataDirectory;
    private boolean network = true;
    private boolean localhost;
    private boolean queueInMemory;
    private boolean faults;
    private boolean closesOnExit;
    private boolean detachesOnExit;
    private @Nullable Subnet block;
    private Duration startTimeout = Duration.ofSeconds(30);
    private AccessPolicy access = AccessPolicy.OPEN;
    private final List<Admission> admission = new ArrayList<>();
    private ImageResolver registry = ImageResolver.NONE;

    private Builder() {}

    /**
     * Sets the name of the swarm, which also appears in the names of its threads. The default is
     * {@code swarm}.
     *
     * @param newName the name, which must not be blank
     * @return this builder
     */
    public Builder name(String newName) {
      name = Objects.requireNonNull(newName, "name");
      return this;
    }

    /**
     * Sets the number of manager nodes, which are named m1, m2 and so on. Managers also run tasks.
     * The default is 1.
     *
     * @param count the number of managers, which may be 0 only if {@link #node} adds a manager
     * @return this builder
     */
    public Builder managers(int count) {
      managers = count;
      return this;
    }

    /**
     * Sets the number of worker nodes, which are named w1, w2 and so on. The default is 0.
     *
     * @param count the number of workers
     * @return this builder
     */
    public Builder workers(int count) {
      workers = count;
      return this;
    }

    /**
     * Adds a node with its own name, role and labels, in addition to the numbered managers and
     * workers.
     *
     * @param node the name, role and labels of the node
     * @return this builder
     */
    public Builder node(NodeOptions node) {
      extraNodes.add(node);
      return this;
    }

    /**
     * Registers Java code as an image. Each task of a service with that image runs the code on its
     * own thread in this JVM.
     *
     * @param image the image name that service specs refer to, such as {@code web} or {@code web:2}
     * @param code the code that each task runs
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or is already
     *     registered
     */
    public Builder image(String image, JvmImage code) {
      images.image(image, code);
      return this;
    }

    /**
     * Registers Java code as an image that also declares ports, commands or health checks.
     *
     * @param image the image name that service specs refer to, such as {@code web} or {@code web:2}
     * @param code the code that each task runs
     * @param more declares the ports, commands and health checks of the image
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or is already
     *     registered
     */
    public Builder image(String image, JvmImage code, Consumer<JvmImages.ImageBuilder> more) {
      images.image(image, code, more);
      return this;
    }

    /**
     * Registers a program as an image, so that each task of the image runs as a separate process.
     * This requires the artifact {@code swarm-programs}.
     *
     * @param image the image name that service specs refer to, such as {@code shop/orders:1}
     * @param program the program that each task runs
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or is already
     *     registered for another program
     * @since 0.3.0
     */
    public Builder image(String image, Program program) {
      programs.add(image, program);
      return this;
    }

    /**
     * Uses locally installed programs as substitutes for the images of a stack. For each image of
     * the stack that is not otherwise registered, the {@link StandIn} providers on the class path
     * are asked for a program. This requires the artifact {@code swarm-programs}.
     *
     * @param stack the stack whose images need substitutes; this method does not deploy it
     * @return this builder
     * @since 0.4.0
     */
    public Builder standIns(Stack stack) {
      programs.addStandIns(stack);
      return this;
    }

    /**
     * Runs every image that is not registered as Java code or as a program as a container, on the
     * engine that the docker CLI would use. This requires the artifact {@code swarm-docker}.
     *
     * <pre>{@code
     * try (Swarm swarm = Swarm.builder().docker().start()) {
     *   swarm.services().apply(ServiceSpec.of("web", "nginx:1.27").withPort(8080, 80));
     *   swarm.services().awaitConverged("web", Duration.ofMinutes(5));
     * }
     * }</pre>
     *
     * <p>Containers on the same network find each other by name, and published ports answer on
     * 127.0.0.1. Closing the swarm removes its containers and networks, but keeps named volumes.
     * {@link Swarm#detach} leaves the containers running. To set options, pass {@code
     * DockerRuntime.factory} to {@link #runtime(RuntimeFactory)} instead. See {@code
     * docs/running-containers.md} in the manual.
     *
     * @return this builder
     * @since 0.11.0
     */
    public Builder docker() {
      docker = true;
      return this;
    }

    /**
     * Runs every image that is not registered as Java code or as a program as a container, for
     * tests. All nodes use the container engine that Testcontainers would use. This JVM needs no
     * route to the containers, and {@linkplain #faults faults} work between them. This requires the
     * artifact {@code swarm-docker}.
     *
     * <pre>{@code
     * ComposeOptions options = ComposeOptions.builder("shop").containers(true).build();
     * var stack = ComposeFile.read(Path.of("compose.yml"), options);
     * try (Swarm swarm = Swarm.builder().containers(stack).faults(true).start()) {
     *   swarm.stacks().deploy(stack);
     * }
     * }</pre>
     *
     * <p>Closing the swarm removes its containers, networks and volumes, so an application needs
     * {@link #docker} instead. See {@code docs/containers-in-tests.md} in the manual.
     *
     * @param stacks the stacks whose images {@link #start} pulls or builds; this method does not
     *     deploy them
     * @return this builder
     * @since 0.6.0
     */
    public Builder containers(Stack... stacks) {
      List<Stack> all = new ArrayList<>(Objects.requireNonNullElse(containers, List.of()));
      all.addAll(Arrays.asList(stacks));
      containers = all;
      return this;
    }

    /**
     * Registers all images of an existing collection of Java images.
     *
     * @param more the images to add
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if one of the names is already registered
     */
    public Builder images(JvmImages more) {
      images.images(more);
      return this;
    }

    /**
     * Sets the runtime that runs the tasks on every node, for example as containers or processes.
     * By default, tasks run the Java code that was registered with {@link #image(String,
     * JvmImage)}.
     *
     * @param factory creates the runtime of each node
     * @return this builder
     */
    public Builder runtime(RuntimeFactory factory) {
      runtime = factory;
      return this;
    }

    /**
     * Sets the runtime of one node, so that different nodes can have different runtimes.
     *
     * @param node the host name of the node, such as {@code w1}
     * @param factory creates the runtime of that node
     * @return this builder
     */
    public Builder runtime(String node, RuntimeFactory factory) {
      runtimeOf.put(node, factory);
      return this;
    }

    /**
     * Adds a runtime to every node, in addition to the node's Java images or the runtime that
     * {@link #runtime(RuntimeFactory)} has set. A task runs on the first runtime that has
     * registered the task's image, and otherwise on a runtime that can pull images.
     *
     * @param factory creates the additional runtime of each node; it must not supply its own
     *     {@linkplain RuntimeFactory#network data plane}
     * @return this builder
     * @since 0.3.0
     */
    public Builder addRuntime(RuntimeFactory factory) {
      addedRuntimes.add(Objects.requireNonNull(factory, "factory"));
      return this;
    }

    /**
     * Declares the application's singletons, shards, scheduled jobs and on-request jobs on every
     * node. The corresponding services and jobs exist when {@link #start} returns.
     *
     * @param declared the singletons, shards and jobs
     * @return this builder
     * @since 0.3.0
     */
    public Builder declare(Workers declared) {
      return declared.specs().isEmpty() ? this : addRuntime(declared);
    }

    /**
     * Sets the swarm's source of time, threads and randomness. The default is real time.
     *
     * @param newTime the source of time
     * @return this builder
     */
    public Builder time(Time newTime) {
      time = newTime;
      return this;
    }

    /**
     * Sets the settings of a new swarm, such as the heartbeat period. The default is {@link
     * ClusterSpec#DEFAULT}, which has Docker's defaults. If the data directory already contains a
     * swarm, that swarm keeps its stored settings.
     *
     * @param spec the settings
     * @return this builder
     */
    public Builder cluster(ClusterSpec spec) {
      cluster = spec;
      return this;
    }

    /**
     * Sets the strategy, and any custom filters and scorers, that the scheduler uses to place tasks
     * on nodes. By default, tasks are spread over the nodes.
     *
     * @param options the placement options
     * @return this builder
     */
    public Builder placement(PlacementOptions options) {
      placement = options;
      return this;
    }

    /**
     * Sets the directory in which the swarm stores its state, encrypted. By default, the state is
     * kept only in memory.
     *
     * <p>If there are several managers, each gets its own subdirectory, and they replicate their
     * log with Raft. The swarm does not touch other files in the directory.
     *
     * @param directory the data directory
     * @return this builder
     */
    public Builder dataDirectory(Path directory) {
      dataDirectory = directory;
      return this;
    }

    /**
     * Lets a swarm without a {@linkplain #dataDirectory data directory} accept {@linkplain
     * Jobs#enqueue enqueued requests}, which it then loses when it closes. By default, such a swarm
     * refuses them, unless it is simulated.
     *
     * @return this builder
     * @since 0.13.0
     */
    public Builder queueInMemory() {
      queueInMemory = true;
      return this;
    }

    /**
     * Makes a shutdown hook {@linkplain Swarm#close() close} the swarm when the JVM exits, for
     * example after Ctrl-C or at the end of {@code main}. Closing or detaching the swarm removes
     * the hook. By default, there is no hook.
     *
     * @return this builder
     * @see Swarm#awaitClosed
     * @since 0.12.0
     */
    public Builder closeOnExit() {
      closesOnExit = true;
      return this;
    }

    /**
     * Makes a shutdown hook {@linkplain Swarm#detach detach} the swarm when the JVM exits, so that
     * its containers keep running. This requires a {@linkplain #dataDirectory data directory}, and
     * excludes {@link #closeOnExit}. Closing or detaching the swarm removes the hook. By default,
     * there is no hook.
     *
     * @return this builder
     * @see Swarm#awaitClosed
     * @since 0.12.0
     */
    public Builder detachOnExit() {
      detachesOnExit = true;
      return this;
    }

    /**
     * Sets whether tasks get their own loopback addresses, and services get load-balanced ports.
     * The default is true. A swarm that runs on virtual time never has a network.
     *
     * @param enabled whether to enable networking
     * @return this builder
     */
    public Builder network(boolean enabled) {
      network = enabled;
      return this;
    }

    /**
     * Sets the subnet from which nodes, services and tasks get their addresses. By default they get
     * loopback addresses, which tasks in containers or on other machines cannot use.
     *
     * <p>The subnet must be local on this machine, for example through {@code ip route add local
     * 10.164.0.0/16 dev lo}. It must also be routed to this machine from wherever tasks run.
     *
     * @param newBlock an IPv4 subnet with a prefix length of 16
     * @return this builder
     */
    public Builder addresses(Subnet newBlock) {
      block = newBlock;
      return this;
    }

    /**
     * Sets whether published ports are also opened on 127.0.0.1, in addition to each node's own
     * address. The default is false. With {@link #docker}, published ports are open on 127.0.0.1
     * whatever this method sets.
     *
     * @param enabled whether to open published ports on 127.0.0.1
     * @return this builder
     */
    public Builder publishOnLocalhost(boolean enabled) {
      localhost = enabled;
      return this;
    }

    /**
     * Sets whether faults can be injected through {@link Swarm#faults}. The default is false. With
     * fault injection, the traffic of tasks passes through relays and is slower, so enable it only
     * in tests.
     *
     * @param enabled whether to enable fault injection, which requires real time
     * @return this builder
     * @since 0.3.0
     */
    public Builder faults(boolean enabled) {
      faults = enabled;
      return this;
    }

    /**
     * Adds an admission hook, such as {@link Admission#restricted}, which may change or reject
     * every request. By default, only the restricted profile reviews the requests of named scopes.
     *
     * @param link the hook, which runs after the hooks that were added before
     * @return this builder
     * @since 0.3.0
     */
    public Builder admission(Admission link) {
      admission.add(Objects.requireNonNull(link, "link"));
      return this;
    }

    /**
     * Sets the policy that decides who may run commands in tasks and attach to tasks. By default,
     * every caller may do so.
     *
     * @param policy the access policy
     * @return this builder
     */
    public Builder access(AccessPolicy policy) {
      access = policy;
      return this;
    }

    /**
     * Sets a resolver that pins image tags to digests when a spec is stored, so that all tasks of a
     * service run the same image. By default, tags are stored unchanged.
     *
     * @param resolver the resolver, which the swarm does not close
     * @return this builder
     */
    public Builder imageResolver(ImageResolver resolver) {
      registry = resolver;
      return this;
    }

    /**
     * Sets how long {@link #start} waits for a leader, and then for all nodes to become ready. The
     * default is 30 seconds.
     *
     * @param timeout the time limit for each of the two waits
     * @return this builder
     */
    public Builder startTimeout(Duration timeout) {
      startTimeout = timeout;
      return this;
    }

    /**
     * Starts the swarm, and blocks until it has a leader and all its nodes are ready. If the start
     * fails, everything that was already started is closed again.
     *
     * @return the running swarm, which the caller must close
     * @throws io.swarm4j.model.InvalidSpecException if a setting is invalid, for example if there
     *     is no manager or two nodes have the same name
     * @throws io.swarm4j.model.UnavailableException if the nodes do not become ready in time, if
     *     the data directory cannot be used, or if programs are registered without the artifact
     *     {@code swarm-programs}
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
      UnaryOperator<RuntimeFactory> forThisSwarm = forThisSwarm(nodes);
      List<RuntimeFactory> added = addedRuntimes();
      added.replaceAll(forThisSwarm);
      RuntimeFactory first = runtime instanceof ForApplications ? null : runtime;
      Map<String, RuntimeFactory> ofNodes = new LinkedHashMap<>(runtimeOf);
      ofNodes.replaceAll((_, factory) -> forThisSwarm.apply(factory));
      boolean usesDocker =
          Stream.concat(added.stream(), ofNodes.values().stream())
              .anyMatch(ContainerRuntimes.class::isInstance);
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
              !closesOnExit || !detachesOnExit,
              Fault.Code.CONTRADICTION,
              "detachOnExit",
              true,
              "either closeOnExit(), which removes the containers, or detachOnExit(), which leaves them running")
          .that(
              !detachesOnExit || dataDirectory != null,
              Fault.Code.CONTRADICTION,
              "detachOnExit",
              true,
              "a data directory, from which the next start adopts the containers; call dataDirectory, or use closeOnExit()")
          .that(
              !faults || !(time instanceof VirtualTime),
              "faults",
              faults,
              "false; to inject faults on virtual time, use SimulatedSwarm.faults()")
          .that(
              block == null || (block.address().isV4() && block.prefix() == BLOCK_PREFIX),
              "addresses",
              block,
              "an IPv4 subnet with a prefix length of 16, such as 10.164.0.0/16")
          .that(
              !usesDocker || containers == null,
              "containers",
              true,
              "either docker(), which keeps volumes, or containers(), which is for tests")
          .that(
              (containers == null && !usesDocker)
                  || (network && block == null && Times.isReal(time)),
              usesDocker ? "docker" : "containers",
              true,
              "a swarm on real time with the default network; remove network(false), addresses or"
                  + " the virtual time")
          .orThrow();
      if (containers != null && dataDirectory != null) {
        LoggerFactory.getLogger(Swarm.class)
            .warn(
                "containers() is for tests, and deletes the volumes when the swarm closes, although the swarm has a data directory; use docker() to keep them");
      }
      if (containers != null) {
        added.add(ContainerRuntimes.provider().runtimes(time, containers, faults));
      }
      SwarmOptionsBuilder options =
          SwarmOptions.named(name, time)
              .nodes(nodes)
              .images(images.build())
              .runtimeOf(ofNodes)
              .addedRuntimes(
                  programs.addedTo(
                      added,
                      runtime != null || !runtimeOf.isEmpty(),
                      images.build(),
                      dataDirectory))
              .cluster(cluster)
              .placement(placement)
              .network(network && Times.isReal(time))
              .localhost(localhost)
              .queueInMemory(queueInMemory)
              .faults(faults)
              .startTimeout(startTimeout)
              .access(access)
              .admission(admission)
              .registry(registry);
      if (first != null) {
        options.runtime(first);
      }
      if (dataDirectory != null) {
        options.dataDirectory(dataDirectory);
      }
      if (block != null) {
        options.block(block);
      }
      new WorkerOverview(addedRuntimes, time.now()).logAlone(dataDirectory != null);
      Host host = EmbeddedCluster.start(options.build()).host();
      if (closesOnExit || detachesOnExit) {
        ExitHook.install(name, detachesOnExit ? host::detach : host::close, host.ending());
      }
      return new Swarm(host);
    }

    /**
     * Returns the runtimes that every node has beside its first. Those of {@link #docker} are among
     * them, so that Java images keep working.
     */
    private List<RuntimeFactory> addedRuntimes() {
      List<RuntimeFactory> added = new ArrayList<>(addedRuntimes);
      if (runtime instanceof ForApplications) {
        added.add(runtime);
      } else if (docker && added.stream().noneMatch(ForApplications.class::isInstance)) {
        added.add(ContainerRuntimes.provider().docker());
      }
      return added;
    }

    /** Returns the function that binds the factories of {@link #docker} to one new swarm. */
    private UnaryOperator<RuntimeFactory> forThisSwarm(List<NodeOptions> nodes) {
      ContainerRuntimes.Application swarm =
          new ContainerRuntimes.Application(
              time, dataDirectory, nodes.stream().map(NodeOptions::name).toList());
      List<ContainerRuntimes> bound = new ArrayList<>();
      return factory -> {
        if (!(factory instanceof ForApplications unbound)) {
          return factory;
        }
        ContainerRuntimes runtimes = unbound.forSwarm(swarm, List.copyOf(bound));
        bound.add(runtimes);
        return runtimes;
      };
    }
  }
}
