package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.ExecCreateCmd;
import com.github.dockerjava.api.command.InspectExecResponse;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.HijackedStream;
import io.swarm4j.model.Reason;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command that runs inside a container in addition to its main process, as with {@code docker
 * exec}.
 *
 * <p>The engine gives a command a normal end of input when its connection closes. Closing therefore
 * kills the command first, and keeps the connection of a command with input open for as long as
 * that command survives.
 */
final class EngineCommand implements Interaction {
  private static final Logger LOG = LoggerFactory.getLogger(EngineCommand.class);
  private static final int NOT_FOUND = 127;
  private static final int CANNOT_RUN = 126;
  private static final int KILLED = 137;
  private static final long SETTLE_MILLIS = 20;
  private static final int SETTLE_POLLS = 250;

  private final EngineConnection engine;
  private final BlockingWork work;
  private final String container;
  private final ExecSpec spec;
  private final ExecStreams streams;
  private final String marker =
      "SWARM4J_EXEC=" + HexFormat.of().toHexDigits(Chance.secure().nextLong());
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private final CompletableFuture<Integer> session;

  /**
   * The engine's id of the command, from the moment at which the command may start. It is written
   * under this object's lock.
   */
  private volatile @Nullable String id;

  private volatile boolean closing;

  private EngineCommand(
      EngineConnection engine,
      BlockingWork work,
      String container,
      ExecSpec spec,
      ExecStreams streams) {
    this.engine = engine;
    this.work = work;
    this.container = container;
    this.spec = spec;
    this.streams = streams;
    this.session = work.callUntilDone(this::run);
    Callbacks.whenComplete(session, this::ended);
  }

  private synchronized void ended(@Nullable Integer code, @Nullable Throwable failure) {
    if (closing) {
      return;
    }
    closing = true;
    if (failure == null) {
      exit.complete(code);
    } else {
      exit.completeExceptionally(failure);
    }
  }

  /** Starts a command in a container without blocking. */
  static EngineCommand start(
      EngineConnection engine,
      BlockingWork work,
      String container,
      ExecSpec spec,
      ExecStreams streams) {
    return new EngineCommand(engine, work, container, spec, streams);
  }

  @Override
  public CompletionStage<Integer> exit() {
    return exit.minimalCompletionStage();
  }

  @Override
  public void resize(TerminalSize size) {
    String running = id;
    if (spec.tty() && running != null) {
      work.execute(() -> resizeNow(running, size));
    }
  }

  private void resizeNow(String running, TerminalSize size) {
    try {
      engine.calls().resizeExecCmd(running).withSize(size.rows(), size.columns()).exec();
    } catch (RuntimeException ended) {
      LOG.debug("the command's terminal could not be resized", ended);
    }
  }

  @Override
  public void close() {
    String running;
    synchronized (this) {
      if (closing) {
        return;
      }
      closing = true;
      running = id;
    }
    Callbacks.whenComplete(
        work.call(() -> running == null ? Optional.<String>empty() : kill(running)),
        (obstacle, failure) ->
            killed(failure == null ? obstacle : Optional.of(Failures.message(failure))));
  }

  private void killed(Optional<String> obstacle) {
    if (obstacle.isEmpty() || !spec.stdin()) {
      session.complete(KILLED);
    }
    obstacle.ifPresentOrElse(
        why -> exit.completeExceptionally(new IOException(why)), () -> exit.complete(KILLED));
  }

  private Optional<String> kill(String running) throws InterruptedException {
    Optional<String> obstacle =
        new CommandKiller(engine, container, running, marker, spec.user()).kill();
    obstacle.ifPresent(
        why -> LOG.warn("a command in container {} may still be running: {}", container, why));
    return obstacle;
  }

  /**
   * Runs the command on a worker thread and returns its exit code, which is 127 if the command does
   * not exist.
   */
  private int run() throws IOException, InterruptedException {
    String created = create();
    synchronized (this) {
      if (closing) {
        return KILLED;
      }
      id = created;
    }
    StartErrors out = new StartErrors(streams.stdout(), streams.stderr());
    try (HijackedStream hijacked =
        HijackedStream.open(
            engine,
            "/" + engine.version() + "/exec/" + created + "/start",
            "{\"Detach\":false,\"Tty\":" + spec.tty() + "}")) {
      if (spec.size() != null) {
        resizeNow(created, spec.size());
      }
      if (spec.stdin()) {
        work.execute(() -> hijacked.send(streams.stdin(), spec.tty()));
      }
      hijacked.receive(spec.tty(), new ExecStreams(streams.stdin(), out, streams.stderr()));
      out.flush();
      int code = exitCode(created);
      return code == CANNOT_RUN && out.isNotFound() ? NOT_FOUND : code;
    } catch (IOException failure) {
      out.flush();
      if (Thread.interrupted()) {
        throw new InterruptedException(
            "the thread was interrupted while it waited for the command to exit");
      }
      if (!closing && kill(created).isPresent()) {
        throw new IOException(
            failure.getMessage() + ", and the command may still be running", failure);
      }
      throw failure;
    }
  }

  private String create() {
    ExecCreateCmd command =
        engine
            .calls()
            .execCreateCmd(container)
            .withCmd(spec.command().toArray(String[]::new))
            .withEnv(
                Stream.concat(
                        spec.env().entrySet().stream()
                            .map(each -> each.getKey() + "=" + each.getValue()),
                        Stream.of(marker))
                    .toList())
            .withTty(spec.tty())
            .withAttachStdin(spec.stdin())
            .withAttachStdout(true)
            .withAttachStderr(true);
    if (spec.workingDir() != null) {
      command.withWorkingDir(spec.workingDir());
    }
    if (spec.user() != null) {
      command.withUser(spec.user());
    }
    try {
      return command.exec().getId();
    } catch (RuntimeException failure) {
      String text = EngineFailures.text(failure);
      throw new TaskFailure(new Reason.StartFailed(text), text, failure);
    }
  }

  /**
   * Polls the engine until it reports the command's exit code, because the output may end before
   * the engine has recorded the exit. Returns 126 if there is still no exit code after about five
   * seconds.
   *
   * @throws IOException if the command is still running then, because only its connection has ended
   */
  private int exitCode(String ended) throws IOException, InterruptedException {
    boolean runs = false;
    for (int look = 0; look < SETTLE_POLLS; look++) {
      InspectExecResponse state = inspect(ended);
      runs = Boolean.TRUE.equals(state.isRunning());
      if (CommandKiller.hasEnded(state)) {
        return state.getExitCodeLong().intValue();
      } else if (runs && !spec.tty() && !engine.isPodman()) {
        break; // Docker records the exit before it ends the output of such a command.
      }
      Times.sleep(SETTLE_MILLIS);
    }
    if (runs) {
      throw new IOException("the connection to the container engine has ended before the command");
    }
    return CANNOT_RUN;
  }

  /** Throws an {@link IOException} if the engine fails, so that the command is killed. */
  private InspectExecResponse inspect(String command) throws IOException {
    try {
      return engine.calls().inspectExecCmd(command).exec();
    } catch (RuntimeException failure) {
      throw new IOException(EngineFailures.text(failure), failure);
    }
  }
}
