/**
 * <strong>Not API.</strong> Attaches standalone containers to the attachable networks of the swarm.
 * A placeholder task holds the addresses of each such container, which the code calls a guest.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.attachments.GuestRoutes}.
 */
@NullMarked
package io.swarm4j.engine.internal.attachments;

import org.jspecify.annotations.NullMarked;
