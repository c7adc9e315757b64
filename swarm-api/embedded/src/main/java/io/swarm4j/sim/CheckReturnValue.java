package io.swarm4j.sim;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a method whose result callers must use, because only the result reports a timeout or a
 * failure. Error Prone recognizes the annotation by its simple name, so no library is needed.
 */
@Target(ElementType.METHOD)
@interface CheckReturnValue {}
