/**
 * Parses private keys in the formats that common tools write. This package is not part of the
 * public API, and contains only {@link io.swarm4j.security.internal.PrivateKeys}.
 */
@NullMarked
package io.swarm4j.security.internal;

import org.jspecify.annotations.NullMarked;
