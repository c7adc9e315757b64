package io.swarm4j.node.internal.rpc;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Delays the calls that reach a manager after it has won an election but before it is ready to
 * lead. If these calls were rejected instead, their callers would have to guess when to retry.
 */
public final class EarlyCalls {
  private final Manager manager;
  private final BooleanSupplier elected;
  // Accessed only on the manager's loop.
  private final List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();

  /**
   * Creates a queue that holds back incoming calls while {@code manager} has won an election but is
   * not ready to lead yet.
   *
   * @param elected returns whether Raft reports this manager as the leader, even if the manager is
   *     not ready to lead yet
   */
  public EarlyCalls(Manager manager, BooleanSupplier elected) {
    this.manager = manager;
    this.elected = elected;
  }

  /**
   * Returns a stage that delays a gRPC call while this manager has won an election but is not yet
   * ready to lead. The stage completes once the manager is ready, or when it is not the elected
   * leader. The stage fails if the caller cancels the gRPC call first.
   */
  @SuppressWarnings("ReferenceEquality")
  public CompletionStage<@Nullable Void> decided() {
    if (manager.isLeading() || !elected.getAsBoolean()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<@Nullable Void> call = new CompletableFuture<>();
    manager
        .loop()
        .execute(() -> {
          waiting.add(call);
          poll();
        });
    Context.current()
        .addListener(
            _ -> {
              waiting.removeIf(each -> each == call);
              call.completeExceptionally(
                  new UnavailableException("the caller has cancelled the request"));
            },
            manager.loop());
    return call;
  }

  /**
   * Resumes all waiting calls, unless this manager has won the election but is still not ready to
   * lead. This method must be called on the manager's loop.
   *
   * <p>The calls resume only after the other work that the leadership change has queued on the
   * loop. The order matters if this manager has forwarded a request to itself, because it now also
   * runs that request locally. The local run must come first. The forwarded copy then finds the
   * request completed, and changes nothing.
   */
  public void poll() {
    if (!waiting.isEmpty() && (manager.isLeading() || !elected.getAsBoolean())) {
      List<CompletableFuture<@Nullable Void>> all = List.copyOf(waiting);
      waiting.clear();
      manager.loop().execute(() -> all.forEach(call -> call.complete(null)));
    }
  }
}
