package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.RegistryLogins;
import io.swarm4j.docker.internal.client.SharedReads;
import io.swarm4j.docker.internal.client.StoredLogins;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.BuiltImages;
import io.swarm4j.model.internal.ImageLabels;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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
public final class EngineImages {
  private static final Logger LOG = LoggerFactory.getLogger(EngineImages.class);

  /**
   * Matches the error messages with which an engine reports that its request to a registry timed
   * out.
   */
  private static final Pattern TIMED_OUT =
      Pattern.compile("(?i)timeout exceeded|i/o timeout|handshake timeout|deadline exceeded");

  /** How long the removal of an image waits for tasks that are looking up their images. */
  private static final Duration MAX_LOCK_WAIT = Duration.ofSeconds(2);

  /**
   * The programs that have built for this engine. Asking buildx again would take as long as a
   * cached build.
   */
  final Set<Buildx> workingBuildx = ConcurrentHashMap.newKeySet();

  private final EngineConnection engine;
  private final ImageStore store;
  private final Time time;
  private final PullPolicy policy;
  private final RegistryLogins logins;
  private final PullWatch watch;
  private final SlowPulls slowPulls;
  private final PulledImages pulled;
  private final SharedReads<Optional<InspectImageResponse>> inspections;
  private final SharedReads<Optional<List<ImageStore.Image>>> lists;
  private final SharedReads<List<ImageStore.Event>> events;
  private final SharedReads<Optional<Instant>> clock;

  private final Supplier<String> node;

  public EngineImages(
      EngineConnection engine,
      Time time,
      PullPolicy policy,
      RegistryCredentials credentials,
      PulledImages pulled,
      Supplier<String> node) {
    this.pulled = pulled;
    this.node = node;
    this.watch = new PullWatch(time, engine.answerLimit());
    this.slowPulls = new SlowPulls(time);
    this.engine = engine;
    this.store = new ImageStore(engine);
    this.inspections = new SharedReads<>(time, engine.address(), store::find);
    this.lists = new SharedReads<>(time, engine.address(), _ -> store.images());
    this.events = new SharedReads<>(time, engine.address(), _ -> store.events(time.now()));
    this.clock = new SharedReads<>(time, engine.address(), _ -> store.clock());
    this.time = time;
    this.policy = policy;
    this.logins = new RegistryLogins(credentials, StoredLogins.ofUser());
  }

  /** Returns the record of the images that were pulled for tasks. */
  public PulledImages record() {
    return pulled;
  }

  /**
   * Ensures that the engine has a task's image, pulling it if the pull policy requires that. If the
   * pull fails but the engine has a local copy, the copy is used.
   *
   * @param progress receives progress updates during a pull
   * @param cancel receives a handle that cancels the pull when it is closed
   * @throws TaskFailure if the image is not available. The message includes the registry's error
   */
  public InspectImageResponse ensure(
      TaskContext task, Consumer<Reason> progress, Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    pulled.preparing().readLock().lockInterruptibly();
    try {
      if (pulled.hasUnsettledPulls()) {
        review();
      }
      String image = task.service().task().container().image();
      InspectImageResponse found = obtain(task, image, progress, cancel);
      pulled.used(new ImageUse(task.scope(), image), id(found), time.now());
      return found;
    } finally {
      pulled.preparing().readLock().unlock();
    }
  }

  /**
   * Pulls an image for the node's operator, without recording the pull.
   *
   * @param platform the platform to pull the image for, or an empty string for that of the engine
   * @param login the credentials to try before those of the node, or null
   * @throws TaskFailure if the pull fails
   */
  public void pull(
      String image, String platform, @Nullable Payload login, Consumer<Reason> progress)
      throws InterruptedException {
    new Download(image, platform, progress, _ -> {}, false).run(loginsForPull(image, login, true));
  }

  /**
   * Pulls the image of a service of the default scope before it has a task, and records the pull
   * like that of a task.
   *
   * @throws TaskFailure if the pull fails, or if the node's policy forbids it
   */
  void pull(ServiceSpec service, Consumer<Reason> progress) throws InterruptedException {
    if (policy == PullPolicy.NEVER) {
      throw failure(
          service.task().container().image(), "the pull policy of the node is NEVER", null);
    }
    pull(service, null, progress);
  }

  /** Pulls the image of a spec for a scope, and records the pull like that of a task. */
  void pull(ServiceSpec service, @Nullable ScopeId scope, Consumer<Reason> progress)
      throws InterruptedException {
    String image = service.task().container().image();
    pulled.preparing().readLock().lockInterruptibly();
    try {
      pullAndRecord(service, scope, image, sought(image), progress, _ -> {}, false);
      if (scope != null) {
        sought(image)
            .ifPresent(found -> pulled.used(new ImageUse(scope, image), id(found), time.now()));
      }
    } finally {
      pulled.preparing().readLock().unlock();
    }
  }

  private static String platformOf(ServiceSpec service) {
    return Objects.requireNonNullElse(service.task().container().platform(), "");
  }

  /** Checks whether an image has the architecture of a platform, which may be an empty string. */
  public static boolean runsOn(InspectImageResponse image, String platform) {
    String[] parts = platform.split("/", -1);
    String architecture = HostFacts.architecture(Objects.requireNonNullElse(image.getArch(), ""));
    return parts.length < 2 || HostFacts.architecture(parts[1]).equals(architecture);
  }

  /**
   * Returns the credentials to try for a pull. There are none if Podman completes the reference to
   * the name of a local image, because it would send them to the registry of that image.
   */
  private List<AuthConfig> loginsForPull(
      String image, @Nullable Payload ofService, boolean ofNode) {
    boolean isRedirected =
        engine.isPodman()
            && sought(image).filter(found -> !ImageStore.isInRepository(found, image)).isPresent();
    return isRedirected ? List.of() : logins.of(image, ofService, ofNode);
  }

  /** Returns the node's credentials for the registry of an image. */
  List<AuthConfig> loginsOfNode(String image) {
    return logins.of(image, null, true);
  }

  /** Returns the given login for an image, or else the node's if that is allowed. */
  Optional<AuthConfig> login(String image, @Nullable Payload given, boolean ofNode) {
    return logins.of(image, given, ofNode && given == null).stream().findFirst();
  }

  private InspectImageResponse obtain(
      TaskContext task, String image, Consumer<Reason> progress, Consumer<AutoCloseable> cancel)
      throws InterruptedException {
    if (BuiltImages.includes(image)) {
      ScopeId scope = task.scope();
      return sought(image)
          .filter(_ -> scope == null || BuiltImages.belongsTo(image, scope))
          .orElseThrow(() ->
              failure(
                  image,
                  "this scope has not built the image on this node's engine; build it again, and name a registry if the nodes have different engines",
                  null));
    }
    Optional<InspectImageResponse> matched = sought(image);
    Optional<InspectImageResponse> present =
        matched.filter(found -> hasAllowedName(task, image, found));
    Optional<InspectImageResponse> usable = present.filter(found -> permits(task, image, found));
    boolean isId = matched.filter(found -> isId(image, found)).isPresent();
    // The repository can still have the wanted image, so the node pulls it if it may.
    boolean isForeign = matched.isPresent() && present.isEmpty();
    ContainerSpec spec = task.service().task().container();
    boolean never = policy == PullPolicy.NEVER || Boolean.FALSE.equals(spec.pull());
    boolean always = policy == PullPolicy.ALWAYS || Boolean.TRUE.equals(spec.pull());
    boolean isCurrent =
        (image.contains("@") || !always)
            && usable.filter(found -> runsOn(found, platformOf(task.service()))).isPresent();
    if (usable.isPresent() && (isId || never || isCurrent)) {
      return usable.get();
    } else if (isForeign && (never || isId)) {
      throw notInRepository(image, "");
    } else if (never || isId) {
      throw present.isPresent()
          ? notPermitted(image, present.get(), "")
          : failure(
              image,
              "the node does not have the image, and its pull policy is NEVER; load the image"
                  + " on the node, or change the pull policy",
              null);
    }
    String denial = "";
    try {
      // Podman would complete a short name to that of the foreign image, and pull that image.
      String wanted = isForeign ? new ImageReference(image).qualified() : image;
      denial = pullAndRecord(task.service(), task.scope(), wanted, present, progress, cancel, true);
    } catch (TaskFailure failed) {
      if (isForeign) {
        throw notInRepository(image, detail(failed) + "; ");
      } else if (usable.isEmpty()) {
        throw present.isPresent() && pulled.isDoubtful(id(present.get()))
            ? notPermitted(image, present.get(), detail(failed))
            : failed;
      }
      LOG.warn(
          "image={} could not be pulled, so the node uses its local copy, which may be outdated:"
              + " {}",
          image,
          failed.getMessage());
      progress.accept(new Reason.Image(image, StaleImages.NOTE + detail(failed)));
    }
    InspectImageResponse found =
        sought(image)
            .orElseThrow(() ->
                failure(
                    image,
                    "the pull succeeded, but the container engine does not have the requested"
                        + " image; the registry may have returned a different one",
                    null));
    if (!hasAllowedName(task, image, found)) {
      throw notInRepository(image, "");
    } else if (!permits(task, image, found)) {
      throw notPermitted(image, found, denial);
    }
    return found;
  }

  private static boolean hasAllowedName(
      TaskContext task, String image, InspectImageResponse found) {
    return !ImageLabels.checksRepository(task.service()) || ImageStore.isInRepository(found, image);
  }

  /**
   * Returns the failure of a task for whose reference the engine finds an image of another
   * repository. The message must not reveal the names of that image.
   */
  private static TaskFailure notInRepository(String image, String prefix) {
    return failure(
        image,
        prefix
            + "the node has no such image in the repository "
            + new ImageReference(image).qualifiedRepository()
            + ", and the scope's policy allows images only by their repository; name the image by its full repository and a tag or digest, or ask the operator to add exactly this reference to the policy images and then update the service",
        null);
  }

  static String detail(TaskFailure failed) {
    return failed.reason() instanceof Reason.Image why ? why.detail() : "";
  }

  private boolean permits(TaskContext task, String image, InspectImageResponse found) {
    ScopeId scope = task.scope();
    ImageStore.Image present = ImageStore.Image.of(found);
    if (scope == null || !task.checksImage() || pulled.permits(scope, image, present)) {
      return true;
    }
    review(); // The operator may just have loaded or tagged the image.
    return pulled.permits(scope, image, present);
  }

  /**
   * Returns the failure of a task that may not run the node's copy of its image.
   *
   * @param denial the registry's answer to the scope, or an empty string if it was not asked
   */
  private TaskFailure notPermitted(String image, InspectImageResponse found, String denial) {
    String text =
        denial.isEmpty()
            ? "this scope has not pulled it on this node; name it by its registry, and deploy with a login (--with-registry-auth)"
            : denial + "; this scope may not run the node's copy before a pull of its own succeeds";
    return failure(
        image,
        pulled.isDoubtful(id(found))
            ? text + "; if the copy is the operator's, the operator can release it with docker tag"
            : text,
        null);
  }

  /**
   * Updates the record with what the operator has done to images, and with the images that
   * unsettled pulls may have brought.
   */
  void review() {
    if (pulled.isEmpty()) {
      return;
    }
    Instant now = time.now();
    // The images are listed first, so that the events explain every image in the list.
    Optional<List<ImageStore.Image>> present =
        pulled.hasUnsettledPulls() ? lists.get() : Optional.empty();
    pulled.review(events.get());
    present.ifPresent(images -> pulled.settle(images, now, engine.pullLimit()));
  }

  /**
   * Pulls an image and records the result.
   *
   * @return the registry's refusal if the pull was answered from the engine's cache and the
   *     registry denies the scope access, and an empty string otherwise
   */
  private String pullAndRecord(
      ServiceSpec service,
      @Nullable ScopeId scope,
      String image,
      Optional<InspectImageResponse> present,
      Consumer<Reason> progress,
      Consumer<AutoCloseable> cancel,
      boolean logsProgress)
      throws InterruptedException {
    List<AuthConfig> tried = loginsForPull(image, service.registryLogin(), scope == null);
    // The pull overwrites the traces that the operator has left on the image.
    review();
    ImageStore.Image former = present.map(ImageStore.Image::of).orElse(null);
    if (former != null) {
      pulled.reviewStamp(former);
    }
    PulledImages.Pull pull = pulled.begin(image, scope, !tried.isEmpty(), former, time.now());
    Download download = new Download(image, platformOf(service), progress, cancel, logsProgress);
    try {
      pulled.listed(pull, lists.get().orElse(null));
      Optional<String> id;
      String denial;
      pulled.preparing().readLock().unlock();
      try {
        id = result(image, download.run(tried));
        // A successful pull by digest does not prove access to the registry if the engine may
        // already have had the image. The engine then needs no manifest from the registry.
        boolean mayBeCached =
            image.contains("@") && id.isPresent() && pulled.mayBeCached(pull, id.get());
        denial = mayBeCached ? denial(image, tried) : "";
      } finally {
        pulled.preparing().readLock().lock();
      }
      if (id.isPresent()) {
        Instant at = clock.get().orElseGet(time::now);
        review();
        PulledImages.Proof granted =
            tried.isEmpty() ? PulledImages.Proof.PUBLIC : PulledImages.Proof.LOGIN;
        pulled.succeeded(pull, id.get(), denial.isEmpty() ? granted : PulledImages.Proof.NONE, at);
      }
      return denial;
    } finally {
      pulled.ended(pull, download.mayHaveStored);
    }
  }

  /**
   * Returns the id of the image that a successful pull has fetched. The image is identified by the
   * digest that the engine has reported, because its tag may already point to another image.
   */
  private Optional<String> result(String image, Optional<String> digest) {
    Optional<ImageStore.Image> named = sought(image).map(ImageStore.Image::of);
    if (digest.isEmpty()) {
      return named.map(ImageStore.Image::id);
    }
    String exact = ImageStore.repository(ImageStore.normalized(image)) + "@" + digest.get();
    return named
        .filter(found -> found.names().contains(exact))
        .map(ImageStore.Image::id)
        // With the containerd image store, an image without names has the digest as its id.
        .or(() -> sought(exact).or(() -> sought(digest.get())).map(EngineImages::id));
  }

  /**
   * Asks the registry whether it grants access to an image with the first of the given credentials,
   * or anonymously if there are none. Podman has no API for this check, and needs none, because it
   * fetches the manifest from the registry on every pull.
   *
   * @return the registry's refusal, or an empty string if it grants access
   */
  private String denial(String image, List<AuthConfig> tried) {
    if (engine.isPodman()) {
      return "";
    }
    Map<String, String> headers =
        tried.isEmpty()
            ? Map.of()
            : Map.of("X-Registry-Auth", RegistryLogins.encoded(tried.getFirst()));
    EngineConnection.Answer answer = engine.get("/distribution/" + image + "/json", headers);
    return answer.status() == 200
        ? ""
        : "the request to the registry "
            + StoredLogins.registry(image)
            + " failed: "
            + answer.json().path("message").asText("status " + answer.status());
  }

  private static String id(InspectImageResponse image) {
    return ImageStore.Image.of(image).id();
  }

  /** Checks whether a reference is the id of an image, or the beginning of that id. */
  static boolean isId(String image, InspectImageResponse found) {
    return image.matches("(sha256:)?[0-9a-f]{12,64}") && id(found).contains(image);
  }

  /**
   * Runs an action that removes an image, while no task looks up or records its image. The action
   * is skipped if the engine is so slow that such a moment does not come in time.
   */
  void exclusively(Runnable removal) throws InterruptedException {
    if (pulled.preparing().writeLock().tryLock(MAX_LOCK_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
      try {
        removal.run();
      } finally {
        pulled.preparing().writeLock().unlock();
      }
    }
  }

  private Optional<InspectImageResponse> sought(String image) {
    try {
      return inspections.get(image);
    } catch (DockerException refused) {
      throw failure(image, EngineFailures.text(refused), refused);
    }
  }

  /** Inspects an image on the engine. The result is empty if the engine does not have the image. */
  public Optional<InspectImageResponse> find(String image) {
    return store.find(image);
  }

  /** The requests to the engine for one pull. */
  private final class Download {
    private final String image;
    private final String platform;
    private final Consumer<Reason> progress;
    private final Consumer<AutoCloseable> cancel;
    private final boolean logsProgress;
    private volatile boolean cancelled;
    private final MonotonicTime begun = MonotonicTime.now(time);

    /** Whether any request has ended in another way than by the engine's immediate refusal. */
    private boolean mayHaveStored;

    /**
     * Creates a pull that has not begun.
     *
     * @param logsProgress whether a slow pull is logged, which a caller with a {@link ProgressLog}
     *     does itself
     */
    Download(
        String image,
        String platform,
        Consumer<Reason> progress,
        Consumer<AutoCloseable> cancel,
        boolean logsProgress) {
      this.logsProgress = logsProgress;
      this.platform = platform;
      this.image = image;
      this.progress = progress;
      this.cancel = cancel;
    }

    /**
     * Pulls the image, trying the given credentials in order until a pull succeeds. The fallback is
     * needed because the service's credentials may have expired.
     *
     * @return the digest of the pulled manifest, if the engine has reported it
     */
    Optional<String> run(List<AuthConfig> tried) throws InterruptedException {
      for (int i = 0; i + 1 < tried.size(); i++) {
        try {
          return request(tried.get(i));
        } catch (TaskFailure failed) {
          if (cancelled || failed.getCause() instanceof TimeoutException) {
            throw failed;
          }
          LOG.info(
              "image={} could not be pulled with the service's registry credentials; retrying with"
                  + " the node's credentials",
              image);
        }
      }
      return request(tried.isEmpty() ? null : tried.getLast());
    }

    private void noteProgress(PullProgress pull) {
      if (logsProgress) {
        slowPulls.note(image, begun, pull.latest());
      }
    }

    private Optional<String> request(@Nullable AuthConfig login) throws InterruptedException {
      progress.accept(new Reason.Image(image, "pulling"));
      PullProgress pull = new PullProgress(image, time, watch, progress);
      boolean refused = false;
      try {
        Optional<Duration> exceeded;
        try (PullProgress running = command(image, platform, login).exec(pull)) {
          cancel.accept(() -> {
            cancelled = true;
            running.close();
          });
          exceeded = watch.await(running, () -> noteProgress(running));
        } catch (RuntimeException failure) {
          if (EngineFailures.isOutage(failure)) {
            throw failure;
          }
          refused = failure instanceof DockerException;
          String text = EngineFailures.text(failure);
          throw TIMED_OUT.matcher(text).find()
              ? silent(image, text)
              : failure(image, PullErrors.explain(text), failure);
        }
        refused = pull.failure().isPresent();
        if (exceeded.isPresent()) {
          throw silent(image, "no progress for " + exceeded.get().toSeconds() + " s");
        } else if (refused) {
          throw failure(image, PullErrors.explain(pull.failure().orElseThrow()), null);
        } else if (engine.isPodman() ? cancelled : !pull.hasSucceeded()) {
          throw failure(image, "the pull ended before the engine had confirmed it", null);
        }
        return pull.digest();
      } finally {
        mayHaveStored |= !refused || pull.hasBegun();
      }
    }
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

  private PullImageCmd command(String image, String platform, @Nullable AuthConfig login) {
    ImageReference reference = new ImageReference(image);
    PullImageCmd command =
        engine
            .pull(reference.repository())
            .withTag(Objects.requireNonNullElse(reference.digest(), reference.tag()));
    if (!platform.isEmpty()) {
      command.withPlatform(platform);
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
