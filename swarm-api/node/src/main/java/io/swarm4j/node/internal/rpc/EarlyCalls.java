package io.swarm4j.node.internal.rpc;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the calls that reach a manager between its election and the start of its leadership.
 * They wait for that moment: if they were refused, their callers would have to guess when to come
 * back.
 */
public final class EarlyCalls {
  private final Manager manager;
  private final BooleanSupplier elected;
  private final List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>(); // of the loop

  /**
   * For the calls to {@code manager}.
   *
   * @param elected whether the log has it for the leader, ready or not
   */
  public EarlyCalls(Manager manager, BooleanSupplier elected) {
    this.manager = manager;
    this.elected = elected;
  }

  /** Completes once it is clear whether this manager leads; fails if the caller gives up before. */
  CompletionStage<@Nullable Void> decided() {
    if (manager.isLeading() || !elected.getAsBoolean()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<@Nullable Void> call = new CompletableFuture<>();
    manager
        .loop()
        .execute(
            () -> {
              waiting.add(call);
              poll();
            });
    Context.current()
        .addListener(
            ended -> {
              waiting.removeIf(each -> each == call);
              call.completeExceptionally(new UnavailableException("the caller has given up"));
            },
            manager.loop());
    return call;
  }

  /**
   * Lets all continue unless this manager is still about to lead. On the manager's loop.
   *
   * <p>They continue behind whatever the same event sets off: one may be a call of this manager to
   * itself, for a request that it now runs on its own. The request has to come first, so that the
   * call finds it done and changes nothing.
   */
  public void poll() {
    if (!waiting.isEmpty() && (manager.isLeading() || !elected.getAsBoolean())) {
      List<CompletableFuture<@Nullable Void>> all = List.copyOf(waiting);
      waiting.clear();
      manager.loop().execute(() -> all.forEach(call -> call.complete(null)));
    }
  }
}
