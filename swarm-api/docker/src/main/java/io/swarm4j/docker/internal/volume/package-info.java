/** Lists, deletes, reads and creates the volumes of an engine, for servers and for tests. */
@NullMarked
package io.swarm4j.docker.internal.volume;

import org.jspecify.annotations.NullMarked;
