/** Stand-ins for official images. They use the public API alone. */
@NullMarked
package io.swarm4j.images.internal;

import org.jspecify.annotations.NullMarked;
