package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.FileRequest.Result;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.volume.internal.VolumeTransfer.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The leader's requests to nodes for one step of a transfer. This class is confined to the
 * manager's loop, but the bytes of a copy pass from node to node on the threads of their
 * connections.
 */
final class TransferCalls {
  private final NodeStreams streams;
  private final Loop loop;
  private final Function<NodeId, String> hostnames;
  private final List<NodeStreams.Stream> opened = new ArrayList<>();
  private final AtomicLong bytes = new AtomicLong();
  private boolean cancelled;

  TransferCalls(NodeStreams streams, Loop loop, Function<NodeId, String> hostnames) {
    this.streams = streams;
    this.loop = loop;
    this.hostnames = hostnames;
  }

  /** Returns the cause of a stage that this class has failed. */
  static Failure failure(Throwable failure) {
    return new Failure(
        Failures.cause(failure) instanceof UnavailableException, Failures.message(failure));
  }

  /** Returns how many bytes have been copied. */
  long bytes() {
    return bytes.get();
  }

  /** Sends a request that carries no archive. */
  CompletableFuture<Result> call(NodeId node, FileRequest request) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    open(node, request, result, _ -> {});
    return result;
  }

  /** Opens a stream, and completes {@code result} on the loop when the stream ends. */
  private NodeStreams.Stream open(
      NodeId node,
      FileRequest request,
      CompletableFuture<Result> result,
      Consumer<FromTask> receiver) {
    if (cancelled) {
      return _ -> {};
    }
    NodeStreams.Stream stream =
        streams.open(
            node,
            new TaskRequest.Transfer(request),
            0,
            part -> {
              receiver.accept(part);
              if (part instanceof FromTask.End(Outcome outcome)) {
                loop.execute(() -> complete(result, hostnames.apply(node), outcome));
              }
            });
    opened.add(stream);
    return stream;
  }

  static void complete(CompletableFuture<Result> result, String hostname, Outcome outcome) {
    switch (outcome) {
      case Outcome.Transferred(Result value) -> result.complete(value);
      case Outcome.Failed(FromTask.Cause cause, String text) ->
          result.completeExceptionally(
              new Outcome.Failed(cause, "on node " + hostname + ": " + text).toException());
      case Outcome.Done _, Outcome.Exited _ ->
          result.completeExceptionally(
              new ConflictException("node " + hostname + " sent no result"));
    }
  }

  /** Copies one volume, and returns its digest once both nodes have reported the same one. */
  CompletableFuture<String> copy(NodeId from, NodeId to, Target target) {
    return call(from, new FileRequest.Inspect(target.place()))
        .thenCompose(found -> {
          CompletableFuture<Result> sent = new CompletableFuture<>();
          CompletableFuture<Result> received = new CompletableFuture<>();
          // The source sends nothing before the target's credit reaches it, which needs both
          // streams.
          CompletableFuture<NodeStreams.Stream> sink = new CompletableFuture<>();
          NodeStreams.Stream source =
              open(from, new FileRequest.Send(target.place()), sent, part -> forward(part, sink));

          sink.complete(
              open(
                  to,
                  new FileRequest.Receive(
                      target.withKind(found.kind()), Objects.requireNonNull(found.layout())),
                  received,
                  part -> {
                    if (part instanceof FromTask.InputCredit(long more)) {
                      var _ = sink.thenRun(() -> source.send(new ToTask.Credit(more)));
                    }
                  }));
          CompletableFuture<String> digest =
              sent.thenCombine(received, (one, other) -> verified(target, one, other));
          Stream.of(sent, received)
              .forEach(each ->
                  Callbacks.whenComplete(
                      each,
                      (_, failure) -> {
                        if (failure != null) {
                          digest.completeExceptionally(failure);
                        }
                      }));
          return digest;
        });
  }

  private void forward(FromTask part, CompletableFuture<NodeStreams.Stream> sink) {
    NodeStreams.Stream target = sink.getNow(null);
    if (target == null) {
      return; // Only a failure can arrive so early.
    } else if (part instanceof FromTask.Output(List<FromTask.Piece> pieces)) {
      for (FromTask.Piece piece : pieces) {
        bytes.addAndGet(piece.bytes().length);
        target.send(new ToTask.Input(piece.bytes()));
      }
    } else if (part instanceof FromTask.End(Outcome.Transferred _)) {
      target.send(new ToTask.InputEnd());
    }
  }

  private static String verified(Target target, Result sent, Result received) {
    if (!sent.digest().equals(received.digest())) {
      throw new ConflictException(
          "the copy of volume "
              + target.place().volume().name()
              + " differs from the original; check the disks of both nodes");
    }
    return sent.digest();
  }

  /** Cancels the open requests, whose stages then never complete. */
  void cancel() {
    cancelled = true;
    opened.forEach(stream -> stream.send(new ToTask.Cancel()));
  }
}
