/** What runtimes and embedded nodes share. Not API. */
@NullMarked
package io.swarm4j.agent.internal;

import org.jspecify.annotations.NullMarked;
