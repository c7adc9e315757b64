package io.swarm4j.docker.internal.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.AuthConfigurations;
import com.github.dockerjava.api.model.BuildResponseItem;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.compose.Project;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineStream;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.FileErrors;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds one image on the engine from the {@code build} section of a compose file. Like Compose, it
 * uses {@link Buildx} if possible, and otherwise the engine's classic builder.
 */
public final class ImageBuild extends EngineStream<BuildResponseItem> {
  private static final Logger LOG = LoggerFactory.getLogger(ImageBuild.class);
  private static final Pattern BUILT = Pattern.compile("Successfully built (\\p{XDigit}+)");
  private static final Pattern COLORS = Pattern.compile("\u001b\\[[0-9;]*m");
  private static final int KEPT_LINES = 20;
  private static final Pattern FAILED_COMMAND =
      Pattern.compile("did not complete successfully|executor failed running");
  private static final Pattern IMAGE_ID = Pattern.compile("(sha256:)?[0-9a-f]{12,64}");
  private static final String CORRECT = "correct the Dockerfile";
  private static final String GET_BUILDKIT =
      "install a buildx for which docker buildx inspect succeeds and unset DOCKER_BUILDKIT, or name the image with the key image and run docker compose build first";

  private final Consumer<String> progress;
  private final Deque<String> lastLines = new ArrayDeque<>();
  private @Nullable String built;
  private @Nullable String error;

  private ImageBuild(Consumer<String> progress) {
    this.progress = progress;
  }

  /**
   * The image to build.
   *
   * @param platform the platform to build for, or an empty string for that of the engine
   * @param secrets returns the content of the secret that has a given name in the swarm
   * @param logins the only logins that the build may use, or null for those of the node's user
   * @param tenant pulls the base images of a tenant's build, or is null for any other build
   */
  public record Request(
      String tag,
      Project.Build section,
      String platform,
      Function<String, Payload> secrets,
      @Nullable List<AuthConfig> logins,
      @Nullable BasePull tenant) {
    /** Creates a request that uses the logins of the node's user. */
    public Request(
        String tag, Project.Build section, String platform, Function<String, Payload> secrets) {
      this(tag, section, platform, secrets, null, null);
    }
  }

  /** Pulls a base image, and records who may run it. */
  public interface BasePull {
    void pull(String image) throws InterruptedException;
  }

  /**
   * Builds and tags an image, and returns a reference to it. This method blocks.
   *
   * @param progress receives each line of the build's output
   * @throws TaskFailure if the build fails. The message ends with the last lines of the output
   */
  public static String run(
      EngineConnection engine, EngineImages images, Request request, Consumer<String> progress)
      throws InterruptedException {
    try {
      return build(engine, images, request, progress);
    } catch (IOException unreadable) {
      throw failure(
          request.tag(),
          FileErrors.reason(unreadable, Path.of(request.section().context()))
              + "; correct the folder or the build section");
    }
  }

  private static String build(
      EngineConnection engine, EngineImages images, Request request, Consumer<String> progress)
      throws IOException, InterruptedException {
    String tag = request.tag();
    Map<String, String> arguments = request.section().args();
    Dockerfile file = Dockerfile.of(request.section());
    ImageBuild classic = new ImageBuild(progress);
    boolean hasContexts = !request.section().additionalContexts().isEmpty();
    if (engine.isPodman() && hasContexts) {
      throw failure(
          tag,
          "Podman's API cannot take additional_contexts; name the image with the key image, and build it first");
    } else if (engine.isPodman()) { // Podman's own builder understands the syntax of BuildKit.
      if (!request.section().secrets().isEmpty()) {
        warn(
            "Podman builds "
                + tag
                + " without its secrets; name the image with the key image, and build it first");
      }
      classic.runClassic(engine, images, request, file);
      return classic.imageId(tag, CORRECT);
    }
    // BuildKit would take an id for a name, and look it up in a registry.
    boolean namesId = file.images(arguments).stream().anyMatch(IMAGE_ID.asMatchPredicate());
    Optional<Buildx> buildx =
        namesId ? Optional.empty() : Buildx.find(engine.address(), images.workingBuildx);
    Optional<String> syntax =
        hasContexts ? Optional.of("additional_contexts") : file.buildKitSyntax(arguments);
    if (buildx.isEmpty()) {
      String remedy = namesId ? "name its base images by tag instead of by id" : GET_BUILDKIT;
      if (syntax.isPresent()) {
        throw failure(tag, "the Dockerfile needs BuildKit for " + syntax.get() + "; " + remedy);
      }
      classic.runClassic(engine, images, request, file);
      return classic.imageId(tag, CORRECT + ", or, if it needs BuildKit, " + remedy);
    }
    ImageBuild modern = new ImageBuild(progress);
    modern.runBuildx(buildx.get(), images, request);
    // Only the classic builder can join a named network, or ignore a syntax directive offline.
    if (syntax.isEmpty() && modern.hasFailedOutsideOfCommands()) {
      classic.runClassic(engine, images, request, file);
      if (classic.hasSucceeded()) {
        warn(
            "the classic builder has built "
                + tag
                + ", because buildx has failed:"
                + modern.output());
        return classic.imageId(tag, CORRECT);
      }
    }
    return modern.imageId(tag, CORRECT);
  }

  /** Logs a warning, and also prints it, because many test suites have no logger. */
  private static void warn(String warning) {
    LOG.warn("{}", warning);
    System.err.println("swarm4j: warning: " + warning);
  }

  private void runClassic(
      EngineConnection engine, EngineImages images, Request request, Dockerfile file)
      throws IOException, InterruptedException {
    Project.Build build = request.section();
    String context = build.context();
    BasePull tenant = request.tenant();
    try (Closeables resources = new Closeables()) {
      if (tenant != null) {
        pullBases(images, tenant, file, build);
      }
      BuildImageCmd command = engine.calls().buildImageCmd();
      if (Dockerfile.isRemote(build)) {
        command
            .withRemote(URI.create(context.replaceFirst("^(git@[^:]+):", "ssh://$1/")))
            .withDockerfilePath(build.dockerfile());
      } else {
        Path archive = Files.createTempFile("swarm4j-build-", ".tar");
        resources.own(() -> Files.delete(archive));
        String dockerfile =
            new BuildContext(Path.of(context), Path.of(context).resolve(build.dockerfile()))
                .write(file.text(), new BufferedOutputStream(Files.newOutputStream(archive)));
        command
            .withTarInputStream(resources.own(Files.newInputStream(archive)))
            .withDockerfilePath(dockerfile)
            .withBuildAuthConfigs(
                tenant == null ? logins(images, file, request) : new AuthConfigurations());
      }
      for (String name : file.platformArguments()) {
        command.withBuildArg(name, platformArgument(name, request.platform(), engine));
      }
      configure(command.withTags(Set.of(request.tag())), build, request.platform());
      resources.own(command.withPull(build.pull() && tenant == null).exec(this)).await();
    } catch (RuntimeException refused) {
      end(null, EngineFailures.text(refused));
    }
  }

  /**
   * Pulls a tenant's base images in place of the classic builder, which would leave private ones on
   * the engine for every tenant to run. An image that cannot be pulled may belong to a stage that
   * the build skips.
   */
  private void pullBases(EngineImages images, BasePull tenant, Dockerfile file, Project.Build build)
      throws InterruptedException {
    for (String base : basesToPull(images, file, build)) {
      try {
        tenant.pull(base);
      } catch (TaskFailure failed) {
        if (images.find(base).isPresent()) {
          throw failed;
        }
        note(String.valueOf(failed.getMessage()));
      }
    }
  }

  private static List<String> basesToPull(
      EngineImages images, Dockerfile file, Project.Build build) {
    return file.images(build.args()).stream()
        .filter(base -> build.pull() || images.find(base).isEmpty())
        .toList();
  }

  /** Returns the value that BuildKit gives to an argument such as {@code TARGETARCH}. */
  private static String platformArgument(String name, String target, EngineConnection engine) {
    String platform = target;
    if (name.startsWith("BUILD") || !target.contains("/")) {
      JsonNode version = engine.get("/version", Map.of()).json();
      platform = version.path("Os").asText() + "/" + version.path("Arch").asText();
    }
    return name.endsWith("PLATFORM")
        ? platform
        : platform.split("/", -1)[name.endsWith("OS") ? 0 : 1];
  }

  private synchronized boolean hasSucceeded() {
    return error == null && built != null;
  }

  private boolean hasFailedOutsideOfCommands() {
    return !hasSucceeded() && !FAILED_COMMAND.matcher(output()).find();
  }

  private void runBuildx(Buildx buildx, EngineImages images, Request request)
      throws IOException, InterruptedException {
    Optional<String> id = buildx.build(request, this::note);
    if (id.isEmpty()) {
      end(null, "docker buildx reported an error");
    } else {
      // The containerd image store does not know an image by every id that buildx may report.
      end(images.find(id.get()).isPresent() ? id.get() : request.tag(), null);
    }
  }

  private synchronized void end(@Nullable String image, @Nullable String failure) {
    built = image;
    error = failure;
  }

  private static AuthConfigurations logins(EngineImages images, Dockerfile file, Request request) {
    AuthConfigurations logins = new AuthConfigurations();
    Objects.requireNonNullElseGet(
            request.logins(), () -> loginsOfNode(images, file, request.section()))
        .forEach(logins::addConfig);
    return logins;
  }

  /** Returns the node's logins for the base images that a build has to pull. */
  static List<AuthConfig> loginsOfNode(EngineImages images, Dockerfile file, Project.Build build) {
    return basesToPull(images, file, build).stream()
        .flatMap(base -> images.loginsOfNode(base).stream())
        .toList();
  }

  private static void configure(BuildImageCmd command, Project.Build build, String platform) {
    command
        .withRemove(true)
        .withForcerm(true)
        .withLabels(build.labels())
        .withNoCache(build.noCache());
    build.args().forEach(command::withBuildArg);
    if (build.pull()) {
      command.withPull(true);
    }
    if (!build.target().isEmpty()) {
      command.withTarget(build.target());
    }
    if (!build.network().isEmpty()) {
      command.withNetworkMode(build.network());
    }
    if (!platform.isEmpty()) {
      command.withPlatform(platform);
    }
  }

  @Override
  public synchronized void onNext(BuildResponseItem item) {
    if (item.isErrorIndicated()) {
      error = item.getErrorDetail() == null ? item.getError() : item.getErrorDetail().getMessage();
    }
    String output = Objects.requireNonNullElse(item.getStream(), "");
    for (String line : COLORS.matcher(output).replaceAll("").lines().toList()) {
      Matcher id = BUILT.matcher(line);
      built = id.lookingAt() ? id.group(1) : built;
      note(line);
    }
    if (item.getStatus() != null) {
      progress.accept(item.getStatus());
    }
  }

  private synchronized void note(String line) {
    if (!line.isBlank()) {
      progress.accept(line);
      lastLines.add(line);
      if (lastLines.size() > KEPT_LINES) {
        lastLines.remove();
      }
    }
  }

  private synchronized String imageId(String tag, String remedy) {
    if (error == null && built != null) {
      return built;
    }
    String reason = Objects.requireNonNullElse(error, "the engine did not confirm it").strip();
    throw failure(tag, reason + "; " + remedy + output());
  }

  private synchronized String output() {
    return lastLines.stream().map(line -> "\n    " + line).collect(Collectors.joining());
  }

  private static TaskFailure failure(String tag, String text) {
    return new TaskFailure(new Reason.Image(tag, text), "the build of " + tag + " failed: " + text);
  }
}
