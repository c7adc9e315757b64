/**
 * Computes what a data plane must serve: the published ports and virtual addresses of each service,
 * and the tasks behind them.
 *
 * <p>Start reading at {@link io.swarm4j.network.internal.endpoint.EndpointTable}.
 */
@Internal
@NullMarked
package io.swarm4j.network.internal.endpoint;

import io.swarm4j.model.Internal;
import org.jspecify.annotations.NullMarked;
