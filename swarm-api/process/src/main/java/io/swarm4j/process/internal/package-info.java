/**
 * The hooks through which other Swarm4J modules extend the process runtime. This package is not
 * API. Start with {@link io.swarm4j.process.internal.ProcessExtension}.
 */
@NullMarked
package io.swarm4j.process.internal;

import org.jspecify.annotations.NullMarked;
