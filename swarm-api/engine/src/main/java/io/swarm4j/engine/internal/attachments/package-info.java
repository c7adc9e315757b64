/**
 * <strong>Not API.</strong> Attaches standalone containers to the attachable networks of the swarm.
 */
@NullMarked
package io.swarm4j.engine.internal.attachments;

import org.jspecify.annotations.NullMarked;
