package io.swarm4j.agent.internal;

/**
 * Names the engine labels by which nodes state that they share their volumes. Nodes with the same
 * value form one <em>site</em>. A node without a label is a site of its own.
 */
public final class VolumeSites {
  /** The label of nodes that share all volumes, because they use one engine. */
  public static final String ENGINE = "swarm4j.volumes.engine";

  /** The label of nodes that share only the volumes of Compose projects in the default scope. */
  public static final String PROJECTS = "swarm4j.volumes.projects";

  private VolumeSites() {}
}
