package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects a hijacked HTTP connection to the standard streams of a command or task. */
final class Hijack {
  /** The exit code that is reported for a command that failed to start or was interrupted. */
  static final int NOT_RUN = 126;

  private static final int STDOUT = 1;
  private static final int STDERR = 2;

  private Hijack() {}

  /**
   * Returns a response that hijacks the connection and attaches it to the standard streams of a
   * command or task.
   *
   * @param tty whether the output is sent raw. If false, it is framed in Docker's multiplexed
   *     stream format.
   * @param begin starts the command or attaches to the task, using the given streams
   */
  static Response response(boolean tty, Function<ExecStreams, Interaction> begin) {
    String type =
        tty ? "application/vnd.docker.raw-stream" : "application/vnd.docker.multiplexed-stream";
    return new Response.TakenOver(Map.of("Content-Type", type), out -> start(out, tty, begin));
  }

  private static Response.Incoming start(
      Sink out, boolean tty, Function<ExecStreams, Interaction> begin) {
    ClientInput input = new ClientInput(out);
    Interaction run;
    try {
      run =
          begin.apply(
              new ExecStreams(
                      input, new FramedOutput(out, tty, STDOUT), new FramedOutput(out, tty, STDERR))
                  .allowingUnreadInput());
    } catch (RuntimeException refused) {
      run = Interaction.failed(refused);
    }
    Interaction running = run;
    running.exit().whenComplete((_, failure) -> finish(out, tty, failure));
    out.whenEnded(() -> {
      input.close();
      running.close();
    });
    return input;
  }

  private static void finish(Sink out, boolean tty, @Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      byte[] text = (cause.getMessage() + "\r\n").getBytes(UTF_8);
      out.write(tty ? text : LogFormat.frame(STDERR, text));
    }
    out.end();
  }

  /**
   * The standard output or standard error of a command. Writes block while the client is behind, so
   * a slow client delays only its own command.
   */
  private static final class FramedOutput extends OutputStream {
    private final Sink out;
    private final boolean tty;
    private final int stream;

    FramedOutput(Sink out, boolean tty, int stream) {
      this.out = out;
      this.tty = tty;
      this.stream = stream;
    }

    @Override
    public void write(int b) {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      byte[] piece = java.util.Arrays.copyOfRange(bytes, offset, offset + length);
      if (!out.write(tty ? piece : LogFormat.frame(stream, piece))) {
        out.awaitReady();
      }
    }
  }
}
