/**
 * Contains {@link io.swarm4j.store.seal.LockedException}, which a manager throws while its data is
 * locked.
 */
@NullMarked
package io.swarm4j.store.seal;

import org.jspecify.annotations.NullMarked;
