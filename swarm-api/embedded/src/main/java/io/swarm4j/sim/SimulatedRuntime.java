package io.swarm4j.sim;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.Resources;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.JavaImages;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A runtime that simulates tasks instead of running them. Each task is a state machine that behaves
 * as the {@link SimulatedImage} registered for its image prescribes.
 *
 * <p>An operation without a delay has finished when the call returns, and its stage is already
 * complete. This class is not thread-safe, and must be used on the thread of its loop.
 */
public final class SimulatedRuntime implements Runtime {
  private static final String VERSION = JavaImages.SIMULATOR;

  private final Loop loop;
  private final Chance chance;
  private final Map<String, SimulatedImage> images;
  private final Map<TaskId, SimulatedContainer> containers = new LinkedHashMap<>();
  private NodeDescription description =
      new NodeDescription(
          "simulated",
          new Platform("linux", "amd64"),
          Resources.of(4, 16L << 30),
          VERSION,
          Map.of(FenceLabels.GUARD, "true"),
          List.of());
  private Duration extraDelay = Duration.ZERO;
  private double failures;
  private Consumer<SimulatedContainer> starts = _ -> {};
  private @Nullable SimulatedDisk disk;
  private boolean closed;
  private boolean poweredOff;

  /**
   * Creates a runtime without tasks.
   *
   * @param images the behavior of each image. A key with a tag matches only that tag, and a key
   *     without one matches all tags. Other images behave like {@link SimulatedImage#INSTANT}.
   */
  public SimulatedRuntime(Loop loop, Chance chance, Map<String, SimulatedImage> images) {
    this.loop = loop;
    this.chance = chance;
    this.images = new LinkedHashMap<>(images);
  }

  /** Creates a runtime in which every image behaves like {@link SimulatedImage#INSTANT}. */
  public static SimulatedRuntime instant(Loop loop, Chance chance) {
    return new SimulatedRuntime(loop, chance, Map.of());
  }

  /** Sets the behavior of an image for tasks that are created from now on. */
  public void behave(String image, SimulatedImage behaviour) {
    images.put(image, behaviour);
  }

  /**
   * Sets the node description that {@link #describe()} returns. The default is a linux/amd64 node
   * with 4 CPUs and 16 GiB of memory.
   */
  public void describeAs(NodeDescription said) {
    if (said.engineLabels().containsKey(FenceLabels.GUARD)
        || !said.engineVersion().equals(VERSION)) {
      description = said;
    } else {
      // Replacing the labels of a simulated engine does not take its guard away.
      Map<String, String> labels = new TreeMap<>(said.engineLabels());
      labels.put(FenceLabels.GUARD, "true");
      description = said.withEngineLabels(labels);
    }
  }

  @Override
  public NodeDescription describe() {
    return description;
  }

  @Override
  public Container create(TaskContext task) {
    if (closed) {
      throw new UnavailableException("the simulated runtime is closed");
    }
    SimulatedImage behaviour = behaviour(task.service().task().container().image());
    SimulatedContainer container =
        FenceLabels.isSingleWriter(task.service())
            ? new SimulatedWriter(this, task, behaviour)
            : new SimulatedContainer(this, task, behaviour);
    containers.put(container.task(), container);
    return container;
  }

  private SimulatedImage behaviour(String reference) {
    SimulatedImage exact = images.get(reference);
    if (exact != null) {
      return exact;
    }
    return images.getOrDefault(ImageNames.repository(reference), SimulatedImage.INSTANT);
  }

  /**
   * Returns the containers that a restarted agent takes over. These are the containers that have
   * started, including those that have exited since. Containers that have not started are removed,
   * so that a start which the previous agent requested cannot take effect later.
   */
  @Override
  public CompletionStage<List<Container>> recover() {
    List<Container> found = new ArrayList<>();
    for (SimulatedContainer container : List.copyOf(containers.values())) {
      if (container.hasStarted()) {
        found.add(container);
      } else {
        container.remove();
      }
    }
    return CompletableFuture.completedFuture(found);
  }

  /** Makes a task exit with the given code. Does nothing if the task is not running here. */
  public void crash(TaskId task, int exitCode) {
    SimulatedContainer container = containers.get(task);
    if (container != null) {
      container.end(exitCode, "");
    }
  }

  /**
   * Makes the health probes of a task succeed or fail from now on. Does nothing if the task does
   * not exist here.
   */
  public void setHealthy(TaskId task, boolean healthy) {
    SimulatedContainer container = containers.get(task);
    if (container != null) {
      container.setHealthy(healthy);
    }
  }

  /**
   * Simulates a power loss. All tasks disappear without reporting an exit, and operations on them
   * no longer complete.
   */
  public void powerOff() {
    poweredOff = true;
    containers.values().forEach(SimulatedContainer::vanish);
    containers.clear();
  }

  /**
   * Adds a delay to every subsequent preparation, start and stop of a task. The default is zero.
   */
  public void slowDown(Duration extra) {
    extraDelay = extra;
  }

  /**
   * Makes each subsequent preparation and start fail with the given probability, or with the
   * image's own probability if that is higher. The default is 0.
   */
  public void failStarts(double probability) {
    failures = probability;
  }

  /** Reverses {@link #slowDown}, {@link #failStarts} and {@link #setHealthy}. */
  public void recoverFromFaults() {
    extraDelay = Duration.ZERO;
    failures = 0;
    containers.values().forEach(container -> container.setHealthy(true));
  }

  /** Sets the listener that is called whenever a task starts. */
  void onStart(Consumer<SimulatedContainer> listener) {
    starts = listener;
  }

  void started(SimulatedContainer task) {
    starts.accept(task);
  }

  /**
   * Returns the secrets and configs that a task can currently read, or an empty list if the task
   * does not exist here.
   */
  public List<TaskFile> files(TaskId task) {
    SimulatedContainer container = containers.get(task);
    return container == null ? List.of() : container.files();
  }

  /**
   * Returns the environment variables of a task, or an empty map if the task does not exist here.
   */
  public Map<String, String> env(TaskId task) {
    SimulatedContainer container = containers.get(task);
    return container == null ? Map.of() : container.context().env();
  }

  /** Returns whether a task is running in this runtime. */
  public boolean isRunning(TaskId task) {
    SimulatedContainer container = containers.get(task);
    return container != null && container.isRunning();
  }

  /** Returns whether a task exists here but has not yet begun to listen on its declared ports. */
  boolean isSilent(TaskId task) {
    SimulatedContainer container = containers.get(task);
    return container != null && !container.hasListened();
  }

  /** Returns whether a task was created here and has not been removed. */
  boolean has(TaskId task) {
    return containers.containsKey(task);
  }

  /** Returns the running tasks, in order of creation. */
  public List<TaskId> runningTasks() {
    return containers.values().stream()
        .filter(SimulatedContainer::isRunning)
        .map(SimulatedContainer::task)
        .toList();
  }

  /**
   * Returns {@code usual} plus the extra delay set by {@link #slowDown}. Null means no delay, both
   * in the argument and in the result.
   */
  @Nullable Duration withExtraDelay(@Nullable Duration usual) {
    if (extraDelay.isZero()) {
      return usual;
    }
    return usual == null ? extraDelay : usual.plus(extraDelay);
  }

  /** Returns the number of running tasks. */
  public int running() {
    return (int) containers.values().stream().filter(SimulatedContainer::isRunning).count();
  }

  /** Returns the tasks that were created and have not been removed, in order of creation. */
  public List<TaskId> tasks() {
    return List.copyOf(containers.keySet());
  }

  boolean isPoweredOff() {
    return poweredOff;
  }

  Loop loop() {
    return loop;
  }

  /**
   * Decides at random whether a preparation or start fails. Uses the higher of the given
   * probability and the one set by {@link #failStarts}.
   */
  boolean drawFailure(double probability) {
    double either = Math.max(probability, failures);
    return either > 0 && chance.withProbability(either);
  }

  void forget(SimulatedContainer container) {
    containers.remove(container.task(), container);
  }

  /**
   * Removes all tasks asynchronously on the runtime's loop. This method may be called from any
   * thread.
   */
  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      List.copyOf(containers.values()).forEach(SimulatedContainer::remove);
    });
  }

  /**
   * Sets how many CPU cores a task keeps busy from now on, overriding {@link SimulatedImage#CPU}.
   * Does nothing if the task does not exist here.
   *
   * @throws IllegalArgumentException if {@code cores} is negative or NaN
   * @since 0.3.0
   */
  public void setCpu(TaskId task, double cores) {
    if (!(cores >= 0)) {
      throw new IllegalArgumentException("cores must be 0 or more, but is " + cores);
    }
    SimulatedContainer container = containers.get(task);
    if (container != null) {
      container.setCpu(cores);
    }
  }

  /** Returns the containers of single writers, including those that have ended. */
  List<SimulatedWriter> writers() {
    return containers.values().stream()
        .filter(SimulatedWriter.class::isInstance)
        .map(SimulatedWriter.class::cast)
        .toList();
  }

  /**
   * Makes the tasks of this runtime keep their volumes on a disk. By default, mounts have no
   * effect.
   */
  void mount(SimulatedDisk newDisk) {
    disk = newDisk;
  }

  @Nullable SimulatedDisk disk() {
    return disk;
  }

  void provideVolumes(TaskContext task) {
    if (disk != null) {
      disk.provide(task);
    }
  }

  List<SimulatedContainer> containers() {
    return List.copyOf(containers.values());
  }
}
