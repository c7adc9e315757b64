package io.swarm4j.internal.stacks;

import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.Project;
import io.swarm4j.compose.Stack;
import io.swarm4j.compose.Warning;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.services.EndedServices;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Fits a stack to the swarm that deploys it. The reader of a compose file does not know where a
 * service will run, so its specs hold everything that the file says. This class removes what the
 * swarm cannot apply, and turns each key that is lost in that way into a warning or an error.
 */
final class StackFit {

  private static final String OR_DROP = "deploy without it with ComposeOptions.strict(false)";

  private final Host host;
  private final Stack given;
  private final boolean hasOneEngine;
  private final Set<String> containers;
  private final Map<String, ServiceSpec> specs = new HashMap<>();
  private final List<ComposeFault> faults = new ArrayList<>();
  private final Map<String, Warning> warnings = new LinkedHashMap<>();
  private final Stack fitted;

  /**
   * Fits a stack.
   *
   * @param hasOneEngine whether all containers of the swarm run on one engine, and use its networks
   */
  StackFit(Host host, Stack given, boolean hasOneEngine) {
    this.host = host;
    this.given = given;
    this.hasOneEngine = hasOneEngine;
    given.services().forEach(spec -> specs.put(spec.name(), spec));
    boolean hasEngine = EndedServices.hasEngine(host);
    this.containers =
        given.services().stream()
            .filter(spec -> hasEngine && !EndedServices.isProgram(host, spec))
            .map(ServiceSpec::name)
            .collect(Collectors.toSet());
    given.project().keys().forEach(this::judge);
    List<ServiceSpec> services = new ArrayList<>(given.services());
    services.replaceAll(spec -> ComposeProject.includes(spec) ? fit(spec) : spec);
    given.warnings().forEach(known -> warnings.remove(known.path()));
    List<Warning> all = new ArrayList<>(given.warnings());
    all.addAll(warnings.values());
    Stack stack =
        new Stack(
            given.name(),
            services,
            given.networks(),
            given.secrets(),
            given.configs(),
            given.externals(),
            all,
            given.project());
    this.fitted =
        NetworkFit.apply(
            stack,
            host.known(),
            spec -> ComposeProject.includes(spec) && isOnOneEngine(spec) && !host.isTenant());
  }

  /** Returns the stack to deploy. */
  Stack stack() {
    return fitted;
  }

  /** Returns the errors for the keys that the stack must not lose. */
  List<ComposeFault> faults() {
    return faults;
  }

  boolean isContainer(ServiceSpec spec) {
    return containers.contains(spec.name());
  }

  boolean builds() {
    return hasOneEngine && !host.isTenant();
  }

  private boolean isOnOneEngine(ServiceSpec spec) {
    return hasOneEngine
        && isContainer(spec)
        && containers.containsAll(
            Objects.requireNonNull(specs.get(spec.name()))
                .task()
                .container()
                .effectiveEngine()
                .sharedServices());
  }

  private void judge(Project.Key key) {
    ComposeFault report = key.report();
    String[] path = report.path().split("\\.", 3);
    ServiceSpec spec = path[0].equals("services") ? specs.get(given.name() + "_" + path[1]) : null;
    // A key outside of the services concerns all containers.
    boolean isContainer =
        spec == null ? !path[0].equals("services") && !containers.isEmpty() : isContainer(spec);
    boolean isOnOneEngine = spec == null ? isContainer && builds() : isOnOneEngine(spec);
    switch (key.need()) {
      case CONTAINER -> lose(report, !isContainer, false);
      case ONE_ENGINE -> lose(report, !isOnOneEngine, isContainer);
      case DATA_PLANE -> lose(report, isOnOneEngine, true);
      case SHARED_NETWORK -> {
        if (!isOnOneEngine) {
          warn(report, report.message());
        }
      }
      case BUILD -> {
        if (spec != null && isContainer) {
          judgeBuild(spec, report);
        }
      }
      case VOLUME -> {} // The deployment asks the engine.
      case COMPOSE ->
          refuse(
              report,
              isContainer && host.options().usesDocker(),
              "choose ComposeOptions.Meaning.COMPOSE to apply the key, or Meaning.STACK to drop it");
      case UNSUPPORTED -> refuse(report, isContainer, OR_DROP);
      case SECURITY -> {
        if (isContainer) {
          faults.add(report);
        }
      }
    }
  }

  /** Reports a key that the reader has kept, if this swarm cannot apply it. */
  private void lose(ComposeFault report, boolean isLost, boolean isError) {
    if (isLost && Boolean.TRUE.equals(given.project().strict())) {
      faults.add(report);
    } else if (isLost && !refuse(report, isError, OR_DROP)) {
      warn(report, "dropped: " + report.message());
    }
  }

  /**
   * Adds an error if the condition holds and dropping was not asked for, and returns whether it
   * did.
   */
  private boolean refuse(ComposeFault report, boolean condition, String remedy) {
    boolean refuses = condition && given.project().strict() == null;
    if (refuses) {
      String text = report.message();
      faults.add(withMessage(report, text + (text.endsWith("?") ? " Or " : ", or ") + remedy));
    }
    return refuses;
  }

  private void warn(ComposeFault report, String message) {
    warnings.putIfAbsent(report.path(), new Warning(report.mark(), report.path(), message));
  }

  private static ComposeFault withMessage(ComposeFault report, String message) {
    return new ComposeFault(report.mark(), report.code(), report.path(), report.value(), message);
  }

  private void judgeBuild(ServiceSpec spec, ComposeFault report) {
    Project.Image image = given.project().images().get(spec.name());
    // The reader has already reported the faulty build section of a confined file.
    if (image == null
        || given.project().confinement() != null
        || (builds() && image.build() != null)) {
      return;
    }
    String cause =
        host.isTenant()
            ? "the stack is a tenant's, and its file is not read with ComposeOptions.Builder.confinedTo"
            : !hasOneEngine
                ? "only a swarm with docker() or containers() on one engine builds images"
                : "the file is self-contained or its build section has an error";
    String message = "nothing is built, because " + cause + "; " + report.message();
    if (!image.isNamed() || image.pullPolicy().equals("build")) {
      faults.add(
          withMessage(report, message + (image.isNamed() ? " without pull_policy: build" : "")));
    } else {
      warn(report, message);
    }
  }

  private ServiceSpec fit(ServiceSpec spec) {
    ServiceSpec result = spec;
    if (!host.options().usesDocker() || !isContainer(spec) || host.isTenant()) {
      result = ProjectSpecs.withoutWildcards(result);
    }
    if (!isOnOneEngine(spec)) {
      result = ProjectSpecs.withoutSharing(result, given.name());
    }
    if (!isContainer(spec)) {
      result = ProjectSpecs.withoutEngine(result);
    } else {
      result = withNetworkMode(result);
      Project.Image image = given.project().images().get(spec.name());
      if (image != null && image.refreshes() && !builds()) {
        // The node pulls the image instead of the deployment, with the login of the service.
        result =
            result.withTask(result.task().withContainer(result.task().container().withPull(true)));
      }
    }
    boolean placesNothing =
        ComposeProject.isContainer(spec) || (isOnOneEngine(spec) && !host.isTenant());
    return placesNothing
        ? ProjectSpecs.withoutPlacement(result, isContainer(spec), runsAsReserved(spec))
        : result;
  }

  /** Attaches a container with the mode host, none or bridge to that network of its node. */
  private ServiceSpec withNetworkMode(ServiceSpec spec) {
    EngineOptions options = spec.task().container().effectiveEngine();
    ServiceSpec owner =
        specs.getOrDefault(String.valueOf(EngineOptions.serviceOf(options.networkMode())), spec);
    String mode = String.valueOf(owner.task().container().effectiveEngine().networkMode());
    boolean isTest = hasOneEngine && !host.options().usesDocker();
    ServiceSpec result = spec;
    if (mode.equals("host") || (mode.equals("none") && !isTest)) {
      // Compose ignores the file's ports too. Publishing one would take the container's own port.
      List<PortSpec> kept =
          spec.endpoint().ports().stream()
              .filter(port -> isTest && port.name().startsWith(ComposeProject.TEST_PORT))
              .toList();
      result = result.withEndpoint(new EndpointSpec(spec.endpoint().mode(), kept));
    }
    // The container of a test stays on the swarm's networks, through which the test reaches it.
    return isTest || !mode.matches("host|none|bridge")
        ? result
        : result.withTask(
            spec.task()
                .withNetworks(List.of(NetworkAttachmentSpec.of(mode)))
                .withContainer(spec.task().container().withEngine(options.withNetworkMode(null))));
  }

  /**
   * Checks whether a service is stored with the reservations of a spec, and has room for them.
   * Removing the reservations would then replace its containers without need.
   */
  private boolean runsAsReserved(ServiceSpec spec) {
    Service stored = host.known().serviceNamed(spec.name());
    return stored != null
        && stored.spec().task().resources().equals(spec.task().resources())
        && host.known().tasksOf(stored.id()).stream()
            .noneMatch(task -> task.isDesiredAlive() && task.nodeId() == null);
  }
}
