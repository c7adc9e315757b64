/**
 * <strong>Not API.</strong> Faults on a real swarm in one JVM: a table of rules, and the relays,
 * links and logs that obey it.
 */
@NullMarked
package io.swarm4j.internal.faults;

import org.jspecify.annotations.NullMarked;
