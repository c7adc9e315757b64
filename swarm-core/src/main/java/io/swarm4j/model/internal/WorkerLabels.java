package io.swarm4j.model.internal;

import io.swarm4j.model.ServiceSpec;

/** The labels of a service that nodes declare. */
public final class WorkerLabels {
  /** Marks such a service, and has its kind. */
  public static final String KIND = "swarm4j.worker";

  /** The version of the application that declares it, if that has one. */
  public static final String VERSION = KIND + ".version";

  /** The fingerprint of the declaration in force. */
  public static final String DECLARATION = KIND + ".declaration";

  /** The fingerprints of the last declarations, oldest first, with commas between them. */
  public static final String SEEN = KIND + ".seen";

  private WorkerLabels() {}

  public static boolean isWorker(ServiceSpec spec) {
    return spec.labels().containsKey(KIND);
  }
}
