package io.swarm4j.internal.stacks;

import io.swarm4j.Stacks.Deployment;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.runtime.BuildOrder;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Transaction;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Replaces the tasks of a service when something that they use has been replaced, as {@code docker
 * compose up} does. That is a dependency with {@code restart: true}, a service whose namespace or
 * volumes they share, or a network of the engine.
 */
final class Dependents {

  private Dependents() {}

  /** Stores a stack with the given function, and then forces the updates that follow from it. */
  static Deployment deploy(Transaction tx, Stack stack, Function<Stack, Deployment> store) {
    Map<String, Service> before = new HashMap<>();
    stack
        .services()
        .forEach(spec -> before.compute(spec.name(), (name, _) -> tx.serviceNamed(name)));
    Set<String> changedNetworks = new HashSet<>();
    for (NetworkSpec spec : stack.networks()) {
      Network present = tx.networkNamed(spec.name());
      if (present != null && !Objects.equals(present.spec().engine(), spec.engine())) {
        changedNetworks.add(present.id().toString());
        changedNetworks.add(present.name());
      }
    }
    Deployment done = store.apply(stack);
    Set<String> recreated = new HashSet<>();
    Set<String> replaced = new HashSet<>();
    Set<String> forced = new LinkedHashSet<>();
    for (ServiceSpec asked : BuildOrder.of(stack)) {
      Service old = before.get(asked.name());
      Service now = tx.serviceNamed(asked.name());
      if (old == null || now == null) {
        continue;
      }
      TaskSpec task = now.spec().task();
      boolean changed =
          !OutdatedTasks.runsTheSame(old.spec().task(), task)
              || !old.spec().endpoint().equals(now.spec().endpoint());
      boolean follows =
          task.networks().stream().anyMatch(each -> changedNetworks.contains(each.network()))
              || task.container().effectiveEngine().sharedServices().stream()
                  .anyMatch(replaced::contains);
      if (changed || follows) {
        recreated.add(asked.name());
      } else if (Collections.disjoint(
          stack.project().restartsWith().getOrDefault(asked.name(), Set.of()), recreated)) {
        continue;
      }
      replaced.add(asked.name());
      // A forced update would run a job again.
      if (!changed && !now.spec().mode().isJob()) {
        ServiceWrites.update(
            tx, now, now.spec().withTask(task.withForceUpdate(task.forceUpdate() + 1)));
        forced.add("service " + asked.name());
      }
    }
    return new Deployment(
        done.created(),
        Stream.concat(done.updated().stream(), forced.stream()).distinct().toList(),
        done.unchanged().stream().filter(each -> !forced.contains(each)).toList(),
        done.removed(),
        done.warnings());
  }
}
