/**
 * Reads compose files into service, network, secret and config specs. Errors and warnings name
 * their file, line and column.
 *
 * <p>Start with {@link io.swarm4j.compose.ComposeFile}. This package only reads and validates
 * files; use {@link io.swarm4j.Stacks} to deploy the result. See {@code docs/compose.md} in the
 * manual.
 */
@NullMarked
package io.swarm4j.compose;

import org.jspecify.annotations.NullMarked;
