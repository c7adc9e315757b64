package io.swarm4j.process;

import io.swarm4j.agent.Container.ProbeResult;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.ProbeOutput;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Runs auxiliary commands in the environment of a task, for {@code exec} and for health probes.
 * Interrupting the thread that waits for a command kills the command.
 */
final class SideProcess {
  private static final int NOT_FOUND = 127;
  private static final int KILLED = 137;
  private static final long LAST_OUTPUT_SECONDS = 2;

  private final TaskLauncher launch;
  private final Process leader;
  private final ProcessTree tree;
  private final BlockingWork work;

  /**
   * Creates a runner for the commands that run beside a task's main process, such as health checks
   * and {@code exec}.
   *
   * @param leader the task's main process
   */
  SideProcess(TaskLauncher launch, Process leader, ProcessTree tree, BlockingWork work) {
    this.launch = launch;
    this.leader = leader;
    this.tree = tree;
    this.work = work;
  }

  /**
   * Starts a command on a worker thread and returns without blocking.
   *
   * @param loop the loop on which a resize is retried until the command's terminal exists
   */
  Interaction start(ExecSpec spec, ExecStreams streams, Loop loop) {
    TerminalWindow window = new TerminalWindow(loop, work);
    CompletableFuture<Integer> code =
        work.callUntilDone(() -> run(spec, false, streams, window::commandStarted));
    Runnable end = () -> code.complete(KILLED);
    return Interaction.of(code.minimalCompletionStage(), window::resize, end);
  }

  /** Runs a command and returns its exit code, or 127 if the command does not exist. */
  private int run(ExecSpec spec, boolean isCheck, ExecStreams streams, Consumer<Process> started)
      throws IOException, InterruptedException {
    List<String> command = spec.command();
    PseudoTerminal terminal = spec.tty() ? PseudoTerminal.ofThisMachine() : null;
    Optional<ProcessBuilder> builder = launch.auxiliaryCommand(spec, isCheck, terminal);
    if (builder.isEmpty()) {
      String text = "no such command: " + String.join(" ", command) + "\n";
      streams.stderr().write(text.getBytes(StandardCharsets.UTF_8));
      streams.stderr().flush();
      return NOT_FOUND;
    }
    Process process = Subprocess.spawn(builder.get());
    if (!leader.isAlive()) {
      // The task's main process has already exited, so the new process is ended here. The task's
      // cleanup may have run before the new process existed, and would then have missed it.
      end(process);
    }
    if (terminal != null) {
      started.accept(process);
    }
    CompletableFuture<Void> output =
        CompletableFuture.allOf(
            copy(process.getInputStream(), streams.stdout()),
            copy(process.getErrorStream(), streams.stderr()));
    work.execute(() -> feed(streams.stdin(), process.getOutputStream()));
    try {
      int code = process.waitFor();
      output.get(LAST_OUTPUT_SECONDS, TimeUnit.SECONDS);
      return code;
    } catch (ExecutionException | TimeoutException heldOpen) {
      return process.exitValue();
    } finally {
      if (process.isAlive()) {
        end(process);
      }
    }
  }

  private void end(Process process) {
    // The descendants are killed separately, because a command on a terminal runs in another
    // session.
    List<ProcessHandle> family = tree.family(process);
    tree.signal(process, "KILL");
    family.forEach(ProcessHandle::destroyForcibly);
  }

  /** Runs a command as a health probe, which succeeds if the command exits with code 0. */
  ProbeResult probe(List<String> command, UnaryOperator<String> redact)
      throws IOException, InterruptedException {
    ProbeOutput output = new ProbeOutput();
    ExecStreams streams = new ExecStreams(InputStream.nullInputStream(), output, output);
    int code = run(ExecSpec.builder().command(command).build(), true, streams, _ -> {});
    return new ProbeResult(code == 0, code, redact.apply(output.text()));
  }

  private CompletableFuture<Void> copy(InputStream from, OutputStream to) {
    return work.call(() -> {
      transfer(from, to);
      return null;
    });
  }

  private static void feed(InputStream from, OutputStream to) {
    try {
      transfer(from, to);
      to.close();
    } catch (IOException ended) {
      // The process no longer reads its input, or is being killed because its input was cut off. It
      // then gets no end of input.
    }
  }

  /** Copies input to a process until the input ends or the process stops reading it. */
  static void copyInput(InputStream from, OutputStream to) {
    try {
      transfer(from, to);
    } catch (IOException ended) {
      // Treat a closed stream like the end of the input.
    }
  }

  private static void transfer(InputStream from, OutputStream to) throws IOException {
    byte[] chunk = new byte[8192];
    for (int n = from.read(chunk); n >= 0; n = from.read(chunk)) {
      to.write(chunk, 0, n);
      to.flush();
    }
  }
}
