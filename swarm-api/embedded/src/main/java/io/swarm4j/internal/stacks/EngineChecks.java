package io.swarm4j.internal.stacks;

import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.ExternalReference;
import io.swarm4j.compose.Mark;
import io.swarm4j.compose.Project;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.runtime.ContainerRuntimes.Inventory;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares a stack with the volumes and networks of the swarm's only engine, before anything is
 * stored. The nodes check the external objects again for each container.
 */
final class EngineChecks {

  private final List<Function<Inventory, Optional<ComposeFault>>> checks = new ArrayList<>();

  /**
   * Collects the checks for a stack.
   *
   * @param given the stack as it was read
   */
  EngineChecks(Stack given, StackFit fit, State state) {
    Set<String> mounted =
        fit.stack().services().stream()
            .filter(fit::isContainer)
            .flatMap(spec -> spec.task().container().mounts().stream())
            .map(mount -> String.valueOf(mount.source()))
            .collect(Collectors.toSet());
    for (Project.Key key : given.project().keys()) {
      String name = key.report().value();
      if (key.need() == Project.Need.VOLUME && mounted.contains(name) && !name.contains("{{")) {
        checks.add(
            engine -> Optional.of(key.report()).filter(_ -> !engine.volumes().contains(name)));
      }
    }
    for (ExternalReference external : given.externals()) {
      if (!fit.stack().externals().contains(external)) {
        checks.add(engine ->
            Optional.of(missing(external))
                .filter(_ -> !engine.networks().containsKey(external.name())));
      }
    }
    for (NetworkSpec spec : fit.stack().networks()) {
      Network stored = state.networkNamed(spec.name());
      NetworkSpec.OnEngine wanted = spec.engine();
      if (stored != null && wanted != null && !wanted.equals(stored.spec().engine())) {
        wanted.pools().forEach(pool -> checks.add(engine -> overlap(given, spec, pool, engine)));
      }
    }
  }

  boolean isEmpty() {
    return checks.isEmpty();
  }

  List<ComposeFault> faults(Inventory engine) {
    return checks.stream().flatMap(check -> check.apply(engine).stream()).toList();
  }

  private static ComposeFault missing(ExternalReference network) {
    return new ComposeFault(
        network.mark(),
        Fault.Code.UNKNOWN_REFERENCE,
        network.path(),
        network.name(),
        "the external network '"
            + network.name()
            + "' does not exist; create it with docker network create, or remove 'external' so that the stack creates it");
  }

  /** Finds an obstacle to a changed network, whose containers would otherwise stop for good. */
  private static Optional<ComposeFault> overlap(
      Stack stack, NetworkSpec spec, IpPool pool, Inventory engine) {
    return engine.networks().entrySet().stream()
        .filter(other -> other.getValue().stream().anyMatch(pool.subnet()::overlaps))
        .findFirst()
        .map(other ->
            new ComposeFault(
                new Mark(stack.name(), 1, 1),
                Fault.Code.DUPLICATE,
                "networks",
                spec.name(),
                "the changed network "
                    + spec.name()
                    + " cannot be created, because its subnet "
                    + pool.subnet()
                    + " overlaps the engine's network "
                    + other.getKey()
                    + "; choose another subnet, or remove the stack first if that network is its own"));
  }
}
