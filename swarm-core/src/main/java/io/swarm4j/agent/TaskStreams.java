package io.swarm4j.agent;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.PublishedPorts;
import io.swarm4j.agent.internal.UsageRequest;
import io.swarm4j.agent.protocol.FromTask;
import io.swarm4j.agent.protocol.FromTask.Cause;
import io.swarm4j.agent.protocol.FromTask.End;
import io.swarm4j.agent.protocol.FromTask.Outcome;
import io.swarm4j.agent.protocol.TaskRequest;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToTask;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of the streams that a manager has opened in one session, such as log readings,
 * commands and connections. This class is confined to the agent's loop.
 */
final class TaskStreams {
  private final Loop loop;
  private final long session;
  private final Function<TaskId, @Nullable Container> containers;
  private final NodeMeter meter;
  private final NodeTransfers transfers;
  private final PublishedPorts ports;
  private final Consumer<ToManager.StreamPart> out;
  private final Map<Long, OpenStream> open = new LinkedHashMap<>();

  /**
   * Creates the stream table for a session.
   *
   * @param out sends a message to the manager, and is called on the loop
   */
  TaskStreams(
      Loop loop,
      long session,
      Function<TaskId, @Nullable Container> containers,
      NodeMeter meter,
      NodeTransfers transfers,
      PublishedPorts ports,
      Consumer<ToManager.StreamPart> out) {
    this.ports = ports;
    this.meter = meter;
    this.transfers = transfers;
    this.loop = loop;
    this.session = session;
    this.containers = containers;
    this.out = out;
  }

  void handle(long id, ToTask part) {
    OpenStream stream = open.get(id);
    if (part instanceof ToTask.Open begin) {
      // Opens the stream only if its id is new. A second Open message for the same id is a
      // duplicate, and is ignored.
      if (stream == null) {
        open(id, begin);
      }
    } else if (stream == null) {
      // Ignores a message for a stream that has already ended. No reply is needed, because the
      // manager has either cancelled the stream itself or will receive the stream's End message.
      return;
    } else if (part instanceof ToTask.Cancel) {
      open.remove(id);
      stream.cancel();
    } else {
      stream.handle(part);
    }
  }

  private void open(long id, ToTask.Open begin) {
    TaskRequest request = begin.request();
    if (request instanceof TaskRequest.Meter usage) {
      meter(id, usage.request());
      return;
    } else if (request instanceof TaskRequest.CheckPorts check) {
      ports.check(check).thenAcceptAsync(answer -> send(id, new End(answer)), loop);
      return;
    } else if (request instanceof TaskRequest.Transfer(FileRequest files)) {
      open.put(id, transfers.open(files, begin.credit(), part -> send(id, part)));
      return;
    }
    Container container = containers.apply(request.task());
    if (container == null) {
      String text =
          "the node has no container for task "
              + request.task()
              + "; it has not been created yet, or has been removed";
      send(id, new End(new Outcome.Failed(Cause.NO_SUCH_TASK, text)));
      return;
    }
    Consumer<FromTask> sender = part -> send(id, part);
    OpenStream stream;
    if (request instanceof TaskRequest.ReadLogs logs) {
      stream = new LogStream(loop, begin.credit(), sender, logs.options());
    } else if (request instanceof TaskRequest.Exec exec) {
      stream =
          new InteractiveStream(
              loop,
              begin.credit(),
              sender,
              exec.spec().stdin(),
              streams -> run(container, exec.spec(), streams));
    } else if (request instanceof TaskRequest.Attach attach) {
      stream =
          new InteractiveStream(loop, begin.credit(), sender, attach.stdin(), container::attach);
    } else if (request instanceof TaskRequest.Connect connect) {
      stream = new ConnectionStream(loop, begin.credit(), sender, connect.port(), meter);
    } else if (request instanceof TaskRequest.Stop stop) {
      container.stop(stop.grace()).whenComplete((done, failure) -> finished(id, failure));
      return;
    } else {
      TaskRequest.Signal signal = (TaskRequest.Signal) request;
      container.signal(signal.name()).whenComplete((done, failure) -> finished(id, failure));
      return;
    }
    open.put(id, stream);
    stream.start(container);
  }

  private void meter(long id, UsageRequest request) {
    if (request instanceof UsageRequest.Measure measure) {
      meter.measure(
          measure.tasks(),
          measured -> {
            send(id, measured);
            send(id, new End(new Outcome.Done()));
          });
    } else if (request instanceof UsageRequest.Remember remember) {
      meter.remember(remember.totals());
      send(id, new End(new Outcome.Done()));
    } else {
      send(
          id,
          new End(new Outcome.Failed(Cause.REFUSED, "only a manager can report the total usage")));
    }
  }

  private static Interaction run(Container container, ExecSpec spec, ExecStreams streams) {
    if (!spec.processes()) {
      return container.exec(spec, streams);
    }
    List<String> command = spec.command();
    return Interaction.of(
        container
            .processes(command.subList(1, command.size()))
            .thenApply(table -> {
              try {
                table.writeTo(streams.stdout());
                return 0;
              } catch (IOException gone) {
                throw new UncheckedIOException(gone);
              }
            }),
        () -> {});
  }

  private void finished(long id, @Nullable Throwable failure) {
    Outcome outcome =
        failure == null
            ? new Outcome.Done()
            : new Outcome.Failed(Cause.REFUSED, Failures.message(failure));
    loop.execute(() -> send(id, new End(outcome)));
  }

  private void send(long id, FromTask part) {
    if (part instanceof End) {
      open.remove(id);
    }
    out.accept(new ToManager.StreamPart(session, id, part));
  }

  /** Cancels all open streams, because the session has ended. */
  void close() {
    List<OpenStream> all = List.copyOf(open.values());
    open.clear();
    all.forEach(OpenStream::cancel);
  }

  /** The node's end of one open stream. */
  interface OpenStream {

    /**
     * Starts what the manager has requested on the task's container, such as reading its logs or
     * running a command. This method is called once, unless the stream carries a transfer.
     */
    default void start(Container container) {}

    /** Handles a message from the manager, such as input or more flow-control credit for output. */
    void handle(ToTask part);

    /** Cancels the stream without sending a final message. */
    void cancel();
  }
}
