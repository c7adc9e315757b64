package io.swarm4j.sim;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a method whose result callers must use, because it alone tells of a timeout or failure.
 * Error Prone recognizes the annotation by its simple name, so it needs no library.
 */
@Target(ElementType.METHOD)
@interface CheckReturnValue {}
