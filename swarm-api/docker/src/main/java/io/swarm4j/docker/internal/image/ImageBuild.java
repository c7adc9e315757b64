package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds one image on the engine from the {@code build} section of a compose file. */
public final class ImageBuild extends EngineStream<BuildResponseItem> {
  private static final Pattern BUILT = Pattern.compile("Successfully built (\\p{XDigit}+)");
  private static final Pattern BASE =
      Pattern.compile("(?im)^\\s*FROM\\s+(?:--\\S+\\s+)*([^\\s$]+)\\s");
  private static final Pattern COLORS = Pattern.compile("\u001b\\[[0-9;]*m");
  private static final int KEPT_LINES = 20;

  private final Consumer<String> progress;
  private final Deque<String> lastLines = new ArrayDeque<>();
  private @Nullable String built;
  private @Nullable String error;

  private ImageBuild(Consumer<String> progress) {
    this.progress = progress;
  }

  /**
   * Builds and tags an image, and returns the beginning of its id. This method blocks.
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
    String context = build.context();
    ImageBuild result = new ImageBuild(progress);
    try (Closeables resources = new Closeables()) {
      BuildImageCmd command = engine.streams().buildImageCmd();
      String name = build.dockerfile();
      if (context.matches(".*://.*|git@.*")) {
        command
            .withRemote(URI.create(context.replaceFirst("^(git@[^:]+):", "ssh://$1/")))
            .withDockerfilePath(name);
      } else {
        Path file = Path.of(context).resolve(name);
        String inline = build.dockerfileInline();
        String text = inline.isEmpty() ? new String(Files.readAllBytes(file), UTF_8) : inline;
        Path archive = Files.createTempFile("swarm4j-build-", ".tar");
        resources.own(() -> Files.delete(archive));
        new BuildContext(Path.of(context), file)
            .write(text, new BufferedOutputStream(Files.newOutputStream(archive)));
        command
            .withTarInputStream(resources.own(Files.newInputStream(archive)))
            .withDockerfilePath(BuildContext.DOCKERFILE)
            .withBuildAuthConfigs(logins(images, text));
      }
      configure(command.withTags(Set.of(tag)), build, platform);
      resources.own(command.exec(result)).await();
    } catch (IOException unreadable) {
      throw failure(
          tag,
          FileErrors.reason(unreadable, Path.of(context))
              + "; correct the service's build section");
    } catch (RuntimeException refused) {
      result.error = EngineFailures.text(refused);
    }
    return result.imageId(tag);
  }

  private static AuthConfigurations logins(EngineImages images, String dockerfile) {
    AuthConfigurations logins = new AuthConfigurations();
    BASE.matcher(dockerfile + "\n")
        .results()
        .map(base -> base.group(1))
        .filter(base -> !base.equals("scratch") && images.find(base).isEmpty())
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
      if (!line.isBlank()) {
        progress.accept(line);
        lastLines.add(line);
        if (lastLines.size() > KEPT_LINES) {
          lastLines.remove();
        }
      }
    }
    if (item.getStatus() != null) {
      progress.accept(item.getStatus());
    }
  }

  private synchronized String imageId(String tag) {
    if (error == null && built != null) {
      return built;
    }
    String reason = Objects.requireNonNullElse(error, "the engine did not confirm it").strip();
    throw failure(
        tag,
        reason
            + "; correct the Dockerfile, or, if it needs BuildKit, name the image with the key image"
            + " and run docker compose build first"
            + lastLines.stream().map(line -> "\n    " + line).collect(Collectors.joining()));
  }

  private static TaskFailure failure(String tag, String text) {
    return new TaskFailure(new Reason.Image(tag, text), "the build of " + tag + " failed: " + text);
  }
}
