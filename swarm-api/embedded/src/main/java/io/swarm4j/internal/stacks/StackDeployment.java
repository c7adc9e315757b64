package io.swarm4j.internal.stacks;

import io.swarm4j.Stacks.Deployment;
import io.swarm4j.Stacks.Leftovers;
import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.ExternalReference;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.admission.AdmissionRun;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.admission.OldVersions;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.leader.StackOwnership;
import io.swarm4j.internal.leader.StackRemoval;
import io.swarm4j.internal.runtime.FormerEngineLabels;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.internal.services.AppliedSpec;
import io.swarm4j.model.Check;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.QuotaExceededException;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.orchestrator.internal.FailedStarts;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.time.Ids;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deploys a stack in a single transaction, so that either all of its objects are stored or none is.
 *
 * <p>The deployment writes networks, secrets and configs before the services that refer to them. It
 * continues after a validation fault in order to report all faults together. The price of atomicity
 * is that the whole stack must fit into one transaction.
 *
 * <p>An instance collects the results, warnings and faults of one execution, and is confined to the
 * thread that runs the request.
 */
final class StackDeployment {
  private final Transaction tx;
  private final Ids ids;
  private final SpecValidator admission;
  private final NetworkSurroundings surroundings;
  private final Stack stack;
  private final ImagePins pins;
  private final List<String> created = new ArrayList<>();
  private final List<String> updated = new ArrayList<>();
  private final List<String> unchanged = new ArrayList<>();
  private final List<String> removed = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private final Set<String> reportedExternals = new HashSet<>();
  private boolean onlyQuotas = true;

  /** The new versions that this deployment has added to existing secrets and configs. */
  StackDeployment(
      Transaction tx,
      Ids ids,
      SpecValidator admission,
      NetworkSurroundings surroundings,
      Stack stack,
      ImagePins pins) {
    this.tx = tx;
    this.ids = ids;
    this.admission = admission;
    this.surroundings = surroundings;
    this.stack = StackOwnership.labelled(stack);
    this.pins = pins;
  }

  /** Deploys the services of {@code Stacks.declare}. */
  Deployment declare() {
    StackOwnership.requireDeclarable(tx, stack);
    return write(Leftovers.PRUNE);
  }

  Deployment run(Leftovers leftovers) {
    StackOwnership.requireNames(tx, stack);
    return write(leftovers);
  }

  private Deployment write(Leftovers leftovers) {
    List<ComposeFault> missing = missingExternals();
    missing.forEach(external -> reportedExternals.add(external.value()));
    stack.networks().forEach(spec -> collect(spec.name(), () -> network(spec)));
    stack.secrets().forEach(this::secret);
    stack.configs().forEach(this::config);
    if (leftovers == Leftovers.PRUNE) {
      prune();
    }
    stack.services().forEach(spec -> collect(spec.name(), () -> service(spec)));
    if (!missing.isEmpty()) {
      throw ComposeException.of(missing, faults);
    }
    if (!faults.isEmpty()) {
      throw onlyQuotas ? new QuotaExceededException(faults) : new InvalidSpecException(faults);
    }
    if (stack.project().confinement() != null) {
      deleteUnusedCopies();
    }
    return new Deployment(
        List.copyOf(created),
        List.copyOf(updated),
        List.copyOf(unchanged),
        List.copyOf(removed),
        List.copyOf(warnings));
  }

  private void collect(String name, Runnable step) {
    try {
      step.run();
    } catch (InvalidSpecException refused) {
      onlyQuotas &= refused instanceof QuotaExceededException;
      refused.faults().stream()
          .filter(fault -> !isReportedExternal(fault))
          .forEach(fault -> faults.add(fault.under(name)));
    }
  }

  /**
   * Returns whether an error is about a missing external network, secret or config that has already
   * been reported. Each missing object is reported only once, no matter how many services use it.
   */
  private boolean isReportedExternal(Fault fault) {
    return fault.code() == Fault.Code.UNKNOWN_REFERENCE
        && reportedExternals.contains(fault.value());
  }

  private List<ComposeFault> missingExternals() {
    List<ComposeFault> missing = new ArrayList<>();
    for (ExternalReference external : stack.externals()) {
      boolean there =
          switch (external.kind()) {
            case NETWORK -> NetworkLookup.find(tx, external.name()) != null;
            case SECRET -> VersionedNames.secret(tx, external.name()) != null;
            case CONFIG -> VersionedNames.config(tx, external.name()) != null;
            default -> true;
          };
      if (!there) {
        missing.add(
            new ComposeFault(
                external.mark(),
                Fault.Code.UNKNOWN_REFERENCE,
                external.path(),
                external.name(),
                "the external "
                    + external.kind().name().toLowerCase(Locale.ROOT)
                    + " '"
                    + external.name()
                    + "' does not exist; create it first, or remove 'external' so that the stack"
                    + " creates it"));
      }
    }
    return missing;
  }

  private void network(NetworkSpec wanted) {
    NetworkSpec spec = surroundings.ofStack(tx, wanted);
    if (!spec.equals(wanted)) {
      warnings.add(NetworkSurroundings.subnetChangedWarning(tx, wanted));
    }
    // The engine isolates the containers of a test.
    if (stack.services().stream().noneMatch(ComposeProject::isContainer)) {
      surroundings.isolationWarning(spec).ifPresent(warnings::add);
    }
    Network present = tx.networkNamed(spec.name());
    if (present != null && changesOnEngine(present, spec)) {
      return;
    } else if (present != null) {
      boolean otherSubnet = present.spec().equals(wanted.withPools(List.of()));
      if (otherSubnet && !spec.pools().isEmpty()) {
        warnings.add(
            "network "
                + spec.name()
                + " keeps its current subnet; to use "
                + spec.pools().getFirst().subnet()
                + ", remove the stack first");
      }
      Check.of("NetworkSpec")
          .that(
              otherSubnet
                  || present.spec().equals(wanted)
                  || AdmissionRun.wouldBecome(spec, present),
              Fault.Code.UNSUPPORTED,
              "",
              spec,
              present.spec()
                  + ": networks do not change; give it another name, or remove the stack first")
          .orThrow();
      NetworkSurroundings.macvlanWarning(present).ifPresent(warnings::add);
      unchanged.add("network " + spec.name());
      return;
    }
    SpecValidator.newNetwork(tx, spec, surroundings);
    NetworkSurroundings.macvlanWarning(tx.put(surroundings.newNetwork(tx, ids.network(), spec)))
        .ifPresent(warnings::add);
    created.add("network " + spec.name());
  }

  /**
   * Stores a network's new settings for the engine, and returns false if there are none or other
   * settings differ. The swarm's network stays, and new containers get another network of the
   * engine.
   */
  private boolean changesOnEngine(Network present, NetworkSpec spec) {
    NetworkSpec stored = present.spec();
    NetworkSpec next = stored.withLabels(spec.labels()).withEngine(spec.engine());
    if ((spec.engine() == null
            && stored.engine() == null
            && !FormerEngineLabels.areIn(stored.labels()))
        || !next.equals(
            spec.withPools(stored.pools()).withIpv6(stored.ipv6()).withOptions(stored.options()))) {
      return false;
    }
    if (!next.equals(stored)) {
      surroundings
          .check(tx, next, present.id())
          .forEach(fault -> faults.add(fault.under(spec.name())));
      tx.put(
          new Network(
              present.id(), present.meta(), next, present.pools(), present.vni(), present.onLan()));
    }
    (next.equals(stored) ? unchanged : updated).add("network " + spec.name());
    return true;
  }

  private void secret(SecretSpec spec) {
    Secret present = tx.secretNamed(spec.name());
    if (present == null) {
      put(new Secret(ids.secret(), Meta.NEW, spec, 1));
      created.add("secret " + spec.name());
    } else if (!present.spec().data().equals(spec.data())) {
      Meta meta = Meta.NEW.ownedBy(present.meta().owner());
      put(new Secret(ids.secret(), meta, spec, present.version() + 1));
      updated.add("secret " + spec.name());
    } else if (!AdmissionRun.wouldBecome(present.spec().withLabels(spec.labels()), present)) {
      put(present.withSpec(present.spec().withLabels(spec.labels())));
      updated.add("secret " + spec.name());
    } else {
      unchanged.add("secret " + spec.name());
    }
  }

  private void config(ConfigSpec spec) {
    Config present = tx.configNamed(spec.name());
    if (present == null) {
      put(new Config(ids.config(), Meta.NEW, spec, 1));
      created.add("config " + spec.name());
    } else if (!present.spec().data().equals(spec.data())) {
      Meta meta = Meta.NEW.ownedBy(present.meta().owner());
      put(new Config(ids.config(), meta, spec, present.version() + 1));
      updated.add("config " + spec.name());
    } else if (!AdmissionRun.wouldBecome(present.spec().withLabels(spec.labels()), present)) {
      put(present.withSpec(present.spec().withLabels(spec.labels())));
      updated.add("config " + spec.name());
    } else {
      unchanged.add("config " + spec.name());
    }
  }

  private <T extends StoreObject & VersionedPayload> PayloadVersion put(T payload) {
    collect(payload.which().name(), () -> SpecValidator.payload(payload));
    tx.put(payload);
    return payload.which();
  }

  private void service(ServiceSpec wanted) {
    Service present = tx.serviceNamed(wanted.name());
    ServiceSpec asked = withUsableAddresses(wanted);
    if (present == null) {
      ServiceWrites.create(tx, ids.service(), admission.newService(pins.pin(asked, null)));
      created.add("service " + wanted.name());
      return;
    }
    // Keeps the stored list of the fields that an Engine API client omitted from the spec, because
    // a compose file has no such list.
    asked = asked.withLeftOut(present.spec().leftOut());
    AppliedSpec applied = AppliedSpec.of(present, asked, pins, admission, false);
    // An adopted service whose release was rolled back keeps a spec that lacks the stack's label.
    ServiceSpec spec =
        applied.spec().withLabels(StackOwnership.labels(applied.spec().labels(), stack.name()));
    if (applied.isAbandoned()) {
      warnings.add(
          spec.name()
              + ": this release was aborted or rolled back, and is not started again; change it, or"
              + " call services().rollbackTo(\""
              + spec.name()
              + "\", "
              + present.abandonedVersion()
              + ") to try it again");
    }
    boolean same = present.spec().equals(spec);
    FailedStarts.resume(tx, same ? present : ServiceWrites.update(tx, present, spec));
    (same ? unchanged : updated).add("service " + spec.name());
  }

  /**
   * Returns the spec without the fixed addresses that lie outside their network's subnets, and adds
   * a warning for each. Such addresses have no effect with the docker CLI either.
   */
  private ServiceSpec withUsableAddresses(ServiceSpec spec) {
    List<NetworkAttachmentSpec> wishes = spec.task().networks();
    if (wishes.stream().allMatch(wish -> wish.address() == null)) {
      return spec;
    }
    List<NetworkAttachmentSpec> usable = new ArrayList<>();
    for (NetworkAttachmentSpec wish : wishes) {
      Network network = NetworkLookup.find(tx, wish.network());
      Ip address = wish.address();
      boolean fits =
          address == null
              || network == null
              || SpecValidator.pools(network).stream()
                  .anyMatch(pool -> pool.subnet().contains(address));
      usable.add(
          fits
              ? wish
              : new NetworkAttachmentSpec(
                  wish.network(), wish.aliases(), null, wish.driverOptions()));
      if (!fits) {
        warnings.add(
            spec.name()
                + ": address "
                + address
                + " is outside the subnets of network "
                + wish.network()
                + "; the task gets the next free address");
      }
    }
    return spec.withTask(spec.task().withNetworks(usable));
  }

  private void prune() {
    Set<String> kept = stack.services().stream().map(ServiceSpec::name).collect(Collectors.toSet());
    for (Service service : List.copyOf(tx.services())) {
      if (!service.isRemoved()
          && StackRemoval.owns(stack.name(), service)
          && !kept.contains(service.name())) {
        tx.put(service.withRemoved(tx.now()));
        removed.add("service " + service.name());
      }
    }
  }

  /** Deletes the stack's copies of mounted files to which no current or earlier spec refers. */
  private void deleteUnusedCopies() {
    Set<String> kept = stack.configs().stream().map(ConfigSpec::name).collect(Collectors.toSet());
    List<Config> former =
        tx.configs().stream()
            .filter(config ->
                StackRemoval.owns(stack.name(), config) && !kept.contains(config.spec().name()))
            .filter(config -> ComposeProject.isCopy(stack.name(), config.spec()))
            .toList();
    if (!former.isEmpty()) {
      Set<PayloadVersion> used =
          tx.services().stream()
              .flatMap(service -> OldVersions.referredTo(tx, service))
              .collect(Collectors.toSet());
      former.stream()
          .filter(copy -> !used.contains(copy.which()))
          .forEach(copy -> tx.delete(copy.id()));
    }
  }
}
