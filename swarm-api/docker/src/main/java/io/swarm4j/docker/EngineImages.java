package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up and pulls images on one container engine. This class is thread-safe, and its methods
 * block.
 */
final class EngineImages {
  private static final Logger LOG = LoggerFactory.getLogger(EngineImages.class);

  /**
   * Matches the error messages with which an engine reports that its request to a registry timed
   * out.
   */
  private static final Pattern TIMED_OUT =
      Pattern.compile("(?i)timeout exceeded|i/o timeout|handshake timeout|deadline exceeded");

  private final EngineConnection engine;
  private final Time time;
  private final PullPolicy policy;
  private final RegistryLogins logins;
  private final PullWatch watch;
  private final PulledImages pulled;

  /**
   * Prevents images from being removed while a task looks up or pulls its image. Tasks take the
   * read lock, and the removal of images takes the write lock.
   */
  private final ReadWriteLock preparing = new ReentrantReadWriteLock();

  private final Supplier<String> node;

  EngineImages(
      EngineConnection engine,
      Time time,
      PullPolicy policy,
      RegistryCredentials credentials,
      PulledImages pulled,
      Supplier<String> node) {
    this.pulled = pulled;
    this.node = node;
    this.watch = new PullWatch(time, engine.answerLimit());
    this.engine = engine;
    this.time = time;
    this.policy = policy;
    this.logins = new RegistryLogins(credentials, StoredLogins.ofUser());
  }

  /**
   * Ensures that the engine has a task's image, pulling it if the pull policy requires that. If the
   * pull fails but the engine has a local copy, the copy is used.
   *
   * @param progress receives progress updates during a pull
   * @param cancel receives a handle that cancels the pull when it is closed
   * @throws TaskFailure if the image is not available. The message includes the registry's error
   */
  InspectImageResponse ensure(
      TaskContext task, Consumer<Reason> progress, Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    preparing.readLock().lockInterruptibly();
    try {
      for (PulledImages.Pull interrupted : pulled.interrupted()) {
        finishWithoutProof(interrupted, null);
      }
      String image = task.service().task().container().image();
      InspectImageResponse found = obtain(task, image, progress, cancel);
      pulled.used(new ImageUse(task.scope(), image), id(found));
      return found;
    } finally {
      preparing.readLock().unlock();
    }
  }

  private InspectImageResponse obtain(
      TaskContext task, String image, Consumer<Reason> progress, Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    Optional<InspectImageResponse> present = sought(image);
    Optional<InspectImageResponse> usable = present.filter(found -> permits(task, image, found));
    boolean isId = present.filter(found -> isId(image, found)).isPresent();
    if (usable.isPresent() && (isId || image.contains("@") || policy != PullPolicy.ALWAYS)) {
      return usable.get();
    } else if (policy == PullPolicy.NEVER || isId) {
      throw present.isPresent()
          ? notPermitted(image)
          : failure(
              image,
              "the node does not have the image, and its pull policy is NEVER; load the image"
                  + " on the node, or change the pull policy",
              null);
    }
    try {
      pullAndRecord(task, image, present, progress, cancel);
    } catch (TaskFailure failed) {
      if (usable.isEmpty()) {
        throw failed;
      }
      LOG.warn(
          "image={} could not be pulled, so the node uses its local copy, which may be outdated:"
              + " {}",
          image,
          failed.getMessage());
      String refusal = failed.reason() instanceof Reason.Image why ? why.detail() : "";
      progress.accept(new Reason.Image(image, StaleImages.NOTE + refusal));
    }
    InspectImageResponse found =
        sought(image)
            .orElseThrow(
                () ->
                    failure(
                        image,
                        "the pull succeeded, but the container engine does not have the requested"
                            + " image; the registry may have returned a different one",
                        null));
    if (!permits(task, image, found)) {
      throw notPermitted(image);
    }
    return found;
  }

  private boolean permits(TaskContext task, String image, InspectImageResponse found) {
    ScopeId scope = task.scope();
    return scope == null
        || !task.checksImage()
        || pulled.permits(
            scope, image, id(found), Objects.requireNonNullElse(found.getRepoTags(), List.of()));
  }

  private static TaskFailure notPermitted(String image) {
    return failure(
        image,
        "this scope has not pulled it on this node; name it by its registry, and deploy with a login (--with-registry-auth)",
        null);
  }

  private void pullAndRecord(
      TaskContext task,
      String image,
      Optional<InspectImageResponse> present,
      Consumer<Reason> progress,
      Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    List<AuthConfig> tried = logins.of(image, task.service().registryLogin(), task.scope() == null);
    Optional<Set<String>> before = ids(engine, "/images/json?all=1", "Id");
    PulledImages.Pull pull =
        pulled.begin(
            image,
            present.map(EngineImages::id).orElse(null),
            before.orElseGet(() -> present.map(found -> Set.of(id(found))).orElse(Set.of())),
            before.isPresent());
    try {
      pull(image, tried, progress, cancel);
      String id = sought(image).map(EngineImages::id).orElse(null);
      // A successful pull by digest does not prove access to the registry if the engine may already
      // have had the image. The engine then answers from its cache without contacting the registry.
      boolean mayBeCached = image.contains("@") && (before.isEmpty() || pull.before.contains(id));
      PulledImages.Proof proof =
          mayBeCached && !isGrantedByRegistry(image, tried)
              ? PulledImages.Proof.NONE
              : tried.isEmpty() ? PulledImages.Proof.PUBLIC : PulledImages.Proof.LOGIN;
      pulled.finish(pull, id, proof, task.scope());
    } catch (TaskFailure failed) {
      finishWithoutProof(pull, task.scope());
      throw failed;
    } finally {
      pulled.ended(pull);
    }
  }

  /**
   * Records the result of a failed or interrupted pull, without granting any scope access to the
   * image. If the engine rejects the image reference as invalid, the pull is recorded as having
   * fetched no image. After any other engine error, the pull remains unfinished.
   */
  private void finishWithoutProof(PulledImages.Pull pull, @Nullable ScopeId scope) {
    String id;
    try {
      id = find(pull.reference).map(EngineImages::id).orElse(null);
    } catch (DockerException refused) {
      if (EngineFailures.isOutage(refused)
          || !String.valueOf(refused.getMessage()).contains("reference")) {
        return; // The next task that needs an image retries this step.
      }
      id = null;
    }
    pulled.finish(pull, id, PulledImages.Proof.NONE, scope);
  }

  /**
   * Checks whether the registry grants access to an image with the first of the given credentials,
   * or anonymously if there are none. Always returns true for Podman, which has no API for this
   * check. Podman needs no check, because it fetches the manifest from the registry on every pull.
   */
  private boolean isGrantedByRegistry(String image, List<AuthConfig> tried) {
    Map<String, String> headers =
        tried.isEmpty()
            ? Map.of()
            : Map.of("X-Registry-Auth", RegistryLogins.encoded(tried.get(0)));
    return engine.isPodman()
        || engine.get("/distribution/" + image + "/json", headers).status() == 200;
  }

  /**
   * Requests a JSON array from the engine, and returns the image ids in the given field of its
   * elements. The result is empty if the request does not succeed.
   */
  static Optional<Set<String>> ids(EngineConnection engine, String path, String field) {
    EngineConnection.Answer answer = engine.get(path, Map.of());
    Set<String> ids = new HashSet<>();
    answer.json().forEach(entry -> ids.add(withAlgorithm(entry.path(field).asText())));
    return answer.status() == 200 && answer.json().isArray() ? Optional.of(ids) : Optional.empty();
  }

  private static String id(InspectImageResponse image) {
    return withAlgorithm(String.valueOf(image.getId()));
  }

  private static String withAlgorithm(String id) {
    return id.contains(":") ? id : "sha256:" + id;
  }

  /** Checks whether a reference is the id of an image, or the beginning of that id. */
  private static boolean isId(String image, InspectImageResponse found) {
    return image.matches("(sha256:)?[0-9a-f]{12,64}") && id(found).contains(image);
  }

  /**
   * Runs an action that removes images, and makes tasks wait for it before they look up or pull
   * their images. The action is skipped if a task is currently looking up or pulling its image.
   */
  void ifIdle(Runnable removal) {
    if (preparing.writeLock().tryLock()) {
      try {
        removal.run();
      } finally {
        preparing.writeLock().unlock();
      }
    }
  }

  private Optional<InspectImageResponse> sought(String image) {
    try {
      return find(image);
    } catch (DockerException refused) {
      throw failure(image, EngineFailures.text(refused), refused);
    }
  }

  /** Inspects an image on the engine. The result is empty if the engine does not have the image. */
  Optional<InspectImageResponse> find(String image) {
    try {
      return Optional.of(engine.calls().inspectImageCmd(image).exec());
    } catch (NotFoundException absent) {
      return Optional.empty();
    }
  }

  /**
   * Pulls an image, trying the given credentials in order until a pull succeeds. The fallback is
   * needed because the service's credentials may have expired.
   */
  private void pull(
      String image,
      List<AuthConfig> tried,
      Consumer<Reason> progress,
      Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    for (int i = 0; i + 1 < tried.size(); i++) {
      try {
        pull(image, tried.get(i), progress, cancel);
        return;
      } catch (TaskFailure failed) {
        if (failed.getCause() instanceof TimeoutException) {
          throw failed;
        }
        LOG.info(
            "image={} could not be pulled with the service's registry credentials; retrying with"
                + " the node's credentials",
            image);
      }
    }
    pull(image, tried.isEmpty() ? null : tried.get(tried.size() - 1), progress, cancel);
  }

  private void pull(
      String image,
      @Nullable AuthConfig login,
      Consumer<Reason> progress,
      Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    progress.accept(new Reason.Image(image, "pulling"));
    PullProgress pull = new PullProgress(image, time, watch, progress);
    Optional<Duration> exceeded;
    try (PullProgress running = command(image, login).exec(pull)) {
      cancel.accept(running);
      exceeded = watch.await(running);
    } catch (RuntimeException failure) {
      if (EngineFailures.isOutage(failure)) {
        throw failure;
      }
      String text = EngineFailures.text(failure);
      throw TIMED_OUT.matcher(text).find() ? silent(image, text) : failure(image, text, failure);
    }
    if (exceeded.isPresent()) {
      throw silent(image, "no progress for " + exceeded.get().toSeconds() + " s");
    }
    pull.failure()
        .ifPresent(
            text -> {
              throw failure(image, text, null);
            });
  }

  private TaskFailure silent(String image, String detail) {
    return failure(
        image,
        "the registry "
            + StoredLogins.registry(image)
            + " does not answer node "
            + node.get()
            + " ("
            + detail
            + "); check that the registry is running and that the node can reach it",
        new TimeoutException(detail));
  }

  private PullImageCmd command(String image, @Nullable AuthConfig login) {
    int digest = image.indexOf('@');
    int tag = image.indexOf(':', image.lastIndexOf('/') + 1);
    String name = digest > 0 ? image.substring(0, digest) : image;
    PullImageCmd command;
    if (digest > 0) {
      String repository = tag > 0 && tag < digest ? name.substring(0, tag) : name;
      command = engine.pull(repository).withTag(image.substring(digest + 1));
    } else if (tag > 0) {
      command = engine.pull(name.substring(0, tag));
      command.withTag(name.substring(tag + 1));
    } else {
      command = engine.pull(name).withTag("latest");
    }
    return login == null ? command : command.withAuthConfig(login);
  }

  private static TaskFailure failure(String image, String text, @Nullable Throwable cause) {
    Reason reason = new Reason.Image(image, text);
    String message = "image " + image + ": " + text;
    return cause == null
        ? new TaskFailure(reason, message)
        : new TaskFailure(reason, message, cause);
  }
}
