package io.swarm4j.internal.streams;

import io.swarm4j.Logs;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.internal.calls.CallbackExecutor;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.stream.AccessPolicy;
import io.swarm4j.stream.AccessPolicy.Access;
import io.swarm4j.stream.AccessPolicy.Action;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogBroker;
import io.swarm4j.stream.internal.LogSource;
import io.swarm4j.stream.internal.LogSubscription;
import io.swarm4j.stream.internal.TaskConsole;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.OpenOperations;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to the logs, consoles and connections of the swarm's tasks, and owns the threads
 * that serve these streams and run user callbacks.
 */
public final class TaskAccess implements AutoCloseable {
  /** How long closing waits for the receivers of logs to take their last lines and their end. */
  private static final Duration LAST_DELIVERY = Duration.ofSeconds(2);

  /** The number of commands that the blocking forms of {@code exec} run at a time in one scope. */
  public static final int MAX_COMMANDS = 256;

  private final Waiting waiting;
  private final Loop loop;
  private final @Nullable BlockingWork work;
  private final Executor threads;
  private final CallbackExecutor results;
  private final CallbackExecutor callbacks;
  private final LogBroker broker;
  private final TaskConsole console;
  private final NodeStreams streams;
  private final Supplier<View> views;
  private final OpenOperations<OpenLog> readings;
  private final OpenOperations<PushedLogs> deliveries;
  private final ServiceConnections connections;
  private final Semaphore commands = new Semaphore(MAX_COMMANDS, true);

  public TaskAccess(
      String name,
      Waiting waiting,
      NodeStreams streams,
      Supplier<View> views,
      Supplier<ChangeFeed> changes,
      AccessPolicy policy,
      AuditTrail audit) {
    this.waiting = waiting;
    this.streams = streams;
    this.readings = new OpenOperations<>();
    this.deliveries = new OpenOperations<>();
    this.views = views;
    Time time = waiting.time();
    this.loop = time.newLoop("swarm-" + name + "-streams");
    this.work =
        time instanceof VirtualTime
            ? null // Create no I/O threads in a simulation, where nothing blocks.
            : new BlockingWork(time, "swarm-" + name + "-io", loop);
    this.threads = work == null ? loop : work;
    this.results = new CallbackExecutor(time, "swarm-" + name + "-results", loop);
    this.callbacks = new CallbackExecutor(work, loop);
    this.broker = new LogBroker(loop, streams, views, changes);
    this.console = new TaskConsole(streams, time::now, threads, policy, audit);
    this.connections = new ServiceConnections(streams, time);
  }

  /**
   * Creates an instance that can access only the tasks that are visible in {@code state}.
   *
   * @param whole the unrestricted instance, whose threads the new instance shares
   */
  public TaskAccess(TaskAccess whole, StateAccess state) {
    this.waiting = whole.waiting;
    this.streams = whole.streams;
    this.readings = whole.readings;
    this.deliveries = whole.deliveries;
    this.views = state::known;
    this.loop = whole.loop;
    this.work = whole.work;
    this.threads = whole.threads;
    this.results = whole.results;
    this.callbacks = whole.callbacks;
    this.broker = new LogBroker(loop, streams, state::known, state::feed);
    this.console = whole.console;
    this.connections = whole.connections;
  }

  public CallbackExecutor results() {
    return results;
  }

  /**
   * Returns the executor for user callbacks, which may block. Callbacks that are submitted after
   * the swarm has been closed are dropped.
   */
  public Executor callbacks() {
    return callbacks;
  }

  /** Returns a future that completes when the callbacks and results that wait now have begun. */
  public CompletableFuture<?> callbacksProgress() {
    return CompletableFuture.allOf(results.progress(), callbacks.progress());
  }

  public TaskConsole console() {
    return console;
  }

  /** Returns the line in which the blocking forms of {@code exec} wait. */
  public Semaphore commands() {
    return commands;
  }

  /** Replaces an open connection to a task with the connection that the caller gets. */
  public interface ConnectionRoute {
    Socket through(TaskId task, Socket direct) throws IOException;
  }

  /**
   * Sets the route of the connections that {@code Services.connect} opens to a service, but not to
   * a slot.
   */
  public void routeConnectionsThrough(ConnectionRoute route) {
    connections.routeThrough(route);
  }

  public ServiceConnections connections() {
    return connections;
  }

  /** Schedules a non-blocking action to run on the stream loop after a delay. */
  public Timer after(Duration delay, Runnable step) {
    return loop.schedule(delay, step);
  }

  public Logs logs(LogSource source, LogQuery query) {
    admitReader(source);
    QueuedLogs queued = new QueuedLogs(waiting);
    queued.begin(read(source, query, queued));
    return queued;
  }

  public AutoCloseable logs(LogSource source, LogQuery query, LogReceiver receiver) {
    admitReader(source);
    PushedLogs pushed = new PushedLogs(threads, receiver);
    deliveries.add(pushed);
    Callbacks.thenRun(pushed.over(), () -> deliveries.remove(pushed));
    pushed.begin(read(source, query, pushed));
    return pushed;
  }

  /**
   * Asks the access policy whether the current user may read a log, and records that. The program
   * itself always may.
   */
  private void admitReader(LogSource source) {
    if (Actor.current().isEmpty()) {
      return;
    }
    View view = views.get();
    Function<Service, Access> toService =
        service -> ServiceAccesses.of(view, service, Action.READ_LOGS, List.of());
    List<Access> accesses =
        switch (source) {
          case LogSource.OfTask _ ->
              source.tasks(view).stream()
                  .map(task ->
                      new Access(
                          Actor.current(),
                          Action.READ_LOGS,
                          task,
                          view.nameOf(task),
                          view.specOf(task),
                          List.of()))
                  .toList();
          case LogSource.OfService(ServiceId id) ->
              Stream.ofNullable(view.service(id)).map(toService).toList();
          case LogSource.OfLabel(String key, String value) ->
              view.services().stream()
                  .filter(service -> value.equals(service.spec().labels().get(key)))
                  .map(toService)
                  .toList();
        };
    if (!accesses.isEmpty()) {
      String subject =
          accesses.stream()
              .map(access -> access.service().name())
              .collect(Collectors.joining(", "));
      var _ = console.admitTransfer(accesses, subject);
    }
  }

  private LogSubscription read(LogSource source, LogQuery query, LogReceiver receiver) {
    OpenLog log = new OpenLog(source, views, receiver, readings::remove);
    readings.add(log);
    return log.begin(broker.read(source, query, log));
  }

  /**
   * Ends all open logs with a gap, because this manager can no longer serve them. This method does
   * not block.
   */
  public void endLogs() {
    readings.forEach(
        log -> log.abort("the manager that has served this log has stopped; read the log again"));
  }

  @Override
  public void close() {
    endLogs();
    if (work == null) {
      deliveries.forEach(PushedLogs::deliver);
    } else if (!deliveries.snapshot().isEmpty()) {
      CompletableFuture<?>[] last =
          deliveries.snapshot().stream().map(PushedLogs::over).toArray(CompletableFuture[]::new);
      Closeables.quietly(() -> waiting.join(CompletableFuture.allOf(last), LAST_DELIVERY));
    }
    results.close();
    callbacks.close();
    if (work != null) {
      work.close();
    }
    loop.close();
  }
}
