/**
 * Encryption at rest, including the data keys and the keys that protect them. Start with {@link
 * io.swarm4j.store.seal.Seal} and {@link io.swarm4j.store.seal.KeyVault}.
 *
 * <p>Applications do not need this package, because managers encrypt their data directories
 * automatically.
 */
@NullMarked
package io.swarm4j.store.seal;

import org.jspecify.annotations.NullMarked;
