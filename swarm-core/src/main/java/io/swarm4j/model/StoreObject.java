package io.swarm4j.model;

/** An object of the replicated state. */
public sealed interface StoreObject
    permits Cluster,
        Config,
        Network,
        Node,
        Scope,
        Secret,
        Service,
        StoredRecord,
        Task,
        UsageAccount,
        Volume {

  /** Its identity, unique over all objects. */
  Id id();

  /** Version and times. */
  Meta meta();

  /** Name of the scope that it belongs to; empty for the default scope. */
  default String scope() {
    return meta().scope();
  }

  /** The same object with other version and times. */
  StoreObject withMeta(Meta meta);
}
