package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.model.AuthConfigurations;
import com.github.dockerjava.api.model.BuildResponseItem;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineStream;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.model.Reason;
import io.swarm4j.store.seal.FileErrors;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds one image on the engine from the {@code build} section of a compose file. The engine's
 * classic builder needs no other program, so {@link Buildx} is used only for a Dockerfile that
 * needs BuildKit.
 */
public final class ImageBuild extends EngineStream<BuildResponseItem> {
  private static final Pattern BUILT = Pattern.compile("Successfully built (\\p{XDigit}+)");
  private static final Pattern COLORS = Pattern.compile("\u001b\\[[0-9;]*m");
  private static final int KEPT_LINES = 20;
  private static final String CLASSIC_REMEDY =
      "correct the Dockerfile, or, if it needs BuildKit, install the docker CLI with buildx, or name"
          + " the image with the key image and run docker compose build first";

  private final Consumer<String> progress;
  private final Deque<String> lastLines = new ArrayDeque<>();
  private @Nullable String built;
  private @Nullable String error;

  private ImageBuild(Consumer<String> progress) {
    this.progress = progress;
  }

  /**
   * Builds and tags an image, and returns a reference to it. This method blocks.
   *
   * @param platform the platform to build for, or an empty string for that of the engine
   * @param progress receives each line of the build's output
   * @throws TaskFailure if the build fails. The message ends with the last lines of the output
   */
  public static String run(
      EngineConnection engine,
      EngineImages images,
      String tag,
      EngineOptions.Build build,
      String platform,
      Consumer<String> progress)
      throws InterruptedException {
    try {
      Dockerfile file = Dockerfile.of(build);
      // Podman's own builder understands the syntax of BuildKit.
      Supplier<Optional<Buildx>> buildx =
          () -> engine.isPodman() ? Optional.empty() : Buildx.find(engine.address());
      ImageBuild result = new ImageBuild(progress);
      Optional<Buildx> chosen = file.needsBuildKit() ? buildx.get() : Optional.empty();
      if (chosen.isEmpty()) {
        result.runClassic(engine, images, tag, build, file, platform);
        chosen = result.mayNeedBuildKit(file) ? buildx.get() : Optional.empty();
      }
      if (chosen.isEmpty()) {
        return result.imageId(tag, CLASSIC_REMEDY);
      }
      result = new ImageBuild(progress);
      result.runBuildx(chosen.get(), images, tag, build, platform);
      return result.imageId(tag, "correct the Dockerfile");
    } catch (IOException unreadable) {
      throw failure(
          tag,
          FileErrors.reason(unreadable, Path.of(build.context()))
              + "; correct the service's build section");
    }
  }

  private void runClassic(
      EngineConnection engine,
      EngineImages images,
      String tag,
      EngineOptions.Build build,
      Dockerfile file,
      String platform)
      throws IOException, InterruptedException {
    String context = build.context();
    try (Closeables resources = new Closeables()) {
      BuildImageCmd command = engine.streams().buildImageCmd();
      if (Dockerfile.isRemote(build)) {
        command
            .withRemote(URI.create(context.replaceFirst("^(git@[^:]+):", "ssh://$1/")))
            .withDockerfilePath(build.dockerfile());
      } else {
        Path archive = Files.createTempFile("swarm4j-build-", ".tar");
        resources.own(() -> Files.delete(archive));
        new BuildContext(Path.of(context), Path.of(context).resolve(build.dockerfile()))
            .write(file.text(), new BufferedOutputStream(Files.newOutputStream(archive)));
        command
            .withTarInputStream(resources.own(Files.newInputStream(archive)))
            .withDockerfilePath(BuildContext.DOCKERFILE)
            .withBuildAuthConfigs(logins(images, file, build));
      }
      configure(command.withTags(Set.of(tag)), build, platform);
      resources.own(command.exec(this)).await();
    } catch (RuntimeException refused) {
      end(null, EngineFailures.text(refused));
    }
  }

  /**
   * Checks whether the classic builder has failed in a way that BuildKit might not. A failed
   * command counts only if the file has several stages, because BuildKit skips those that are not
   * used.
   */
  private synchronized boolean mayNeedBuildKit(Dockerfile file) {
    return error != null && (!error.contains("returned a non-zero code") || file.hasStages());
  }

  private void runBuildx(
      Buildx buildx, EngineImages images, String tag, EngineOptions.Build build, String platform)
      throws IOException, InterruptedException {
    Optional<String> id = buildx.build(tag, build, platform, this::note);
    if (id.isEmpty()) {
      end(null, "docker buildx reported an error");
    } else {
      // The containerd image store does not know an image by every id that buildx may report.
      end(images.find(id.get()).isPresent() ? id.get() : tag, null);
    }
  }

  private synchronized void end(@Nullable String image, @Nullable String failure) {
    built = image;
    error = failure;
  }

  private static AuthConfigurations logins(
      EngineImages images, Dockerfile file, EngineOptions.Build build) {
    AuthConfigurations logins = new AuthConfigurations();
    file.images(build.args()).stream()
        .filter(base -> build.pull() || images.find(base).isEmpty())
        .forEach(base -> images.loginsOfNode(base).forEach(logins::addConfig));
    return logins;
  }

  private static void configure(BuildImageCmd command, EngineOptions.Build build, String platform) {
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
    throw failure(
        tag,
        reason
            + "; "
            + remedy
            + lastLines.stream().map(line -> "\n    " + line).collect(Collectors.joining()));
  }

  private static TaskFailure failure(String tag, String text) {
    return new TaskFailure(new Reason.Image(tag, text), "the build of " + tag + " failed: " + text);
  }
}
