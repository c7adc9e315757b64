/**
 * The lookups and helpers that the packages of the network module share. Its subpackages allocate
 * addresses and ports, resolve names, balance connections, and implement the two data planes.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.network.internal;

import org.jspecify.annotations.NullMarked;
