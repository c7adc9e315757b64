/**
 * Validates requests against the swarm's state, admission hooks and quotas before they are stored.
 * Start reading at {@link AdmissionChain}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.admission;

import org.jspecify.annotations.NullMarked;
