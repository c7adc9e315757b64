package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.ExecCreateCmd;
import com.github.dockerjava.api.command.InspectExecResponse;
import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.HijackedStream;
import io.swarm4j.docker.internal.client.Transports;
import io.swarm4j.model.Reason;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command that runs inside a container in addition to its main process, as with {@code docker
 * exec}.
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
  private final CompletableFuture<Integer> exit;
  private volatile @Nullable String id;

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
    this.exit = work.callUntilDone(this::run);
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
    exit.complete(KILLED);
  }

  /**
   * Runs the command on a worker thread and returns its exit code, which is 127 if the command does
   * not exist.
   */
  private int run() throws IOException, InterruptedException {
    String created = create();
    id = created;
    StartErrors out = new StartErrors(streams.stdout(), streams.stderr());
    try (HijackedStream hijacked =
        HijackedStream.open(
            engine,
            work,
            "/" + engine.version() + "/exec/" + created + "/start",
            "{\"Detach\":false,\"Tty\":" + spec.tty() + "}")) {
      if (spec.size() != null) {
        resizeNow(created, spec.size());
      }
      if (spec.stdin()) {
        work.execute(() -> hijacked.send(streams.stdin()));
      }
      hijacked.receive(spec.tty(), new ExecStreams(streams.stdin(), out, streams.stderr()));
    } catch (IOException failure) {
      endAbandoned(created);
      if (Thread.interrupted()) {
        throw new InterruptedException(
            "the thread was interrupted while it waited for the command to exit");
      }
      throw failure;
    } finally {
      out.flush();
    }
    int code = exitCode(created);
    return code == CANNOT_RUN && out.isNotFound() ? NOT_FOUND : code;
  }

  private String create() {
    ExecCreateCmd command =
        engine
            .calls()
            .execCreateCmd(container)
            .withCmd(spec.command().toArray(String[]::new))
            .withEnv(
                spec.env().entrySet().stream()
                    .map(each -> each.getKey() + "=" + each.getValue())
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

  private boolean isOfContainer(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cgroup"))
          .contains(container);
    } catch (IOException endedOrNotLinux) {
      return false;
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
      InspectExecResponse state = engine.calls().inspectExecCmd(ended).exec();
      runs = Boolean.TRUE.equals(state.isRunning());
      if (!runs && state.getExitCodeLong() != null) {
        return state.getExitCodeLong().intValue();
      }
      Times.sleep(SETTLE_MILLIS);
    }
    if (runs) {
      throw new IOException(
          "the connection to the container engine has ended while the command is still running");
    }
    return CANNOT_RUN;
  }

  /**
   * Kills the process of an exec command after the connection to that command was closed or has
   * failed. The Engine API has no call for this, so the process is killed by its process id. That
   * works only if the engine runs on this machine.
   *
   * <p>Even a local socket may be forwarded to an engine on another machine. The process id could
   * then belong to an unrelated local process. The process is therefore killed only if its cgroup
   * shows that it belongs to the container.
   */
  private void endAbandoned(String running) {
    if (!Transports.isLocal(engine.address())) {
      return;
    }
    // Clear the interrupt flag so that one more engine call can be made. It is restored below.
    boolean interrupted = Thread.interrupted();
    try {
      Long pid = engine.calls().inspectExecCmd(running).exec().getPidLong();
      ProcessHandle.of(Objects.requireNonNullElse(pid, 0L))
          .filter(process -> process.pid() > 1 && isOfContainer(process))
          .ifPresent(ProcessHandle::destroyForcibly);
    } catch (RuntimeException unreachable) {
      LOG.debug("a cancelled command could not be killed and may still be running", unreachable);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
