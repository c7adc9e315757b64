package io.swarm4j;

import io.swarm4j.agent.HostFacts;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.internal.workers.WorkerImages;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Work that all copies of an application declare, and that their swarm shares out among them.
 *
 * <pre>{@code
 * Workers workers =
 *     Workers.builder()
 *         .singleton("billing", lease -> bill(lease))
 *         .sharded("consume", 16, shard -> consume(shard.index(), shard.count()))
 *         .scheduled("report", "0 30 2 * * *", call -> report())
 *         .build();
 * Swarm swarm = Swarm.builder().declare(workers).start();
 * }</pre>
 *
 * <p>Each worker is a fenced service or job of its name, which runs only on nodes that declare it.
 * The leader creates it, follows the newest declaration, and removes it when no node declares it
 * any more. As a {@link RuntimeFactory} it makes the runtime that declares and runs them on one
 * node. Immutable.
 */
public final class Workers implements RuntimeFactory {
  private final List<ServiceSpec> specs;
  private final JvmImages images;

  private Workers(List<ServiceSpec> specs, JvmImages images) {
    this.specs = specs;
    this.images = images;
  }

  /** Returns a builder without workers. */
  public static Builder builder() {
    return new Builder();
  }

  /** The services and jobs that the workers are, by name. */
  public List<ServiceSpec> specs() {
    return specs;
  }

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    List<Payload> declared = specs.stream().map(Declaration::encode).toList();
    return JvmRuntime.builder(time)
        .images(images)
        .description(HostFacts.describe("swarm4j-jvm").withDeclared(declared))
        .hostname(node.name())
        .threadPrefix("swarm-" + node.name() + "-declared")
        .build();
  }

  /** The code of a worker, which has a thread of its own. */
  @FunctionalInterface
  public interface Code<L extends Lease> {

    /** Does the work. An exception is logged, and fails the task. */
    void run(L lease) throws Exception;
  }

  /** The code of a job that answers its caller. */
  @FunctionalInterface
  public interface Function {

    /** Returns at most 16 KiB; null stands for an empty string. An exception fails the call. */
    @Nullable String apply(Call call) throws Exception;
  }

  /**
   * Collects workers. A name is a DNS label, as that of any service. Its methods throw an {@link
   * io.swarm4j.model.InvalidSpecException} for what no swarm would accept. Not thread-safe.
   */
  public static final class Builder {
    private final Map<String, ServiceSpec> specs = new TreeMap<>();
    private final JvmImages.Builder images = JvmImages.builder();
    private @Nullable String version;

    private Builder() {}

    /**
     * The application's version, such as {@code 1.4.0}; what follows the numbers is ignored. Of
     * different declarations that of the highest version is in force; without versions, the one
     * that the swarm met last.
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
     * Work that one member does at a time, for as long as its lease is held. When the lease ends,
     * the thread is interrupted. Code that returns or throws before is started again.
     */
    public Builder singleton(String name, Code<Lease> code) {
      return add(WorkerSpecs.singleton(name), WorkerImages.singleton(code));
    }

    /** Work in {@code count} parts that are spread over the members, each like a singleton. */
    public Builder sharded(String name, int count, Code<Shard> code) {
      return add(WorkerSpecs.sharded(name, count), WorkerImages.sharded(count, code));
    }

    /** The same as {@link #scheduled(String, String, ZoneId, Code)} in UTC. */
    public Builder scheduled(String name, String cron, Code<Call> code) {
      return scheduled(name, cron, ZoneOffset.UTC, code);
    }

    /**
     * Work that has one run for each due time, one run after the other. Runs that were due during
     * an outage or an earlier run are made up for, up to 100. A run that throws is not repeated.
     *
     * @param cron the five fields of {@code crontab}, or the six of Spring
     */
    public Builder scheduled(String name, String cron, ZoneId zone, Code<Call> code) {
      return add(WorkerSpecs.scheduled(name, cron, zone), WorkerImages.scheduled(code));
    }

    /**
     * Work that runs on {@linkplain Jobs#call request}, by default up to 16 runs at a time.
     *
     * @param parameters the names of the parameters that every call has
     */
    public Builder job(String name, List<String> parameters, Function code) {
      return add(WorkerSpecs.job(name, parameters), WorkerImages.job(code));
    }

    /**
     * Changes the spec of a worker that was added before, such as its constraints, stop grace
     * period, restart policy or deadline. Name, image, mode and the fence must stay.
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

    private Builder add(ServiceSpec spec, JvmImage code) {
      Check.of("Workers")
          .that(
              !specs.containsKey(key(spec.name())),
              Fault.Code.DUPLICATE,
              "name",
              spec.name(),
              "a name that no other worker has")
          .orThrow();
      images.image(spec.task().container().image(), code);
      specs.put(key(spec.name()), spec);
      return this;
    }

    private static String key(String name) {
      return name.toLowerCase(Locale.ROOT);
    }

    /** What was added so far. */
    public Workers build() {
      return new Workers(
          specs.values().stream().map(spec -> WorkerSpecs.versioned(spec, version)).toList(),
          images.build());
    }
  }
}
