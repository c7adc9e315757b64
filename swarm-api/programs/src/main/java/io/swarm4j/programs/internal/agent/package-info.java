/**
 * The Java agent that gives a program's JVM the network of its task. These classes run in that JVM,
 * on its boot class path, and use only the JDK. Start with {@link
 * io.swarm4j.programs.internal.agent.Premain}.
 *
 * <p>The public methods replace the calls inside the JDK that {@code CallSites} lists. Code in this
 * package must not initialize the JDK's networking classes before the program does, because the
 * program may still set system properties that those classes read. It also avoids lambdas, whose
 * first use would delay the start.
 */
@NullMarked
package io.swarm4j.programs.internal.agent;

import org.jspecify.annotations.NullMarked;
