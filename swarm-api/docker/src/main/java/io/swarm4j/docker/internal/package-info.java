/** The service provider of this artifact. */
@NullMarked
package io.swarm4j.docker.internal;

import org.jspecify.annotations.NullMarked;
