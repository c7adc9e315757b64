package io.swarm4j.model;

/** An immutable object in the swarm's replicated state, such as a service, task or node. */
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

  /** {@return the id of this object, which is unique among all stored objects} */
  Id id();

  /** {@return the version, timestamps, scope and owner of this object} */
  Meta meta();

  /**
   * {@return the name of this object's scope, or an empty string for the default scope}
   *
   * @since 0.3.0
   */
  default String scope() {
    return meta().scope();
  }

  /**
   * {@return a copy of this object with the given metadata}
   *
   * @param meta the new metadata
   */
  StoreObject withMeta(Meta meta);
}
