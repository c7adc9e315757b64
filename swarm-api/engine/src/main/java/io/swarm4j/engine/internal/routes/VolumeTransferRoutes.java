package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.ADMINISTER;
import static io.swarm4j.engine.internal.Permission.OPERATOR;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.SwarmVolumes;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Moves, archives and restores volumes.
 *
 * <p>HTTP cannot say why a response has broken off. With the parameter {@code frames}, a move or an
 * archive therefore answers in the frames of Docker's multiplexed streams, whose last one has the
 * result.
 */
public final class VolumeTransferRoutes {
  /** The number of the last frame of a success, which has a message. */
  public static final int DONE = 0;

  /** The number of the frames with the bytes of an archive. */
  public static final int DATA = 1;

  /** The number of the frames with the decimal number of bytes that a move has copied. */
  public static final int PROGRESS = 2;

  /** The number of the last frame of a failure, which has a message. */
  public static final int FAILED = 3;

  private static final Map<String, String> FRAMED =
      Map.of("Content-Type", "application/vnd.docker.multiplexed-stream");
  private static final int CHUNK = 64 * 1024;

  private final Access access;
  private final Transfers transfers;

  VolumeTransferRoutes(Access access, Transfers transfers) {
    this.access = access;
    this.transfers = transfers;
  }

  void addTo(Routes routes) {
    routes
        .addAsync("POST", "/swarm4j/volumes/{name}/move", OPERATOR, this::move)
        .addAsync("GET", "/swarm4j/volumes/{name}/archive", ADMINISTER, this::archive)
        .addAsync("PUT", "/swarm4j/volumes/{name}/archive", ADMINISTER, this::restore);
  }

  /** A reference to a volume, and the API that resolves it. */
  private record Target(SwarmVolumes volumes, String volume) {}

  private Target target(Call call) {
    String scope = operatorsParameter(call, "scope");
    return scope.isEmpty()
        ? new Target(access.swarm().volumes(), call.variable("name"))
        : new Target(
            Access.allScopes(access.swarm()).volumes(), scope + "/" + call.variable("name"));
  }

  private String operatorsParameter(Call call, String name) {
    String value = call.query().get(name, "");
    if (access.isTenant() && !value.isEmpty()) {
      throw new ApiException(
          403, "only an operator may choose a " + name + "; omit the parameter " + name);
    }
    return value;
  }

  private CompletionStage<Response> move(Call call) {
    Target target = target(call);
    String node = call.query().get("node", "");
    if (node.isEmpty()) {
      throw new ApiException(400, "specify the volume's new node in the parameter node");
    }
    String done = Printable.line("volume " + target.volume() + " is on node " + node);
    CompletableFuture<Sink> client = new CompletableFuture<>();
    CompletionStage<?> moved =
        target
            .volumes()
            .moveAsync(
                target.volume(),
                node,
                bytes -> {
                  Sink sink = client.getNow(null);
                  if (sink != null && sink.pending() == 0) {
                    sink.write(frame(PROGRESS, Long.toString(bytes)));
                  }
                });
    if (!call.query().flag("frames")) {
      return moved.thenApply(_ -> Answers.text(done));
    }
    Callbacks.thenAccept(
        client,
        sink ->
            Callbacks.whenComplete(
                moved,
                (_, failure) -> {
                  sink.write(failure == null ? frame(DONE, done) : failed(failure));
                  sink.end();
                }));
    return CompletableFuture.completedFuture(new Response.Streamed(200, FRAMED, client::complete));
  }

  private static byte[] frame(int kind, String text) {
    return LogFormat.frame(kind, text.getBytes(UTF_8));
  }

  private static byte[] failed(Throwable failure) {
    return frame(FAILED, Failures.message(Failures.cause(failure)));
  }

  private CompletionStage<Response> archive(Call call) {
    Target target = target(call);
    boolean pauses = call.query().flag("pause");
    boolean framed = call.query().flag("frames");
    return transfers.start(
        call,
        exchange -> {
          try (InputStream in =
              pauses
                  ? target.volumes().archivePausingWriters(target.volume())
                  : target.volumes().archive(target.volume())) {
            if (framed) {
              copyInFrames(in, exchange.stream(FRAMED, in));
            } else {
              in.transferTo(exchange.stream(Map.of("Content-Type", "application/x-tar"), in));
            }
            return null;
          }
        });
  }

  private static void copyInFrames(InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[CHUNK];
    try {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(LogFormat.frame(DATA, Arrays.copyOf(buffer, count)));
      }
      out.write(frame(DONE, ""));
    } catch (IOException broken) {
      out.write(failed(broken));
    }
  }

  private CompletionStage<Response> restore(Call call) {
    Target target = target(call);
    String node = operatorsParameter(call, "node");
    return transfers.start(
        call,
        _ -> {
          if (node.isEmpty()) {
            target.volumes().restore(target.volume(), Transfers.upload(call));
          } else {
            target.volumes().restore(target.volume(), node, Transfers.upload(call));
          }
          return Answers.text(Printable.line("volume " + target.volume() + " is restored"));
        });
  }
}
