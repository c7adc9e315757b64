/**
 * <strong>Not API.</strong> Attaches standalone containers to the attachable networks of the swarm.
 * The code calls such a container a guest. Each guest has a placeholder task, which holds the
 * guest's addresses.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.attachments.StandaloneContainerRoutes}.
 */
@NullMarked
package io.swarm4j.engine.internal.attachments;

import org.jspecify.annotations.NullMarked;
