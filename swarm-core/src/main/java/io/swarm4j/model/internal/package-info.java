/**
 * Contains the implementation behind the model types: the rules for names and labels, redaction of
 * sensitive values, templates and node timeouts. Start with {@link Disclosure} for redaction, and
 * with {@link NodeTiming} for timeouts.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.model.internal;

import org.jspecify.annotations.NullMarked;
