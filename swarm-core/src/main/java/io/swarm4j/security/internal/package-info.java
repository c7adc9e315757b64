/**
 * Reads certificates and private keys, and holds the credentials and trusted roots of a node. Start
 * with {@link NodeCredentials}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.security.internal;

import org.jspecify.annotations.NullMarked;
