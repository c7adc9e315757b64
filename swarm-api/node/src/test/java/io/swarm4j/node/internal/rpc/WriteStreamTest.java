package io.swarm4j.node.internal.rpc;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteBatch;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteReplies;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import io.swarm4j.store.internal.Authored;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Connects both ends of the stream of writes on virtual time. Each test answers for the leader. */
class WriteStreamTest {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final String NEXT_LEADER = "127.0.0.1:2";

  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("calls");
  private final Map<Long, CompletableFuture<WriteOutcome>> streamed = new LinkedHashMap<>();
  private final List<Long> unary = new ArrayList<>();
  private final List<Wire> wires = new ArrayList<>();
  private final WriteCalls leader =
      new WriteCalls(
          request -> streamed.computeIfAbsent(request.number(), any -> new CompletableFuture<>()),
          () -> GrpcErrors.redirectTo(NEXT_LEADER),
          () -> loop);
  private final WriteStream stream =
      new WriteStream(new FakeConnection(), "127.0.0.1:1", loop, LIMIT);
  private boolean oldLeader;
  private boolean replaced;

  @Test
  void concurrentWritesShareOneMessageAndGetTheirOwnOutcomes() {
    open();
    List<CompletableFuture<WriteOutcome>> writes = sendAll(4, 0);

    streamed.get(1L).completeExceptionally(new PermissionDeniedException("over quota"));
    streamed.get(2L).completeExceptionally(new UnavailableException("not leading"));
    commit(3);

    assertThat(wires.get(0).batches).containsExactly(4);
    assertThat(writes.get(0)).isNotDone();
    assertThat(refusal(writes.get(1)).toException())
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessage("over quota");
    assertThat(refusal(writes.get(2)).leader()).isEqualTo(NEXT_LEADER);
    assertThat(writes.get(3)).isCompletedWithValue(outcome(3));
    assertThat(unary).isEmpty();
  }

  @Test
  void brokenStreamRepeatsOnlyTheUnansweredWritesThatCallersStillAwait() {
    open();
    List<CompletableFuture<WriteOutcome>> writes = sendAll(3, 0);
    commit(0);
    writes.get(1).cancel(false);

    wires.get(0).follower.onClose(Status.UNAVAILABLE, new Metadata());
    time.settle();

    assertThat(unary).containsExactly(2L);
    assertThat(writes.get(2)).isCompletedWithValue(outcome(2));
  }

  @Test
  void largeWriteGetsItsOwnCall() {
    open();
    CompletableFuture<WriteOutcome> large = send(7, WriteStream.LARGEST_WRITE);
    sendAll(2, 0);

    assertThat(large).isCompletedWithValue(outcome(7));
    assertThat(streamed).containsOnlyKeys(0L, 1L);
  }

  @Test
  void writesWaitForASlowLeaderAndAreNotSentOnceCancelled() {
    open();
    int most = WriteStream.MAX_UNANSWERED;
    List<CompletableFuture<WriteOutcome>> writes = sendAll(most + 3, 0);
    assertThat(streamed).hasSize(most);

    writes.get(most).cancel(false);
    commit(0);

    assertThat(streamed).hasSize(most + 1).containsKey(most + 1L);
  }

  @Test
  void slowLeaderReceivesALimitedNumberOfBytes() {
    open();
    sendAll(40, WriteStream.MAX_UNANSWERED_BYTES / 16);

    assertThat(streamed).hasSize(16);
  }

  @Test
  void backlogKeepsTheConnectionToALeaderThatAnswersSteadily() {
    open();
    List<CompletableFuture<WriteOutcome>> writes =
        sendAll(49, WriteStream.MAX_UNANSWERED_BYTES / 16);

    for (int round = 0; round < 3; round++) {
      time.advance(LIMIT.minusSeconds(1));
      List.copyOf(streamed.keySet()).forEach(this::commit);
    }

    assertThat(writes.get(47)).isCompletedWithValue(outcome(47));
    assertThat(writes.get(48)).as("past its deadline").isCompletedExceptionally();
    assertThat(streamed).hasSize(48);
    assertThat(unary).isEmpty();
    assertThat(replaced).isFalse();
  }

  @Test
  void silentLeaderCostsItsConnectionAndTheWriteMayBeRetried() {
    open();
    CompletableFuture<WriteOutcome> write = send(1, 0);

    time.advance(LIMIT.plusSeconds(1));

    assertThat(refusal(write).isTransient()).isTrue();
    assertThat(replaced).isTrue();
    assertThat(wires.get(0).cancelled).isTrue();
  }

  @Test
  void leaderWithoutTheStreamGetsUnaryCallsUntilItIsUpgraded() {
    oldLeader = true;
    open();
    assertThat(sendAll(3, 0)).allMatch(CompletableFuture::isDone);
    assertThat(unary).containsExactly(0L, 1L, 2L);
    assertThat(wires).singleElement().matches(wire -> wire.batches.isEmpty());

    oldLeader = false;
    time.advance(WriteStream.IDLE_TIME.plusSeconds(1));
    open();
    sendAll(3, 0);

    assertThat(streamed).hasSize(3);
  }

  @Test
  void idleStreamIsClosedButItsConnectionStays() {
    open();

    time.advance(WriteStream.IDLE_TIME.plusSeconds(1));

    assertThat(wires.get(0).cancelled).isTrue();
    assertThat(replaced).isFalse();
  }

  @Test
  void closingLeaderAnswersTheAcceptedWritesAndAcceptsNoMore() {
    open();
    CompletableFuture<WriteOutcome> accepted = sendAll(1, 0).get(0);

    leader.finish();
    CompletableFuture<WriteOutcome> late = send(1, 0);
    time.settle();
    commit(0);

    assertThat(accepted).isCompletedWithValue(outcome(0));
    assertThat(late).isCompletedWithValue(outcome(1));
    assertThat(streamed).containsOnlyKeys(0L);
    assertThat(unary).containsExactly(1L);
  }

  private void open() {
    assertThat(send(-1, 0)).isCompleted();
    time.settle();
    unary.clear();
  }

  private List<CompletableFuture<WriteOutcome>> sendAll(int count, int bytes) {
    List<CompletableFuture<WriteOutcome>> writes =
        LongStream.range(0, count).mapToObj(number -> send(number, bytes)).toList();
    time.settle();
    return writes;
  }

  private CompletableFuture<WriteOutcome> send(long number, int bytes) {
    List<Authored> padding = List.of(new Authored("x".repeat(bytes), List.of()));
    LogEntry entry = new LogEntry(0, 1, time.now(), List.of(), List.of(), List.of(), padding);
    return stream.send(
        new WriteRequest(0, entry, List.of(), number, null, null, null, null),
        MonotonicTime.now(loop).plus(LIMIT.multipliedBy(2)));
  }

  private void commit(long number) {
    streamed.get(number).complete(outcome(number));
    time.settle();
  }

  private static WriteOutcome outcome(long number) {
    return new WriteOutcome(number, number, null);
  }

  private static Refusal refusal(CompletableFuture<WriteOutcome> write) {
    return (Refusal) write.handle((outcome, failure) -> failure).getNow(null);
  }

  private final class FakeConnection implements WriteStream.Connection {
    @Override
    public CompletableFuture<WriteOutcome> call(WriteRequest request, Duration limit) {
      unary.add(request.number());
      return completedFuture(outcome(request.number()));
    }

    @Override
    public Wire newStream() {
      Wire wire = new Wire();
      wires.add(wire);
      return wire;
    }

    @Override
    public void replace() {
      replaced = true;
    }
  }

  /** Passes the messages of one stream between the follower and the leader. */
  private final class Wire extends ClientCall<WriteBatch, WriteReplies> {
    final List<Integer> batches = new ArrayList<>();
    ClientCall.Listener<WriteReplies> follower;
    ServerCall.Listener<WriteBatch> server;
    boolean cancelled;

    @Override
    public void start(ClientCall.Listener<WriteReplies> listener, Metadata headers) {
      follower = listener;
      if (oldLeader) {
        listener.onClose(Status.UNIMPLEMENTED, new Metadata());
      } else {
        server = leader.startCall(new Replies(listener), headers);
      }
    }

    @Override
    public void sendMessage(WriteBatch batch) {
      batches.add(batch.writes().size());
      server.onMessage(batch);
    }

    @Override
    public void cancel(String message, Throwable cause) {
      cancelled = true;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void halfClose() {}
  }

  private static final class Replies extends ServerCall<WriteBatch, WriteReplies> {
    private final ClientCall.Listener<WriteReplies> follower;

    Replies(ClientCall.Listener<WriteReplies> follower) {
      this.follower = follower;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {
      follower.onHeaders(headers);
    }

    @Override
    public void sendMessage(WriteReplies message) {
      follower.onMessage(
          NodeProtocol.WRITES.parseResponse(NodeProtocol.WRITES.streamResponse(message)));
    }

    @Override
    public void close(Status status, Metadata trailers) {
      follower.onClose(status, trailers);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<WriteBatch, WriteReplies> getMethodDescriptor() {
      return NodeProtocol.WRITES;
    }
  }
}
