package io.swarm4j.internal.stacks;

import io.swarm4j.compose.ExternalReference;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpec.OnEngine;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the subnets and options of a stack's networks go to the swarm or to the engine.
 * They go to the engine if its networks carry the traffic of the stack's containers.
 */
final class NetworkFit {

  private static final int SMALLEST_RANGE = 28;
  private static final int MAX_NAME = 63;

  private NetworkFit() {}

  /**
   * Returns the stack with its networks fitted. An external network that the swarm lacks becomes a
   * network of the stack, which stands for the engine's network of that name.
   *
   * @param isOnEngine tests whether a service's containers use the networks of the engine
   */
  static Stack apply(Stack stack, State state, Predicate<ServiceSpec> isOnEngine) {
    if (stack.services().stream().noneMatch(ComposeProject::includes)) {
      return stack;
    }
    Map<String, List<Ip>> taken = new HashMap<>();
    for (ServiceSpec spec : stack.services().stream().filter(isOnEngine).toList()) {
      spec.task()
          .networks()
          .forEach(each ->
              taken
                  .computeIfAbsent(each.network(), _ -> new ArrayList<>())
                  .addAll(
                      spec.task()
                          .container()
                          .effectiveEngine()
                          .addresses()
                          .getOrDefault(each.network(), List.of())));
    }
    List<NetworkSpec> networks = new ArrayList<>(stack.networks());
    networks.replaceAll(spec -> fit(spec, taken.get(spec.name()), state.networkNamed(spec.name())));
    List<ExternalReference> externals = new ArrayList<>();
    Map<String, String> standIns = new HashMap<>();
    for (ExternalReference external : stack.externals()) {
      if (external.kind() == ExternalReference.Kind.NETWORK
          && taken.containsKey(external.name())
          && NetworkLookup.find(state, external.name()) == null) {
        NetworkSpec standIn = standIn(stack.name(), external);
        networks.add(standIn);
        standIns.put(external.name(), standIn.name());
      } else {
        externals.add(external);
      }
    }
    List<ServiceSpec> services = new ArrayList<>(stack.services());
    services.replaceAll(
        spec -> fit(spec, isOnEngine.test(spec), name -> standIns.getOrDefault(name, name)));
    return new Stack(
        stack.name(),
        services,
        networks,
        stack.secrets(),
        stack.configs(),
        externals,
        stack.warnings(),
        stack.project());
  }

  private static NetworkSpec standIn(String stack, ExternalReference external) {
    String name =
        stack + "_" + external.path().replaceFirst("^networks\\.", "").replaceAll("[^\\w-]", "-");
    return NetworkSpec.overlay(
            name.substring(0, Math.min(name.length(), MAX_NAME)).replaceFirst("[-_]+$", ""))
        .withEngine(new OnEngine(external.name(), Map.of(), false, List.of(), Map.of()));
  }

  private static ServiceSpec fit(
      ServiceSpec spec, boolean isOnEngine, UnaryOperator<String> names) {
    if (!ComposeProject.includes(spec)) {
      return spec;
    }
    List<NetworkAttachmentSpec> attachments = new ArrayList<>(spec.task().networks());
    attachments.replaceAll(each ->
        new NetworkAttachmentSpec(
            names.apply(each.network()),
            each.aliases(),
            isOnEngine ? null : each.address(),
            each.driverOptions()));
    ContainerSpec container = spec.task().container();
    Map<String, List<Ip>> addresses = new HashMap<>();
    if (isOnEngine) {
      container
          .effectiveEngine()
          .addresses()
          .forEach((network, fixed) -> addresses.put(names.apply(network), fixed));
    }
    return spec.withTask(
        spec.task()
            .withNetworks(attachments)
            .withContainer(
                container.withEngine(container.effectiveEngine().withAddresses(addresses))));
  }

  /**
   * Fits a network of the stack.
   *
   * @param taken the fixed addresses on the engine's network, or null if no container uses one
   */
  private static NetworkSpec fit(
      NetworkSpec spec, @Nullable List<Ip> taken, @Nullable Network stored) {
    OnEngine engine = spec.engine();
    if (engine == null || taken == null) {
      return spec.withEngine(null);
    }
    OnEngine present = stored == null ? null : stored.spec().engine();
    List<IpPool> pools = new ArrayList<>(engine.pools());
    pools.replaceAll(
        pool -> withFreeRange(pool, taken, present == null ? List.of() : present.pools()));
    return spec.withPools(List.of())
        .withIpv6(false)
        .withOptions(engine.options().isEmpty() ? spec.options() : Map.of())
        .withEngine(
            new OnEngine(
                engine.external(), engine.options(), engine.ipv6(), pools, engine.ipamOptions()));
  }

  /**
   * Limits the addresses that the engine assigns to a range without fixed addresses. A container
   * could otherwise take the address of one that has not started yet. A network that exists keeps
   * its range, because the engine cannot change it.
   */
  private static IpPool withFreeRange(IpPool pool, List<Ip> taken, List<IpPool> present) {
    Subnet subnet = pool.subnet();
    if (pool.range() != null || !subnet.address().isV4()) {
      return pool;
    }
    Ip gateway = Objects.requireNonNullElse(pool.gateway(), subnet.first().plus(1));
    for (IpPool stored : present) {
      if (stored.equals(pool)
          || stored.equals(
              new IpPool(
                  subnet,
                  stored.subnet().equals(subnet) ? stored.range() : null,
                  gateway,
                  pool.reserved()))) {
        return stored;
      }
    }
    for (int prefix = subnet.prefix() + 1;
        taken.stream().anyMatch(subnet::contains) && prefix <= SMALLEST_RANGE;
        prefix++) {
      long size = 1L << (Integer.SIZE - prefix);
      for (long offset = subnet.size() - size; offset > 0; offset -= size) {
        Subnet range = new Subnet(subnet.first().plus(offset), prefix);
        if (taken.stream().noneMatch(range::contains)) {
          return new IpPool(subnet, range, gateway, pool.reserved());
        }
      }
    }
    return pool;
  }
}
