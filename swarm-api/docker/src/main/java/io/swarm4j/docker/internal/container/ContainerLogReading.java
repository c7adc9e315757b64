package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.LogContainerCmd;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.LogSink;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.LogFrames.Line;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads a container's log from the engine and delivers the lines to a {@link LogSink}.
 *
 * <p>The engine applies {@code tail} to stdout and stderr together, and supports {@code since} only
 * in whole seconds. If {@code tail} is combined with a single stream or with {@code since}, this
 * class therefore reads the whole log first and keeps the last matching lines. In follow mode it
 * then continues after the last line that it has seen. It also reconnects and continues in that way
 * if the engine ends the stream while the container is still running. Any other stream that breaks
 * is reported as a failure, without its incomplete line.
 */
public final class ContainerLogReading implements AutoCloseable {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

  /**
   * How long to wait for more bytes before a long log line that has no terminator is treated as
   * complete. The container engine splits long lines into pieces, and sends each piece without a
   * pause.
   */
  private static final Duration SILENCE = Duration.ofMillis(200);

  private final ContainerTools tools;
  private final Source source;
  private final LogOptions options;
  private final LogSink sink;

  /**
   * Whether this class must select the last lines of the log itself, because the container engine's
   * {@code tail} option would return the wrong lines.
   */
  private final boolean appliesTailLocally;

  private LogPosition position = new LogPosition();
  private boolean tailRead;
  private final Backoff backoff = Backoff.doubling(FIRST_PAUSE, MAX_PAUSE);

  /** Whether a line has arrived since the last reconnect, which resets the backoff. */
  private volatile boolean progressed;

  private @Nullable LogFrames running;
  private Timer next = Timer.NONE;
  private volatile boolean closed;

  /** The container whose log is read. */
  public interface Source {
    /** Returns the container's id on the engine. */
    String id();

    /**
     * Checks whether the container is still running and may write more output. The stage fails if
     * the container no longer exists.
     */
    CompletionStage<Boolean> runs();

    /** Returns the time from which the lines belong to a later task in the same container. */
    default Instant until() {
      return Instant.MAX;
    }
  }

  public ContainerLogReading(
      ContainerTools tools, Source source, LogOptions options, LogSink sink) {
    this.tools = tools;
    this.source = source;
    this.options = options;
    this.sink = sink;
    this.appliesTailLocally =
        options.tail() >= 0 && !(options.stdout() && options.stderr() && options.since() == null);
  }

  /** Starts reading the log. Lines are delivered on threads that may block. */
  void start() {
    position = new LogPosition();
    if (appliesTailLocally && !tailRead) {
      run(command(false).withTailAll(), new LastLines());
    } else if (appliesTailLocally || options.tail() < 0) {
      run(command(options.follow()).withTailAll(), new All());
    } else {
      if (options.tail() == 0) {
        position.startAt(tools.loop().now());
      }
      run(command(options.follow()).withTail(options.tail()), new All());
    }
  }

  /** Reopens the log stream and continues after the last line that was read. */
  private void resume() {
    Optional<Instant> from = appliesTailLocally && !tailRead ? Optional.empty() : position.rewind();
    if (from.isEmpty()) {
      start();
      return;
    }
    LogContainerCmd command = command(true).withTailAll();
    if (options.since() == null || from.get().isAfter(options.since())) {
      command.withSince((int) from.get().getEpochSecond());
    }
    run(command, new All());
  }

  private synchronized void resumeLater() {
    if (progressed) {
      progressed = false;
      backoff.reset();
    }
    next = tools.loop().schedule(backoff.next(), this::resume);
  }

  private LogContainerCmd command(boolean follow) {
    LogContainerCmd command =
        tools
            .engine()
            .streams()
            .logContainerCmd(source.id())
            .withStdOut(options.stdout())
            .withStdErr(options.stderr())
            .withTimestamps(true)
            .withFollowStream(follow);
    if (options.since() != null) {
      command.withSince((int) options.since().getEpochSecond());
    }
    return command;
  }

  private synchronized void run(LogContainerCmd command, LogFrames frames) {
    if (!closed) {
      running = frames;
      command.exec(frames);
    }
  }

  /**
   * Returns whether {@link #close} has been called. This method must not take a lock. The log
   * stream calls it while holding the stream's own lock, which {@link #close} also needs.
   */
  private boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    LogFrames open;
    synchronized (this) {
      closed = true;
      next.cancel();
      open = running;
    }
    if (open != null) {
      open.close();
    }
  }

  private boolean isWanted(Line line) {
    return !isClosed()
        && line.at().isBefore(source.until())
        && (options.since() == null || !line.at().isBefore(options.since()));
  }

  private void deliver(Line line) {
    sink.line(line.at(), line.stream(), line.bytes());
  }

  /**
   * Handles the end of the engine's stream in follow mode. Reconnects after a pause if the engine
   * is unreachable or the container is still running, and otherwise runs {@code atEnd} or reports
   * the failure.
   */
  private void after(@Nullable Throwable cause, Runnable atEnd) {
    Runnable last = cause == null ? atEnd : () -> fail(cause);
    if (tools.isClosed()) {
      last.run();
    } else if (cause != null && EngineFailures.isOutage(cause)) {
      resumeLater();
    } else if (cause == null || EngineFailures.isTransientServerError(cause)) {
      source
          .runs()
          .whenComplete((runs, failure) -> {
            if (Boolean.TRUE.equals(runs)) {
              resumeLater();
            } else {
              tools.work().execute(last);
            }
          });
    } else {
      last.run(); // The container was removed, or its log cannot be read.
    }
  }

  private void fail(Throwable cause) {
    if (!isClosed()) {
      sink.failed(
          "the container engine has not delivered the whole log: " + EngineFailures.text(cause));
    }
  }

  /**
   * A log stream that delivers every matching line, except for lines that were delivered before a
   * reconnect.
   */
  private final class All extends LogFrames {
    private Timer silence = Timer.NONE;

    All() {
      super(tools.engine().isPodman());
    }

    @Override
    void mayBeAtLineEnd() {
      if (options.follow()) {
        silence.cancel();
        silence = tools.loop().schedule(SILENCE, () -> tools.work().execute(this::endLines));
      }
    }

    @Override
    void line(Line line) {
      if (isWanted(line) && position.pass(line.stream(), line.at())) {
        progressed = true;
        deliver(line);
      }
    }

    @Override
    public void ended(@Nullable Throwable cause) {
      if (options.follow() && !isClosed()) {
        after(cause, this::finish);
      } else if (cause != null) {
        fail(cause);
      } else {
        finish();
      }
    }

    private void finish() {
      finishLines();
      if (!isClosed()) {
        sink.end();
      }
    }
  }

  /**
   * A log stream that reads the existing log and delivers only its last {@code tail} matching
   * lines. In follow mode, reading then continues after those lines.
   */
  private final class LastLines extends LogFrames {
    private final Deque<Line> last = new ArrayDeque<>();

    LastLines() {
      super(tools.engine().isPodman());
    }

    @Override
    void line(Line line) {
      if (isWanted(line) && position.pass(line.stream(), line.at())) {
        last.add(line);
        if (last.size() > options.tail()) {
          last.remove();
        }
      }
    }

    @Override
    public void ended(@Nullable Throwable cause) {
      if (options.follow() && cause != null && !isClosed()) {
        after(cause, this::finish);
      } else if (cause != null) {
        fail(cause);
      } else {
        finish();
      }
    }

    private void finish() {
      finishLines();
      if (isClosed()) {
        return;
      }
      last.forEach(ContainerLogReading.this::deliver);
      tailRead = true;
      if (options.follow()) {
        resume();
      } else {
        sink.end();
      }
    }
  }
}
