package io.swarm4j.agent.jvm;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.agent.internal.MemoryLogStorage;
import io.swarm4j.agent.internal.OpenContainers;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A runtime that runs tasks as Java code on threads of this JVM. It is the default runtime of a
 * swarm, so you need to create one yourself only to change its options.
 *
 * <p>A task has ended when all its threads have ended, as {@link JvmTask} describes. Java cannot
 * kill a thread, so the runtime waits for such threads indefinitely. Only {@link #close} gives up
 * on a thread, and then names it in the log and leaves it running.
 *
 * <p>Tasks are not isolated from each other or from the application. Mounts, users, privileges and
 * resource limits have no effect. The heap usage of a task is unknown, so its usage report contains
 * only CPU time and the number of threads.
 *
 * <p>This class is thread-safe. It requires real time, not virtual time. See {@code
 * docs/java-api.md} in the manual.
 */
public final class JvmRuntime implements Runtime {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);
  private static final long JOIN_MILLIS = 1_000;

  private final Time time;
  private final RemainingThreads remainingThreads = new RemainingThreads();

  private final JvmImages images;
  private final NodeDescription description;
  private final Map<String, HealthCallback> callbacks;
  private final int logLines;
  private final long logBytes;
  private final String threadPrefix;
  private final Loop loop;
  private final BlockingWork work;
  private final ThreadScans scans;
  private final TeardownQueue teardowns;
  private final OpenContainers<JvmContainer> containers =
      new OpenContainers<>("the in-JVM runtime");

  private JvmRuntime(Builder builder) {
    this.time = builder.time;
    this.images = builder.images;
    this.description =
        builder.description.withImages(new NodeDescription.Images(images.names(), false));
    this.callbacks = Collections.unmodifiableMap(new TreeMap<>(builder.callbacks));
    this.logLines = builder.logLines;
    this.logBytes = builder.logBytes;
    this.threadPrefix = builder.threadPrefix;
    this.loop = time.newLoop(threadPrefix + "-runtime");
    this.work = new BlockingWork(time, threadPrefix + "-work", loop);
    this.scans = new ThreadScans(work);
    this.teardowns = new TeardownQueue(work, loop);
  }

  /**
   * Creates a runtime with the given images and the default options.
   *
   * @param time the source of time and threads, which must be real time
   * @param images the images that the runtime can run
   * @return the runtime, which the caller must close
   */
  public static JvmRuntime create(Time time, JvmImages images) {
    return builder(time).images(images).build();
  }

  /**
   * Returns a builder that has the default options and no images.
   *
   * @param time the source of time and threads, which must be real time because tasks need real
   *     threads
   * @return a new builder
   */
  public static Builder builder(Time time) {
    return new Builder(time);
  }

  @Override
  public NodeDescription describe() {
    return description;
  }

  @Override
  public Container create(TaskContext task) {
    TaskLog log = new TaskLog(new MemoryLogStorage(logLines, logBytes), time, work);
    JvmContainer container =
        new JvmContainer(task, this, loop, work, time, threadPrefix + "-" + task.name(), log);
    containers.add(container);
    return container;
  }

  /**
   * Returns no containers, because tasks that run in a JVM cannot survive a restart of that JVM.
   */
  @Override
  public CompletionStage<List<Container>> recover() {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public Map<TaskId, AutoCloseable> silence() {
    Map<TaskId, AutoCloseable> held = new LinkedHashMap<>();
    containers.all().forEach(container -> held.put(container.task(), container.silence()));
    return held;
  }

  @Override
  public void close() {
    if (!containers.shut()) {
      return;
    }
    List<JvmContainer> open = containers.all();
    open.forEach(JvmContainer::abandon);
    containers.removeAll(loop, CLOSE_LIMIT);
    if (!loop.isCurrent()) {
      open.forEach(JvmRuntime::join);
    }
    work.close();
    loop.close();
  }

  private static void join(JvmContainer container) {
    try {
      for (Thread thread : container.dyingThreads()) {
        if (thread != Thread.currentThread()) {
          thread.join(JOIN_MILLIS);
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<Fault> unanswerable(ContainerSpec spec) {
    return images.unanswerable(spec, callbacks.keySet());
  }

  TeardownQueue teardowns() {
    return teardowns;
  }

  JvmImages images() {
    return images;
  }

  RemainingThreads remainingThreads() {
    return remainingThreads;
  }

  ThreadScans scans() {
    return scans;
  }

  @Nullable HealthCallback callback(String name) {
    return callbacks.get(name);
  }

  void forget(JvmContainer container) {
    containers.remove(container);
  }

  /** Configures and creates a {@link JvmRuntime}. A builder is not thread-safe. */
  public static final class Builder {
    /** The default number of output lines that are kept for each task. See {@link #logLines}. */
    public static final int DEFAULT_LOG_LINES = 10_000;

    /**
     * The default number of output bytes that are kept for each task, which is 1 MiB. See {@link
     * #logBytes}.
     */
    public static final long DEFAULT_LOG_BYTES = 1L << 20;

    private final Time time;
    private final Map<String, HealthCallback> callbacks = new TreeMap<>();
    private JvmImages images = JvmImages.NONE;
    private NodeDescription description = HostFacts.describe("swarm4j-jvm");
    private int logLines = DEFAULT_LOG_LINES;
    private long logBytes = DEFAULT_LOG_BYTES;
    private String threadPrefix = "swarm-jvm";

    private Builder(Time time) {
      this.time = time;
    }

    /**
     * Sets the images that the runtime can run. By default there are none.
     *
     * @param registered the images
     * @return this builder
     */
    public Builder images(JvmImages registered) {
      images = registered;
      return this;
    }

    /**
     * Sets the host name, platform and resources that the node reports to the managers. The default
     * describes this machine.
     *
     * @param said the description, which also replaces a host name that was set before
     * @return this builder
     */
    public Builder description(NodeDescription said) {
      description = said;
      return this;
    }

    /**
     * Sets the host name that the node reports to the managers. The default is the host name of
     * this machine.
     *
     * @param name the host name
     * @return this builder
     */
    public Builder hostname(String name) {
      description = description.withHostname(name);
      return this;
    }

    /**
     * Adds a health callback that the callback probes of any service can refer to by name,
     * regardless of the service's image.
     *
     * @param name the name of the callback
     * @param callback the code that decides whether a task is healthy
     * @return this builder
     */
    public Builder callback(String name, HealthCallback callback) {
      callbacks.put(name, callback);
      return this;
    }

    /**
     * Sets how many of the latest output lines are kept for each task. The default is 10,000.
     *
     * @param most the maximum number of lines
     * @return this builder
     */
    public Builder logLines(int most) {
      logLines = most;
      return this;
    }

    /**
     * Sets how many bytes of the latest output are kept for each task. The default is 1 MiB.
     *
     * @param most the maximum number of bytes
     * @return this builder
     */
    public Builder logBytes(long most) {
      logBytes = most;
      return this;
    }

    /**
     * Sets the prefix for the names of the runtime's threads. The default is {@code swarm-jvm}.
     *
     * @param prefix the prefix
     * @return this builder
     */
    public Builder threadPrefix(String prefix) {
      threadPrefix = prefix;
      return this;
    }

    /**
     * Creates and starts the runtime.
     *
     * @return the runtime, which the caller must close
     */
    public JvmRuntime build() {
      return new JvmRuntime(this);
    }
  }
}
