/**
 * Converts between the JSON of the Docker Engine API and the swarm's model, using Jackson trees.
 *
 * <p>Start with {@link ServiceSpecJson} for a typical conversion, and with {@link Fields} for the
 * parsing of requests.
 */
@NullMarked
package io.swarm4j.engine.internal.json;

import org.jspecify.annotations.NullMarked;
