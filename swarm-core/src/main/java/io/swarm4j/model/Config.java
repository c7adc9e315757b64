package io.swarm4j.model;

/**
 * One stored version of a config, which is non-sensitive data that tasks read as a file.
 *
 * @param id the id of this version
 * @param meta the store's version and timestamps for this object
 * @param spec the name, labels and content of the config
 * @param version the number of this version among the configs of the same name, starting at 1
 */
public record Config(ConfigId id, Meta meta, ConfigSpec spec, int version)
    implements StoreObject, VersionedPayload {

  @Override
  public Config withMeta(Meta newMeta) {
    return new Config(id, newMeta, spec, version);
  }

  /**
   * {@return a copy of this config with the given spec}
   *
   * @param newSpec the new spec
   */
  public Config withSpec(ConfigSpec newSpec) {
    return new Config(id, meta, newSpec, version);
  }

  @Override
  public PayloadVersion which() {
    return new PayloadVersion(false, spec.name(), version);
  }

  @Override
  public Payload data() {
    return spec.data();
  }

  @Override
  public boolean templated() {
    return spec.templated();
  }
}
