/**
 * Contains {@link io.swarm4j.engine.http.HttpLimits}, which limits the requests and connections of
 * the Engine API.
 */
@NullMarked
package io.swarm4j.engine.http;

import org.jspecify.annotations.NullMarked;
