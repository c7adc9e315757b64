package io.swarm4j.store;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.UsageAccountId;
import io.swarm4j.store.history.Chronicle;
import java.util.List;

/**
 * All tables and indexes of one state, immutable and sharing structure with their neighbours.
 *
 * @param slots service -> slot -> ids of its tasks
 * @param onNode node -> ids of the tasks assigned to it
 * @param names scope, kind and lower-case name -> id
 * @param chronicle what led to this state
 */
record Tables(
    long revision,
    Cluster cluster,
    PersistentMap<TaskId, Task> tasks,
    PersistentMap<ServiceId, Service> services,
    PersistentMap<NodeId, Node> nodes,
    PersistentMap<NetworkId, Network> networks,
    PersistentMap<SecretId, Secret> secrets,
    PersistentMap<ConfigId, Config> configs,
    VolumeTable volumes,
    ScopeTable scopes,
    RecordTable records,
    PersistentMap<ServiceId, PersistentMap<SlotKey, List<TaskId>>> slots,
    PersistentMap<NodeId, PersistentSet<TaskId>> onNode,
    PersistentMap<Name, Id> names,
    PersistentMap<UsageAccountId, UsageAccount> usage,
    Chronicle chronicle) {

  static final Tables EMPTY =
      new Tables(
          0,
          new Cluster(new ClusterId(0, 0), Meta.NEW, ClusterSpec.DEFAULT),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          VolumeTable.EMPTY,
          ScopeTable.EMPTY,
          RecordTable.EMPTY,
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          Chronicle.EMPTY);

  /** The same with another history. */
  Tables with(Chronicle newChronicle) {
    return new Tables(
        revision,
        cluster,
        tasks,
        services,
        nodes,
        networks,
        secrets,
        configs,
        volumes,
        scopes,
        records,
        slots,
        onNode,
        names,
        usage,
        newChronicle);
  }

  /** The same without what secrets, configs and records hold. */
  Tables withoutPayloads() {
    return new Tables(
        revision,
        cluster,
        tasks,
        services,
        nodes,
        networks,
        PersistentMap.empty(),
        PersistentMap.empty(),
        volumes,
        scopes,
        RecordTable.EMPTY,
        slots,
        onNode,
        names,
        PersistentMap.empty(),
        chronicle);
  }

  /** Key of the name index. */
  record Name(String scope, Kind kind, String lowerCase) {

    enum Kind {
      SERVICE,
      NETWORK,
      SECRET,
      CONFIG
    }

    static Name of(String scope, Kind kind, String name) {
      return new Name(scope, kind, name.toLowerCase(java.util.Locale.ROOT));
    }

    /**
     * Not the record's own, which would take the enum's identity hash and so differ from run to
     * run.
     */
    @Override
    public int hashCode() {
      return (scope.hashCode() * 31 + lowerCase.hashCode()) * 31 + kind.ordinal();
    }
  }
}
