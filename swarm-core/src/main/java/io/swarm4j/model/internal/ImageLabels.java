package io.swarm4j.model.internal;

import io.swarm4j.model.ServiceSpec;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads and writes the label that binds a service to the repository that its image's name has.
 *
 * <p>A policy judges only the text of a reference, but an engine also finds images by their ids and
 * by shortened names. The restricted profile therefore sets the label, and a node then runs only an
 * image with a tag or digest in that repository. The label is part of the spec, so that a later
 * change of the policy affects neither the restarts of that spec nor a rollback to it.
 */
public final class ImageLabels {

  private static final String CHECK_REPOSITORY = "swarm4j.image.check-repository";

  private ImageLabels() {}

  /**
   * Checks whether the image of a service's tasks must be in the repository that the spec names.
   */
  public static boolean checksRepository(ServiceSpec spec) {
    return "true".equals(spec.labels().get(CHECK_REPOSITORY));
  }

  /** Returns the spec with or without the label. */
  public static ServiceSpec withCheck(ServiceSpec spec, boolean checks) {
    Map<String, String> labels = new TreeMap<>(spec.labels());
    labels.compute(CHECK_REPOSITORY, (_, _) -> checks ? "true" : null);
    return labels.equals(spec.labels()) ? spec : spec.withLabels(labels);
  }
}
