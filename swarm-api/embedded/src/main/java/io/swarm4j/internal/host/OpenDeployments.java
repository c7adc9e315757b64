package io.swarm4j.internal.host;

import io.swarm4j.model.ServiceId;
import io.swarm4j.time.internal.Callbacks;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The deployments of a swarm with {@code docker()} that still wait for the engine, and the services
 * that the last file of each stack has left out. This class is thread-safe.
 */
public final class OpenDeployments {

  private final Map<String, CompletableFuture<?>> newest = new ConcurrentHashMap<>();
  private final Map<Object, Set<ServiceId>> unchecked = new ConcurrentHashMap<>();
  private final Map<String, Set<ServiceId>> leftovers = new ConcurrentHashMap<>();

  /** Runs a deployment after the earlier ones of its stack, which a slow build could delay. */
  public <T> CompletionStage<T> inOrder(String stack, Supplier<CompletionStage<T>> deployment) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    CompletableFuture<?> earlier =
        Objects.requireNonNullElse(
            newest.put(stack, done), CompletableFuture.completedFuture(true));
    return earlier
        .thenCompose(_ -> deployment.get())
        .whenComplete((_, _) -> {
          newest.remove(stack, done);
          done.complete(null);
        });
  }

  /** Keeps services from converging until a deployment has found out whether they have ended. */
  public void holdUntil(CompletionStage<?> checked, Set<ServiceId> services) {
    unchecked.put(checked, services);
    Callbacks.whenComplete(checked, (_, _) -> unchecked.remove(checked));
  }

  /** Records which services of a stack its file no longer has. */
  public void setLeftovers(String stack, Set<ServiceId> services) {
    leftovers.compute(stack, (_, _) -> services.isEmpty() ? null : services);
  }

  public boolean isLeftover(ServiceId service) {
    return leftovers.values().stream().anyMatch(services -> services.contains(service));
  }

  public boolean holds(ServiceId service) {
    return unchecked.values().stream().anyMatch(services -> services.contains(service));
  }
}
