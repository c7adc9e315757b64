/** Who calls the Engine API: credentials, their scopes and roles, and the end of their streams. */
@NullMarked
package io.swarm4j.engine.internal.callers;

import org.jspecify.annotations.NullMarked;
