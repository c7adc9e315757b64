package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.Payload;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol.BatchedWrite;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteBatch;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReplies;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReply;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower's writes to one manager, in batches on a {@link NodeProtocol#WRITES} stream.
 *
 * <p>The stream is only a faster form of the unary call {@link NodeProtocol#WRITE}. It opens after
 * such a call has succeeded, and carries writes once the manager has accepted it. When the stream
 * breaks, its unanswered writes are repeated as unary calls. Those calls report why a manager
 * cannot be used, and the leader recognizes a repetition by the write's number.
 *
 * <p>This class is confined to one loop. A batch holds the writes that were queued on that loop
 * together, so no write waits for a timer.
 */
final class WriteStream {
  /** Further writes wait at the follower while this many are unanswered. */
  static final int MAX_UNANSWERED = 1024;

  /** Further writes also wait at this size, which keeps a batch below the limit for a message. */
  static final int MAX_UNANSWERED_BYTES = 2 << 20;

  /** A larger write gets its own call, so that it neither delays nor fails other writes. */
  static final int LARGEST_WRITE = 256 << 10;

  /**
   * The time after which an unused stream is closed. The next burst then begins with unary calls.
   */
  static final Duration IDLE_TIME = Duration.ofMinutes(1);

  private static final RecordMarshaller<WriteRequest> ENCODING =
      new RecordMarshaller<>(WriteRequest.class);

  /** The connection to the manager. */
  interface Connection {
    CompletableFuture<WriteOutcome> call(WriteRequest request, Duration limit);

    /** Returns a stream that has not been started, or null if there is no connection. */
    @Nullable ClientCall<WriteBatch, WriteReplies> newStream();

    /** Makes further calls use a new connection, because this one may have broken silently. */
    void replace();
  }

  private record Pending(
      WriteRequest request, MonotonicTime deadline, CompletableFuture<WriteOutcome> outcome) {}

  private record Sent(Pending write, int bytes, MonotonicTime due) {}

  private final Connection connection;
  private final String peer;
  private final Loop loop;
  private final Duration answerTime;
  private @Nullable Stream current;

  /**
   * Creates the sender for a manager that must answer each sent write within {@code answerTime}.
   */
  WriteStream(Connection connection, String peer, Loop loop, Duration answerTime) {
    this.connection = connection;
    this.peer = peer;
    this.loop = loop;
    this.answerTime = answerTime;
  }

  /**
   * Sends a write to the manager. A write whose future is cancelled while it waits is not sent.
   *
   * @param deadline the time after which a write that waits behind others is no longer sent
   * @return a future with the manager's response, which fails with a {@link Refusal}
   */
  CompletableFuture<WriteOutcome> send(WriteRequest request, MonotonicTime deadline) {
    Stream stream = current;
    if (stream != null && stream.open) {
      Pending write = new Pending(request, deadline, new CompletableFuture<>());
      stream.add(write);
      return write.outcome;
    }
    CompletableFuture<WriteOutcome> outcome = connection.call(request, answerTime);
    Callbacks.thenAccept(outcome, _ -> loop.execute(this::open));
    return outcome;
  }

  private void open() {
    ClientCall<WriteBatch, WriteReplies> call = current == null ? connection.newStream() : null;
    if (call != null) {
      Stream stream = new Stream(call);
      current = stream;
      loop.schedule(answerTime, stream::check);
      call.start(stream, new Metadata());
      call.request(Integer.MAX_VALUE);
    }
  }

  /** Fails a write whose deadline has passed, and returns whether the write must not be sent. */
  private boolean dropIfUnwanted(Pending write) {
    if (now().isAfter(write.deadline)) {
      timeOut(write);
    }
    return write.outcome.isDone();
  }

  private void timeOut(Pending write) {
    write.outcome.completeExceptionally(new Refusal(Status.DEADLINE_EXCEEDED, null, peer));
  }

  private void sendAlone(Pending write) {
    if (dropIfUnwanted(write)) {
      return;
    }
    CompletableFuture<WriteOutcome> call = connection.call(write.request, answerTime);
    Callbacks.whenComplete(write.outcome, (_, _) -> call.cancel(false));
    Callbacks.whenComplete(
        call,
        (outcome, failure) -> {
          if (failure == null) {
            write.outcome.complete(outcome);
          } else {
            write.outcome.completeExceptionally(failure);
          }
        });
  }

  private MonotonicTime now() {
    return MonotonicTime.now(loop);
  }

  /** One gRPC stream. After it has ended, no other stream is opened until its next check. */
  private final class Stream extends ClientCall.Listener<WriteReplies> {
    private final ClientCall<WriteBatch, WriteReplies> call;
    private final ArrayDeque<Pending> queued = new ArrayDeque<>();
    private final Map<Long, Sent> unanswered = new LinkedHashMap<>();
    private MonotonicTime lastUse = now();
    private long nextId;
    private int unansweredBytes;
    private boolean open;
    private boolean ended;

    Stream(ClientCall<WriteBatch, WriteReplies> call) {
      this.call = call;
    }

    void add(Pending write) {
      lastUse = now();
      if (queued.isEmpty()) {
        loop.execute(this::flush);
      }
      queued.add(write);
    }

    private void flush() {
      List<BatchedWrite> batch = new ArrayList<>();
      try {
        while (!queued.isEmpty()
            && unanswered.size() < MAX_UNANSWERED
            && unansweredBytes < MAX_UNANSWERED_BYTES) {
          addTo(batch, queued.element());
          queued.remove();
        }
        if (!batch.isEmpty()) {
          call.sendMessage(new WriteBatch(batch));
        }
      } catch (RuntimeException | OutOfMemoryError failed) {
        end();
      }
    }

    private void addTo(List<BatchedWrite> batch, Pending write) {
      if (dropIfUnwanted(write)) {
        return;
      }
      byte[] bytes = ENCODING.encode(write.request);
      if (bytes.length > LARGEST_WRITE) {
        sendAlone(write);
        return;
      }
      batch.add(new BatchedWrite(nextId, new Payload(bytes)));
      unanswered.put(nextId++, new Sent(write, bytes.length, now().plus(answerTime)));
      unansweredBytes += bytes.length;
    }

    @Override
    public void onHeaders(Metadata headers) {
      loop.execute(() -> open = !ended);
    }

    @Override
    public void onMessage(WriteReplies message) {
      loop.execute(() -> {
        message.replies().forEach(this::answer);
        flush();
      });
    }

    private void answer(WriteReply reply) {
      Sent sent = unanswered.remove(reply.id());
      if (sent == null) {
        return;
      }
      unansweredBytes -= sent.bytes;
      if (reply.outcome() != null) {
        sent.write.outcome.complete(reply.outcome());
      } else {
        Status status = Status.fromCodeValue(reply.status()).withDescription(reply.message());
        sent.write.outcome.completeExceptionally(new Refusal(status, reply.leader(), peer));
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      loop.execute(this::end);
    }

    /** Ends the stream if a write is overdue, or if the stream has been unused for too long. */
    void check() {
      MonotonicTime now = now();
      MonotonicTime firstDue =
          unanswered.values().stream().findFirst().map(Sent::due).orElse(now.plus(answerTime));
      if (!now.isBefore(firstDue)) {
        connection.replace();
        unanswered.values().forEach(sent -> timeOut(sent.write));
        queued.forEach(WriteStream.this::timeOut);
        end();
      }
      if (ended || (unanswered.isEmpty() && !now.isBefore(lastUse.plus(IDLE_TIME)))) {
        current = null;
        end();
      } else {
        loop.schedule(now.until(firstDue), this::check);
      }
    }

    private void end() {
      if (ended) {
        return;
      }
      ended = true;
      open = false;
      call.cancel("the follower no longer uses this stream", null);
      // Each write gets its own task, so that one that cannot be sent does not affect the others.
      unanswered.values().forEach(sent -> loop.execute(() -> sendAlone(sent.write)));
      queued.forEach(write -> loop.execute(() -> sendAlone(write)));
      unanswered.clear();
      queued.clear();
    }
  }
}
