package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.RecordText;
import io.swarm4j.model.internal.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The desired state of a service: what its tasks run, how many tasks there are, how they are
 * updated, and how clients reach them.
 *
 * <pre>{@code
 * ServiceSpec web =
 *     ServiceSpec.of("web", "nginx:1.27")
 *         .withReplicas(3)
 *         .withEnv("MODE", "production")
 *         .withPort(8080, 80)
 *         .withMemoryLimit(256L * 1024 * 1024);
 * swarm.services().apply(web);
 * swarm.services().awaitConverged("web", Duration.ofMinutes(1));
 * }</pre>
 *
 * <p>A spec is immutable and can be shared between threads. Each {@code with} method returns a
 * validated copy, and throws {@link InvalidSpecException} if that copy would be invalid. A spec
 * validates only its own values. References to networks, secrets and configs are checked when the
 * spec is submitted to a swarm. See {@code docs/java-api.md} in the manual.
 *
 * @param name the name of the service, which must be a DNS label and unique in its scope, ignoring
 *     case
 * @param labels free-form metadata
 * @param task the program that each task runs, with its resources, placement and networks
 * @param mode the number and kind of tasks; null means one replica
 * @param update how an update replaces tasks, or null for {@link UpdatePolicy#DEFAULT}. It must be
 *     null for a job
 * @param rollback how a rollback replaces tasks, or null for {@link UpdatePolicy#DEFAULT}. It must
 *     be null for a job
 * @param endpoint the published ports and the DNS mode; null means {@link EndpointSpec#NONE}
 * @param disconnect the policy for tasks on an unreachable node, or null to replace them as soon as
 *     the node is down, as Docker does
 * @param job when and how a job runs, or null for {@link JobPolicy#AT_ONCE}. It must be null unless
 *     the mode is a job mode
 * @param registryLogin the credentials with which nodes pull the image, or null to let each node
 *     use its own. They are JSON as in the {@code X-Registry-Auth} header of the Docker Engine API,
 *     such as {@code {"username":"a","password":"b"}}. Changing them does not replace any task
 * @param networksOfService whether the Docker Engine API reports the tasks' networks in the legacy
 *     field on the service. Some clients still read and write that field. The default is false
 * @param leftOut the JSON paths of the fields that a client of the Docker Engine API omitted.
 *     Responses omit these fields too, instead of showing an empty object or a default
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

  /** The default mode, which runs one replica. */
  public static final ServiceMode DEFAULT_MODE = new ServiceMode.Replicated(1);

  /**
   * Creates and validates a service spec. Null lists and maps are treated as empty.
   *
   * @param name the name of the service, which must be a DNS label and unique in its scope,
   *     ignoring case
   * @param labels free-form metadata
   * @param task the program that each task runs, with its resources, placement and networks
   * @param mode the number and kind of tasks; null means one replica
   * @param update how an update replaces tasks, or null for {@link UpdatePolicy#DEFAULT}
   * @param rollback how a rollback replaces tasks, or null for {@link UpdatePolicy#DEFAULT}
   * @param endpoint the published ports and the DNS mode; null means {@link EndpointSpec#NONE}
   * @param disconnect the policy for tasks on an unreachable node, or null to replace them as soon
   *     as the node is down, as Docker does
   * @param job when and how a job runs, or null for {@link JobPolicy#AT_ONCE}
   * @param registryLogin the credentials with which nodes pull the image, or null to let each node
   *     use its own
   * @param networksOfService whether the Docker Engine API reports the tasks' networks in the
   *     legacy field on the service
   * @param leftOut the JSON paths of the fields that a client of the Docker Engine API omitted
   * @throws InvalidSpecException if the name is invalid, the task is missing, or two settings
   *     contradict each other
   * @since 0.2.0
   */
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
        "no job policy unless the mode is ReplicatedJob or GlobalJob; change the mode, or remove"
            + " the job policy");
    check.that(
        !(mode instanceof ServiceMode.GlobalJob)
            || job == null
            || job.schedule() == null
            || job.schedule().concurrency() != JobSchedule.Concurrency.ALLOW,
        Fault.Code.CONTRADICTION,
        "job.schedule.concurrency",
        JobSchedule.Concurrency.ALLOW,
        "FORBID, REPLACE or QUEUE on a global job, because each node runs only one of the job's"
            + " tasks at a time");
    int runs = job == null ? 0 : job.concurrentRuns();
    check.that(
        !(mode instanceof ServiceMode.GlobalJob) || runs <= 1,
        Fault.Code.CONTRADICTION,
        "job.concurrentRuns",
        runs,
        "1 on a global job, because each node runs only one of the job's tasks at a time");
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

  /**
   * {@return whether the service has the {@link DisconnectPolicy.Fence} policy, which allows at
   * most one running task for each slot} The policy can also come from the label {@code
   * swarm4j.on-disconnect} or {@code swarm4j.storage.single-writer}.
   */
  public boolean isFenced() {
    return isFenced(FenceLabels.policy(this));
  }

  /**
   * {@return a spec for a service that runs one replica of an image with default settings}
   *
   * @param name the name of the service, which must be a DNS label
   * @param image the image reference, such as {@code nginx:1.27}
   * @throws InvalidSpecException if the name or the image reference is invalid
   */
  public static ServiceSpec of(String name, String image) {
    return ServiceSpecBuilder.builder().name(name).task(TaskSpec.of(image)).build();
  }

  /**
   * {@return a new builder with default values, on which only the name and the task must be set}
   */
  public static ServiceSpecBuilder builder() {
    return ServiceSpecBuilder.builder();
  }

  /** {@return the update policy, or {@link UpdatePolicy#DEFAULT} if this spec sets none} */
  public UpdatePolicy effectiveUpdate() {
    return Copies.or(update, UpdatePolicy.DEFAULT);
  }

  /** {@return the rollback policy, or {@link UpdatePolicy#DEFAULT} if this spec sets none} */
  public UpdatePolicy effectiveRollback() {
    return Copies.or(rollback, UpdatePolicy.DEFAULT);
  }

  /** {@return the job policy, or {@link JobPolicy#AT_ONCE} if this spec sets none} */
  public JobPolicy effectiveJob() {
    return Copies.or(job, JobPolicy.AT_ONCE);
  }

  /**
   * {@return a copy of this spec in replicated mode with the given number of tasks} The default is
   * one replica. Any other mode is replaced. Replacing a job mode logs a warning, because the tasks
   * would then run again each time that they have completed.
   *
   * @param replicas the number of tasks, 0 or more
   * @throws InvalidSpecException if the number is negative, or another setting contradicts the new
   *     mode
   */
  public ServiceSpec withReplicas(int replicas) {
    ServiceSpec replicated = withMode(new ServiceMode.Replicated(replicas));
    if (mode.isJob()) {
      LoggerFactory.getLogger(ServiceSpec.class)
          .warn(
              "withReplicas turns the job {} into a service whose tasks run again and again; to run"
                  + " several tasks once, call withMode(new ServiceMode.ReplicatedJob({}, {}))",
              name,
              replicas,
              replicas);
    }
    return replicated;
  }

  /**
   * Returns a copy of this spec as a job that runs on a schedule in UTC. The last missed run is
   * made up, and runs do not overlap. See {@link #withSchedule(JobSchedule)} for the mode.
   *
   * @param cron a cron expression such as {@code 30 2 * * *}, or a nickname such as {@code @daily}
   * @return the changed spec
   * @throws InvalidSpecException if the expression has neither five nor six fields, or the spec has
   *     an update or rollback policy
   * @since 0.6.0
   */
  public ServiceSpec withSchedule(String cron) {
    return withSchedule(JobSchedule.of(cron));
  }

  /**
   * Returns a copy of this spec as a job that runs on the given schedule. A job keeps its mode and
   * the rest of its policy. A replicated service becomes a job with one task for each replica, and
   * a global service becomes a global job.
   *
   * @param schedule the schedule
   * @return the changed spec
   * @throws InvalidSpecException if the spec has an update or rollback policy
   * @since 0.6.0
   */
  public ServiceSpec withSchedule(JobSchedule schedule) {
    Check.of("ServiceSpec").present(schedule, "job.schedule").orThrow();
    ServiceMode asJob =
        mode instanceof ServiceMode.Replicated some
            ? new ServiceMode.ReplicatedJob(some.replicas(), some.replicas())
            : mode.isJob() ? mode : new ServiceMode.GlobalJob();
    return withMode(asJob).withJob(effectiveJob().withSchedule(schedule));
  }

  /**
   * Returns a copy of this spec that replaces a task only after the given outcomes. The rest of the
   * restart policy is kept. By default, a task is always replaced.
   *
   * @param condition the outcomes after which a task is replaced
   * @return the changed spec
   * @since 0.6.0
   */
  public ServiceSpec withRestart(RestartPolicy.RestartCondition condition) {
    return withRestart(task.effectiveRestart().withCondition(condition));
  }

  /**
   * Returns a copy of this spec with the given restart policy. The default is {@link
   * RestartPolicy#DEFAULT}.
   *
   * @param policy when and how often a task that has ended is replaced
   * @return the changed spec
   * @since 0.6.0
   */
  public ServiceSpec withRestart(RestartPolicy policy) {
    return withTask(task.withRestart(policy));
  }

  /**
   * Returns a copy of this spec whose tasks are checked with an HTTP request. The timing of an
   * earlier health check is kept, and is otherwise the default of {@link HealthCheck}.
   *
   * @param port the port on which the tasks listen
   * @param path the request path, such as {@code /health}
   * @return the changed spec
   * @throws InvalidSpecException if the port is out of range, or the path does not start with a
   *     slash
   * @since 0.6.0
   */
  public ServiceSpec withHttpHealthCheck(int port, String path) {
    HealthCheck timing = Copies.or(task.container().health(), HealthCheck.DISABLED);
    return withHealthCheck(timing.withProbe(new HealthCheck.Probe.Http(port, path)));
  }

  /**
   * Returns a copy of this spec with another update policy, which says how many tasks an update
   * replaces at a time, in which order, and what happens after a failure.
   *
   * <pre>{@code
   * ServiceSpec web =
   *     ServiceSpec.of("web", "nginx:1.27")
   *         .withUpdate(UpdatePolicy.DEFAULT.withOrder(UpdatePolicy.UpdateOrder.START_FIRST));
   * }</pre>
   *
   * @param update the policy, or null for {@link UpdatePolicy#DEFAULT}, which stops one task at a
   *     time before it starts the replacement
   * @return the changed spec
   * @throws InvalidSpecException if the service is a job, or if a fenced service would start a
   *     replacement first
   */
  @Override
  public ServiceSpec withUpdate(@Nullable UpdatePolicy update) {
    return ServiceSpecBuilder.With.super.withUpdate(update);
  }

  /**
   * Returns a copy of this spec with another mode. For example, {@code new ServiceMode.Global()}
   * runs one task on each node, and {@code new ServiceMode.ReplicatedJob(1, 1)} runs one task to
   * completion. The default is one replica.
   *
   * @param mode the number and kind of tasks
   * @return the changed spec
   * @throws InvalidSpecException if another setting contradicts the mode, as an update policy
   *     contradicts a job
   * @see #withReplicas
   */
  @Override
  public ServiceSpec withMode(ServiceMode mode) {
    return ServiceSpecBuilder.With.super.withMode(mode);
  }

  /**
   * Returns a copy of this spec in which all published ports and the DNS mode are replaced. Use
   * this method for UDP ports, ports in host mode and DNS round-robin. To add one TCP port, call
   * {@link #withPort(int, int)}.
   *
   * @param endpoint the published ports and the DNS mode
   * @return the changed spec
   */
  @Override
  public ServiceSpec withEndpoint(EndpointSpec endpoint) {
    return ServiceSpecBuilder.With.super.withEndpoint(endpoint);
  }

  /**
   * Returns a copy of this spec with changed settings of its container. Use this method for the
   * settings that have no method here.
   *
   * <pre>{@code
   * ServiceSpec web =
   *     ServiceSpec.of("web", "shop:1").withContainer(container -> container.withUser("1000"));
   * }</pre>
   *
   * @param change receives the current settings, and returns the new ones
   * @return the changed spec
   * @throws InvalidSpecException if the function returns null
   * @since 0.12.0
   */
  public ServiceSpec withContainer(UnaryOperator<ContainerSpec> change) {
    return withContainer(change.apply(task.container()));
  }

  /**
   * {@return a copy of this spec whose tasks run the given image}
   *
   * @param image the image reference, such as {@code nginx:1.27}
   * @throws InvalidSpecException if the image reference is malformed
   * @since 0.2.0
   */
  public ServiceSpec withImage(String image) {
    return withContainer(task.container().withImage(image));
  }

  /**
   * {@return a copy of this spec that sets an environment variable for its tasks} An existing value
   * of the variable is replaced.
   *
   * @param variable the name of the variable
   * @param value the value, which may contain {@linkplain Template placeholders}
   * @throws InvalidSpecException if the name is empty, or contains an equals sign or a NUL
   *     character
   * @since 0.2.0
   */
  public ServiceSpec withEnv(String variable, String value) {
    Map<String, String> env = new LinkedHashMap<>(task.container().env());
    env.put(variable, value);
    return withContainer(task.container().withEnv(env));
  }

  /**
   * {@return a copy of this spec that passes the given arguments to its tasks} By default, tasks
   * use the arguments of their image.
   *
   * @param args the arguments that replace the current ones, or none to use those of the image
   * @since 0.2.0
   */
  public ServiceSpec withArgs(String... args) {
    return withContainer(task.container().withArgs(List.of(args)));
  }

  /**
   * {@return a copy of this spec with the given time between a task's stop signal and its forced
   * kill} The default is 10 seconds.
   *
   * @param grace the time that a task has to shut down
   * @throws InvalidSpecException if the duration is negative or longer than 292 years
   * @since 0.3.0
   */
  public ServiceSpec withStopGrace(Duration grace) {
    return withContainer(task.container().withStopGracePeriod(grace));
  }

  /**
   * {@return a copy of this spec whose tasks have the given health check} By default, tasks use the
   * health check of their image, if it has one.
   *
   * @param check the health check, or {@link HealthCheck#DISABLED} to disable the image's check
   * @since 0.3.0
   */
  public ServiceSpec withHealthCheck(HealthCheck check) {
    return withContainer(task.container().withHealth(check));
  }

  /**
   * {@return a copy of this spec whose tasks can read a secret from the file {@code
   * /run/secrets/<secret>}} A new version of the secret replaces the running tasks.
   *
   * @param secret the name of a secret, which must exist when the spec is submitted
   * @throws InvalidSpecException if the name is blank or is not a valid file name
   * @since 0.3.0
   */
  public ServiceSpec withSecret(String secret) {
    return withSecret(SecretReference.of(secret));
  }

  /**
   * {@return a copy of this spec whose tasks can read a secret from the given file} All users of
   * the task can read the file. A new version of the secret replaces the running tasks.
   *
   * @param secret the name of a secret, which must exist when the spec is submitted
   * @param path an absolute path inside the task, or a path relative to {@code /run/secrets}. An
   *     earlier secret in this file is replaced
   * @throws InvalidSpecException if the name is blank, or the path is not a valid file path
   * @since 0.12.0
   */
  public ServiceSpec withSecret(String secret, String path) {
    return withSecret(new SecretReference(secret, FileTarget.of(path), ChangePolicy.RESTART));
  }

  /**
   * {@return a copy of this spec whose tasks can read the given secret} An existing reference with
   * the same file path is replaced.
   *
   * @param secret the reference that specifies the secret, its file and its change policy
   * @since 0.3.0
   */
  public ServiceSpec withSecret(SecretReference secret) {
    ContainerSpec container = task.container();
    return withContainer(
        container.withSecrets(
            put(container.secrets(), secret, each -> each.file().pathIn(FileTarget.SECRETS))));
  }

  /**
   * {@return a copy of this spec that publishes a TCP port on every node} An existing TCP ingress
   * port with the same published number is replaced. If {@code published} is 0, only a port with
   * the same target is replaced. By default, no port is published.
   *
   * @param published the port to which clients connect, or 0 to allocate a free port
   * @param target the port on which the tasks listen
   * @throws InvalidSpecException if a port number is out of range, or the service uses DNS
   *     round-robin
   * @since 0.2.0
   */
  public ServiceSpec withPort(int published, int target) {
    return withPort(PortSpec.ingress(published, target));
  }

  /**
   * Returns a copy of this spec that publishes a TCP port on the given address. With {@code
   * docker()}, {@code withPort("0.0.0.0", 8080, 80)} lets other machines reach the port, which
   * would otherwise answer only on 127.0.0.1. An existing port is replaced as by {@link
   * #withPort(int, int)}, whatever its address.
   *
   * @param address an IP address or the name of an interface
   * @param published the port to which clients connect, or 0 to allocate a free port
   * @param target the port on which the tasks listen
   * @return the changed spec
   * @throws InvalidSpecException if the address is missing or malformed, a port number is out of
   *     range, or the service uses DNS round-robin
   * @since 0.12.0
   */
  public ServiceSpec withPort(String address, int published, int target) {
    Check.of("PortSpec").present(address, "bind").orThrow();
    return withPort(
        new PortSpec(
            "",
            PortSpec.Protocol.TCP,
            target,
            published,
            PortSpec.PublishMode.INGRESS,
            List.of(address)));
  }

  private ServiceSpec withPort(PortSpec added) {
    List<PortSpec> ports = new ArrayList<>(endpoint.ports());
    ports.removeIf(port ->
        port.published() == added.published()
            && (added.published() != 0 || port.target() == added.target())
            && port.protocol() == added.protocol()
            && port.publishMode() == added.publishMode());
    ports.add(added);
    return withEndpoint(new EndpointSpec(endpoint.mode(), ports));
  }

  /**
   * {@return a copy of this spec whose tasks are attached to the given network} Other services on
   * that network can reach this service by its name. Adding the same network again has no effect.
   *
   * @param network the name or id of a network, which must exist when the spec is submitted
   * @throws InvalidSpecException if the network is null or blank
   * @since 0.2.0
   */
  public ServiceSpec withNetwork(String network) {
    if (task.networks().stream().anyMatch(known -> known.network().equals(network))) {
      return this;
    }
    List<NetworkAttachmentSpec> networks = new ArrayList<>(task.networks());
    networks.add(NetworkAttachmentSpec.of(network));
    return withTask(task.withNetworks(networks));
  }

  /**
   * {@return a copy of this spec with an additional constraint that nodes must satisfy} By default,
   * tasks may run on any node.
   *
   * @param constraint an expression such as {@code node.labels.disk==ssd}
   * @throws InvalidSpecException if the expression is malformed
   * @since 0.2.0
   */
  public ServiceSpec withConstraint(String constraint) {
    List<Constraint> constraints = new ArrayList<>(task.placement().constraints());
    constraints.add(Constraint.parse(constraint));
    return withPlacement(task.placement().withConstraints(constraints));
  }

  /**
   * {@return a copy of this spec with an additional rule that keeps its tasks near to or apart from
   * the tasks of a service}
   *
   * @param affinity the rule, such as {@code Affinity.near("cache")}. It may name this service
   *     itself
   * @throws InvalidSpecException if the rule contradicts another rule, the mode or the number of
   *     replicas
   * @since 0.2.0
   */
  public ServiceSpec withAffinity(Affinity affinity) {
    List<Affinity> affinities = new ArrayList<>(task.placement().affinities());
    affinities.add(affinity);
    return withPlacement(task.placement().withAffinities(affinities));
  }

  /**
   * {@return a copy of this spec with an additional limit on how its tasks are distributed over the
   * values of a node attribute}
   *
   * @param limit the limit, such as {@code TopologyLimit.skew("node.labels.zone", 1)}
   * @throws InvalidSpecException if the limit contradicts another rule or the mode
   * @since 0.2.0
   */
  public ServiceSpec withTopology(TopologyLimit limit) {
    List<TopologyLimit> limits = new ArrayList<>(task.placement().topology());
    limits.add(limit);
    return withPlacement(task.placement().withTopology(limits));
  }

  /**
   * {@return a copy of this spec with an additional constraint that the scheduler prefers, but does
   * not require}
   *
   * @param constraint an expression with an optional weight, such as {@code node.labels.disk==ssd
   *     weight=20}
   * @throws InvalidSpecException if the expression is malformed
   * @since 0.2.0
   */
  public ServiceSpec withWish(String constraint) {
    List<SoftConstraint> wishes = new ArrayList<>(task.placement().wishes());
    wishes.add(SoftConstraint.parse(constraint));
    return withPlacement(task.placement().withWishes(wishes));
  }

  /**
   * {@return a copy of this spec with the given scheduling priority} The default is 0. Tasks with a
   * positive priority may preempt tasks of lower priority.
   *
   * @param priority the priority, from -1000 to 1000
   * @throws InvalidSpecException if the priority is out of range
   * @since 0.2.0
   */
  public ServiceSpec withPriority(int priority) {
    return withPlacement(task.placement().withPriority(priority));
  }

  /**
   * Returns a copy of this spec with a label added to the service, or with a new value for it.
   *
   * @param key the name of the label
   * @param value the value of the label
   * @return the changed spec
   * @since 0.5.0
   */
  public ServiceSpec withLabel(String key, String value) {
    Map<String, String> changed = new LinkedHashMap<>(labels);
    changed.put(key, value);
    return withLabels(changed);
  }

  /**
   * Returns a copy of this spec whose tasks mount a named volume. The volume is created for the
   * first task, and later tasks run on its node or wait. See {@code docs/volumes.md} in the manual.
   *
   * @param volume the name of the volume
   * @param target the absolute path inside the task; an earlier mount at this path is replaced
   * @return the changed spec
   * @throws InvalidSpecException if the target is empty
   * @since 0.5.0
   */
  public ServiceSpec withVolume(String volume, String target) {
    return withMount(Mount.volume(volume, target));
  }

  /**
   * Returns a copy of this spec whose label {@code swarm4j.moves.local-data} is {@code requires}.
   * Tasks wait for their named volumes without that label too. It also ties them to their writable
   * bind folders, and makes them wait for the same program in containers that the swarm does not
   * manage. See {@code docs/volumes.md#a-second-writer} in the manual.
   *
   * @return the changed spec
   * @since 0.12.0
   */
  public ServiceSpec withLocalDataRequired() {
    return withLabel(MovePolicy.LOCAL_DATA_LABEL, "requires");
  }

  /**
   * Returns a copy of this spec whose tasks have one more mount, such as {@link Mount#bind}.
   *
   * @param mount the mount; it replaces an earlier mount with the same target
   * @return the changed spec
   * @since 0.5.0
   */
  public ServiceSpec withMount(Mount mount) {
    ContainerSpec container = task.container();
    return withContainer(container.withMounts(put(container.mounts(), mount, Mount::target)));
  }

  /**
   * Returns a copy of this spec whose tasks can read a config, in a file that has the config's
   * name.
   *
   * @param config the name of the config
   * @return the changed spec
   * @throws InvalidSpecException if the name is empty
   * @since 0.5.0
   */
  public ServiceSpec withConfig(String config) {
    return withConfig(ConfigReference.of(config));
  }

  /**
   * Returns a copy of this spec whose tasks can read a config from the given file. All users of the
   * task can read the file. A new version of the config replaces the running tasks.
   *
   * @param config the name of a config, which must exist when the spec is submitted
   * @param path the path inside the task, such as {@code /etc/nginx/nginx.conf}. An earlier config
   *     in this file is replaced
   * @return the changed spec
   * @throws InvalidSpecException if the name is blank, or the path is not a valid file path
   * @since 0.12.0
   */
  public ServiceSpec withConfig(String config, String path) {
    return withConfig(new ConfigReference(config, FileTarget.of(path), ChangePolicy.RESTART));
  }

  /**
   * Returns a copy of this spec whose tasks can read a config, in the file that the reference
   * names.
   *
   * @param config the reference; it replaces an earlier config in the same file
   * @return the changed spec
   * @since 0.5.0
   */
  public ServiceSpec withConfig(ConfigReference config) {
    ContainerSpec container = task.container();
    return withContainer(
        container.withConfigs(put(container.configs(), config, each -> each.file().pathIn("/"))));
  }

  /**
   * Returns a copy of this spec with a limit on the memory of each task. By default there is no
   * limit. The runtime enforces the limit, and the scheduler ignores it; see {@link
   * #withReservation}.
   *
   * @param bytes the limit in bytes, at least 4 MiB, or 0 to remove the limit
   * @return the changed spec
   * @throws InvalidSpecException if the limit is negative or below 4 MiB
   * @since 0.5.0
   */
  public ServiceSpec withMemoryLimit(long bytes) {
    Resources limits = limits();
    return withResources(
        new Resources(limits.nanoCpus(), bytes, limits.generic()), task.resources().reservations());
  }

  /**
   * Returns a copy of this spec with a limit on the processor time of each task. By default there
   * is no limit. The runtime enforces the limit, and the scheduler ignores it; see {@link
   * #withReservation}.
   *
   * @param cpus the limit as a number of processors, such as 0.5, or 0 to remove the limit
   * @return the changed spec
   * @throws InvalidSpecException if the limit is negative or below 0.001
   * @since 0.5.0
   */
  public ServiceSpec withCpuLimit(double cpus) {
    Resources limits = limits();
    return withResources(
        new Resources(Resources.of(cpus, 0).nanoCpus(), limits.memoryBytes(), limits.generic()),
        task.resources().reservations());
  }

  /**
   * Returns a copy of this spec that reserves resources for each task. The scheduler places a task
   * only on a node that has these resources free. By default nothing is reserved.
   *
   * @param reservation the resources to reserve, such as {@code Resources.of(0.5, 256 << 20)}
   * @return the changed spec
   * @throws InvalidSpecException if the reservation is below 0.001 processors or 4 MiB
   * @since 0.5.0
   */
  public ServiceSpec withReservation(Resources reservation) {
    return withResources(limits(), reservation.isNone() ? null : reservation);
  }

  private Resources limits() {
    return Copies.or(task.resources().limits(), Resources.NONE);
  }

  private ServiceSpec withResources(Resources limits, @Nullable Resources reservations) {
    ResourceRequirements old = task.resources();
    return withTask(
        task.withResources(
            new ResourceRequirements(
                limits.isNone() ? null : limits,
                reservations,
                old.pidsLimit(),
                old.swapBytes(),
                old.memorySwappiness())));
  }

  /**
   * Returns a copy of the list in which {@code element} replaces the element with the same key, or
   * is appended if there is none.
   */
  private static <T> List<T> put(List<T> list, T element, Function<T, String> key) {
    List<T> changed = new ArrayList<>(list);
    changed.replaceAll(old -> key.apply(old).equals(key.apply(element)) ? element : old);
    if (!changed.contains(element)) {
      changed.add(element);
    }
    return changed;
  }

  private ServiceSpec withPlacement(Placement placement) {
    return withTask(task.withPlacement(placement));
  }

  private ServiceSpec withContainer(ContainerSpec container) {
    return withTask(task.withContainer(container));
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
