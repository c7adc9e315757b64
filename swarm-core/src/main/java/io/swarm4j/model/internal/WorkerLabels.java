package io.swarm4j.model.internal;

import io.swarm4j.model.ServiceSpec;

/**
 * Defines the labels of worker services, which nodes declare in code instead of creating them
 * through the API.
 */
public final class WorkerLabels {
  /** The label that marks a service as a declared worker. Its value is the kind of worker. */
  public static final String KIND = "swarm4j.worker";

  /**
   * The label that holds the version of the application that declares the worker, if the
   * application has a version.
   */
  public static final String VERSION = KIND + ".version";

  /**
   * The label that holds the fingerprint of the worker declaration that the service currently uses.
   */
  public static final String DECLARATION = KIND + ".declaration";

  /**
   * The label that holds the comma-separated fingerprints of the worker's most recent declarations,
   * oldest first.
   */
  public static final String SEEN = KIND + ".seen";

  private WorkerLabels() {}

  public static boolean isWorker(ServiceSpec spec) {
    return spec.labels().containsKey(KIND);
  }
}
