/**
 * <strong>Not API.</strong> Dry runs: what a change would do, found out on a copy of the state in
 * virtual time.
 */
@NullMarked
package io.swarm4j.internal.plan;

import org.jspecify.annotations.NullMarked;
