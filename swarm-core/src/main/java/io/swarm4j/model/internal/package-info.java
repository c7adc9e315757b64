/**
 * Contains the implementation behind the model types: redaction of sensitive values, parsing of
 * templates, node timeouts and internal labels. This package is not part of the public API.
 *
 * <p>Start with {@link io.swarm4j.model.internal.Disclosure} for redaction, and with {@link
 * io.swarm4j.model.internal.NodeTiming} for timeouts.
 */
@NullMarked
package io.swarm4j.model.internal;

import org.jspecify.annotations.NullMarked;
