/**
 * Predicts the effect of a change by running it on a copy of the state in virtual time. Start
 * reading at {@link DryRun}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.plan;

import org.jspecify.annotations.NullMarked;
