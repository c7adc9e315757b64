package io.swarm4j.node.internal.rpc;

import io.swarm4j.node.internal.rpc.NodeProtocol.BatchedWrite;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteBatch;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReplies;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReply;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/**
 * The leader's side of each {@link WriteStream}. Every write of a batch is decoded, handled and
 * answered like a unary call, so one failed write does not affect the others. The follower limits
 * the number of unanswered writes. This class is thread-safe.
 */
final class WriteCalls implements ServerCallHandler<WriteBatch, WriteReplies> {
  private final Function<WriteRequest, CompletionStage<WriteOutcome>> handler;
  private final Supplier<Metadata> trailers;
  private final Supplier<Executor> networkThread;
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean closing;

  /**
   * Creates the handler for the streams of all followers.
   *
   * @param trailers returns the redirect to the leader for a failed write
   * @param networkThread returns the executor that sends the replies of a new stream. The replies
   *     that accumulate until it runs share one message
   */
  WriteCalls(
      Function<WriteRequest, CompletionStage<WriteOutcome>> handler,
      Supplier<Metadata> trailers,
      Supplier<Executor> networkThread) {
    this.handler = handler;
    this.trailers = trailers;
    this.networkThread = networkThread;
  }

  @Override
  public ServerCall.Listener<WriteBatch> startCall(
      ServerCall<WriteBatch, WriteReplies> call, Metadata headers) {
    Call stream = new Call(call, networkThread.get());
    calls.add(stream);
    call.request(1);
    stream.flush();
    return stream;
  }

  /** Accepts no further batch, and ends each stream once its accepted writes are answered. */
  void finish() {
    closing = true;
    calls.forEach(Call::flush);
  }

  private WriteReply failed(long id, Status status) {
    return new WriteReply(
        id,
        null,
        status.getCode().value(),
        status.getDescription(),
        trailers.get().get(NodeProtocol.LEADER));
  }

  private final class Call extends ServerCall.Listener<WriteBatch> {
    private final ServerCall<WriteBatch, WriteReplies> call;
    private final Outbox<WriteReplies> outbox;
    private final Executor sender;
    private final List<WriteReply> replies = new ArrayList<>();
    private int unanswered;

    Call(ServerCall<WriteBatch, WriteReplies> call, Executor sender) {
      this.call = call;
      this.outbox = new Outbox<>(call);
      this.sender = sender;
    }

    @Override
    public void onMessage(WriteBatch batch) {
      synchronized (this) {
        if (closing) {
          return;
        }
        unanswered += batch.writes().size();
      }
      batch.writes().forEach(this::handle);
      call.request(1);
    }

    private void handle(BatchedWrite write) {
      long id = write.id();
      try {
        handler
            .apply(
                NodeProtocol.WRITE.parseRequest(RecordMarshaller.streamOf(write.request().bytes())))
            .whenComplete((outcome, failure) ->
                reply(
                    failure == null
                        ? new WriteReply(id, outcome, Status.Code.OK.value(), null, null)
                        : failed(id, GrpcErrors.of(failure))));
      } catch (StatusRuntimeException unreadable) {
        reply(failed(id, unreadable.getStatus()));
      } catch (RuntimeException refused) {
        reply(failed(id, GrpcErrors.of(refused)));
      }
    }

    private synchronized void reply(WriteReply reply) {
      replies.add(reply);
      if (replies.size() == 1) {
        sender.execute(this::flush);
      }
    }

    synchronized void flush() {
      if (!replies.isEmpty()) {
        WriteReplies message = new WriteReplies(List.copyOf(replies));
        unanswered -= replies.size();
        replies.clear();
        outbox.send(message);
      }
      if (closing && unanswered == 0) {
        outbox.close(Status.UNAVAILABLE.withDescription("this manager is closing"), new Metadata());
      }
    }

    @Override
    public void onReady() {
      outbox.drain();
    }

    @Override
    public void onHalfClose() {
      outbox.close(Status.OK, new Metadata());
    }

    @Override
    public void onComplete() {
      onCancel();
    }

    @Override
    public void onCancel() {
      outbox.cancelled();
      calls.remove(this);
    }
  }
}
