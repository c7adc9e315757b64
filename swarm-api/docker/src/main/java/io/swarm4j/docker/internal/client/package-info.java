/**
 * Finds a container engine and talks to it. This package has the connections, API versions,
 * registry logins, the event stream and the retries.
 */
@NullMarked
package io.swarm4j.docker.internal.client;

import org.jspecify.annotations.NullMarked;
