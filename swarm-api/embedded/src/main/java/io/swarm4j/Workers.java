package io.swarm4j;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.internal.admission.LabelCheck;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.internal.workers.WorkerImages;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A set of background workers that every instance of an application declares, and that the swarm
 * distributes among those instances. A worker can be a singleton, a set of shards, a scheduled job
 * or a job that runs on request. Such workers are unrelated to the node role <i>worker</i>.
 *
 * <pre>{@code
 * Workers workers =
 *     Workers.builder()
 *         .singleton(
 *             "billing",
 *             lease -> {
 *               while (lease.isHeld()) {
 *                 System.out.println("billing with token " + lease.token());
 *                 Thread.sleep(1000);
 *               }
 *             })
 *         .sharded("orders", 16, shard -> shard.awaitEnd())
 *         .scheduled("report", "0 30 2 * * *", call -> System.out.println(call.due()))
 *         .job("greet", List.of("name"), call -> "hello " + call.parameter("name"))
 *         .build();
 *
 * try (Swarm swarm = Swarm.builder().declare(workers).start()) {
 *   String greeting = swarm.jobs().call("greet", Map.of("name", "Ann"), Duration.ofSeconds(30));
 * }
 * }</pre>
 *
 * <p>Each worker becomes a service or job with the worker's name, and runs only on the nodes that
 * declare it. The service is fenced, which means that each slot has at most one task, guarded by a
 * {@link Lease}. The leader creates the service, updates it to match the newest declaration, and
 * removes it when no node declares the worker any more.
 *
 * <p>As a {@link RuntimeFactory}, this class creates the runtime that announces and runs the
 * workers on one node. Instances are immutable. See {@code docs/workers.md} in the manual.
 *
 * @since 0.3.0
 */
public final class Workers implements RuntimeFactory {
  private final List<ServiceSpec> specs;

  /** The code of each worker, by the name of its image. */
  private final Map<String, JvmImage> code;

  private Workers(List<ServiceSpec> specs, Map<String, JvmImage> code) {
    this.specs = specs;
    this.code = Map.copyOf(code);
  }

  /** {@return a new builder in which no singleton, shard or job has been declared yet} */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * {@return the specs of the services and jobs that run the declared singletons, shards and jobs,
   * sorted by name}
   */
  public List<ServiceSpec> specs() {
    return specs;
  }

  /**
   * Returns a copy in which the code of singletons, shards and scheduled jobs does not start before
   * the application is ready. Use this method if the application needs its swarm before everything
   * that the workers use has been initialized.
   *
   * <pre>{@code
   * Workers workers = Workers.builder().singleton("billing", lease -> lease.awaitEnd()).build();
   * CompletableFuture<Void> ready = new CompletableFuture<>();
   * try (Swarm swarm = Swarm.builder().declare(workers.startingAfter(ready)).start()) {
   *   System.out.println("migrating the database");
   *   ready.complete(null);
   * }
   * }</pre>
   *
   * <p>The tasks are still assigned to this node, and hold their leases while they wait. Jobs that
   * run on request do not wait, so the application can call them while it starts.
   *
   * @param ready completes when the workers may start; if it fails, they never start
   * @return the delayed workers, which have the same {@link #specs}
   * @since 0.5.0
   */
  public Workers startingAfter(CompletionStage<?> ready) {
    CountDownLatch gate = new CountDownLatch(1);
    Callbacks.thenRun(ready, gate::countDown);
    Map<String, JvmImage> delayed = new TreeMap<>(code);
    for (ServiceSpec spec : specs) {
      if (WorkerSpecs.startsByItself(spec)) {
        delayed.computeIfPresent(
            spec.task().container().image(), (_, image) -> WorkerImages.after(gate, image));
      }
    }
    return new Workers(specs, delayed);
  }

  /**
   * Returns a copy in which a wrapper runs the code of each worker, for example to set up a logging
   * context. The Spring Boot starter observes runs in this way.
   *
   * @param wrapper receives the spec and the code of a worker, and returns code that calls the
   *     given code with the same task on the same thread
   * @return the wrapped workers, which have the same {@link #specs}
   * @since 0.8.0
   */
  public Workers wrappedBy(BiFunction<ServiceSpec, JvmImage, JvmImage> wrapper) {
    Map<String, JvmImage> wrapped = new TreeMap<>(code);
    for (ServiceSpec spec : specs) {
      wrapped.computeIfPresent(
          spec.task().container().image(),
          (_, image) -> WorkerImages.wrapped(image, wrapper.apply(spec, image)));
    }
    return new Workers(specs, wrapped);
  }

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    JvmImages.Builder images = JvmImages.builder();
    code.forEach(images::image);
    List<Payload> declared = specs.stream().map(Declaration::encode).toList();
    return JvmRuntime.builder(time)
        .images(images.build())
        .description(HostFacts.describe("swarm4j-jvm").withDeclared(declared))
        .hostname(node.name())
        .threadPrefix("swarm-" + node.name() + "-declared")
        .build();
  }

  /**
   * The application code of a singleton, a shard or a scheduled job. Each task runs the code on its
   * own thread.
   *
   * @param <L> the type of lease that the code receives
   */
  @FunctionalInterface
  public interface Code<L extends Lease> {

    /**
     * Does the work for as long as the lease is held.
     *
     * @param lease the lease under which the code runs
     * @throws Exception if the work fails; the exception is logged, and the task fails
     */
    void run(L lease) throws Exception;
  }

  /**
   * The application code of a job that runs on request and returns a result to the caller of {@link
   * Jobs#call}.
   */
  @FunctionalInterface
  public interface Function {

    /**
     * Executes one run of the job.
     *
     * @param call provides the caller's parameters, and tells the code when it must stop
     * @return the result, which may have up to 16 KiB in UTF-8; null is treated as an empty string
     * @throws Exception if the work fails; the caller then receives a {@link
     *     io.swarm4j.model.ConflictException} that contains the error
     */
    @Nullable String apply(Call call) throws Exception;
  }

  /**
   * Collects the declared workers of an application, which are its singletons, shards and jobs.
   *
   * <p>The name of a worker must be a DNS label, like the name of any service, and must be unique
   * regardless of case. Each method validates its arguments immediately, and throws an {@link
   * io.swarm4j.model.InvalidSpecException} for a declaration that no swarm would accept. A builder
   * is not thread-safe.
   */
  public static final class Builder {
    private final Map<String, ServiceSpec> specs = new TreeMap<>();
    private final Map<String, ImageFactory> images = new TreeMap<>();
    private @Nullable String version;

    private Builder() {}

    /** Creates the image of a worker from its final spec. */
    private interface ImageFactory {
      JvmImage create(ServiceSpec spec);
    }

    /**
     * Sets the version of the application. While instances of the application declare the same
     * singleton, shards or job differently, the declaration with the highest version applies. By
     * default there is no version, and the declaration that the swarm encountered last applies.
     *
     * @param newVersion numbers separated by dots, such as {@code 1.4.0}; a suffix such as {@code
     *     -rc1} is ignored
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the version is malformed
     */
    public Builder version(String newVersion) {
      Check.of("Workers")
          .that(
              Declaration.isVersion(newVersion),
              "version",
              newVersion,
              "numbers with dots between them, such as 1.4.0 or 1.4.0-rc1")
          .orThrow();
      version = newVersion;
      return this;
    }

    /**
     * Adds a singleton, which is application code that runs on only one member of the cluster at a
     * time. The code should work for as long as its lease is held, and its thread is interrupted
     * when the lease ends. If the code returns or throws an exception earlier, it is restarted,
     * with delays of up to 30 seconds after repeated failures.
     *
     * @param name the name of the singleton and of its service
     * @param code the work to do
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is invalid or already in use
     */
    public Builder singleton(String name, Code<Lease> code) {
      JvmImage image = WorkerImages.singleton(code);
      return add(WorkerSpecs.singleton(name), _ -> image);
    }

    /**
     * Adds application code whose work is divided into a fixed number of shards. The shards are
     * spread over the members of the cluster, and each shard runs like a {@linkplain #singleton
     * singleton}.
     *
     * @param name the name of the service that runs the shards
     * @param count the number of shards, from 1 to 1,024
     * @param code the work to do for one shard
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is invalid or already in use, or if
     *     the count is out of range
     */
    public Builder sharded(String name, int count, Code<Shard> code) {
      JvmImage image = WorkerImages.sharded(count, code);
      return add(WorkerSpecs.sharded(name, count), _ -> image);
    }

    /**
     * Adds a job whose code runs on a schedule in the UTC time zone. See {@link #scheduled(String,
     * String, ZoneId, Code)} for the details.
     *
     * @param name the name of the job
     * @param cron the schedule, with five fields as in {@code crontab} or with six fields as in
     *     Spring, or a fixed rate such as {@code @every 90s}, or a fixed delay such as
     *     {@code @delay 90s}
     * @param code the work to do for one run
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is invalid or already in use, or if
     *     the schedule is invalid
     */
    public Builder scheduled(String name, String cron, Code<Call> code) {
      return scheduled(name, cron, ZoneOffset.UTC, code);
    }

    /**
     * Adds a job whose code runs once in the cluster for each due time of a schedule. Runs never
     * overlap. Up to 100 runs that became due during an outage or during an earlier run are
     * executed afterwards, unless you call {@link #skipMissedRuns} or {@link #skipOverlappingRuns}.
     * A run that throws an exception is not retried.
     *
     * @param name the name of the job
     * @param cron the schedule, with five fields as in {@code crontab} or with six fields as in
     *     Spring, or a fixed rate such as {@code @every 90s}, or a fixed delay such as
     *     {@code @delay 90s}
     * @param zone the time zone of the schedule
     * @param code the work to do for one run
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is invalid or already in use, or if
     *     the schedule is invalid
     */
    public Builder scheduled(String name, String cron, ZoneId zone, Code<Call> code) {
      Objects.requireNonNull(code, "code");
      return add(
          WorkerSpecs.scheduled(name, cron, zone), spec -> WorkerImages.scheduled(spec, code));
    }

    /**
     * Lets a scheduled job skip the due times that pass while the cluster is down or has no leader.
     * A run counts as missed when it is more than a minute late, or a later run is due as well. By
     * default, all missed runs are made up.
     *
     * @param name the name of a scheduled job that has already been added
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if there is no scheduled job with that name
     * @since 0.6.0
     */
    public Builder skipMissedRuns(String name) {
      return customize(name, WorkerSpecs::skippingMissedRuns);
    }

    /**
     * Lets a scheduled job skip a run that is due while an earlier run is still active. The job
     * then cannot build up a backlog. By default, up to 100 such runs wait for their turn.
     *
     * @param name the name of a scheduled job that has already been added
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if there is no scheduled job with that name
     * @since 0.6.0
     */
    public Builder skipOverlappingRuns(String name) {
      return customize(name, WorkerSpecs::skippingOverlappingRuns);
    }

    /**
     * Adds a job whose code runs once for each {@linkplain Jobs#call call}. By default, up to 16
     * runs can be active at the same time.
     *
     * @param name the name of the job
     * @param parameters the names of the parameters that every call must supply; a name consists of
     *     letters, digits, underscores, dots and hyphens, and must not begin with {@code SWARM_}
     * @param code the function that handles one call
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is invalid or already in use, or if
     *     a parameter name is invalid
     */
    public Builder job(String name, List<String> parameters, Function code) {
      Objects.requireNonNull(code, "code");
      return add(WorkerSpecs.job(name, parameters), spec -> WorkerImages.job(spec, code));
    }

    /**
     * Lets callers omit a parameter of a job. A new build that adds an optional parameter can still
     * serve the calls of the old build. By default, all parameters are required.
     *
     * @param name the name of a job that has already been added
     * @param parameter one of the job's parameters
     * @param defaultValue the value that the code receives if the caller passes none
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if there is no such job or required parameter
     * @since 0.8.0
     */
    public Builder optional(String name, String parameter, String defaultValue) {
      Objects.requireNonNull(defaultValue, "defaultValue");
      return customize(name, spec -> WorkerSpecs.withDefault(spec, parameter, defaultValue));
    }

    /**
     * Changes the service spec of a worker that has already been added. A worker is a singleton, a
     * sharded worker or a job. Use this method to set, for example, the constraints, stop grace
     * period, restart policy or deadline.
     *
     * @param name the name of the worker
     * @param change a function that returns the changed spec. It must not change the name, the
     *     image or the mode. It must also keep the service fenced, so that its tasks run only while
     *     they hold a lease
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if there is no such worker, or if the function
     *     makes a change that is not allowed
     */
    public Builder customize(String name, UnaryOperator<ServiceSpec> change) {
      ServiceSpec spec = specs.get(key(name));
      Check.of("Workers")
          .that(
              spec != null,
              Fault.Code.UNKNOWN_REFERENCE,
              "name",
              name,
              "a worker that was added before: " + specs.keySet())
          .orThrow();
      specs.put(key(name), WorkerSpecs.customized(Objects.requireNonNull(spec), change));
      return this;
    }

    private Builder add(ServiceSpec spec, ImageFactory code) {
      Check.of("Workers")
          .that(
              !specs.containsKey(key(spec.name())),
              Fault.Code.DUPLICATE,
              "name",
              spec.name(),
              "a name that no other worker has")
          .orThrow();
      images.put(spec.task().container().image(), code);
      specs.put(key(spec.name()), spec);
      return this;
    }

    private static String key(String name) {
      return name.toLowerCase(Locale.ROOT);
    }

    /**
     * {@return an immutable set of the singletons, shards and jobs that have been declared so far}
     */
    public Workers build() {
      Map<String, JvmImage> code = new TreeMap<>();
      for (ServiceSpec spec : specs.values()) {
        LabelCheck.declared(spec);
        String image = spec.task().container().image();
        code.put(image, Objects.requireNonNull(images.get(image)).create(spec));
      }
      return new Workers(
          specs.values().stream().map(spec -> WorkerSpecs.versioned(spec, version)).toList(), code);
    }
  }
}
