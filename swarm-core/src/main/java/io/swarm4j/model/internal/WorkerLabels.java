package io.swarm4j.model.internal;

import io.swarm4j.model.ServiceSpec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Defines the labels of the services that run declared workers. A declared worker is a singleton, a
 * set of shards or a job that an application registers in code instead of creating it through the
 * API.
 */
public final class WorkerLabels {
  /**
   * The label that marks a service as a declared worker. A declared worker is Java code that an
   * application registers as a singleton, as shards or as a job. The label's value is the kind of
   * worker.
   */
  public static final String KIND = "swarm4j.worker";

  /**
   * The service label that holds the version of the application that declares the service's
   * singleton, shards or job in code. It is set only if the application has a version.
   */
  public static final String VERSION = KIND + ".version";

  /**
   * The service label that identifies the spec from which the service was created or last updated.
   * It is set on services that an application declares in its code, which are singletons, sharded
   * services and jobs. The value is a hash of the declared spec.
   */
  public static final String DECLARATION = KIND + ".declaration";

  /**
   * The service label that lists the specs that the application has recently declared for this
   * service in its code. The value is a comma-separated list of the hashes of these specs, oldest
   * first.
   */
  public static final String SEEN = KIND + ".seen";

  /** The service label that holds the time at which an operator has paused the worker. */
  public static final String PAUSED = KIND + ".paused";

  private WorkerLabels() {}

  public static boolean isPaused(ServiceSpec spec) {
    return spec.labels().containsKey(PAUSED) && isWorker(spec);
  }

  /** Returns a copy of the spec with the label set, or without the label if the value is null. */
  public static ServiceSpec with(ServiceSpec spec, String label, @Nullable String value) {
    Map<String, String> labels = new TreeMap<>(spec.labels());
    labels.compute(label, (_, _) -> value);
    return spec.withLabels(labels);
  }

  public static boolean isWorker(ServiceSpec spec) {
    return spec.labels().containsKey(KIND);
  }
}
