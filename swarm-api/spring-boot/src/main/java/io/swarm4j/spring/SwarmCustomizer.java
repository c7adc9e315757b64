package io.swarm4j.spring;

import io.swarm4j.Swarm;

/**
 * A callback bean that customizes the application's embedded swarm before the swarm starts. Use it
 * for settings that have no Spring property.
 *
 * <pre>
 * &#64;Component
 * class RestrictTenants implements SwarmCustomizer {
 *   &#64;Override
 *   public void customize(Swarm.Builder builder) {
 *     builder.admission(Admission.restricted().exceptDefaultScope());
 *   }
 * }
 * </pre>
 *
 * <p>A customizer has no effect if the application is a member of a cluster. Define a bean of type
 * {@code Consumer<SwarmNodeBuilder>} in that case. See {@code docs/embedded-orchestrator.md} in the
 * manual.
 *
 * @since 0.2.0
 */
@FunctionalInterface
public interface SwarmCustomizer {

  /**
   * Customizes the builder of the swarm.
   *
   * @param builder the builder, to which the properties, images and workers have already been
   *     applied
   */
  void customize(Swarm.Builder builder);
}
