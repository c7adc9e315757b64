/**
 * The Java agent that gives a child JVM the network of its task. These classes run in the child, on
 * its boot class path, and use nothing but the JDK.
 *
 * <p>The public methods take the place of calls inside the JDK, as {@code CallSites} lists them.
 * Nothing here initializes a class of the JDK's networking before the program does, because the
 * program may still set the system properties that those read. There are no lambdas, whose first
 * use would delay the start.
 */
@NullMarked
package io.swarm4j.programs.internal.agent;

import org.jspecify.annotations.NullMarked;
