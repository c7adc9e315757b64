/** Contains the classes of the starter that other frameworks must be able to instantiate. */
@NullMarked
package io.swarm4j.spring.internal;

import org.jspecify.annotations.NullMarked;
