/** Which values of a swarm may be shown. Not part of the API. */
@NullMarked
package io.swarm4j.model.internal;

import org.jspecify.annotations.NullMarked;
