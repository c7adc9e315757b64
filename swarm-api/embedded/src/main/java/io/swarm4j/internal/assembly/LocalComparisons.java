package io.swarm4j.internal.assembly;

import io.swarm4j.Diagnosis;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.calls.CallbackExecutor;
import io.swarm4j.internal.nodes.StateComparison;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.time.Loop;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Owns a {@link StateComparison} for each manager of an embedded swarm that has a replicated log.
 */
final class LocalComparisons implements AutoCloseable {
  private final Map<String, StateComparison> byName = new ConcurrentSkipListMap<>();
  private final CallbackExecutor work;

  LocalComparisons(SwarmOptions options, Loop timers) {
    this.work =
        new CallbackExecutor(options.time(), "swarm-" + options.name() + "-digests", timers);
  }

  void add(String name, Manager manager) {
    StateComparison comparison =
        new StateComparison(
            name,
            manager.store(),
            manager.loop(),
            work,
            node -> node.hostname().equals(name),
            peer -> Objects.requireNonNull(byName.get(peer.hostname())).digest());
    byName.put(name, comparison);
    comparison.start();
  }

  CompletionStage<List<Diagnosis>> compare() {
    CompletionStage<List<Diagnosis>> all = CompletableFuture.completedFuture(List.of());
    for (StateComparison each : byName.values()) {
      all =
          all.thenCombine(
              each.compare(),
              (earlier, own) -> Stream.concat(earlier.stream(), own.stream()).toList());
    }
    return all;
  }

  /** Returns the highest number of managers from which one manager differs. */
  int differingManagers() {
    return byName.values().stream().mapToInt(each -> each.differences().size()).max().orElse(0);
  }

  @Override
  public void close() {
    byName.values().forEach(StateComparison::close);
    work.close();
  }
}
