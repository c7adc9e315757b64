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
 * Removes the entries that this follower has already committed from incoming AppendEntries
 * requests.
 *
 * <p>Ratis rejects a whole request if its first entry is already committed. The leader then resends
 * entries while other requests are still in flight, so those entries arrive twice and are rejected
 * too. Under a constant write load, a follower that was offline would never catch up.
 *
 * <p>Ratis also rejects a heartbeat that refers to an entry which the follower has compacted, and
 * asks for even older entries. This filter asks for the entry after the last committed one instead.
 */
public final class DuplicateAppendFilter implements ServerInterceptor {
  private volatile LongSupplier committed = () -> -1;

  /**
   * Starts filtering. Until this method is called, all requests pass through unchanged.
   *
   * @param lastCommitted supplies the index of the last entry that this follower has committed
   */
  public void begin(LongSupplier lastCommitted) {
    committed = lastCommitted;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!AppendCalls.isAppendEntries(call)) {
      return next.startCall(call, headers);
    }
    Map<Long, Long> repeated = new ConcurrentHashMap<>();
    ServerCall<Q, A> replies =
        new SimpleForwardingServerCall<>(call) {
          @Override
          @SuppressWarnings("unchecked") // The replacement has the type of the original.
          public void sendMessage(A reply) {
            super.sendMessage(
                reply instanceof AppendEntriesReplyProto proto
                    ? (A) skipCommitted(confirmed(proto, repeated))
                    : reply);
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(replies, headers)) {
      @Override
      @SuppressWarnings("unchecked") // The replacement has the type of the original.
      public void onMessage(Q request) {
        super.onMessage(
            request instanceof AppendEntriesRequestProto proto
                ? (Q) withoutCommittedEntries(proto, repeated)
                : request);
      }
    };
  }

  /**
   * Returns the request without the entries that this follower has already committed. If no entry
   * remains, the result is a heartbeat.
   *
   * @param repeated a map to which this method adds an entry if it turns the request into a
   *     heartbeat. The key is the request's call id, and the value is the follower's commit index
   */
  private AppendEntriesRequestProto withoutCommittedEntries(
      AppendEntriesRequestProto request, Map<Long, Long> repeated) {
    List<LogEntryProto> entries = request.getEntriesList();
    long last = committed.getAsLong();
    if (entries.isEmpty() || entries.getFirst().getIndex() > last) {
      return request;
    }
    long known = last - entries.getFirst().getIndex() + 1;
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

  /** Makes a rejection ask for no committed entry. Every leader has the same committed entries. */
  private AppendEntriesReplyProto skipCommitted(AppendEntriesReplyProto reply) {
    long last = committed.getAsLong();
    return reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY
            && reply.getNextIndex() <= last
        ? reply.toBuilder().setNextIndex(last + 1).build()
        : reply;
  }

  /**
   * Converts a heartbeat reply into the AppendEntries reply that the leader expects, if necessary.
   *
   * <p>When this filter removes all entries from a request, Ratis answers the request as a
   * heartbeat. The leader, however, waits for its entries to be acknowledged. Replies to other
   * requests are returned unchanged.
   */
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
