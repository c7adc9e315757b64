package io.swarm4j.internal.network;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeNetwork;
import io.swarm4j.PortProblem;
import io.swarm4j.store.View;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node of any role can tell of the data plane that came with its runtime.
 *
 * @param node its name
 * @param network null if none came with it
 * @param views gives the state that the data plane follows
 */
public record OwnPlane(String node, @Nullable NodeNetwork network, Supplier<View> views) {

  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    NodeNetwork own = network;
    if (own == null) {
      return CompletableFuture.completedFuture(List.of());
    }
    long intended = views.get().revision();
    return own.diagnose(repair)
        .handle(
            (found, failure) ->
                List.of(
                    new Diagnosis(
                        node,
                        intended,
                        own.appliedRevision(),
                        failure == null ? found : List.of(),
                        failure == null ? "" : failure.toString())));
  }

  public List<PortProblem> portProblems() {
    return network == null ? List.of() : network.portProblems();
  }
}
