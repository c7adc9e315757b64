/**
 * Accesses the machine and the JVM: files, processes, {@code /proc}, the heap and the closing of
 * resources. The classes are independent of each other.
 *
 * <p>This package is not part of the public API.
 */
@NullMarked
package io.swarm4j.os.internal;

import org.jspecify.annotations.NullMarked;
