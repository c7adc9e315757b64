/**
 * Encryption at rest: data keys, the keys that guard them, and what is sealed with them.
 *
 * <p>Programs do not need this package: managers encrypt their data directories by themselves.
 */
@NullMarked
package io.swarm4j.store.seal;

import org.jspecify.annotations.NullMarked;
