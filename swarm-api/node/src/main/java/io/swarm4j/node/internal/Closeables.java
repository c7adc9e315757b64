package io.swarm4j.node.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes what must not keep others from being closed. */
public final class Closeables {
  private static final Logger LOG = LoggerFactory.getLogger(Closeables.class);

  private Closeables() {}

  public static void quietly(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception failed) {
      LOG.warn("{} could not be closed in good order", resource, failed);
    }
  }
}
