/**
 * <strong>Not API.</strong> The proxy to the node's own container engine, for requests that are not
 * about the swarm.
 */
@NullMarked
package io.swarm4j.engine.internal.proxy;

import org.jspecify.annotations.NullMarked;
