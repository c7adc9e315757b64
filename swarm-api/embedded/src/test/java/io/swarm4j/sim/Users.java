package io.swarm4j.sim;

import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.volume.internal.VolumeCatalog;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Submits the requests of simulated users to a swarm. Each method returns immediately, and the
 * request takes effect as virtual time passes.
 *
 * <p>Every request is recorded in the trace. A request that cannot be fulfilled, for example
 * because its object does not exist or there is no leader, has no other effect and throws no
 * exception.
 */
public final class Users {
  private Users() {}

  /** Creates a service, unless one with the same name exists. */
  public static void create(SimulatedCluster cluster, ServiceSpec spec) {
    request(
        cluster,
        "create service " + spec.name(),
        tx -> {
          if (tx.serviceNamed(spec.name()) == null) {
            requirePayloads(tx, spec);
            ServiceWrites.create(tx, cluster.ids().service(), spec);
          }
        });
  }

  /** Applies a change to the spec of a service. */
  public static void update(
      SimulatedCluster cluster, String name, UnaryOperator<ServiceSpec> change) {
    request(
        cluster,
        "update service " + name,
        tx -> {
          Service service = tx.serviceNamed(name);
          if (service != null) {
            ServiceSpec spec = change.apply(service.spec());
            requirePayloads(tx, spec);
            ServiceWrites.update(tx, service, spec);
          }
        });
  }

  private static void requirePayloads(State state, ServiceSpec spec) {
    for (PayloadReference reference : spec.task().container().payloads()) {
      if (VersionedNames.payload(state, reference) == null) {
        throw NotFoundException.of(reference.isSecret() ? "secret" : "config", reference.target());
      }
    }
  }

  /** Creates a secret, or a new version of it if the secret exists. */
  public static void secret(SimulatedCluster cluster, String name, String text) {
    request(
        cluster,
        "write secret " + name,
        tx -> {
          Secret last = tx.secretNamed(name);
          int version = last == null ? 1 : last.version() + 1;
          tx.put(new Secret(cluster.ids().secret(), Meta.NEW, SecretSpec.of(name, text), version));
        });
  }

  /** Creates a config, or a new version of it if the config exists. */
  public static void config(SimulatedCluster cluster, String name, String text) {
    request(
        cluster,
        "write config " + name,
        tx -> {
          Config last = tx.configNamed(name);
          int version = last == null ? 1 : last.version() + 1;
          tx.put(new Config(cluster.ids().config(), Meta.NEW, ConfigSpec.of(name, text), version));
        });
  }

  /** Removes a secret with all its versions, unless a service still needs one of them. */
  public static void removeSecret(SimulatedCluster cluster, String name) {
    request(
        cluster,
        "remove secret " + name,
        tx -> {
          List<Secret> versions =
              tx.secrets().stream().filter(secret -> secret.spec().name().equals(name)).toList();
          Predicate<PayloadReference> meant =
              reference -> versions.stream().anyMatch(version -> isMeant(reference, version));
          if (tx.services().stream().noneMatch(service -> ServiceWrites.refersTo(service, meant))) {
            versions.forEach(version -> tx.delete(version.id()));
          }
        });
  }

  private static boolean isMeant(PayloadReference reference, Secret secret) {
    return reference.isSecret()
        && (reference.follows(secret.which())
            || reference.target().equals(secret.spec().name() + "@" + secret.version()));
  }

  /** Starts a run of a job. Does nothing if the job has reached its limit of concurrent runs. */
  public static void run(SimulatedCluster cluster, String name) {
    request(
        cluster,
        "run job " + name,
        tx -> {
          Service service = tx.serviceNamed(name);
          if (service != null && JobWrites.mayStart(service)) {
            JobWrites.start(tx, service, null, Map.of());
          }
        });
  }

  /** Rolls a service back to its previous spec, if it has one. */
  public static void rollback(SimulatedCluster cluster, String name) {
    request(
        cluster,
        "roll service " + name + " back",
        tx -> {
          Service service = tx.serviceNamed(name);
          if (service != null && service.previousSpec() != null) {
            requirePayloads(tx, service.previousSpec());
            ServiceWrites.rollback(tx, service, service.previousVersion());
          }
        });
  }

  /**
   * Simulates a user who promotes a waiting update of a service. The update stops waiting for jobs,
   * canary tasks or approval, and starts to replace tasks.
   */
  static void promote(SimulatedCluster cluster, String name) {
    decide(cluster, "promote", name, ServiceWrites::promote);
  }

  /**
   * Aborts a service's held release, which is an update that is waiting for jobs, canary tasks or
   * approval.
   */
  static void abort(SimulatedCluster cluster, String name) {
    decide(cluster, "abort", name, ServiceWrites::abort);
  }

  private static void decide(
      SimulatedCluster cluster,
      String verb,
      String name,
      BiConsumer<Transaction, Service> decision) {
    request(
        cluster,
        verb + " the release of " + name,
        tx -> {
          Service service = tx.serviceNamed(name);
          if (service != null) {
            decision.accept(tx, service);
          }
        });
  }

  /** Removes a service. */
  public static void remove(SimulatedCluster cluster, String name) {
    request(
        cluster,
        "remove service " + name,
        tx -> {
          Service service = tx.serviceNamed(name);
          if (service != null) {
            tx.put(service.withRemoved(tx.now()));
          }
        });
  }

  /**
   * Releases the volumes on a machine that no task uses, which makes the swarm forget where their
   * data is.
   */
  static void releaseVolumes(SimulatedCluster cluster, String machine) {
    request(
        cluster,
        "release the volumes of " + machine,
        tx ->
            tx.volumes().stream()
                .filter(volume -> volume.hostname().equals(machine))
                .filter(volume -> VolumeCatalog.users(tx, volume).isEmpty())
                .forEach(volume -> VolumeCatalog.release(tx, volume)));
  }

  /** Applies a change to the spec of a machine's node, such as its availability or labels. */
  public static void node(
      SimulatedCluster cluster, String machine, UnaryOperator<NodeSpec> change) {
    if (!cluster.machines().contains(machine)) {
      return;
    }
    request(
        cluster,
        "update node " + machine,
        tx -> {
          Node node = tx.node(cluster.node(machine));
          if (node != null) {
            tx.put(node.withSpec(change.apply(node.spec())));
          }
        });
  }

  /**
   * Starts to rebalance the running tasks across the nodes, unless a rebalancing is already in
   * progress.
   *
   * @since 0.2.0
   */
  public static void rebalance(SimulatedCluster cluster) {
    request(
        cluster,
        "rebalance",
        tx -> {
          Rebalancing present = tx.cluster().rebalancing();
          if (present == null || !present.isUnderWay()) {
            tx.put(tx.cluster().withRebalancing(Rebalancing.begun(tx.now())));
          }
        });
  }

  /** Promotes a machine to manager or demotes it to worker. The last manager is not demoted. */
  public static void role(SimulatedCluster cluster, String machine, NodeRole role) {
    if (!cluster.machines().contains(machine)) {
      return;
    }
    request(
        cluster,
        "make " + machine + " a " + role,
        tx -> {
          Node node = tx.node(cluster.node(machine));
          boolean others =
              tx.nodes().stream()
                  .anyMatch(other ->
                      other.spec().role() == NodeRole.MANAGER
                          && other.role() == NodeRole.MANAGER
                          && !other.equals(node));
          if (node != null && others) {
            tx.put(node.withSpec(node.spec().withRole(role)));
          }
        });
  }

  static void request(SimulatedCluster cluster, String what, Consumer<Transaction> request) {
    cluster.note("users: " + what);
    cluster
        .requests()
        .ofUser(tx -> {
          request.accept(tx);
          return what;
        })
        .whenComplete((_, failure) -> {
          if (failure != null) {
            cluster.note("users: " + what + " failed: " + failure.getMessage());
          }
        });
  }
}
