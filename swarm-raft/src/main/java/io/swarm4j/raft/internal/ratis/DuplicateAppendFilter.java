package io.swarm4j.raft.internal.ratis;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Removes from AppendEntries requests the entries that this follower has committed already.
 *
 * <p>Ratis refuses them all if the first one is committed here. Its leader then sends them again
 * from there on, while others are on their way, which therefore come twice, and are refused too:
 * under constant writes a follower that was away would lag behind for good.
 */
public final class DuplicateAppendFilter implements ServerInterceptor {
  private volatile LongSupplier committed = () -> -1;

  /**
   * Begins; before, it only lets calls pass.
   *
   * @param lastCommitted the index of the last entry that is committed here
   */
  public void begin(LongSupplier lastCommitted) {
    committed = lastCommitted;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!AppendCalls.isOne(call)) {
      return next.startCall(call, headers);
    }
    Map<Long, Long> repeated = new ConcurrentHashMap<>();
    ServerCall<Q, A> replies =
        new SimpleForwardingServerCall<>(call) {
          @Override
          @SuppressWarnings("unchecked") // it takes the place of one of the same type
          public void sendMessage(A reply) {
            super.sendMessage(
                reply instanceof AppendEntriesReplyProto proto
                    ? (A) confirmed(proto, repeated)
                    : reply);
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(replies, headers)) {
      @Override
      @SuppressWarnings("unchecked") // it takes the place of one of the same type
      public void onMessage(Q request) {
        super.onMessage(
            request instanceof AppendEntriesRequestProto proto
                ? (Q) news(proto, repeated)
                : request);
      }
    };
  }

  /**
   * The request without what is committed here. If nothing is left, it has become a heartbeat.
   *
   * @param repeated gets the number of such a request, and the last entry that is committed here
   */
  private AppendEntriesRequestProto news(
      AppendEntriesRequestProto request, Map<Long, Long> repeated) {
    List<LogEntryProto> entries = request.getEntriesList();
    long last = committed.getAsLong();
    if (entries.isEmpty() || entries.get(0).getIndex() > last) {
      return request;
    }
    long known = last - entries.get(0).getIndex() + 1;
    if (known >= entries.size()) {
      repeated.put(request.getServerRequest().getCallId(), last);
      return request.toBuilder().clearEntries().clearPreviousLog().build();
    }
    LogEntryProto previous = entries.get((int) known - 1);
    return request.toBuilder()
        .clearEntries()
        .addAllEntries(entries.subList((int) known, entries.size()))
        .setPreviousLog(
            TermIndexProto.newBuilder().setTerm(previous.getTerm()).setIndex(previous.getIndex()))
        .build();
  }

  /** The reply that the leader waits for: it has sent entries, and no heartbeat. */
  private static AppendEntriesReplyProto confirmed(
      AppendEntriesReplyProto reply, Map<Long, Long> repeated) {
    Long last = reply.getIsHearbeat() ? repeated.remove(reply.getServerReply().getCallId()) : null;
    if (last == null) {
      return reply;
    }
    AppendEntriesReplyProto.Builder answer = reply.toBuilder().setIsHearbeat(false);
    return reply.getServerReply().getSuccess()
        ? answer.setMatchIndex(last).setNextIndex(last + 1).build()
        : answer.build();
  }
}
