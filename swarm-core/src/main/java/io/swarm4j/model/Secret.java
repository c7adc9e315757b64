package io.swarm4j.model;

/**
 * One stored version of a secret, which is sensitive data that tasks read as a file.
 *
 * @param id the id of this version
 * @param meta the store's version and timestamps for this object
 * @param spec the name, labels and content of the secret
 * @param version the number of this version among the secrets of the same name, starting at 1
 */
public record Secret(SecretId id, Meta meta, SecretSpec spec, int version)
    implements StoreObject, VersionedPayload {

  @Override
  public Secret withMeta(Meta newMeta) {
    return new Secret(id, newMeta, spec, version);
  }

  /**
   * {@return a copy of this secret with the given spec}
   *
   * @param newSpec the new spec
   */
  public Secret withSpec(SecretSpec newSpec) {
    return new Secret(id, meta, newSpec, version);
  }

  /**
   * {@return a copy of this secret whose content is replaced by zeros} The result is for callers
   * that may know that the secret exists, but may not read it.
   *
   * @since 0.2.0
   */
  public Secret masked() {
    return withSpec(
        new SecretSpec(spec.name(), spec.labels(), spec.data().masked(), spec.templated()));
  }

  @Override
  public PayloadVersion which() {
    return new PayloadVersion(true, spec.name(), version);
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
