/**
 * Encryption at rest, including the data keys and the keys that protect them. Start with {@link
 * Seal} and {@link KeyVault}.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.store.internal.seal;

import org.jspecify.annotations.NullMarked;
