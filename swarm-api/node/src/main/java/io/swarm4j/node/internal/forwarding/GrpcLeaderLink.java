package io.swarm4j.node.internal.forwarding;

import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.LeaderLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends a follower's forwarded writes to the leader over gRPC. This record has no state, is
 * thread-safe and does not block. {@link LeaderCalls} finds the leader and retries. A write can
 * therefore arrive twice, and the leader recognizes the repetition by the write's number.
 */
public record GrpcLeaderLink(LeaderCalls calls) implements LeaderLink {
  @Override
  public CompletableFuture<LeaderLink.Outcome> send(Write write, Duration limit) {
    WriteRequest request =
        new WriteRequest(
            write.base(),
            write.changes(),
            write.expected(),
            write.number(),
            write.premises(),
            write.reads(),
            write.overwrites(),
            write.busyJobs());
    CompletionStage<WriteOutcome> call = calls.write(request, limit);
    CompletableFuture<LeaderLink.Outcome> answer = new CompletableFuture<>();
    call.whenComplete((outcome, failure) -> {
      if (failure == null) {
        answer.complete(
            new LeaderLink.Outcome(outcome.committed(), outcome.newest(), outcome.refusal()));
      } else {
        answer.completeExceptionally(Failures.cause(failure));
      }
    });
    var _ = answer.whenComplete((_, _) -> call.toCompletableFuture().cancel(false));
    return answer;
  }
}
