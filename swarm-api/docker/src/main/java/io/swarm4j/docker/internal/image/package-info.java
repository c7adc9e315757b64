/** Pulls, builds and removes images, and records for which scopes they were pulled. */
@NullMarked
package io.swarm4j.docker.internal.image;

import org.jspecify.annotations.NullMarked;
