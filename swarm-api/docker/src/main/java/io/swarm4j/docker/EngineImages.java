package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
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
  private final Supplier<String> node;

  EngineImages(
      EngineConnection engine,
      Time time,
      PullPolicy policy,
      RegistryCredentials credentials,
      Supplier<String> node) {
    this.node = node;
    this.watch = new PullWatch(time, engine.answerLimit());
    this.engine = engine;
    this.time = time;
    this.policy = policy;
    this.logins = new RegistryLogins(credentials, engine.storedLogins());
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
    String image = task.service().task().container().image();
    Payload login = task.service().registryLogin();
    Optional<InspectImageResponse> present = sought(image);
    boolean fixed = present.filter(found -> isFixed(image, found)).isPresent();
    if (policy == PullPolicy.NEVER
        || fixed
        || (policy == PullPolicy.MISSING && present.isPresent())) {
      return present.orElseThrow(
          () ->
              failure(
                  image,
                  "the node does not have the image, and its pull policy is NEVER; load the image"
                      + " on the node, or change the pull policy",
                  null));
    }
    try {
      pull(image, logins.of(image, login, task.scope() == null), progress, cancel);
    } catch (TaskFailure failed) {
      if (present.isEmpty()) {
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
    return sought(image)
        .orElseThrow(
            () ->
                failure(
                    image,
                    "the pull succeeded, but the container engine does not have the requested"
                        + " image; the registry may have returned a different one",
                    null));
  }

  /**
   * Returns whether a reference always denotes the same image, because it is a digest, an image id
   * or a prefix of the id.
   */
  private static boolean isFixed(String image, InspectImageResponse found) {
    return image.contains("@")
        || (image.matches("(sha256:)?[0-9a-f]{12,64}")
            && String.valueOf(found.getId()).contains(image));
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
