package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.volume.internal.DataPolicies;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of one service and spec version. They all have the same placement requirements, so the
 * scheduler evaluates those once for the whole group.
 */
final class TaskGroup {
  /**
   * The maximum number of spread preferences that are applied. Only a spec that an earlier version
   * of Swarm4J stored can have more.
   */
  private static final int MAX_PREFERENCES = 1000;

  final ServiceUsage service;
  final String scope;
  final long version;
  final ServiceSpec spec;

  /** The CPU that each task reserves, in nano-CPUs. */
  final long cpu;

  final long memory;
  final List<GenericResource> generic;

  /** The host-mode ports that each task occupies, encoded by {@link PortCounts#of}. */
  final int[] ports;

  /** The maximum number of the service's tasks on one node, or 0 for no limit. */
  final int maxPerNode;

  /** The scheduling priority. Groups with a higher priority are placed first. */
  final int priority;

  final List<Mount> clusterMounts;
  final List<SpreadPreference> preferences;

  /** Whether the tasks mount local volumes or bind folders, which can tie them to a node. */
  final boolean keepsData;

  /** The custom filters that apply to these tasks, as indexes into {@link Extensions#filters}. */
  final Extensions.Choice filters;

  final Needs needs;

  /**
   * The nodes that could run this group's tasks if they had room. These nodes meet the requirements
   * that do not depend on load, such as constraints and platform.
   */
  final NodeSet.Shared nature;

  /**
   * The nodes that have enough free CPU and memory for one task of this group, or null if the tasks
   * reserve neither.
   */
  final NodeSet.@Nullable Shared room;

  /**
   * Whether free CPU and memory are the only limits on how many tasks of this group fit on a node.
   * This is false if the tasks use generic resources, host ports, cluster volumes, custom filters
   * or a limit per node.
   */
  final boolean simple;

  /**
   * Whether the current search for a node leaves out the nodes that are cut off from their storage.
   */
  boolean avoidsFencedNodes;

  /**
   * The number of tasks of this service and spec version that are waiting for a node or hold
   * resources on a node.
   */
  int users;

  @Nullable FailureLog failures;

  /**
   * The cached affinity, topology and preference rules, or null if there are none. {@link
   * ClusterModel#rulesFor} keeps this field up to date.
   */
  @Nullable Rules rules;

  /**
   * A counter that invalidates the cached placement {@link #rules}. It increases when a rule that
   * affects this group is added or removed, and when a service that such a rule refers to is added
   * or removed.
   */
  long rulesEdition;

  /**
   * The value of the change counter {@link #rulesEdition} when the cached {@link #rules} were
   * built. The cache is stale if the two differ.
   */
  long rulesRead = -1;

  /** The tasks of this group that are waiting for a node, or null if there are none. */
  @Nullable WaitingTasks waiting;

  /**
   * Provides the set of nodes that meet a task group's constraints, and the set of nodes that have
   * enough free resources for one of its tasks. The sets are cached, and task groups with equal
   * requirements share them.
   */
  interface Sets {
    NodeSet.Shared nature(TaskGroup group);

    NodeSet.Shared room(TaskGroup group);
  }

  TaskGroup(
      ServiceUsage service,
      String scope,
      long version,
      ServiceSpec spec,
      Extensions.Choice filters,
      Needs needs,
      Sets sets) {
    this.service = service;
    this.scope = scope;
    this.version = version;
    this.spec = spec;
    Resources reserved = spec.task().resources().reserved();
    this.cpu = reserved.nanoCpus();
    this.memory = reserved.memoryBytes();
    this.generic = GenericPool.merged(reserved.generic());
    this.ports = PortCounts.of(spec.endpoint().ports());
    this.maxPerNode = spec.task().placement().maxReplicasPerNode();
    this.priority = spec.task().placement().priority();
    this.clusterMounts =
        spec.task().container().mounts().stream()
            .filter(mount -> mount.type() == MountType.CLUSTER)
            .toList();
    this.preferences =
        spec.task().placement().preferences().stream()
            .filter(SpreadPreference::hasEffect)
            .distinct()
            .limit(MAX_PREFERENCES)
            .toList();
    this.keepsData = DataPolicies.hasLocalData(spec);
    this.filters = filters;
    this.needs = needs;
    this.nature = sets.nature(this);
    this.room = cpu == 0 && memory == 0 ? null : sets.room(this);
    this.simple =
        generic.isEmpty()
            && ports.length == 0
            && maxPerNode == 0
            && clusterMounts.isEmpty()
            && filters.isEmpty();
  }

  /**
   * Checks whether this group's waiting tasks might fit on a node after some other task has
   * terminated, for example because they reserve CPU or memory. Call {@link ClusterModel#rulesFor}
   * first, because the result depends on the placement rules that it caches in this group.
   */
  boolean needsRoom() {
    return !simple || room != null || (rules != null && rules.inAffinityGroup);
  }

  void forgetFailures(int slot) {
    if (failures != null) {
      failures.forget(slot);
    }
  }

  /**
   * Returns how many tasks of this group have recently failed on a node. Returns 0 if the failures
   * are too few for the scheduler to prefer other nodes.
   *
   * @param slot the node's index in the {@link NodeTable}
   */
  int weighingFailures(int slot) {
    return failures == null ? 0 : failures.weighing(slot);
  }
}
