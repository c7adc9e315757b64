package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.LogContainerCmd;
import com.github.dockerjava.api.exception.NotFoundException;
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
 *
 * <p>A followed stream {@linkplain RotationRisk may skip rotated files}, whereas a request without
 * {@code follow} returns all that the engine has. So at a suspect line, and at the end of the log,
 * this class catches up with such a request. Each reopened stream must begin with a line that was
 * read before. Otherwise the engine has discarded lines, which is reported as a loss.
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

  /**
   * A reopened stream first asks for this many lines, which spares the engine a scan of its file.
   */
  private static final int RECENT_LINES = 200;

  /** The size at which the engine splits a long line into messages. */
  private static final int MESSAGE_BYTES = 16 * 1024;

  private enum Mode {
    /** Reads the existing lines for a reader that does not follow. */
    ONCE,
    FOLLOW,
    /** Reads the existing lines, and then follows again. */
    CATCH_UP,
    /** Reads the existing lines of a followed container that has ended. */
    FINISH
  }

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
  private @Nullable RotationRisk risk;

  /**
   * The timestamp of the last suspect line, which every stream opened since has found in a file.
   */
  private Instant checkedUntil = Instant.MIN;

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
    All all = new All(options.follow() ? Mode.FOLLOW : Mode.ONCE, false);
    if (appliesTailLocally && !tailRead) {
      run(command(false).withTailAll(), new LastLines());
    } else if (appliesTailLocally || options.tail() < 0) {
      run(command(options.follow()).withTailAll(), all);
    } else {
      if (options.tail() == 0) {
        position.startAt(tools.loop().now());
      }
      run(command(options.follow()).withTail(options.tail()), all);
    }
  }

  private void resume() {
    resume(Mode.FOLLOW, position.latest().isPresent());
  }

  /**
   * Reopens the log stream and continues after the last line that was read.
   *
   * @param recent whether to ask only for the most recent lines
   */
  private void resume(Mode mode, boolean recent) {
    Optional<Instant> from = appliesTailLocally && !tailRead ? Optional.empty() : position.rewind();
    if (from.isEmpty()) {
      start();
      return;
    }
    LogContainerCmd command = command(mode == Mode.FOLLOW);
    if (options.since() == null || from.get().isAfter(options.since())) {
      command.withSince((int) from.get().getEpochSecond());
    }
    run(recent ? command.withTail(RECENT_LINES) : command.withTailAll(), new All(mode, recent));
  }

  private RotationRisk risk() {
    if (risk == null) {
      try {
        risk =
            RotationRisk.of(tools.onEngine().inspect(source.id()).getHostConfig().getLogConfig());
      } catch (NotFoundException _) {
        risk = RotationRisk.of(null); // The open stream outlasts the container.
      }
    }
    return risk;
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
            .calls()
            .logContainerCmd(source.id())
            // A follower needs both streams to notice skipped lines.
            .withStdOut(options.stdout() || options.follow())
            .withStdErr(options.stderr() || options.follow())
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
        && (line.stream() == LogSink.Stream.STDOUT ? options.stdout() : options.stderr())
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
          .whenComplete((runs, _) -> {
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
    private final Mode mode;
    private final boolean recent;
    private Timer silence = Timer.NONE;
    private boolean begun;
    private long waitingSince;
    private long messages;
    private volatile boolean replaced;

    All(Mode mode, boolean recent) {
      super(tools.engine().isPodman());
      this.mode = mode;
      this.recent = recent;
    }

    @Override
    void mayBeAtLineEnd() {
      if (mode == Mode.FOLLOW) {
        silence.cancel();
        silence = tools.loop().schedule(SILENCE, () -> tools.work().execute(this::endLines));
      }
    }

    @Override
    void line(Line line) {
      if (replaced || isClosed()) {
        return;
      }
      if (!begun) {
        begun = true;
        boolean continues = position.continuesAt(line.at());
        if (recent && (!continues || position.isAmbiguous(line.at()))) {
          replaceBy(mode, false);
          return;
        } else if (!continues && position.latest().orElseThrow().isBefore(source.until())) {
          sink.lost();
        }
      } else if (mode == Mode.FOLLOW && isSuspect(line)) {
        checkedUntil = line.at();
        replaceBy(Mode.CATCH_UP, true);
        return;
      }
      if (position.pass(line.stream(), line.at())) {
        progressed = true;
        if (isWanted(line)) {
          deliver(line);
        }
      }
      messages += 1 + line.bytes().length / MESSAGE_BYTES;
      waitingSince = tools.loop().nanoTime();
    }

    private boolean isSuspect(Line line) {
      Duration waited = Duration.ofNanos(tools.loop().nanoTime() - waitingSince);
      Instant latest = position.latest().orElse(Instant.MAX);
      return line.at().isAfter(checkedUntil)
          && line.at().isAfter(latest)
          && risk().isSuspect(Duration.between(latest, line.at()), waited, messages);
    }

    private void replaceBy(Mode nextMode, boolean onlyRecent) {
      replaced = true;
      close();
      resume(nextMode, onlyRecent);
    }

    @Override
    public void ended(@Nullable Throwable cause) {
      if (replaced || isClosed()) {
        return;
      }
      if (mode == Mode.ONCE && cause != null) {
        fail(cause);
      } else if (mode == Mode.FINISH && cause != null && !EngineFailures.isOutage(cause)) {
        finish(); // The container was removed after its followed stream had ended.
      } else if (mode == Mode.FOLLOW || cause != null) {
        after(cause, this::readRest);
      } else if (mode == Mode.CATCH_UP) {
        resume();
      } else {
        finish();
      }
    }

    private void readRest() {
      finishLines();
      if (!replaced && position.latest().isPresent() && !tools.isClosed()) {
        replaceBy(Mode.FINISH, true);
      } else {
        finish();
      }
    }

    private void finish() {
      finishLines();
      if (!replaced && !isClosed()) {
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
      if (position.pass(line.stream(), line.at()) && isWanted(line)) {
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
