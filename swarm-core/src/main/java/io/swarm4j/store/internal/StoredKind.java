package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.UsageAccountId;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of stored objects, for each of which the store has a table. The constants are in
 * snapshot order, so kinds that other objects refer to come first.
 */
public enum StoredKind {
  CLUSTER(ClusterId.class, Cluster.class, Conflict.SPEC),
  SCOPE(ScopeId.class, Scope.class, Conflict.SPEC),
  NODE(NodeId.class, Node.class, Conflict.SPEC),
  NETWORK(NetworkId.class, Network.class, Conflict.SPEC) {
    @Override
    public String nameOf(StoreObject object) {
      return ((Network) object).name();
    }
  },
  SECRET(SecretId.class, Secret.class, Conflict.SPEC) {
    @Override
    public String nameOf(StoreObject object) {
      return ((Secret) object).spec().name();
    }

    @Override
    public int versionOf(StoreObject object) {
      return ((Secret) object).version();
    }
  },
  CONFIG(ConfigId.class, Config.class, Conflict.SPEC) {
    @Override
    public String nameOf(StoreObject object) {
      return ((Config) object).spec().name();
    }

    @Override
    public int versionOf(StoreObject object) {
      return ((Config) object).version();
    }
  },
  VOLUME(VolumeId.class, Volume.class, Conflict.DELETION),
  RECORD(RecordId.class, StoredRecord.class, Conflict.NONE),
  SERVICE(ServiceId.class, Service.class, Conflict.SPEC) {
    @Override
    public @Nullable String nameOf(StoreObject object) {
      return object instanceof Service service && !service.isRemoved() ? service.name() : null;
    }
  },
  TASK(TaskId.class, Task.class, Conflict.NONE),
  USAGE(UsageAccountId.class, UsageAccount.class, Conflict.NONE);

  /**
   * Specifies which changes to objects of one kind invalidate a write that a follower has forwarded
   * to the leader. If such a change is committed after the follower computed the write, the write
   * is stale. This applies even if the write does not touch the changed object.
   */
  public enum Conflict {
    NONE,
    DELETION,
    /**
     * A write that a follower has forwarded to the leader is stale if an object of this kind has
     * been created or deleted in the meantime. The write is also stale if the user-specified fields
     * of such an object have changed.
     */
    SPEC
  }

  private static final StoredKind[] ALL = values();

  private final Class<? extends Id> idType;
  private final Class<? extends StoreObject> type;
  private final Conflict conflict;

  StoredKind(Class<? extends Id> idType, Class<? extends StoreObject> type, Conflict conflict) {
    this.idType = idType;
    this.type = type;
    this.conflict = conflict;
  }

  /** Returns the kind of the object that has the given id. */
  public static StoredKind of(Id id) {
    if (id instanceof TaskId) {
      return TASK; // Checks for tasks first, because most writes are tasks.
    }
    for (StoredKind kind : ALL) {
      if (kind.idType == id.getClass()) {
        return kind;
      }
    }
    throw new IllegalArgumentException("StoredKind has no constant for " + id.getClass());
  }

  public Class<? extends StoreObject> type() {
    return type;
  }

  public Conflict conflict() {
    return conflict;
  }

  /**
   * Returns the name under which the object is indexed in its scope, or null if it is not indexed
   * by name.
   */
  public @Nullable String nameOf(StoreObject object) {
    return null;
  }

  /**
   * Returns the version of a secret or config, or 1 for other kinds. If several objects have the
   * same name, the name resolves to the highest version.
   */
  public int versionOf(StoreObject object) {
    return 1;
  }

  /**
   * Returns the stored usage accounts, for which {@link State} has no query. Their totals lag
   * behind those that {@code Swarm.usage} reports.
   */
  public static List<UsageAccount> usageAccounts(State state) {
    return StateReader.of(state).list(USAGE).stream().map(UsageAccount.class::cast).toList();
  }
}
