package io.swarm4j.process;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskLog;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.agent.internal.OpenContainers;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.JavaImages;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.os.internal.OperatingSystems;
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
 * A runtime that runs tasks as operating system processes on this machine. It needs neither Docker
 * nor root privileges.
 *
 * <pre>{@code
 * ProcessImages images = ProcessImages.builder().image("sleeper", "sleep", "3600").build();
 * Swarm swarm =
 *     Swarm.builder()
 *         .runtime(
 *             (node, time, loop) ->
 *                 ProcessRuntime.builder(time, Path.of("run", node.name())).images(images).build())
 *         .start();
 * }</pre>
 *
 * <p>A task consists of its main process and all of that process's descendants, which are killed
 * when the main process exits. If this JVM crashes, {@link #recover} kills the remaining processes
 * after the restart. The package documentation lists the variables and folders that a task gets.
 *
 * <p>Processes are not isolated as containers are. A task with a setting that a process cannot
 * have, such as a different user, is rejected. Limits of memory, CPU and process count are enforced
 * only if this JVM has a writable control group of its own. Otherwise the runtime logs one warning
 * and runs the tasks without limits. The node's engine label {@link #LIMITS_LABEL} shows which case
 * applies.
 *
 * <p>The runtime owns its data folder, an event loop, and worker threads for blocking calls. It is
 * thread-safe.
 */
public final class ProcessRuntime implements Runtime {
  /**
   * The engine label of a node that shows how resource limits are enforced. Its value is {@code v1}
   * or {@code v2} for the version of control groups, or {@code none} if limits are not enforced.
   */
  public static final String LIMITS_LABEL = JavaImages.LIMITS;

  private static final Logger LOG = LoggerFactory.getLogger(ProcessRuntime.class);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  static {
    ProcessExtension.Installer.grant((builder, added) -> builder.extension = added);
  }

  private final Time time;
  private final ProcessImages images;
  private final Map<String, HealthCallback> callbacks;
  private final long logFileBytes;
  private final int logFiles;
  private final DataDirectory data;
  private final Cgroups cgroups;
  private final @Nullable ProcessExtension extension;
  private final NodeDescription description;
  private final boolean canGuard;
  private final CommandPrefix freshStart = new CommandPrefix();
  private final ProcessTree tree;
  private final AtomicBoolean warned = new AtomicBoolean();
  private final Loop loop;
  private final BlockingWork work;
  private final ProcessMeter meter;
  private final OpenContainers<ProcessContainer> containers =
      new OpenContainers<>("the process runtime");

  private ProcessRuntime(Builder builder, DataDirectory data) {
    this.data = data;
    this.time = builder.time;
    this.tree = new ProcessTree(time);
    this.images = builder.extension == null ? builder.images : builder.images.withoutDirect();
    this.extension = builder.extension;
    this.callbacks = Collections.unmodifiableMap(new TreeMap<>(builder.callbacks));
    this.logFileBytes = builder.logFileBytes;
    this.logFiles = builder.logFiles;
    this.cgroups = Cgroups.detect();
    this.canGuard = freshStart.setsLimitMark() && LeaseGuard.supportsProcesses();
    Map<String, String> labels =
        new TreeMap<>(extension == null ? Map.of() : extension.engineLabels());
    labels.put(LIMITS_LABEL, cgroups.version().name().toLowerCase(Locale.ROOT));
    labels.put(FenceLabels.GUARD, Boolean.toString(canGuard()));
    this.description =
        Optional.ofNullable(builder.description)
            .orElseGet(() -> HostFacts.describe("swarm4j-process"))
            .withImages(new NodeDescription.Images(images.names(), false))
            .withEngineLabels(labels);
    this.loop = time.newLoop("swarm-process-runtime");
    this.work = new BlockingWork(time, "swarm-process-work", loop);
    this.meter = new ProcessMeter(work);
    if (extension != null) {
      extension.opened(data.memory());
    }
  }

  /**
   * Returns a builder for a process runtime with the default options.
   *
   * @param time the source of time and threads, which must use real time because processes cannot
   *     run on virtual time
   * @param directory the runtime's data folder, which no other runtime may use at the same time
   */
  public static Builder builder(Time time, Path directory) {
    return new Builder(time, directory);
  }

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return work.call(() -> {
      if (name.isEmpty() && scope != null) {
        LocalFiles.deleteTree(data.volumes(scope));
        return true;
      }
      if (scope == null && extension != null) {
        extension.deleteVolume(name);
      }
      return new VolumeFolders(data.volumes(scope), work, this::storages).delete(name);
    });
  }

  @Override
  public CompletionStage<List<Volumes.Held>> heldVolumes() {
    return work.call(data::heldVolumes);
  }

  @Override
  public NodeDescription describe() {
    return description;
  }

  @Override
  public Container create(TaskContext task) {
    UnsupportedSettings.check(task, extension != null);
    TaskFolder folder = data.task(task.task().id(), task.scope());
    if (extension != null) {
      folder =
          new TaskFolder(
              folder.disk(),
              folder.memory(),
              extension.volumes(
                  task.scope() == null && ComposeProject.includes(task.service()),
                  folder.volumes()));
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

  private List<VolumeStorage> storages(String image, boolean ofProject) {
    ProcessExtension present = extension;
    return List.of(
        present == null
            ? new FolderStorage("process", work, data::volumes)
            : new FolderStorage(
                "program", work, scope -> present.volumes(ofProject, data.volumes(scope))));
  }

  @Override
  public Volumes volumes() {
    return new VolumeFolders(data.volumes(), work, this::storages);
  }

  /**
   * Kills the processes and deletes the task folders that a previous run of this runtime has left
   * behind. No task is taken over, so the resulting list is always empty.
   */
  @Override
  public CompletionStage<List<Container>> recover() {
    return work.call(() -> {
      data.clear(tree, openTaskIds());
      return List.<Container>of();
    });
  }

  private Set<String> openTaskIds() {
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

  boolean canGuard() {
    return canGuard;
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

  CommandPrefix freshStart() {
    return freshStart;
  }

  @Nullable HealthCallback callback(String name) {
    return callbacks.get(name);
  }

  /**
   * Creates the control groups that enforce a task's limits. Returns an empty optional if the task
   * has no limit that can be enforced. Logs a warning the first time that a limit cannot be
   * enforced.
   */
  Optional<TaskCgroup> limits(String task, ResourceRequirements wanted) throws IOException {
    if (!cgroups.canEnforce(wanted) && warned.compareAndSet(false, true)) {
      LOG.warn(
          "some resource limits of tasks are not enforced, because this JVM has no writable control"
              + " group of its own; under systemd, run it in a unit with Delegate=yes");
    }
    return cgroups.create(data.cgroup(task), wanted);
  }

  void forget(ProcessContainer container) {
    containers.remove(container);
  }

  /** A builder for a {@link ProcessRuntime}. Not thread-safe. */
  public static final class Builder {
    /** The default size at which a task's log file is rotated, 10 MiB. See {@link #logRotation}. */
    public static final long DEFAULT_LOG_FILE_BYTES = 10L << 20;

    /** The default number of log files that are kept for each task. See {@link #logRotation}. */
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

    /**
     * Sets the images that the runtime can run. By default, only {@link ProcessImages#DIRECT} is
     * available.
     */
    public Builder images(ProcessImages registered) {
      images = registered;
      return this;
    }

    /**
     * Sets the description, such as the platform and resources, that the node reports to the
     * managers. By default, it is detected from this machine.
     */
    public Builder description(NodeDescription said) {
      description = said;
      return this;
    }

    /**
     * Registers a health check under a name, by which the callback probe of any task can refer to
     * it. By default, no callbacks are registered.
     */
    public Builder callback(String name, HealthCallback callback) {
      callbacks.put(name, callback);
      return this;
    }

    /**
     * Sets how much output is kept for each task. The default is three files of 10 MiB each.
     *
     * @param fileBytes the size in bytes at which a new log file is started
     * @param files the number of log files to keep
     * @throws io.swarm4j.model.InvalidSpecException if either argument is not positive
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
     * Creates and starts the runtime, which locks its data folder until it is closed.
     *
     * @throws UnavailableException if another runtime uses the folder, if the folder cannot be
     *     written, or if this JVM runs on Windows
     */
    public ProcessRuntime build() {
      OperatingSystems.requireLinuxOrMacOs("programs, stand-ins and other host processes");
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
