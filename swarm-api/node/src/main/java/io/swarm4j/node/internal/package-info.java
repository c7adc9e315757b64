/**
 * <strong>Not API.</strong> The lifecycle of a node process: its settings, its addresses, its data
 * directory, and the parts that it runs as a worker and as a manager. Start with {@link
 * io.swarm4j.node.internal.MemberNode}.
 */
@NullMarked
package io.swarm4j.node.internal;

import org.jspecify.annotations.NullMarked;
