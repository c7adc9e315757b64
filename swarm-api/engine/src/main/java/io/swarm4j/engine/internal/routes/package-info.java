/** <strong>Not API.</strong> The routes of the Engine API that the swarm answers. */
@NullMarked
package io.swarm4j.engine.internal.routes;

import org.jspecify.annotations.NullMarked;
