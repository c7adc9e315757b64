/**
 * Computes what a data plane must serve: the published ports and virtual addresses of each service,
 * and the tasks behind them.
 *
 * <p>Start reading at {@link io.swarm4j.network.internal.endpoint.EndpointTable}.
 */
@NullMarked
package io.swarm4j.network.internal.endpoint;

import org.jspecify.annotations.NullMarked;
