package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.READ;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.ServiceSpecBuilder;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskSpecBuilder;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.PlacementLabels;
import io.swarm4j.model.internal.ReleaseLabels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the services of the top-level {@code services} section, one at a time, and collects the
 * dependencies between them.
 */
final class ServiceReader {
  static final Vocabulary LOGGING = Vocabulary.of("driver options");

  /**
   * A placeholder for an invalid name or image, which lets validation continue with the rest of the
   * service. The placeholder is never deployed.
   */
  private static final String INVALID = "refused";

  /**
   * The label that makes tasks resolvable by name before they are healthy, as containers are under
   * {@code docker compose}.
   */
  private static final String NAMED_MEMBERS = "swarm4j.dns.members";

  private static final RestartPolicy NO_RESTART =
      RestartPolicy.builder()
          .condition(RestartPolicy.RestartCondition.NONE)
          .delay(Duration.ZERO)
          .build();

  /**
   * The extension key in {@code depends_on} that makes a dependency stop after the dependent
   * service when the stack is removed.
   */
  static final String STOP_IN_REVERSE = "x-stop-in-reverse";

  static final Vocabulary DEPENDENCY =
      Vocabulary.of("condition", STOP_IN_REVERSE)
          .treat(
              REFUSED,
              READ,
              "restart",
              "dependents are not restarted in swarm mode; remove the key")
          .treat(REFUSED, READ, "required", "a dependency is always required; remove the key");
  static final Vocabulary KEYS = ServiceKeys.vocabulary();
  private static final Map<String, DependencyCondition> CONDITIONS =
      Map.of(
          "service_started", DependencyCondition.STARTED,
          "service_healthy", DependencyCondition.HEALTHY,
          "service_completed_successfully", DependencyCondition.COMPLETED);

  private final Set<String> names;
  private final StartOrder startOrder = new StartOrder();
  private final List<String> refused = new ArrayList<>();
  private final ContainerReader containers;
  private final AttachmentReader attachments;
  private final BuildReader builds;
  private final Map<String, Project.Image> images = new HashMap<>();
  private final Map<String, Set<String>> restartsWith = new HashMap<>();

  /**
   * Creates a reader for the services of one compose file.
   *
   * @param names the names of all services in the file, without the stack's prefix
   */
  ServiceReader(Definitions definitions, Set<String> names) {
    this.names = names;
    containers = new ContainerReader(definitions);
    attachments = new AttachmentReader(definitions);
    builds = new BuildReader(definitions, names);
  }

  /** Returns the dependencies between the services that have been read so far. */
  StartOrder startOrder() {
    return startOrder;
  }

  /** Returns what the services that have been read so far say beyond their specs. */
  Project project(ReadContext reading) {
    // A file whose meaning was chosen has accepted that docker stack deploy ignores some keys.
    List<Project.Key> keys =
        reading.keys().stream()
            .filter(key -> key.need() != Need.COMPOSE || !reading.options().hasMeaning())
            .toList();
    return new Project(
        images,
        reading.folders(),
        reading.omitted(),
        restartsWith,
        keys,
        reading.options().strictness(),
        reading.options().confinement());
  }

  /** Returns the full names of the services for which {@link #read} has returned null. */
  List<String> refused() {
    return refused;
  }

  /**
   * Reads one service and records its errors. Returns the spec without its invalid parts, or null
   * if the errors leave no usable spec.
   */
  @Nullable ServiceSpec read(Value section, String shortName) {
    section.reading().countGenerated(section, Limits.PER_SERVICE);
    ComposeFields service = ComposeFields.of(section, KEYS);
    ServiceSpec spec = section.isMapping() ? spec(section, service, shortName) : null;
    if (spec == null) {
      refused.add(prefixed(section, shortName));
    }
    return spec;
  }

  private @Nullable ServiceSpec spec(Value section, ComposeFields service, String shortName) {
    String name = prefixed(section, shortName);
    boolean named =
        section.build(() -> {
          Names.dnsLabel(Check.of("ServiceSpec"), name, "name").orThrow();
          return name;
        })
            != null;
    ComposeFields deploy = service.optionalChild("deploy", DeployReader.KEYS);
    ServiceMode mode = DeployReader.mode(deploy);
    RuleReader rules =
        new RuleReader(deploy, other -> names.contains(other) ? prefixed(section, other) : other);
    TaskSpec task = task(service, deploy, shortName, mode, rules);
    Map<String, String> labels =
        ReleaseLabels.others(PlacementLabels.others(Definition.labels(deploy)));
    labels.put(Stack.IMAGE_LABEL, task.container().image());
    if (section.reading().isProject()) {
      labels.putIfAbsent(NAMED_MEMBERS, "started");
      if (section.reading().options().containers()
          && Tree.get(section.node(), ProgramReader.KEY) == null) {
        labels.put(ComposeProject.CONTAINER_LABEL, "");
      }
      labels.put(
          ComposeProject.LABEL,
          deploy.has("restart_policy")
              ? ComposeProject.RESTART_GIVEN
              : ComposeProject.RESTART_UNSET);
    }
    ServiceSpecBuilder builder =
        ServiceSpec.builder()
            .name(named ? name : INVALID)
            .labels(labels)
            .mode(mode)
            .endpoint(endpoint(service, deploy));
    deploy.ifPresent("update_config", DeployReader::update, builder::update);
    deploy.ifPresent(
        "labels",
        value -> value.build(() -> ReleaseLabels.read(builder.update(), Definition.labels(deploy))),
        builder::update);
    deploy.ifPresent("rollback_config", DeployReader::rollback, builder::rollback);
    deploy.ifPresent(
        ExtensionReader.ON_DISCONNECT, ExtensionReader::disconnect, builder::disconnect);
    deploy.ifPresent(ExtensionReader.JOB, ExtensionReader::job, builder::job);
    Origins origins =
        Origins.at(section)
            .put("update", deploy, "update_config")
            .put("rollback", deploy, "rollback_config")
            .put("job", deploy, ExtensionReader.JOB)
            .put("disconnect", deploy, ExtensionReader.ON_DISCONNECT)
            .put(
                "task.placement.maxReplicasPerNode",
                () ->
                    deploy.child("placement", DeployReader.PLACEMENT).at("max_replicas_per_node"));
    rules.locate(origins);
    ServiceSpec spec = origins.build(() -> builder.task(task).build());
    if (spec != null
        && service.has("volumes")
        && section.reading().options().confinedTo().isPresent()
        && !section.reading().isFaulty(service.at("volumes").path())) {
      spec = section.reading().copies().replace(spec, service.at("volumes"));
    }
    return named && !section.reading().isFaulty(deploy.at("mode").path()) ? spec : null;
  }

  private TaskSpec task(
      ComposeFields service,
      ComposeFields deploy,
      String shortName,
      ServiceMode mode,
      RuleReader rules) {
    ContainerSpec container = containers.read(service);
    Map<String, List<Ip>> addresses = new TreeMap<>();
    List<Placed<NetworkAttachmentSpec>> networks =
        attachments.read(service, shortName, mode, addresses);
    if (container != null && service.section().reading().isProject()) {
      container = new EngineReader(service, names).addTo(container, addresses);
      Project.Image image = builds.read(service);
      if (image != null) {
        images.put(prefixed(service.section(), shortName), image);
        container = container.withPull(image.mayPull() ? null : false);
      }
    }
    List<Placed<Dependency>> dependencies = dependencies(service, shortName);
    TaskSpecBuilder builder =
        TaskSpec.builder()
            .resources(ResourceReader.read(service, deploy))
            .placement(rules.addTo(DeployReader.placement(deploy)))
            .networks(Placed.specs(networks))
            .dependsOn(Placed.specs(dependencies));
    if (service.section().reading().isProject()) {
      builder.restart(NO_RESTART);
    }
    deploy.ifPresent("restart_policy", DeployReader::restart, builder::restart);
    service.ifPresent(
        RestartKeyReader.KEY,
        value -> RestartKeyReader.read(value, deploy.has("restart_policy"), mode),
        builder::restart);
    service.ifPresent("logging", ServiceReader::logging, builder::logDriver);
    Origins origins =
        Origins.at(service.section())
            .putAll("networks", Placed.places(networks))
            .putAll("dependsOn", Placed.places(dependencies));
    builder.container(container == null ? ContainerSpec.of(INVALID) : container);
    TaskSpec task = origins.build(builder::build);
    return task == null ? TaskSpec.of(INVALID) : task;
  }

  private static String prefixed(Value at, String shortName) {
    return at.reading().fullName(shortName);
  }

  private static TaskSpec.LogDriver logging(Value section) {
    ComposeFields fields = ComposeFields.of(section, LOGGING);
    return new TaskSpec.LogDriver(fields.text("driver", ""), fields.textMap("options"));
  }

  private static EndpointSpec endpoint(ComposeFields service, ComposeFields deploy) {
    EndpointSpec.EndpointMode mode = DeployReader.endpointMode(deploy);
    List<Placed<PortSpec>> ports = PortReader.published(service);
    // Collects the positions in the compose file of the ports with a fixed published port.
    // EndpointSpec identifies an invalid port by its index, and that index counts only these ports.
    List<Value> fixed =
        ports.stream().filter(port -> port.spec().published() != 0).map(Placed::at).toList();
    Origins origins = Origins.at(service.at("ports")).putAll("ports", fixed);
    EndpointSpec endpoint = origins.build(() -> new EndpointSpec(mode, Placed.specs(ports)));
    return endpoint == null ? EndpointSpec.NONE : endpoint;
  }

  private List<Placed<Dependency>> dependencies(ComposeFields service, String shortName) {
    Value section = service.get("depends_on");
    boolean longForm = section != null && section.isMapping();
    Map<String, Value> wanted = section == null ? Map.of() : section.named("service");
    List<Placed<Dependency>> dependencies = new ArrayList<>();
    wanted.forEach((name, at) -> {
      if (!names.contains(name)) {
        String meant =
            NameSuggestions.of(name, names)
                .map(near -> "; did you mean '" + near + "'?")
                .orElse("");
        at.rejectInProject(
            Code.UNKNOWN_REFERENCE,
            name,
            "service '" + Value.shorten(name) + "' is not defined in this file" + meant);
      } else if (name.equals(shortName)) {
        at.rejectInProject(
            Code.CONTRADICTION, name, "a service cannot wait for itself; remove this dependency");
      } else {
        startOrder.add(shortName, name, service.at("depends_on"));
        String target = prefixed(at, name);
        dependencies.add(
            new Placed<>(
                longForm
                    ? dependency(prefixed(at, shortName), target, at)
                    : new Dependency(target, DependencyCondition.STARTED, false),
                at));
      }
    });
    return dependencies;
  }

  private Dependency dependency(String dependent, String service, Value at) {
    ComposeFields fields = ComposeFields.optional(at, DEPENDENCY);
    if (fields.bool("restart")) {
      restartsWith.computeIfAbsent(dependent, _ -> new TreeSet<>()).add(service);
    }
    DependencyCondition condition =
        fields.map("condition", value -> value.oneOf(CONDITIONS), DependencyCondition.STARTED);
    return new Dependency(service, condition, fields.bool(STOP_IN_REVERSE));
  }
}
