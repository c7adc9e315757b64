package io.swarm4j.internal.admission;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change that a request wants to make to one object, which the admission hooks review. The
 * request runs again after the review. A proposal contains no generated ids or timestamps, so the
 * second run yields an equal proposal.
 *
 * @param before the current spec, or null for a new object
 * @param after the requested spec, or null if the object is being removed
 */
record Proposal(
    String caller,
    String scope,
    String kind,
    String name,
    @Nullable Object before,
    @Nullable Object after) {
  static final String SERVICE = "service";
  static final String JOB_RUN = "job run";

  /** The parameters of a job run. */
  record Parameters(Map<String, String> values) {}

  /**
   * The part of a stored object that users specify, such as the spec of a service or the quota of a
   * scope. It comes with the object's kind and name.
   */
  private record Specified(String kind, String name, Object spec) {
    static @Nullable Specified of(@Nullable StoreObject object) {
      return switch (object) {
        case Service service when !service.isRemoved() ->
            new Specified(SERVICE, service.name(), service.spec());
        case Network network -> new Specified("network", network.name(), network.spec());
        case Secret secret -> new Specified("secret", secret.spec().name(), secret.spec());
        case Config config -> new Specified("config", config.spec().name(), config.spec());
        case Volume volume -> new Specified("volume", volume.name(), volume.id());
        case StoredRecord record when !record.isReserved() ->
            new Specified("record", record.kind() + "/" + record.name(), record.value());
        case Node node -> new Specified("node", node.hostname(), node.spec());
        case Scope scope when !scope.isRemoved() ->
            new Specified("scope", scope.name(), scope.quota());
        case Cluster cluster -> new Specified("cluster", cluster.id().toString(), cluster.spec());
        case Scope _, Service _, StoredRecord _, Task _, UsageAccount _ -> null;
        case null -> null;
      };
    }
  }

  /**
   * Returns the proposals that the admission hooks must review for a change of a stored object.
   * There is one proposal if the object's spec changes, and one for each job run that the change
   * starts.
   */
  static List<Proposal> of(String caller, Change change) {
    List<Proposal> all = new ArrayList<>(1);
    String scope = change.latest().scope();
    Specified before = Specified.of(change.before());
    Specified after = Specified.of(change.after());
    Specified latest = after == null ? before : after;
    Object old = before == null ? null : before.spec;
    Object wanted = after == null ? null : after.spec;
    // The admission hooks do not review the creation of a node, because the node's join token
    // authorizes it to join.
    boolean joins = before == null && change.after() instanceof Node;
    if (latest != null && !joins && !Objects.equals(old, wanted)) {
      all.add(new Proposal(caller, scope, latest.kind, latest.name, old, wanted));
    }
    if (change.after() instanceof StoredRecord record && RequestTable.isRequest(record)) {
      // A request is judged when it is enqueued, and again when it is retried or rescheduled.
      QueuedRequest request = QueuedRequest.of(record);
      if (!request.progress().givenUp()) {
        all.add(
            new Proposal(
                caller, scope, JOB_RUN, request.job(), null, new Parameters(request.arguments())));
      }
    } else if (change.after() instanceof Service job && job.job() != null) {
      int last =
          change.before() instanceof Service was && was.job() != null ? was.job().iteration() : 0;
      for (JobRun run : job.job().active()) {
        if (run.iteration() > last) {
          Map<String, String> given = JobVariables.arguments(run.parameters());
          all.add(new Proposal(caller, scope, JOB_RUN, job.name(), null, new Parameters(given)));
        }
      }
    }
    return all;
  }

  /**
   * Returns whether an admission hook may replace the requested spec with {@code changed}. A hook
   * may not rename a service or network, change an existing network, or change the user who runs a
   * command. In a secret or config, it may change only the labels.
   */
  boolean mayBecome(Object changed) {
    if (after instanceof ServiceSpec && changed instanceof ServiceSpec service) {
      return service.name().equals(name);
    } else if (after instanceof NetworkSpec && changed instanceof NetworkSpec network) {
      return before == null && network.name().equals(name);
    } else if (after instanceof SecretSpec asked && changed instanceof SecretSpec secret) {
      return secret.equals(asked.withLabels(secret.labels()));
    } else if (after instanceof ConfigSpec asked && changed instanceof ConfigSpec config) {
      return config.equals(asked.withLabels(config.labels()));
    }
    return after instanceof ExecSpec asked
        && changed instanceof ExecSpec command
        && command.actor().equals(asked.actor());
  }

  /**
   * Returns a value for detecting whether a user has changed a stored object. The value consists of
   * the object's id and the fields that users specify, so it stays equal when the swarm updates
   * other fields. Returns null for objects that users do not specify, such as tasks.
   */
  static @Nullable Object specifiedPart(StoreObject object) {
    Specified specified = Specified.of(object);
    return specified == null ? null : List.of(object.id(), specified);
  }

  Proposal with(Object changed) {
    return new Proposal(caller, scope, kind, name, before, changed);
  }

  /**
   * Returns a copy of the object that has the spec from this proposal. This is used after an
   * admission hook has modified the spec that the user requested.
   */
  StoreObject appliedTo(StoreObject object) {
    if (object instanceof Service service && after instanceof ServiceSpec spec) {
      return service.withSpec(spec);
    } else if (object instanceof Network network && after instanceof NetworkSpec spec) {
      return new Network(
          network.id(),
          network.meta(),
          spec,
          network.pools(),
          network.vni(),
          network.onLan() && Macvlan.obstacle(spec).isEmpty());
    } else if (object instanceof Secret secret && after instanceof SecretSpec spec) {
      return new Secret(secret.id(), secret.meta(), spec, secret.version());
    } else if (object instanceof Config config && after instanceof ConfigSpec spec) {
      return new Config(config.id(), config.meta(), spec, config.version());
    }
    throw new IllegalStateException("admission hooks cannot change " + this);
  }

  /** Returns only the kind and name of the object, because the specs may contain secrets. */
  @Override
  public String toString() {
    return kind + " " + name;
  }
}
