/**
 * <strong>Not API.</strong> Connects managers to the data planes: in user space, or those that come
 * with the runtimes.
 */
@NullMarked
package io.swarm4j.internal.network;

import org.jspecify.annotations.NullMarked;
