package io.swarm4j.process;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.HostFacts;
import io.swarm4j.agent.OpenContainers;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.Volumes;
import io.swarm4j.internal.Folders;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.process.internal.ProcessExtension;
import io.swarm4j.process.internal.TaskExtension;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks as processes of this machine; see the package for what they find there.
 *
 * <p>A task is its first process and all that this one starts: when it ends, they are killed, and
 * if this JVM crashes, {@link #recover} kills them in its next life. Limits of memory, CPU and
 * processes need a control group that this JVM has for itself; without one they are not enforced,
 * which the log says once and the node's label {@code swarm4j.limits} always ({@code none}, {@code
 * v1} or {@code v2}). Works without root. What a process cannot be given, such as a user of its
 * own, is refused.
 */
public final class ProcessRuntime implements Runtime {
  /** The engine label that says how limits are enforced. */
  public static final String LIMITS_LABEL = "swarm4j.limits";

  private static final Logger LOG = LoggerFactory.getLogger(ProcessRuntime.class);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  private final Time time;
  private final ProcessImages images;
  private final Map<String, HealthCallback> callbacks;
  private final long logFileBytes;
  private final int logFiles;
  private final DataDirectory data;
  private final Cgroups cgroups;
  private final @Nullable ProcessExtension extension;
  private final NodeDescription description;
  private final FreshStart freshStart = new FreshStart();
  private final ProcessTree tree = new ProcessTree();
  private final AtomicBoolean warned = new AtomicBoolean();
  private final Loop loop;
  private final BlockingWork work;
  private final ProcessMeter meter;
  private final OpenContainers<ProcessContainer> containers =
      new OpenContainers<>("the process runtime");

  private ProcessRuntime(Builder builder, DataDirectory data) {
    this.data = data;
    this.time = builder.time;
    this.images = builder.extension == null ? builder.images : builder.images.withoutDirect();
    this.extension = builder.extension;
    this.callbacks = Collections.unmodifiableMap(new TreeMap<>(builder.callbacks));
    this.logFileBytes = builder.logFileBytes;
    this.logFiles = builder.logFiles;
    this.cgroups = Cgroups.detect();
    this.description =
        Optional.ofNullable(builder.description)
            .orElseGet(() -> HostFacts.describe("swarm4j-process"))
            .withImages(new NodeDescription.Images(images.names(), false))
            .withEngineLabels(
                Map.of(LIMITS_LABEL, cgroups.version().name().toLowerCase(Locale.ROOT)));
    this.loop = time.newLoop("swarm-process-runtime");
    this.work = new BlockingWork(time, "swarm-process-work", loop);
    this.meter = new ProcessMeter(work);
    if (extension != null) {
      extension.opened(data.memory());
    }
  }

  /**
   * Starts from the defaults.
   *
   * @param time real time: processes do not wait
   * @param directory the folder of this runtime, and of no other at the same time
   */
  public static Builder builder(Time time, Path directory) {
    return new Builder(time, directory);
  }

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return name.isEmpty() && scope != null
        ? work.call(
            () -> {
              Folders.delete(data.volumes(scope));
              return true;
            })
        : new VolumeFolders(data.volumes(scope), work).remove(name);
  }

  @Override
  public NodeDescription describe() {
    return description;
  }

  @Override
  public Container create(TaskContext task) {
    Unsupported.check(task, extension != null);
    TaskFolder folder = data.task(task.task().id(), task.scope());
    if (extension != null) {
      folder =
          new TaskFolder(folder.disk(), folder.memory(), extension.volumes(task, folder.volumes()));
    }
    TaskLog log = new TaskLog(new RotatingLog(folder.log(), logFileBytes, logFiles), time, work);
    ProcessContainer container =
        new ProcessContainer(task, this, loop, work, folder, log, data.mark(task.task().id()));
    containers.add(container);
    return container;
  }

  @Override
  public List<Fault> unanswerable(ContainerSpec spec) {
    ProcessImages.Entry image = images.find(spec.image());
    return image == null || (extension != null && extension.isMissing(spec.image()))
        ? List.of()
        : new ProbeCommandCheck(
                spec,
                image.env(),
                callbacks.keySet(),
                extension == null ? Set.of() : extension.commands(spec.image()))
            .faults();
  }

  @Override
  public Volumes volumes() {
    return new VolumeFolders(data.volumes(), work);
  }

  /** Ends what a previous incarnation has left behind; nothing is taken over. */
  @Override
  public CompletionStage<List<Container>> recover() {
    return work.call(
        () -> {
          data.clear(tree, present());
          return List.<Container>of();
        });
  }

  private Set<String> present() {
    return containers.tasks().stream().map(TaskId::toString).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    if (!containers.shut()) {
      return;
    }
    containers.removeAll(loop, CLOSE_LIMIT);
    work.close();
    loop.close();
    data.close();
    if (extension != null) {
      extension.close();
    }
  }

  TaskExtension extend(TaskContext task, TaskFolder folder) throws IOException {
    return extension == null ? TaskExtension.NONE : extension.extend(task, folder.disk());
  }

  ProcessImages images() {
    return images;
  }

  String identity() {
    return data.identity();
  }

  ProcessMeter meter() {
    return meter;
  }

  ProcessTree tree() {
    return tree;
  }

  FreshStart freshStart() {
    return freshStart;
  }

  @Nullable HealthCallback callback(String name) {
    return callbacks.get(name);
  }

  /** The control group that enforces a task's limits, if it has any and this can be done. */
  Optional<TaskCgroup> limits(String task, ResourceRequirements wanted) throws IOException {
    if (!cgroups.canEnforce(wanted) && warned.compareAndSet(false, true)) {
      LOG.warn(
          "limits of tasks are not all enforced: this process needs a control group of its own that"
              + " it may write, under systemd a unit with Delegate=yes");
    }
    return cgroups.create(data.cgroup(task), wanted);
  }

  void forget(ProcessContainer container) {
    containers.remove(container);
  }

  /** Options of a process runtime. */
  public static final class Builder {
    /** Size of a log file unless {@link #logRotation} says otherwise: 10 MiB. */
    public static final long DEFAULT_LOG_FILE_BYTES = 10L << 20;

    /** Number of log files per task unless {@link #logRotation} says otherwise. */
    public static final int DEFAULT_LOG_FILES = 3;

    private final Time time;
    private final Path directory;
    private final Map<String, HealthCallback> callbacks = new TreeMap<>();
    private ProcessImages images = ProcessImages.NONE;
    private @Nullable NodeDescription description;
    private @Nullable ProcessExtension extension;
    private long logFileBytes = DEFAULT_LOG_FILE_BYTES;
    private int logFiles = DEFAULT_LOG_FILES;

    private Builder(Time time, Path directory) {
      this.time = time;
      this.directory = directory;
    }

    /** The images that can be run; by default only {@link ProcessImages#DIRECT}. */
    public Builder images(ProcessImages registered) {
      images = registered;
      return this;
    }

    /** What the node says of itself; by default the facts of this machine. */
    public Builder description(NodeDescription said) {
      description = said;
      return this;
    }

    /**
     * Extends the runtime, which then has no image but those given.
     *
     * @deprecated only for other parts of this library
     */
    @Deprecated(since = "0.4.0")
    public Builder extension(ProcessExtension added) {
      extension = added;
      return this;
    }

    /** Adds a check that callback probes of all tasks can name. */
    public Builder callback(String name, HealthCallback callback) {
      callbacks.put(name, callback);
      return this;
    }

    /**
     * How much output is kept per task.
     *
     * @param fileBytes size from which on a new file is begun
     * @param files how many files are kept
     */
    public Builder logRotation(long fileBytes, int files) {
      Check.of("logRotation")
          .that(fileBytes > 0, "fileBytes", fileBytes, "more than 0")
          .that(files >= 1, "files", files, "1 or more")
          .orThrow();
      logFileBytes = fileBytes;
      logFiles = files;
      return this;
    }

    /**
     * Starts the runtime.
     *
     * @throws UnavailableException if another runtime uses the folder, or it cannot be written
     */
    public ProcessRuntime build() {
      DataDirectory data = DataDirectory.open(directory);
      try {
        return new ProcessRuntime(this, data);
      } catch (RuntimeException failure) {
        data.close();
        throw failure;
      }
    }
  }
}
