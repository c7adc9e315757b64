package io.swarm4j.agent.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.ProcessTable;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.End;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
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
  private final Function<TaskId, @Nullable TaskRun> runs;
  private final NodeMeter meter;
  private final NodeTransfers transfers;
  private final PublishedPorts ports;
  private final Consumer<ToManager.StreamPart> out;
  private final StreamLimit limit = new StreamLimit();
  private final Map<Long, OpenStream> open = new LinkedHashMap<>();

  /**
   * Creates the stream table for a session.
   *
   * @param out sends a message to the manager, and is called on the loop
   */
  TaskStreams(
      Loop loop,
      long session,
      Function<TaskId, @Nullable TaskRun> runs,
      NodeMeter meter,
      NodeTransfers transfers,
      PublishedPorts ports,
      Consumer<ToManager.StreamPart> out) {
    this.ports = ports;
    this.meter = meter;
    this.transfers = transfers;
    this.loop = loop;
    this.session = session;
    this.runs = runs;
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
      forget(id);
      stream.cancel();
    } else {
      stream.handle(part);
    }
  }

  private void open(long id, ToTask.Open begin) {
    long credit = begin.credit();
    Consumer<FromTask> sender = part -> send(id, part);
    switch (begin.request()) {
      case TaskRequest.Meter usage -> meter(id, usage.request());
      case TaskRequest.CheckPorts check ->
          ports.check(check).thenAcceptAsync(answer -> send(id, new End(answer)), loop);
      case TaskRequest.Transfer(FileRequest files) -> {
        if (!(files instanceof FileRequest.OfTask own) || admit(id, own.task())) {
          open.put(id, transfers.open(files, credit, sender));
        }
      }
      case TaskRequest.ReadLogs logs ->
          start(id, logs.task(), _ -> new LogStream(loop, credit, sender, logs.options()));
      case TaskRequest.Exec(TaskId task, ExecSpec spec) ->
          start(
              id,
              task,
              container ->
                  new InteractiveStream(
                      loop,
                      credit,
                      sender,
                      spec.stdin(),
                      streams -> run(container, spec, streams)));
      case TaskRequest.Attach(TaskId task, boolean stdin) ->
          start(
              id,
              task,
              container -> new InteractiveStream(loop, credit, sender, stdin, container::attach));
      case TaskRequest.Connect connect ->
          start(
              id,
              connect.task(),
              _ -> new ConnectionStream(loop, credit, sender, connect.port(), meter));
      case TaskRequest.Stop stop ->
          call(id, stop.task(), container -> container.stop(stop.grace()));
      case TaskRequest.Signal signal ->
          call(id, signal.task(), container -> container.signal(signal.name()));
    }
  }

  private void start(long id, TaskId task, Function<Container, OpenStream> create) {
    Container container = container(id, task);
    if (container != null && admit(id, task)) {
      OpenStream stream = create.apply(container);
      open.put(id, stream);
      stream.start(container);
    }
  }

  private void call(long id, TaskId task, Function<Container, CompletionStage<?>> action) {
    Container container = container(id, task);
    if (container != null) {
      action.apply(container).whenComplete((_, failure) -> finished(id, failure));
    }
  }

  /** Returns the container of a task, or ends the stream and returns null. */
  private @Nullable Container container(long id, TaskId task) {
    TaskRun run = runs.apply(task);
    Container container = run == null ? null : run.container();
    if (container == null) {
      String text =
          "the node has no container for task "
              + task
              + "; it has not been created yet, or has been removed";
      send(id, new End(new Outcome.Failed(Cause.NO_SUCH_TASK, text)));
    }
    return container;
  }

  /** Counts a stream against the limit, or ends the stream and returns false. */
  private boolean admit(long id, TaskId task) {
    TaskRun run = runs.apply(task);
    boolean admitted = run == null || limit.tryOpen(id, task, run.scope());
    if (!admitted) {
      send(id, new End(StreamLimit.refusal()));
    }
    return admitted;
  }

  private void meter(long id, UsageRequest request) {
    switch (request) {
      case UsageRequest.Measure measure ->
          meter.measure(
              measure.tasks(),
              measured -> {
                send(id, measured);
                send(id, new End(new Outcome.Done()));
              });
      case UsageRequest.Remember remember -> {
        meter.remember(remember.totals());
        send(id, new End(new Outcome.Done()));
      }
      case UsageRequest.Sum _ ->
          send(
              id,
              new End(
                  new Outcome.Failed(Cause.REFUSED, "only a manager can report the total usage")));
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
                write(table, streams.stdout());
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
      forget(id);
    }
    out.accept(new ToManager.StreamPart(session, id, part));
  }

  private void forget(long id) {
    open.remove(id);
    limit.ended(id);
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

  /** Writes the table as lines of tab-separated values, starting with the column titles. */
  private static void write(ProcessTable table, OutputStream out) throws IOException {
    StringBuilder text = new StringBuilder(line(table.titles()));
    table.rows().forEach(row -> text.append(line(row)));
    out.write(text.toString().getBytes(UTF_8));
    out.flush();
  }

  private static String line(List<String> cells) {
    return String.join("\t", cells.stream().map(cell -> cell.replaceAll("\\s", " ")).toList())
        + "\n";
  }
}
