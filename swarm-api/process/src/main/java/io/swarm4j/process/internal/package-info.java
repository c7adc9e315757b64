/** How other artifacts of this library build on the process runtime. */
@NullMarked
package io.swarm4j.process.internal;

import org.jspecify.annotations.NullMarked;
