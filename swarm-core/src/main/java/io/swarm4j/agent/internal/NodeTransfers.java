package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.archive.internal.ConfinedEntries;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.TaskState;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests for the files of a node's tasks and volumes, and keeps tasks from changing a
 * volume meanwhile.
 *
 * <p>The requests for one volume run in the order of their arrival, also across sessions. A request
 * of a former leader has therefore ended before one of its successor begins. This class is confined
 * to the agent's loop.
 */
final class NodeTransfers {
  /** How many bytes of an archive may be under way. Heartbeats share their connection. */
  private static final long WINDOW = 256 * 1024;

  private static final long WINDOW_OF_A_MOVE = 4 * WINDOW;

  private final Agent agent;
  private final Loop loop;
  private final Collection<TaskRun> runs;

  /** The requests for each volume, of which the first is running. */
  private final Map<Held, Deque<Queued>> queues = new LinkedHashMap<>();

  /** The streams that must end before a task stops, with whether each has paused the task. */
  private final Map<TaskRun, Map<TransferStream, Boolean>> bound = new LinkedHashMap<>();

  /** The removals of the tasks that the leader has withdrawn while they could still write. */
  private final Map<TaskRun, CompletableFuture<?>> withdrawn = new LinkedHashMap<>();

  /** Whether the node's process is about to end, and could not resume a task. */
  private boolean refusesPauses;

  private record Queued(FileRequest.OfVolume request, TransferStream stream) {}

  NodeTransfers(Agent agent, Loop loop, Collection<TaskRun> runs) {
    this.agent = agent;
    this.loop = loop;
    this.runs = runs;
  }

  /** Creates the stream of a request, which begins in a later step of the loop. */
  TransferStream open(FileRequest request, long credit, Consumer<FromTask> out) {
    long window =
        request instanceof FileRequest.Receive ? WINDOW_OF_A_MOVE : request.hasInput() ? WINDOW : 0;
    TransferStream stream = new TransferStream(loop, credit, window, out);
    loop.execute(() -> {
      switch (request) {
        case FileRequest.OfTask ofTask -> begin(ofTask, stream);
        case FileRequest.OfVolume ofVolume -> enqueue(new Queued(ofVolume, stream));
      }
    });
    return stream;
  }

  private void begin(FileRequest.OfTask request, TransferStream stream) {
    TaskRun run = agent.run(request.task());
    if (run == null || run.container() == null || run.status().state().isBefore(TaskState.READY)) {
      stream.fail(Cause.NO_SUCH_TASK, "the node has no container for task " + request.task());
    } else if (run.isStopping() && run.isLive()) {
      stream.fail(Cause.REFUSED, "the task is stopping; try again when it has ended");
    } else if (run.container() instanceof TaskStorage files) {
      bind(run, stream, false);
      stream.run(files.threads(), (in, out) -> transfer(request, files, in, out));
    } else {
      stream.fail(Cause.REFUSED, "the task has no files of its own, because of its runtime");
    }
  }

  private static FileRequest.Result transfer(
      FileRequest.OfTask request, TaskStorage files, InputStream in, OutputStream out)
      throws IOException {
    String path =
        switch (request) {
          case FileRequest.ReadTask read -> read.path();
          case FileRequest.WriteTask write -> write.folder();
        };
    try {
      if (request.hasInput()) {
        files.unpack(path, ConfinedEntries.of(new TarReader(in)));
      } else {
        TarWriter.write(files.read(path), out);
      }
    } catch (NoSuchFileException missing) {
      throw new NotFoundException("the task has no file or folder " + path);
    }
    return FileRequest.Result.NONE;
  }

  private void enqueue(Queued next) {
    VolumeStorage.Name name = next.request().place().volume();
    Held volume = new Held(name.scopeId(), name.name());
    Deque<Queued> queue = queues.computeIfAbsent(volume, _ -> new ArrayDeque<>());
    queue.add(next);
    if (queue.size() == 1) {
      beginFirst(volume, queue);
    }
  }

  private void beginFirst(Held volume, Deque<Queued> queue) {
    Queued first = queue.getFirst();
    var _ =
        first.stream()
            .idle()
            .thenRunAsync(
                () -> {
                  queue.removeFirst();
                  if (queue.isEmpty()) {
                    queues.remove(volume);
                    List.copyOf(runs).stream()
                        .filter(run -> run.isLive() && run.status().state() == TaskState.READY)
                        .forEach(TaskRun::advance);
                  } else {
                    beginFirst(volume, queue);
                  }
                },
                loop);
    CompletableFuture<?>[] removals =
        withdrawn.entrySet().stream()
            .filter(each -> !each.getKey().isAssigned() || each.getKey().mounts(volume, false))
            .map(Map.Entry::getValue)
            .toArray(CompletableFuture[]::new);
    Callbacks.thenRun(
        CompletableFuture.allOf(removals),
        () -> {
          if (!first.stream().hasEnded()) {
            begin(first.request(), volume, first.stream());
          }
        });
  }

  /** Delays the requests for the volumes of a task that the leader no longer knows. */
  void withdrawn(TaskRun run, CompletionStage<?> removed) {
    withdrawn.put(
        run,
        removed.handleAsync((_, _) -> withdrawn.keySet().remove(run), loop).toCompletableFuture());
  }

  private void begin(FileRequest.OfVolume request, Held volume, TransferStream stream) {
    FileRequest.Place place = request.place();
    List<VolumeStorage> storages =
        VolumeStorage.Provider.of(agent.runtime(), place.image(), place.ofProject());
    if (storages.isEmpty()) {
      stream.fail(Cause.REFUSED, "the node's runtime has no access to the files of volumes");
      return;
    }
    List<CompletableFuture<?>> pauses = new ArrayList<>();
    for (TaskRun run : List.copyOf(runs)) {
      if (!run.isLive()
          || !run.status().state().isAfter(TaskState.READY)
          || !obstructs(run, volume, request)) {
        continue;
      }
      String task = "task " + run.assignment().name();
      if (!(request instanceof FileRequest.Export export)) {
        stream.fail(Cause.REFUSED, task + " uses volume " + volume.name() + "; stop it first");
      } else if (!export.pauses()) {
        stream.fail(
            Cause.REFUSED,
            task
                + " writes to volume "
                + volume.name()
                + "; stop it, or have it paused with --pause or archivePausingWriters");
      } else if (refusesPauses) {
        stream.fail(Cause.REFUSED, "the node is restarting; try again when it is back");
      } else if (run.isStopping() || run.status().container() == null) {
        stream.fail(Cause.REFUSED, task + " is starting or stopping; try again");
      } else if (!(run.container() instanceof TaskStorage files)) {
        stream.fail(Cause.REFUSED, task + " cannot be paused on its runtime; stop it first");
      } else if (!stream.hasEnded()) {
        bind(run, stream, true);
        run.setPaused(true);
        pauses.add(files.pause().toCompletableFuture());
      }
    }
    Set<String> tasks = runs.stream().map(run -> run.id().toString()).collect(Collectors.toSet());
    var _ =
        CompletableFuture.allOf(pauses.toArray(CompletableFuture[]::new))
            .whenCompleteAsync(
                (_, failure) -> {
                  if (failure != null) {
                    stream.fail(
                        Cause.REFUSED,
                        "a writer could not be paused: " + Failures.message(failure));
                  }
                  stream.run(
                      storages.getFirst().threads(),
                      (in, out) -> VolumeFiles.of(storages, request).run(request, tasks, in, out));
                },
                loop);
  }

  /** Checks whether a task must not run during a request. */
  private static boolean obstructs(TaskRun run, Held volume, FileRequest.OfVolume request) {
    // A discard deletes only a volume of its own, but a task may use the one that has that name.
    return !(request instanceof FileRequest.Inspect || request instanceof FileRequest.Discard)
        && run.mounts(volume, request instanceof FileRequest.Export);
  }

  /** Returns the volume for whose transfer a prepared task must wait, or null. */
  @Nullable String awaitedBy(TaskRun run) {
    return queues.entrySet().stream()
        .filter(queue -> obstructs(run, queue.getKey(), queue.getValue().getFirst().request()))
        .map(queue -> queue.getKey().name())
        .findFirst()
        .orElse(null);
  }

  private void bind(TaskRun run, TransferStream stream, boolean pauses) {
    Map<TransferStream, Boolean> streams = bound.computeIfAbsent(run, _ -> new LinkedHashMap<>());
    streams.put(stream, pauses);
    Callbacks.thenRun(
        stream.released(),
        () -> {
          streams.remove(stream);
          if (streams.isEmpty()) {
            bound.remove(run);
          }
          if (pauses && !isPaused(run) && run.container() instanceof TaskStorage files) {
            var _ = files.resume().thenRunAsync(() -> run.setPaused(isPaused(run)), loop);
          }
        });
  }

  private boolean isPaused(TaskRun run) {
    return bound.getOrDefault(run, Map.of()).containsValue(true);
  }

  /**
   * Ends the transfers that keep tasks paused, and refuses further pauses. A task that outlasts
   * this process would otherwise stay paused until the next process has adopted it.
   *
   * @return a future that completes when the paused tasks run again
   */
  CompletableFuture<?> endPauses() {
    refusesPauses = true;
    List<CompletableFuture<?>> resumptions = new ArrayList<>();
    for (TaskRun run : bound.keySet().stream().filter(this::isPaused).toList()) {
      for (TransferStream stream : List.copyOf(bound.getOrDefault(run, Map.of()).keySet())) {
        stream.fail(Cause.REFUSED, "the transfer was given up, because the node is restarting");
      }
      if (run.container() instanceof TaskStorage files) {
        resumptions.add(files.resume().toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(resumptions.toArray(CompletableFuture[]::new));
  }

  /**
   * Ends the transfers that would delay the stop of a task, or that its last writes would spoil.
   */
  void beforeStop(TaskRun run) {
    for (TransferStream stream : List.copyOf(bound.getOrDefault(run, Map.of()).keySet())) {
      stream.fail(Cause.REFUSED, "the transfer was given up, because task " + run.id() + " stops");
    }
  }
}
