package io.swarm4j.write.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether a request that a follower ran on its copy of the state conflicts with newer
 * changes on the leader. Each tracker considers one kind of change, such as deletions, which a
 * predicate selects.
 *
 * <p>The state is divided into areas. Each scope is an area, and a few more areas hold the data
 * that all scopes share. The tracker records the revision of the last selected change in each area.
 * A request is checked only against the areas that it writes to, the nodes and the cluster
 * settings. One tenant's writes therefore do not force another tenant to retry.
 *
 * <p>This class is confined to the leader's loop.
 */
final class ConflictTracker {
  // Changes are tracked under the name of their tenant's scope, or under one of these keys for data
  // that all scopes share. The keys start with a slash, which no scope name contains.
  private static final String NODES_AND_SETTINGS = "/swarm";
  private static final String PORTS_AND_SUBNETS = "/addresses";
  private static final String DELETED_SCOPES = "/scopes";

  /**
   * The maximum number of groups for which the latest change is tracked. A group consists of the
   * objects of one stack, or of all services in one scope that use secrets or configs. The entry of
   * a group remains when its objects are deleted, so the map would grow without bound. It is
   * therefore cleared when it exceeds this size.
   */
  private static final int MAX_GROUPS = 10_000;

  private final Predicate<Change> kind;
  private final Map<String, Long> last = new HashMap<>();
  private final Map<String, Long> lastInGroup = new HashMap<>();
  private long groupsUnknownUntil = Long.MAX_VALUE;

  /**
   * The revision at which this tracker was last reset. Earlier changes are unknown, so any data
   * without a recorded change is assumed to have last changed at this revision.
   */
  private long unknownUntil = Long.MAX_VALUE;

  ConflictTracker(Predicate<Change> kind) {
    this.kind = kind;
  }

  /**
   * Forgets when each part of the state last changed. Every part is then assumed to have changed at
   * the given revision.
   */
  void reset(long revision) {
    last.clear();
    unknownUntil = revision;
    resetGroups(revision);
  }

  private void resetGroups(long revision) {
    lastInGroup.clear();
    groupsUnknownUntil = revision;
  }

  void note(List<Change> changes, long revision) {
    if (lastInGroup.size() > MAX_GROUPS) {
      resetGroups(revision);
    }
    for (Change change : changes) {
      if (kind.test(change)) {
        areas(change).forEach(area -> last.put(area, revision));
        groups(change).forEach(group -> lastInGroup.put(group, revision));
        if (change.after() == null && change.before() instanceof Scope scope) {
          last.remove(scope.name());
        }
      }
    }
  }

  /**
   * Returns whether a request that ran on a follower is free of conflicts. A conflict is a change
   * that was made after the revision that the follower read, in a part of the state on which the
   * request depends. Only the changes that match this tracker's predicate count. They include
   * earlier writes in {@code tx}.
   */
  boolean noneSince(Write request, Transaction tx) {
    Set<String> read = new HashSet<>(Set.of(NODES_AND_SETTINGS));
    Stream.concat(
            request.changes().puts().stream(),
            request.changes().deletes().stream().map(tx::object).filter(Objects::nonNull))
        .forEach(object -> {
          read.addAll(areas(object));
          read.add(object instanceof Scope ? DELETED_SCOPES : object.scope());
        });
    return read.stream().allMatch(area -> request.base() >= last.getOrDefault(area, unknownUntil))
        && !(tx instanceof StoreTransaction turn
            && turn.journal().stream()
                .anyMatch(
                    change -> kind.test(change) && !Collections.disjoint(read, areas(change))));
  }

  /**
   * Checks that no object related to {@code made} has changed since the follower ran the request.
   * Only the changes that match this tracker's predicate count.
   *
   * <p>Two objects are related if one request may write both. The objects of one stack are related.
   * A new version of a secret or config is related to the services that it updates.
   */
  boolean noneInGroupSince(StoreObject made, Write request, Transaction tx) {
    List<String> read = new ArrayList<>(stack(made));
    if (made instanceof VersionedPayload payload && payload.which().version() > 1) {
      read.add(payloadUsers(made));
    }
    return read.stream()
            .allMatch(
                group -> request.base() >= lastInGroup.getOrDefault(group, groupsUnknownUntil))
        && !(tx instanceof StoreTransaction turn
            && turn.journal().stream()
                .anyMatch(
                    change -> kind.test(change) && !Collections.disjoint(read, groups(change))));
  }

  private static List<String> groups(Change change) {
    List<String> groups = new ArrayList<>(stack(change.before()));
    groups.addAll(stack(change.after()));
    if (change.after() instanceof Service service) {
      ContainerSpec container = service.spec().task().container();
      if (!container.secrets().isEmpty() || !container.configs().isEmpty()) {
        groups.add(payloadUsers(service));
      }
    }
    return groups;
  }

  private static String payloadUsers(StoreObject object) {
    return object.scope() + "/payload users";
  }

  private static List<String> stack(@Nullable StoreObject object) {
    if (object == null) {
      return List.of();
    }
    String stack = labels(object).get(Quota.NAMESPACE);
    return stack == null ? List.of() : List.of(object.scope() + "/stack/" + stack);
  }

  private static Map<String, String> labels(StoreObject object) {
    return switch (object) {
      case Service service -> service.spec().labels();
      case Network network -> network.spec().labels();
      case Secret secret -> secret.spec().labels();
      case Config config -> config.spec().labels();
      case Cluster _, Node _, Scope _, StoredRecord _, Task _, UsageAccount _, Volume _ -> Map.of();
    };
  }

  private static List<String> areas(Change change) {
    return change.after() == null && change.before() instanceof Scope scope
        ? List.of(scope.name(), DELETED_SCOPES)
        : areas(change.latest());
  }

  private static List<String> areas(StoreObject object) {
    return switch (object) {
      case Node _, Cluster _ -> List.of(NODES_AND_SETTINGS);
      case Scope scope -> List.of(scope.name());
      case Config _,
          Network _,
          Secret _,
          Service _,
          StoredRecord _,
          Task _,
          UsageAccount _,
          Volume _ ->
          claimsAddresses(object)
              ? List.of(object.scope(), PORTS_AND_SUBNETS)
              : List.of(object.scope());
    };
  }

  private static boolean claimsAddresses(StoreObject object) {
    if (object instanceof Network network) {
      return network.spec().ingress() || !network.spec().pools().isEmpty();
    }
    return object instanceof Service service
        && service.spec().endpoint().ports().stream().anyMatch(port -> port.published() != 0);
  }
}
