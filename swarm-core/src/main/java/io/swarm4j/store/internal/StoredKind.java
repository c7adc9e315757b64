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
import org.jspecify.annotations.Nullable;

/**
 * The kinds of stored objects, in the order of a snapshot: those that others refer to come first.
 * The store makes a table for each.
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

  /** Which changes of a kind make a forwarded write stale that does not write the object itself. */
  public enum Conflict {
    NONE,
    DELETION,
    /** Creation, deletion, and a change of what users specify. */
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

  /** The kind of the object with that id. */
  public static StoredKind of(Id id) {
    if (id instanceof TaskId) {
      return TASK; // as for nearly all that is written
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

  /** The name by which an object of this kind is found in its scope; null for none. */
  public @Nullable String nameOf(StoreObject object) {
    return null;
  }

  /** Of several objects with one name, the name stands for the highest version. */
  public int versionOf(StoreObject object) {
    return 1;
  }
}
