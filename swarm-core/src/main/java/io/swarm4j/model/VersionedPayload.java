package io.swarm4j.model;

import io.swarm4j.model.internal.Template;

/** One stored version of a secret or config. */
public sealed interface VersionedPayload permits Secret, Config {

  /** {@return the store's version and timestamps for this object} */
  Meta meta();

  /** {@return the name and version number of this secret or config} */
  PayloadVersion which();

  /** {@return the content of this secret or config} */
  Payload data();

  /** {@return whether the content is a {@link Template} that is expanded for each task} */
  boolean templated();
}
