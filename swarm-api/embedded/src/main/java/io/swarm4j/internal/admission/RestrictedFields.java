package io.swarm4j.internal.admission;

import io.swarm4j.Admission.Request;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Fault;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthTimes;
import io.swarm4j.model.HostAddress;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.Probes;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.endpoint.ServiceBalancing;
import io.swarm4j.store.State;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Defines which values the {@link RestrictedProfile} allows in each field of a spec.
 *
 * <p>The rules form an allow-list that is built once. A field that is added to a spec type is
 * therefore forbidden until it gets a rule here. An instance holds the context for checking a
 * single spec (the state, the scope and its policy), and is used by one thread.
 */
final class RestrictedFields {
  /**
   * The maximum stop grace period and connection drain time of a task. A task that stops slowly
   * delays the drain of its node.
   */
  private static final Duration MAX_STOP = Duration.ofMinutes(5);

  private static final Duration MIN_PROBE_INTERVAL = Duration.ofMillis(100);
  private static final int MAX_OPEN_FILES = 65536;
  private static final int DEFAULT_SHARES = 1024;

  /**
   * The ports that the swarm uses by default for the Engine API, node communication, Raft, relays,
   * overlay traffic and metrics.
   */
  private static final Set<Integer> SWARM_PORTS = Set.of(2375, 2376, 2377, 2378, 2379, 4789, 9323);

  private static final Pattern RESERVED_LABEL =
      Pattern.compile("(swarm4j|io\\.swarm4j|com\\.docker\\.swarm)(\\..*)?", Pattern.DOTALL);

  /**
   * Matches the reserved labels that the restricted profile lets a service set, because they affect
   * only the service's own tasks.
   */
  private static final Pattern OWN_SETTING =
      Pattern.compile(
          "io\\.swarm4j\\.compose(\\.optional|\\.copies)?|swarm4j\\.(dns\\.members|on-disconnect|storage\\.multi-writer"
              + "|moves\\.(max-missing|parallelism|on-drain|local-data)"
              + "|lb\\.(algorithm|proxy-protocol|proxy-protocol-in|same-node-first|stickiness"
              + "|max-connections|max-per-backend|idle-timeout|slow-start|drain))");

  private static final Pattern NODE_FIELD = Pattern.compile("\\.Node\\b");
  private static final Pattern VOLUME_NAME =
      Pattern.compile("([\\w.-]|\\{\\{ *\\.(Service\\.(ID|Name)|Task\\.Slot) *}})++");
  private static final Pattern TMPFS_OPTION =
      Pattern.compile("(no)?exec|nosuid|nodev|noatime|(uid|gid|mode)=[0-9]+");
  private static final Pattern NO_NEW_PRIVILEGES = Pattern.compile("no-new-privileges([=:]true)?");

  /**
   * Matches the capability {@code NET_BIND_SERVICE}, which containers have by default. Stack files
   * drop all capabilities and then add this one back.
   */
  private static final Pattern BIND_CAPABILITY = Pattern.compile("(?i)(CAP_)?NET_BIND_SERVICE");

  private static final Pattern LOG_SIZE = Pattern.compile("(?i)([1-9]\\d{0,8})([km]?)b?");
  private static final long MAX_LOG_BYTES = 500L << 20;

  private static final String NO_NODE = "no placeholders that refer to .Node";
  private static final String NO_SETTINGS = "no labels that are reserved for the swarm's settings";

  static final FieldRules<RestrictedFields> RULES = new FieldRules<>();

  static {
    service();
    container();
    placement();
    others();
  }

  private static void service() {
    RULES
        .allow(ServiceSpec.class, "name task mode update rollback endpoint disconnect job")
        .allow(ServiceSpec.class, "registryLogin networksOfService leftOut")
        .when(
            ServiceSpec.class,
            "labels",
            Map.Entry.class,
            label -> isFree(label) || isOwnSetting(label),
            NO_SETTINGS
                + ", except for load balancing, DNS and moves, with swarm4j.lb.drain at most 5m")
        .allow(ServiceMode.Replicated.class, "replicas")
        .allow(ServiceMode.ReplicatedJob.class, "maxConcurrent totalCompletions")
        .allow(UpdatePolicy.class, "parallelism delay failureAction monitor maxFailureRatio")
        .allow(UpdatePolicy.class, "order progressDeadline whilePaused")
        .allow(UpdatePolicy.class, "before canaries canaryShare promoteAfter approval")
        .allow(DisconnectPolicy.ReplaceAfter.class, "after onReturn")
        .allow(DisconnectPolicy.StopAfter.class, "after")
        .allow(DisconnectPolicy.Fence.class, "after")
        .allow(JobPolicy.class, "schedule onRequest deadline required concurrentRuns")
        .when(
            JobPolicy.class, "parameters", Map.Entry.class, e -> !readsNode(e.getValue()), NO_NODE)
        .when(JobPolicy.class, "keepRuns", Integer.class, runs -> runs <= 100, "at most 100")
        .allow(JobSchedule.class, "cron zone missedRuns concurrency")
        .allow(EndpointSpec.class, "mode ports")
        .allow(PortSpec.class, "name protocol target")
        .given(
            PortSpec.class,
            "published",
            Integer.class,
            RestrictedFields::mayPublish,
            its ->
                "0 for a free port, or one "
                    + its.openPorts()
                    + " that the swarm itself does not use")
        .when(
            PortSpec.class,
            "publishMode",
            Object.class,
            PortSpec.PublishMode.INGRESS::equals,
            "ingress mode")
        .forbid(PortSpec.class, "bind", "no address of the host")
        .allow(TaskSpec.class, "container resources restart placement networks dependsOn")
        .allow(TaskSpec.class, "forceUpdate")
        .when(
            TaskSpec.class,
            "logDriver",
            TaskSpec.LogDriver.class,
            RestrictedFields::isBoundedLocalLog,
            "only the log drivers json-file and local, with the option max-size and optionally max-file, for at most 500m in all")
        .allow(TaskSpec.LogDriver.class, "name options")
        .allow(ResourceRequirements.class, "limits reservations memorySwappiness")
        .when(ResourceRequirements.class, "swapBytes", Long.class, swap -> swap == 0, "no swap")
        .given(
            ResourceRequirements.class,
            "pidsLimit",
            Long.class,
            (its, most) -> its.profile.processes() == 0 || most <= its.profile.processes(),
            its -> "at most " + its.profile.processes())
        .allow(Resources.class, "nanoCpus memoryBytes")
        .forbid(Resources.class, "generic", "no devices or other generic resources")
        .allow(GenericResource.Discrete.class, "kind count")
        .allow(GenericResource.Named.class, "kind value")
        .allow(RestartPolicy.class, "condition delay maxAttempts window")
        .when(
            RestartPolicy.class,
            "backoff",
            Object.class,
            RestartPolicy.Backoff.DEFAULT::equals,
            "the default backoff")
        .allow(RestartPolicy.Backoff.class, "threshold max stableAfter")
        .given(
            NetworkAttachmentSpec.class,
            "network",
            String.class,
            RestrictedFields::isOverlay,
            _ -> "an overlay network instead of a network of the host")
        .allow(NetworkAttachmentSpec.class, "aliases address")
        .forbid(NetworkAttachmentSpec.class, "driverOptions", "no options")
        .allow(Dependency.class, "service condition stopInReverse");
  }

  private static void container() {
    Class<?> container = ContainerSpec.class;
    RULES
        .given(
            container,
            "image",
            String.class,
            (its, image) -> its.rules.allowsImage(image),
            its -> "an image of " + String.join(", ", its.rules.policy().images()))
        .allow(container, "command args workingDir user groups tty openStdin readOnly init")
        .allow(container, "stopSignal health probes healthTimes mounts secrets configs hosts")
        .allow(container, "moreHosts dns exposedPorts privileges hiddenEnv envOrder")
        .when(container, "env", Map.Entry.class, each -> !readsNode(each.getValue()), NO_NODE)
        .when(container, "hostname", String.class, name -> !readsNode(name), NO_NODE)
        .when(container, "labels", Map.Entry.class, RestrictedFields::isFree, NO_SETTINGS)
        .when(
            container,
            "stopGracePeriod",
            Duration.class,
            grace -> grace.compareTo(MAX_STOP) <= 0,
            "at most 5m")
        .forbid(container, "sysctls", "no kernel parameters")
        .forbid(container, "platform", "the platform of the node, because scopes share its tags")
        .allow(container, "pull engine")
        .when(
            EngineOptions.class,
            "networkMode pid",
            String.class,
            mode -> EngineOptions.serviceOf(mode) != null,
            "only service:NAME, no namespace of the host or of another container")
        .when(
            EngineOptions.class,
            "ipc",
            String.class,
            mode -> mode.matches("private|shareable|none|service:.*"),
            "only private, shareable, none or service:NAME")
        .when(
            EngineOptions.class,
            "cgroup",
            String.class,
            "private"::equals,
            "a private cgroup namespace")
        .forbid(EngineOptions.class, "runtime", "the default runtime of the node")
        .forbid(
            EngineOptions.class,
            "cpuset cpuQuota cpuPeriod",
            "a limit of processors instead, such as cpus")
        .when(
            EngineOptions.class,
            "cpuShares",
            Integer.class,
            shares -> shares <= DEFAULT_SHARES,
            "at most " + DEFAULT_SHARES)
        .forbid(
            EngineOptions.class,
            "memoryReservation",
            "a reservation under resources instead, which the quota counts")
        .forbid(
            EngineOptions.class,
            "macAddress addresses",
            "no fixed address on a network of the engine")
        .allow(EngineOptions.class, "domainname clearsEntrypoint volumesFrom postStart")
        .allow(EngineOptions.Hook.class, "command user workingDir env")
        .when(
            container,
            "ulimits",
            ContainerSpec.Ulimit.class,
            limit ->
                limit.name().equals("nofile")
                    && Math.min(limit.soft(), limit.hard()) >= 0
                    && limit.hard() <= MAX_OPEN_FILES,
            "only nofile, up to " + MAX_OPEN_FILES)
        .allow(ContainerSpec.Ulimit.class, "name soft hard")
        .when(container, "oomScoreAdj", Integer.class, score -> score > 0, "0 or more")
        .allow(HostAddress.class, "name address")
        .forbid(ContainerSpec.DnsConfig.class, "nameservers", "the swarm's name servers")
        .allow(ContainerSpec.DnsConfig.class, "search options")
        .forbid(Privileges.class, "privileged", "no privileged mode")
        .when(
            Privileges.class,
            "capabilitiesAdd",
            String.class,
            BIND_CAPABILITY.asMatchPredicate(),
            "no added capabilities except NET_BIND_SERVICE")
        .forbid(Privileges.class, "devices", "no devices")
        .allow(Privileges.class, "capabilitiesDrop")
        .when(
            Privileges.class,
            "securityOptions",
            String.class,
            NO_NEW_PRIVILEGES.asMatchPredicate(),
            "only no-new-privileges")
        .when(
            Mount.class,
            "type",
            Object.class,
            type -> type == Mount.MountType.VOLUME || type == Mount.MountType.TMPFS,
            "a volume or a tmpfs, no path or socket of the host")
        .given(
            Mount.class,
            "source",
            String.class,
            RestrictedFields::isSource,
            _ -> "a name, whose only placeholders are .Service.ID, .Service.Name and .Task.Slot")
        .when(Mount.class, "target", String.class, target -> !readsNode(target), NO_NODE)
        .when(Mount.class, "driver", String.class, "local"::equals, "the driver local")
        .forbid(Mount.class, "driverOptions", "no options, which could mount a path of the host")
        .when(
            Mount.class,
            "labels",
            Map.Entry.class,
            label -> isFree(label) && !readsNode(label.getValue()),
            NO_SETTINGS + ", and " + NO_NODE)
        .allow(Mount.class, "readOnly noCopy tmpfsBytes tmpfsMode subpath")
        .forbid(Mount.class, "propagation", "no propagation")
        .when(
            Mount.class,
            "options",
            String.class,
            TMPFS_OPTION.asMatchPredicate(),
            "exec, noexec, nosuid, nodev, noatime, uid, gid or mode")
        .allow(SecretReference.class, "secret file onChange")
        .allow(ConfigReference.class, "config file onChange")
        .allow(FileTarget.class, "name uid gid")
        .when(FileTarget.class, "mode", Integer.class, mode -> mode <= 0777, "0 to 0777")
        .allow(Probes.class, "startup readiness liveness")
        .allow(HealthCheck.class, "probe")
        .allow(HealthCheck.Probe.Exec.class, "command")
        .allow(HealthCheck.Probe.Shell.class, "line")
        .allow(HealthCheck.Probe.Http.class, "port path")
        .allow(HealthCheck.Probe.Tcp.class, "port")
        .forbid(
            HealthCheck.Probe.Callback.class,
            "name",
            "no callback probes, which run code of the application that hosts the node");
    for (Class<?> times : List.of(HealthCheck.class, HealthTimes.class)) {
      RULES
          .allow(times, "timeout retries startPeriod")
          .when(
              times,
              "interval startInterval",
              Duration.class,
              time -> time.isZero() || time.compareTo(MIN_PROBE_INTERVAL) >= 0,
              "at least 100ms");
    }
  }

  private static void placement() {
    RULES
        .given(
            Placement.class,
            "constraints",
            Constraint.class,
            (its, constraint) -> choosesNoNode(constraint) || its.rules.allows(constraint),
            its ->
                "only node.role==worker and node.platform"
                    + its.rules.policy().constraints().stream()
                        .map(key -> " and " + key)
                        .collect(Collectors.joining()))
        .allow(Constraint.class, "key operator value written")
        .allow(Placement.class, "preferences maxReplicasPerNode platforms topology")
        .allow(Placement.SpreadPreference.class, "descriptor")
        .allow(Placement.Platform.class, "os architecture")
        .allow(TopologyLimit.class, "attribute maxSkew maxReplicas weight")
        .given(
            Placement.class,
            "affinities",
            Affinity.class,
            RestrictedFields::hasSameOwner,
            _ -> "only affinities to services of the same stack")
        .allow(Affinity.class, "kind service attribute weight")
        .forbid(Placement.class, "wishes", "no soft constraints")
        .allow(SoftConstraint.class, "constraint weight")
        .forbid(Placement.class, "priority", "no priority");
  }

  private static void others() {
    RULES
        .allow(NetworkSpec.class, "name internal attachable ipv6 encrypted")
        .when(NetworkSpec.class, "labels", Map.Entry.class, RestrictedFields::isFree, NO_SETTINGS)
        .when(NetworkSpec.class, "driver", String.class, "overlay"::equals, "overlay")
        .when(
            NetworkSpec.class,
            "options",
            Map.Entry.class,
            option -> option.getKey().equals("encrypted"),
            "no option but encrypted")
        .forbid(NetworkSpec.class, "engine", "no settings for a network of the engine")
        .allow(NetworkSpec.OnEngine.class, "external options ipv6 pools ipamOptions")
        .forbid(NetworkSpec.class, "ingress", "no ingress network")
        .forbid(NetworkSpec.class, "pools", "no subnet; the swarm assigns a free subnet")
        .allow(NetworkSpec.IpPool.class, "subnet range gateway reserved")
        .allow(ExecSpec.class, "command env workingDir user stdin tty size actor")
        .given(
            ExecSpec.class,
            "processes",
            Object.class,
            (its, _) -> its.spec instanceof ExecSpec top && isPlainListing(top.command()),
            _ -> "only ps or ps -ef, because the command runs on the node")
        .allow(TerminalSize.class, "columns rows");
    for (Class<?> payload : List.of(SecretSpec.class, ConfigSpec.class)) {
      RULES
          .allow(payload, "name data")
          .when(payload, "labels", Map.Entry.class, RestrictedFields::isFree, NO_SETTINGS)
          .given(
              payload,
              "templated",
              Object.class,
              (its, _) -> !readsNode(its.content()),
              _ -> NO_NODE);
    }
  }

  private final RestrictedProfile profile;
  private final State whole;
  private final String scope;
  private final Record spec;
  private final PolicyRules rules;

  RestrictedFields(RestrictedProfile profile, Request request, Record spec) {
    this.profile = profile;
    this.whole = request.state();
    this.scope = request.scope();
    this.spec = spec;
    this.rules = PolicyRules.of(whole, scope);
  }

  /**
   * Checks the spec, and returns a {@link Check} with one fault for each value that is not allowed.
   */
  Check check() {
    Check check = Check.of(spec.getClass().getSimpleName());
    if (FieldRules.SPECS.contains(spec.getClass())) {
      RULES.check(
          this,
          spec,
          profile.opened(),
          (path, value, accepted) ->
              check.that(
                  false,
                  Fault.Code.UNSUPPORTED,
                  path,
                  written(path, value),
                  "in the restricted profile, " + accepted));
    }
    return check;
  }

  /**
   * Returns whether a value is a template that may read properties of the node. Searching for
   * {@code .Node} is sufficient, because a template cannot access these properties without naming
   * that field.
   */
  static boolean readsNode(Object value) {
    String text = value.toString();
    int start = text.indexOf("{{");
    return start >= 0 && NODE_FIELD.matcher(text).find(start);
  }

  private String content() {
    Payload data = spec instanceof SecretSpec secret ? secret.data() : ((ConfigSpec) spec).data();
    return new String(data.bytes(), StandardCharsets.UTF_8);
  }

  private static boolean isFree(Map.Entry<?, ?> label) {
    return !RESERVED_LABEL.matcher(label.getKey().toString()).matches();
  }

  private static boolean isOwnSetting(Map.Entry<?, ?> label) {
    String key = label.getKey().toString();
    Duration drain = ServiceBalancing.orDefault(Map.of(key, label.getValue().toString())).drain();
    return OWN_SETTING.matcher(key).matches() && drain.compareTo(MAX_STOP) <= 0;
  }

  /**
   * Checks whether a log driver writes only to local files on the node, and limits their total size
   * to at most {@link #MAX_LOG_BYTES}.
   */
  private static boolean isBoundedLocalLog(TaskSpec.LogDriver log) {
    Matcher size = LOG_SIZE.matcher(log.options().getOrDefault("max-size", ""));
    String files =
        log.options().getOrDefault("max-file", log.name().equals("json-file") ? "1" : "5");
    if (!Set.of("", "json-file", "local").contains(log.name())
        || !Set.of("max-size", "max-file").containsAll(log.options().keySet())
        || !size.matches()
        || !files.matches("[1-9]\\d?")) {
      return false;
    }
    int shift = size.group(2).isEmpty() ? 0 : size.group(2).equalsIgnoreCase("k") ? 10 : 20;
    return (Long.parseLong(size.group(1)) << shift) * Integer.parseInt(files) <= MAX_LOG_BYTES;
  }

  private static boolean isPlainListing(List<String> command) {
    return command.equals(List.of("ps")) || command.equals(List.of("ps", "-ef"));
  }

  private static boolean choosesNoNode(Constraint constraint) {
    String key = constraint.key().toLowerCase(Locale.ROOT);
    String role = constraint.operator() == Constraint.Operator.EQUAL ? "worker" : "manager";
    return key.startsWith("node.platform.")
        || (key.equals("node.role") && constraint.value().equalsIgnoreCase(role));
  }

  /**
   * Returns false if a volume mount uses {@code source} and it is not an allowed volume name. The
   * sources of other mounts always pass, because a separate rule accepts or rejects those mounts by
   * their type.
   */
  private boolean isSource(String source) {
    return VOLUME_NAME.matcher(source).matches()
        || ((ServiceSpec) spec)
            .task().container().mounts().stream()
                .filter(mount -> source.equals(mount.source()))
                .noneMatch(mount -> mount.type() == Mount.MountType.VOLUME);
  }

  /**
   * Formats a rejected value for an error message, in the form in which the user wrote it. For
   * labels and options only the keys are shown, because the values may be secret.
   */
  private Object written(String path, Object value) {
    if (value instanceof Map.Entry<?, ?> entry) {
      return entry.getKey();
    } else if (value instanceof Constraint constraint) {
      return constraint.asWritten().strip();
    } else if (value instanceof TaskSpec.LogDriver driver) {
      return driver.name().isEmpty() ? String.join(", ", driver.options().keySet()) : driver.name();
    } else if (value instanceof Enum<?> constant) {
      return constant.name().toLowerCase(Locale.ROOT);
    } else if (value instanceof Duration duration) {
      return Durations.rounded(duration);
    } else if (value instanceof Record record
        && record.toString().startsWith(record.getClass().getSimpleName() + "[")) {
      return FieldRules.values(record)
          .map(part -> written("", part).toString())
          .collect(Collectors.joining(" "));
    }
    Network network =
        path.endsWith(".network") ? NetworkLookup.find(whole.in(scope), value.toString()) : null;
    return network == null ? value : network.name();
  }

  private boolean mayPublish(int port) {
    boolean inRange =
        rules.policy().ports().isEmpty()
            ? port >= profile.firstPort() && port <= profile.lastPort()
            : rules.policy().hasPort(port);
    return inRange
        && !SWARM_PORTS.contains(port)
        && port != whole.cluster().spec().dataPathPort()
        && whole.nodes().stream().noneMatch(node -> listensOn(node, port));
  }

  private static boolean listensOn(Node node, int port) {
    NodeDescription.Relay relay = node.description().relay();
    return node.description().reservedPorts().contains(port)
        || (relay != null && relay.address().endsWith(":" + port))
        || (node.manager() != null && node.manager().address().endsWith(":" + port));
  }

  private String openPorts() {
    List<String> ports = rules.policy().ports();
    return ports.isEmpty()
        ? "from " + profile.firstPort() + " to " + profile.lastPort()
        : "of " + String.join(", ", ports);
  }

  /**
   * Returns whether the referenced network is an overlay network. Also returns true for an unknown
   * network, which {@link SpecValidator} rejects.
   */
  private boolean isOverlay(String reference) {
    Network network = NetworkLookup.find(whole.in(scope), reference);
    return network == null || network.spec().driver().equals("overlay");
  }

  /**
   * Returns whether an affinity names a service that has the same owner as the service that is
   * being checked. In a tenant's scope this is always true, because the name can refer only to a
   * service of that tenant. In the default scope, the affinity must name the service itself or a
   * service of the same stack.
   */
  private boolean hasSameOwner(Affinity rule) {
    ServiceSpec own = (ServiceSpec) spec;
    Service other = whole.in(scope).serviceNamed(rule.service());
    String stack = own.labels().get(Quota.NAMESPACE);
    return !scope.isEmpty()
        || rule.service().equalsIgnoreCase(own.name())
        || (other != null
            && stack != null
            && stack.equals(other.spec().labels().get(Quota.NAMESPACE)));
  }
}
