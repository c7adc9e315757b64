package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.server.leader.LeaderState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfirmationsTest {
  private static final long TERM = 5;

  private final Confirmations follower =
      new Confirmations(
          (LeaderState)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {LeaderState.class},
                  (proxy, method, args) ->
                      AppendEntriesRequestProto.newBuilder().setLeaderTerm(TERM).build()),
          follower -> {});

  @ParameterizedTest
  @CsvSource({
    "SUCCESS,       5, 1, true",
    "INCONSISTENCY, 5, 1, true",
    "NOT_LEADER,    6, 1, false",
    "NOT_LEADER,    5, 1, false",
    "INCONSISTENCY, 6, 1, false",
    "SUCCESS,       5, 2, false"
  })
  void onlyAnAnswerInItsOwnTermConfirmsALeader(
      AppendResult result, long term, long call, boolean confirms) {
    CompletableFuture<Long> read = follower.next().toCompletableFuture();
    request(1);

    reply(call, result, term);

    assertThat(follower.unconfirmedMillis() < Division.NEVER.toMillis()).isEqualTo(confirms);
    assertThat(read.isDone()).isEqualTo(confirms);
  }

  @Test
  void onlyARequestThatIsSentAfterAReadBeganConfirmsThatRead() {
    request(1);
    CompletableFuture<Long> first = follower.next().toCompletableFuture();
    request(2);
    CompletableFuture<Long> second = follower.next().toCompletableFuture();
    assertThat(follower.needsRequest()).isFalse();

    reply(1, AppendResult.SUCCESS, TERM);
    assertThat(first).isNotDone();

    reply(2, AppendResult.SUCCESS, TERM);
    assertThat(first).isCompletedWithValue(TERM);
    assertThat(second).isNotDone();
    assertThat(follower.needsRequest()).isTrue();

    request(3); // The reply to this request is lost.
    request(4);
    reply(4, AppendResult.SUCCESS, TERM);
    assertThat(second).isCompletedWithValue(TERM);
  }

  private void request(long call) {
    follower.newAppendEntriesRequestProto(null, List.of(), null, call);
  }

  private void reply(long call, AppendResult result, long term) {
    follower.onAppendEntriesReply(
        null,
        AppendEntriesReplyProto.newBuilder()
            .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(call))
            .setResult(result)
            .setTerm(term)
            .build());
  }
}
