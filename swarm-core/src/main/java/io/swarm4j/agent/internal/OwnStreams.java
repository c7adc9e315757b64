package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.End;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens streams to a node's tasks for callers in the node's own process, without going through a
 * manager. This class is thread-safe.
 */
final class OwnStreams implements NodeStreams {
  private static final long NO_SESSION = 0;

  private final Loop loop;
  private final TaskStreams streams;
  private final Map<Long, Consumer<FromTask>> receivers = new HashMap<>(); // Confined to the loop.
  private final AtomicLong last = new AtomicLong();

  OwnStreams(
      Loop loop,
      Function<TaskId, @Nullable TaskRun> runs,
      NodeMeter meter,
      NodeTransfers transfers) {
    this.loop = loop;
    this.streams =
        new TaskStreams(
            loop,
            NO_SESSION,
            runs,
            meter,
            transfers,
            _ -> CompletableFuture.completedFuture(PublishedPorts.UNKNOWN),
            this::handle);
  }

  @Override
  public Stream open(NodeId node, TaskRequest request, long credit, Consumer<FromTask> receiver) {
    long id = last.incrementAndGet();
    loop.execute(() -> {
      receivers.put(id, receiver);
      streams.handle(id, new ToTask.Open(request, credit));
    });
    return part ->
        loop.execute(() -> {
          if (part instanceof ToTask.Cancel) {
            receivers.remove(id);
          }
          streams.handle(id, part);
        });
  }

  private void handle(ToManager.StreamPart message) {
    FromTask part = message.part();
    Consumer<FromTask> receiver =
        part instanceof End ? receivers.remove(message.stream()) : receivers.get(message.stream());
    if (receiver != null) {
      receiver.accept(part);
    }
  }

  /** Ends all open streams with a failure. This method must be called on the agent's loop. */
  void close() {
    streams.close();
    List<Consumer<FromTask>> open = List.copyOf(receivers.values());
    receivers.clear();
    Outcome stopped = new Outcome.Failed(Cause.NODE_UNREACHABLE, "this node has stopped");
    open.forEach(receiver -> receiver.accept(new End(stopped)));
  }
}
