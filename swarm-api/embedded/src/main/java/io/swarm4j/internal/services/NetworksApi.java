package io.swarm4j.internal.services;

import io.swarm4j.Networks;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.admission.AdmissionRun;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.calls.ControllerGuard;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.calls.RequestWarnings;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Service;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.network.ipam.PoolUsage;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.ServiceIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Networks} as transactions on the leader. */
public record NetworksApi(Host host) implements Networks {
  private static final Logger LOG = LoggerFactory.getLogger(NetworksApi.class);

  /**
   * How long the removal of a network waits for the tasks of removed services to stop. The limit
   * exceeds the usual stop grace period.
   */
  private static final Duration LAST_TASKS_LIMIT = Duration.ofSeconds(45);

  @Override
  public Network create(NetworkSpec spec) {
    return host.join(createAsync(spec));
  }

  @Override
  public CompletionStage<Network> createAsync(NetworkSpec spec) {
    return host.submit(tx -> create(tx, spec, host.ids().network()));
  }

  @Override
  public Network apply(NetworkSpec spec) {
    return host.join(applyAsync(spec));
  }

  @Override
  public CompletionStage<Network> applyAsync(NetworkSpec spec) {
    return host.submit(tx -> apply(tx, spec, host.ids().network()));
  }

  /** Creates a network, unless a network with the same name and spec already exists. */
  public Network apply(Transaction tx, NetworkSpec spec, NetworkId id) {
    Network present = tx.networkNamed(spec.name());
    return present != null && AdmissionRun.wouldBecome(spec, present)
        ? present
        : create(tx, spec, id);
  }

  private Network create(Transaction tx, NetworkSpec spec, NetworkId id) {
    NetworkSurroundings surroundings = host.network().surroundings(tx);
    boolean ofStack = spec.labels().containsKey(Stack.NAMESPACE_LABEL);
    NetworkSpec usable = ofStack ? surroundings.ofStack(tx, spec) : spec;
    SpecValidator.newNetwork(tx, usable, surroundings);
    if (!usable.equals(spec)) {
      LOG.warn(NetworkSurroundings.subnetChangedWarning(tx, spec));
    }
    surroundings.isolationWarning(spec).ifPresent(warning -> RequestWarnings.log(LOG, warning));
    Network created = tx.put(surroundings.newNetwork(tx, id, usable));
    NetworkSurroundings.macvlanWarning(created)
        .ifPresent(warning -> RequestWarnings.log(LOG, warning));
    return created;
  }

  @Override
  public void remove(String network) {
    host.join(removeAsync(network));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(String network) {
    ControllerGuard.refuseWrite();

    NetworkId id = find(Lookup.TO_CHANGE, network).id();
    return host.call(context ->
        host.watches()
            .awaitAsync(view -> !awaitsTasks(view, id), LAST_TASKS_LIMIT)
            .thenCompose(_ -> host.submit(context.renewed(), tx -> remove(tx, network)))
            .thenAccept(_ -> {}));
  }

  private static Network remove(Transaction tx, String network) {
    Network present = changeable(tx, network);
    requireUnused(tx, present);
    tx.delete(present.id());
    return present;
  }

  private static Network changeable(State state, String network) {
    Network builtIn = builtIn(state, network);
    if (builtIn != null) {
      throw new PermissionDeniedException(
          builtIn.name() + " is a pre-defined network: it cannot be removed or changed");
    }
    return Lookup.TO_CHANGE.network(state, network);
  }

  /**
   * Returns the predefined node-local network with the given name or id, such as {@code host}, or
   * null if no predefined network matches.
   */
  private static @Nullable Network builtIn(State state, String network) {
    Network found = NetworkLookup.find(state, network);
    return found == null || state.network(found.id()) != null ? null : found;
  }

  /**
   * Returns whether the network is in use only by tasks of removed services, so that waiting will
   * free it.
   */
  private static boolean awaitsTasks(State state, NetworkId id) {
    Network network = state.network(id);
    if (network == null) {
      return false;
    }
    boolean waits = false;
    for (Service service : ServiceIndex.mayUse(state, network)) {
      if (uses(state, service, network)) {
        if (!service.isRemoved()) {
          // A service that still exists uses the network, so waiting would not free the network.
          return false;
        }
        waits |= !state.tasksOf(service.id()).isEmpty();
      }
    }
    return waits;
  }

  private static boolean uses(State state, Service service, Network network) {
    return ServiceWrites.neededSpecs(service).stream()
            .flatMap(spec -> spec.task().networks().stream())
            .anyMatch(wish -> network.equals(NetworkLookup.find(state, wish.network())))
        || hasImplicitAttachment(state, service, network);
  }

  /**
   * Returns whether the service belongs to a tenant's scope or joins the LAN, and has a task that
   * is attached to the network. The tasks are checked because such tasks are also attached to
   * networks that their spec does not list.
   */
  private static boolean hasImplicitAttachment(State state, Service service, Network network) {
    return (!service.scope().isEmpty()
            || !LanNetworks.of(state, service.scope(), service.spec()).isEmpty())
        && state.tasksOf(service.id()).stream()
            .filter(Holdings::isHolder)
            .flatMap(task -> task.attachments().stream())
            .anyMatch(attachment -> attachment.network().equals(network.id()));
  }

  private static void requireUnused(State state, Network network) {
    // Looks for users of the ingress network in all scopes, because the scopes share that network.
    State seen = network.spec().ingress() ? Confinement.whole(state) : state;
    List<Service> services = new ArrayList<>(ServiceIndex.mayUse(seen, network));
    // Sorts removed services last, so that the error names a service that still exists if there is
    // one. A removed service releases the network without user action.
    services.sort(Comparator.comparing(Service::isRemoved));
    for (Service service : services) {
      if (service.isRemoved() && seen.tasksOf(service.id()).isEmpty()) {
        continue;
      }
      if (network.spec().ingress()
          && (NetworkLookup.publishesIngress(service.spec())
              || hasImplicitAttachment(seen, service, network))) {
        throw new ConflictException(
            ConflictException.Kind.IN_USE,
            "ingress network cannot be removed because service "
                + service.name()
                + (service.scope().isEmpty() ? "" : " of scope " + service.scope())
                + " depends on it");
      }
      if (uses(state, service, network)) {
        throw new ConflictException(
            ConflictException.Kind.IN_USE,
            "network "
                + network.name()
                + " is in use by "
                + Guests.userOfNetwork(service)
                + (service.isRemoved()
                    ? ", which is removed, but whose tasks have not ended yet; try again later"
                    : "; remove that first"));
      }
    }
  }

  @Override
  public Network get(String network) {
    return find(Lookup.TO_READ, network);
  }

  private Network find(Lookup lookup, String network) {
    Network builtIn = builtIn(host.view(), network);
    return builtIn == null ? lookup.network(host.view(), network) : builtIn;
  }

  @Override
  public Network addPool(String network, IpPool pool) {
    return host.join(addPoolAsync(network, pool));
  }

  @Override
  public CompletionStage<Network> addPoolAsync(String network, IpPool pool) {
    return host.submit(tx -> {
      Network present = changeable(tx, network);
      List<IpPool> pools = new ArrayList<>(present.spec().pools());
      present.pools().stream()
          .filter(own -> pools.stream().noneMatch(p -> p.subnet().equals(own.subnet())))
          .forEach(pools::add);
      pools.add(pool);
      NetworkSpec wider = present.spec().withPools(pools);
      Check.of("NetworkSpec")
          .addAll(host.network().surroundings(tx).check(tx, wider, present.id()))
          .orThrow();
      return tx.put(
          new Network(
              present.id(),
              present.meta(),
              wider,
              present.pools(),
              present.vni(),
              present.onLan()));
    });
  }

  @Override
  public List<PoolUsage> usage(String network) {
    Network found = get(network);
    return holdings(found).usage(found);
  }

  @Override
  public SortedMap<Ip, List<Id>> holders(String network) {
    Network found = get(network);
    return holdings(found).of(found.id());
  }

  /**
   * Returns the address allocations that the caller may see. A tenant sees only its own
   * allocations. Any other caller sees those of all tenants too, because tenants also hold
   * addresses in the shared ingress network.
   */
  private Holdings holdings(Network network) {
    return Holdings.on((host.isTenant() ? host : host.whole()).view(), network);
  }

  @Override
  public List<Network> list() {
    return host.view().networks().stream().sorted(Comparator.comparing(Network::name)).toList();
  }
}
