/**
 * <strong>Not API.</strong> Authenticates the callers of the Engine API, confines them to their
 * scopes and roles, limits their use of the manager, and closes their streams when a credential is
 * revoked.
 *
 * <p>Start with {@link io.swarm4j.engine.internal.callers.Callers}.
 */
@NullMarked
package io.swarm4j.engine.internal.callers;

import org.jspecify.annotations.NullMarked;
