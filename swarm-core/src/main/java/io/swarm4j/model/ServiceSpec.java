package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The description of a service: what it runs, how many tasks it has, and how they are updated and
 * reached.
 *
 * @param name a DNS label, unique in the swarm; upper and lower case are the same
 * @param labels free-form metadata
 * @param task what each task runs, and on which conditions
 * @param mode how many tasks there are; by default one replica
 * @param update how an update replaces the tasks; null for {@link UpdatePolicy#DEFAULT}
 * @param rollback how a rollback replaces the tasks; null for {@link UpdatePolicy#DEFAULT}
 * @param endpoint published ports and how the service's name resolves
 * @param disconnect what happens to tasks whose node is unreachable; null replaces them, as Docker
 *     does
 * @param job when and how a job runs; null for {@link JobPolicy#AT_ONCE}
 * @param registryLogin the login that nodes use to pull the image: JSON as in the header {@code
 *     X-Registry-Auth} of the Docker Engine API, such as {@code {"username":"a","password":"b"}}. A
 *     new login replaces no tasks. With null, nodes use their own logins
 * @param networksOfService whether the Docker Engine API shows the networks of the tasks as those
 *     of the service, where they stood first and where some clients still write and read them
 * @param leftOut what a client of the Docker Engine API left out, by its paths there; it does not
 *     get that back as an empty object or a default
 */
@RecordBuilder
public record ServiceSpec(
    String name,
    Map<String, String> labels,
    TaskSpec task,
    ServiceMode mode,
    @Nullable UpdatePolicy update,
    @Nullable UpdatePolicy rollback,
    EndpointSpec endpoint,
    @Nullable DisconnectPolicy disconnect,
    @Nullable JobPolicy job,
    @Nullable Payload registryLogin,
    boolean networksOfService,
    List<String> leftOut)
    implements ServiceSpecBuilder.With {

  /** One replica, the default. */
  public static final ServiceMode DEFAULT_MODE = new ServiceMode.Replicated(1);

  /** Without a registry login. */
  public ServiceSpec(
      String name,
      Map<String, String> labels,
      TaskSpec task,
      ServiceMode mode,
      @Nullable UpdatePolicy update,
      @Nullable UpdatePolicy rollback,
      EndpointSpec endpoint,
      @Nullable DisconnectPolicy disconnect,
      @Nullable JobPolicy job) {
    this(
        name,
        labels,
        task,
        mode,
        update,
        rollback,
        endpoint,
        disconnect,
        job,
        null,
        false,
        List.of());
  }

  public ServiceSpec {
    labels = Copies.map(labels);
    leftOut = Copies.list(leftOut);
    mode = Copies.or(mode, DEFAULT_MODE);
    endpoint = Copies.or(endpoint, EndpointSpec.NONE);
    Check check = Check.of("ServiceSpec").present(task, "task");
    Names.dnsLabel(check, name, "name");
    check.that(
        !mode.isJob() || update == null,
        Fault.Code.CONTRADICTION,
        "update",
        update,
        "no update policy: jobs may not have one");
    check.that(
        !mode.isJob() || rollback == null,
        Fault.Code.CONTRADICTION,
        "rollback",
        rollback,
        "no rollback policy: jobs may not have one");
    check.that(
        job == null || mode.isJob(),
        Fault.Code.CONTRADICTION,
        "job",
        job,
        "a job policy on a job mode only");
    check.that(
        !(mode instanceof ServiceMode.GlobalJob)
            || job == null
            || job.schedule() == null
            || job.schedule().concurrency() != JobSchedule.Concurrency.ALLOW,
        Fault.Code.CONTRADICTION,
        "job.schedule.concurrency",
        JobSchedule.Concurrency.ALLOW,
        "FORBID or REPLACE on a global job: a node runs one task of it at a time");
    int runs = job == null ? 0 : job.concurrentRuns();
    check.that(
        !(mode instanceof ServiceMode.GlobalJob) || runs <= 1,
        Fault.Code.CONTRADICTION,
        "job.concurrentRuns",
        runs,
        "1 on a global job: a node runs one task of it at a time");
    check
        .that(
            !isFenced(disconnect) || stopsFirst(update),
            Fault.Code.CONTRADICTION,
            "update.order",
            UpdateOrder.START_FIRST,
            "STOP_FIRST on a fenced service, which has at most one task per slot")
        .that(
            !isFenced(disconnect) || stopsFirst(rollback),
            Fault.Code.CONTRADICTION,
            "rollback.order",
            UpdateOrder.START_FIRST,
            "STOP_FIRST on a fenced service, which has at most one task per slot");
    if (task != null) {
      check.that(
          task.placement().maxReplicasPerNode() == 0 || !mode.isGlobal(),
          Fault.Code.CONTRADICTION,
          "task.placement.maxReplicasPerNode",
          task.placement().maxReplicasPerNode(),
          "0 on a global service, which has one task per node anyway");
      PlacementConflicts.find(check, name, mode, task.placement());
    }
    check.orThrow();
  }

  private static boolean isFenced(@Nullable DisconnectPolicy policy) {
    return policy instanceof DisconnectPolicy.Fence;
  }

  private static boolean stopsFirst(@Nullable UpdatePolicy policy) {
    return policy == null || policy.order() == UpdateOrder.STOP_FIRST;
  }

  /** Whether at most one task may run for a slot at any time. */
  public boolean isFenced() {
    return isFenced(disconnect);
  }

  /** A replicated service with one replica of {@code image} and defaults everywhere else. */
  public static ServiceSpec of(String name, String image) {
    return ServiceSpecBuilder.builder().name(name).task(TaskSpec.of(image)).build();
  }

  /** Returns a builder with default values. */
  public static ServiceSpecBuilder builder() {
    return ServiceSpecBuilder.builder();
  }

  /** The update policy in force. */
  public UpdatePolicy effectiveUpdate() {
    return Copies.or(update, UpdatePolicy.DEFAULT);
  }

  /** The rollback policy in force. */
  public UpdatePolicy effectiveRollback() {
    return Copies.or(rollback, UpdatePolicy.DEFAULT);
  }

  /** When and how it runs, if it is a job. */
  public JobPolicy effectiveJob() {
    return Copies.or(job, JobPolicy.AT_ONCE);
  }

  /** The same service with another number of replicas. */
  public ServiceSpec withReplicas(int replicas) {
    return withMode(new ServiceMode.Replicated(replicas));
  }

  /** The same service with tasks of another image. */
  public ServiceSpec withImage(String image) {
    return withContainer(task.container().withImage(image));
  }

  /** The same service with an environment variable for its tasks, added or replaced. */
  public ServiceSpec withEnv(String variable, String value) {
    Map<String, String> env = new LinkedHashMap<>(task.container().env());
    env.put(variable, value);
    return withContainer(task.container().withEnv(env));
  }

  /** The same service with other arguments for its tasks. */
  public ServiceSpec withArgs(String... args) {
    return withContainer(task.container().withArgs(List.of(args)));
  }

  /** The same service with another time between a task's stop signal and its kill. */
  public ServiceSpec withStopGrace(Duration grace) {
    return withContainer(task.container().withStopGracePeriod(grace));
  }

  /** The same service with a health check for its tasks, instead of that of the image. */
  public ServiceSpec withHealthCheck(HealthCheck check) {
    return withContainer(task.container().withHealth(check));
  }

  /** The same service with one more secret, which its tasks read under the secret's name. */
  public ServiceSpec withSecret(String secret) {
    return withSecret(SecretReference.of(secret));
  }

  /** The same service with one more secret; replaces an earlier one in the same file. */
  public ServiceSpec withSecret(SecretReference secret) {
    String path = secret.file().pathIn(FileTarget.SECRETS);
    List<SecretReference> secrets = new ArrayList<>(task.container().secrets());
    secrets.replaceAll(old -> old.file().pathIn(FileTarget.SECRETS).equals(path) ? secret : old);
    if (!secrets.contains(secret)) {
      secrets.add(secret);
    }
    return withContainer(task.container().withSecrets(secrets));
  }

  /**
   * The same service with one more published port, open on every node for TCP.
   *
   * @param published the port that clients use; replaces an earlier entry for this port
   * @param target the port that tasks listen on
   */
  public ServiceSpec withPort(int published, int target) {
    PortSpec added = PortSpec.ingress(published, target);
    List<PortSpec> ports = new ArrayList<>(endpoint.ports());
    ports.removeIf(
        port ->
            port.published() == published
                && port.protocol() == added.protocol()
                && port.publishMode() == added.publishMode());
    ports.add(added);
    return withEndpoint(new EndpointSpec(endpoint.mode(), ports));
  }

  /** The same service on one more network, where others reach it by its name. */
  public ServiceSpec withNetwork(String network) {
    if (task.networks().stream().anyMatch(known -> known.network().equals(network))) {
      return this;
    }
    List<NetworkAttachmentSpec> networks = new ArrayList<>(task.networks());
    networks.add(NetworkAttachmentSpec.of(network));
    return withTask(task.withNetworks(networks));
  }

  /** The same service with one more condition for nodes, such as {@code node.labels.disk==ssd}. */
  public ServiceSpec withConstraint(String constraint) {
    List<Constraint> constraints = new ArrayList<>(task.placement().constraints());
    constraints.add(Constraint.parse(constraint));
    return withPlacement(task.placement().withConstraints(constraints));
  }

  /** The same service with tasks near or apart from those of one more, or from each other. */
  public ServiceSpec withAffinity(Affinity affinity) {
    List<Affinity> affinities = new ArrayList<>(task.placement().affinities());
    affinities.add(affinity);
    return withPlacement(task.placement().withAffinities(affinities));
  }

  /** The same service with one more limit for the tasks on nodes with the same attribute. */
  public ServiceSpec withTopology(TopologyLimit limit) {
    List<TopologyLimit> limits = new ArrayList<>(task.placement().topology());
    limits.add(limit);
    return withPlacement(task.placement().withTopology(limits));
  }

  /**
   * The same service with one more condition for nodes that is preferred to hold, such as {@code
   * node.labels.disk==ssd weight=20}.
   */
  public ServiceSpec withWish(String constraint) {
    List<SoftConstraint> wishes = new ArrayList<>(task.placement().wishes());
    wishes.add(SoftConstraint.parse(constraint));
    return withPlacement(task.placement().withWishes(wishes));
  }

  /** The same service with another priority; see {@link Placement#priority}. */
  public ServiceSpec withPriority(int priority) {
    return withPlacement(task.placement().withPriority(priority));
  }

  private ServiceSpec withPlacement(Placement placement) {
    return withTask(task.withPlacement(placement));
  }

  private ServiceSpec withContainer(ContainerSpec container) {
    return withTask(task.withContainer(container));
  }
}
