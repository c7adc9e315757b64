/**
 * Connects managers to the user-space data plane, or to the data planes that the nodes' runtimes
 * provide. Start reading at {@link ManagerNetwork}.
 *
 * <p><strong>Not API.</strong> This package may change without notice.
 */
@NullMarked
package io.swarm4j.internal.network;

import org.jspecify.annotations.NullMarked;
