package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.compose.Project;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.internal.runtime.ImageBuilder;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds and pushes the images of scopes on one engine. The node's record lists each image as
 * private to its scope from the start of its build, and as removable like a pulled one.
 *
 * <p>An engine can push only a name that it has, so the image briefly gets the pushed name. A
 * tenant first pushes a tag that is derived from its scope's id. It gets the requested tag only
 * after that has shown that it may write to the repository.
 *
 * @param proved the derived tags that have been pushed. This set must be thread-safe
 */
public record ScopeBuilder(
    EngineConnection engine,
    EngineImages images,
    Time time,
    BooleanSupplier open,
    Set<String> proved)
    implements ImageBuilder {
  private static final long MAX_CONTEXT_BYTES = 1L << 30;

  /** This label gives the images of different scopes different ids. */
  private static final String LABEL = "io.swarm4j.built-for";

  @Override
  public boolean isOpen() {
    return open.getAsBoolean();
  }

  @Override
  public Object identity() {
    return images.record(); // The nodes of a swarm share one record for each engine.
  }

  @Override
  public String build(Request request, Consumer<String> output) throws InterruptedException {
    String name =
        request.pushTo().isEmpty()
            ? request.repository().replaceFirst(".*/", "")
            : request.pushTo();
    String building =
        request.repository() + ":building-" + Long.toHexString(Chance.secure().nextLong());
    ImageStore store = new ImageStore(engine);
    PulledImages record = images.record();
    PulledImages.Pull build = record.begin(building, request.scope(), true, null, time.now());
    String id = "";
    try {
      record.listed(build, null);
      requireSmallContext(request.section(), name);
      ImageBuild.run(
          engine,
          images,
          new ImageBuild.Request(
              building,
              labelled(request),
              request.platform(),
              request.secrets(),
              logins(request),
              request.scope() == null ? null : base -> pullBase(request, base)),
          output);
      id = ImageStore.Image.of(store.find(building).orElseThrow()).id();
      String local = request.repository() + ":" + id.replace("sha256:", "").substring(0, 32);
      List<String> pushed = pushedNames(request);
      record.built(build, id, Stream.concat(Stream.of(local), pushed.stream()).toList());
      tag(id, local);
      String digest = "";
      for (String each : pushed) {
        digest = push(request, id, each, output);
        if (!each.equals(pushed.getLast())) {
          proved.add(each);
        }
      }
      return pushed.isEmpty() ? local : request.pushTo() + "@" + digest;
    } catch (TaskFailure failed) {
      throw new ConflictException(String.valueOf(failed.getMessage()).replace(building, name));
    } catch (IOException unreadable) {
      throw new ConflictException(
          "the build of "
              + name
              + " failed: "
              + FileErrors.reason(unreadable, Path.of(request.section().context()))
              + "; name a folder with a Dockerfile");
    } catch (DockerException refused) {
      throw new ConflictException(
          "the build of " + name + " failed: " + EngineFailures.text(refused));
    } finally {
      finish(build, building, id);
    }
  }

  /** Removes the name of a build, also on a thread that a cancellation has interrupted. */
  private void finish(PulledImages.Pull build, String building, String id) {
    boolean interrupted = Thread.interrupted();
    ImageStore store = new ImageStore(engine);
    try {
      store.delete(building);
      if (!id.isEmpty()) {
        images.record().finishBuild(build, id, store.clock().orElseGet(time::now));
      }
    } finally {
      images.record().ended(build, id.isEmpty());
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void requireSmallContext(Project.Build section, String name) throws IOException {
    Path context = Path.of(section.context());
    long bytes = new BuildContext(context, context.resolve(section.dockerfile())).size();
    for (String other : section.additionalContexts().values()) {
      bytes +=
          other.contains("://")
              ? 0
              : new BuildContext(Path.of(other), Path.of(other, "Dockerfile")).size();
    }
    Check.of("build")
        .that(
            bytes <= MAX_CONTEXT_BYTES,
            "folder",
            (bytes >> 20) + " MiB for " + name,
            "a build context of at most 1 GiB; list the files that the build does not need in .dockerignore")
        .orThrow();
  }

  private static Project.Build labelled(Request request) {
    Project.Build given = request.section();
    Map<String, String> labels = new TreeMap<>(given.labels());
    labels.put(LABEL, request.repository());
    return new Project.Build(
        given.context(),
        given.dockerfile(),
        given.dockerfileInline(),
        given.target(),
        given.network(),
        given.args(),
        labels,
        given.secrets(),
        given.additionalContexts(),
        given.noCache(),
        given.pull());
  }

  /**
   * Returns the logins of a build, or null for all logins of the node's user. A tenant gets only
   * its own.
   */
  private @Nullable List<AuthConfig> logins(Request request) throws IOException {
    if (request.scope() == null && request.logins().isEmpty()) {
      return null;
    }
    List<AuthConfig> all = new ArrayList<>();
    if (request.scope() == null) {
      all.addAll(
          ImageBuild.loginsOfNode(images, Dockerfile.of(request.section()), request.section()));
    }
    request
        .logins()
        .forEach((registry, login) ->
            images.login(registry + "/image", login, false).ifPresent(all::add));
    return all;
  }

  private List<String> pushedNames(Request request) {
    if (request.pushTo().isEmpty()) {
      return List.of();
    }
    ImageReference wanted = new ImageReference(request.pushTo());
    String proof = wanted.repository() + ":swarm4j-" + request.scope();
    return request.scope() == null || proved.contains(proof)
        ? List.of(wanted.tagged())
        : List.of(proof, wanted.tagged());
  }

  private void tag(String id, String name) {
    ImageReference reference = new ImageReference(name);
    engine.calls().tagImageCmd(id, reference.repository(), reference.tag()).exec();
  }

  private void pullBase(Request request, String base) throws InterruptedException {
    ServiceSpec spec =
        ServiceSpec.of("base", base)
            .withRegistryLogin(loginFor(request, base))
            .withContainer(container ->
                container.withPlatform(request.platform().isEmpty() ? null : request.platform()));
    images.pull(spec, request.scope(), _ -> {});
  }

  private static @Nullable Payload loginFor(Request request, String image) {
    return request.logins().entrySet().stream()
        .filter(login -> new ImageReference(image).isInRegistry(login.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  /** Pushes an image under a name that it has only meanwhile, and returns the digest. */
  private String push(Request request, String id, String name, Consumer<String> output)
      throws InterruptedException {
    AuthConfig login =
        images
            .login(name, loginFor(request, name), request.scope() == null)
            .orElseGet(AuthConfig::new);
    ImageStore store = new ImageStore(engine);
    ImagePush.Turn turn = ImagePush.awaitTurn(name);
    try (turn) {
      ScopeId scope = request.scope();
      if (scope != null
          && store
              .find(name)
              .map(ImageStore.Image::of)
              .filter(other -> !images.record().isOf(scope, other.id()))
              .isPresent()) {
        throw new ConflictException(
            "image "
                + name
                + " is not pushed, because the engine has an image of others under that name; choose another name or tag");
      }
      tag(id, name);
      try {
        return ImagePush.run(engine, name, login, output);
      } finally {
        boolean interrupted = Thread.interrupted();
        store.delete(name);
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }
}
