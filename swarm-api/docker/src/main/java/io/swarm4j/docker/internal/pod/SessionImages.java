package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.InspectImageResponse;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.compose.Project;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.internal.client.EngineDiscovery;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.helper.HelperImage;
import io.swarm4j.docker.internal.image.EngineImages;
import io.swarm4j.docker.internal.image.ImageBuild;
import io.swarm4j.docker.internal.image.ImageStore;
import io.swarm4j.docker.internal.image.ProgressLog;
import io.swarm4j.docker.internal.image.PullPeriods;
import io.swarm4j.internal.runtime.BuildOrder;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls or builds the images of a swarm's containers as {@code docker compose up} does, and reports
 * the progress of slow work. Each image is obtained once. This class is thread-safe, and its
 * methods block.
 */
final class SessionImages {
  private static final Logger LOG = LoggerFactory.getLogger(SessionImages.class);

  /** The default of version 0.6.0, which an engine without a registry may have been given. */
  private static final String FORMER_HELPER = "python:3-alpine";

  private final ContainerTools tools;
  private final Function<String, Payload> secrets;
  private final Map<Wanted, Obtained> images = new ConcurrentHashMap<>();

  private final Map<String, Project.Image> sources = new ConcurrentHashMap<>();

  private record Wanted(
      String image, String platform, String policy, Project.@Nullable Build build) {}

  /** The result for one image. Its lock lets concurrent callers share a pull or build. */
  private static final class Obtained {
    private @Nullable InspectImageResponse image;
  }

  SessionImages(ContainerTools tools, Function<String, Payload> secrets) {
    this.secrets = secrets;
    this.tools = tools;
  }

  String helperName() {
    String chosen = HelperImage.chosen();
    if (chosen != null) {
      return chosen;
    }
    String mirror = EngineDiscovery.ofProcess().mirrorPrefix();
    return Stream.of(mirror + HelperImage.DEFAULT, mirror + FORMER_HELPER, FORMER_HELPER)
        .filter(name -> tools.images().find(name).isPresent())
        .findFirst()
        .orElse(mirror + HelperImage.DEFAULT);
  }

  /** Returns the id of the image of helper containers. */
  String helper() throws InterruptedException {
    try {
      return id(obtain(new Wanted(helperName(), "", "", null), null));
    } catch (TaskFailure missing) {
      throw new UnavailableException(
          "the helper " + missing.getMessage() + "; " + HelperImage.CHOOSE, missing);
    }
  }

  static String id(InspectImageResponse image) {
    return ImageStore.Image.of(image).id();
  }

  /** Records how the images of a stack's services are obtained. */
  void expect(Stack stack) {
    stack.services().forEach(service -> sources.remove(service.name()));
    sources.putAll(BuildOrder.sources(stack));
  }

  boolean isBuilt(ServiceSpec service) {
    return wanted(service).build() != null;
  }

  private Wanted wanted(ServiceSpec service) {
    ContainerSpec spec = service.task().container();
    String platform = Objects.requireNonNullElse(spec.platform(), "");
    Project.Image source = sources.get(service.name());
    // An image without a name is built for each swarm, because its sources may have changed.
    return source != null
        ? new Wanted(
            spec.image(),
            platform,
            source.isNamed() ? source.pullPolicy() : "build",
            source.build())
        : new Wanted(
            spec.image(),
            platform,
            spec.pull() == null ? "" : spec.pull() ? "always" : "never",
            null);
  }

  /**
   * Returns the image of a service of the default scope.
   *
   * @throws TaskFailure if the image cannot be pulled or built
   */
  InspectImageResponse of(ServiceSpec service) throws InterruptedException {
    Wanted wanted = wanted(service);
    Obtained obtained = images.computeIfAbsent(wanted, _ -> new Obtained());
    synchronized (obtained) {
      if (obtained.image == null) {
        obtained.image = obtain(wanted, service.registryLogin());
      }
      return obtained.image;
    }
  }

  private InspectImageResponse obtain(Wanted wanted, @Nullable Payload login)
      throws InterruptedException {
    String name = wanted.image();
    String policy = wanted.policy();
    String platform = wanted.platform();
    Project.Build build = wanted.build();
    Optional<InspectImageResponse> present = find(name, platform);
    if (policy.equals("always") && build == null) {
      return pull(name, platform, login);
    } else if (policy.equals("always") || (present.isPresent() && isStale(present.get(), policy))) {
      try {
        return pull(name, platform, login);
      } catch (TaskFailure failed) {
        LOG.warn("{}; the image is built, or used as the engine has it", failed.getMessage());
      }
    }
    if (build != null && (present.isEmpty() || policy.equals("build"))) {
      try (ProgressLog progress = new ProgressLog("building " + name, tools.loop())) {
        return existing(
            name,
            ImageBuild.run(
                tools.engine(),
                tools.images(),
                new ImageBuild.Request(name, build, platform, secrets),
                progress::note));
      }
    } else if (present.isPresent()) {
      return present.get();
    } else if (policy.equals("never")) {
      throw missing(name, "pull_policy is never, so load the image into the engine first");
    }
    return pull(name, platform, login);
  }

  private Optional<InspectImageResponse> find(String name, String platform) {
    return tools.images().find(name).filter(image -> EngineImages.runsOn(image, platform));
  }

  private InspectImageResponse existing(String name, String reference) {
    return tools
        .images()
        .find(reference)
        .orElseThrow(() -> missing(name, "the engine has lost it"));
  }

  private boolean isStale(InspectImageResponse image, String policy) {
    return PullPeriods.isDue(policy, image.getRawValues(), tools.loop().now());
  }

  private InspectImageResponse pull(String name, String platform, @Nullable Payload login)
      throws InterruptedException {
    try (ProgressLog progress = new ProgressLog("pulling " + name, tools.loop())) {
      tools.images().pull(name, platform, login, reason -> progress.note(detail(reason)));
    } catch (TaskFailure failed) {
      throw missing(name, detail(failed.reason()));
    }
    return existing(name, name);
  }

  private static String detail(Reason reason) {
    return reason instanceof Reason.Image image ? image.detail() : reason.toString();
  }

  private static TaskFailure missing(String name, String why) {
    return new TaskFailure(
        new Reason.Image(name, why), "image " + name + " cannot be pulled (" + why + ")");
  }
}
