/**
 * The Java agent that connects a program's JVM to the network of its task. These classes run in
 * that JVM, on its boot class path, and use only the JDK. Start with {@link
 * io.swarm4j.programs.internal.agent.Premain}.
 *
 * <p>The agent redirects certain calls inside the JDK to the public methods of this package. {@code
 * CallSites} lists those calls.
 *
 * <p>Code in this package must not initialize the JDK's networking classes before the program does,
 * because the program may still set system properties that those classes read. The code also avoids
 * lambdas, whose first use would delay the start.
 */
@NullMarked
package io.swarm4j.programs.internal.agent;

import org.jspecify.annotations.NullMarked;
