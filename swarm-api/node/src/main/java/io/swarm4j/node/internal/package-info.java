/**
 * <strong>Not API.</strong> The lifecycle of a node process, and the parts that the node runs as a
 * worker and as a manager. Start with {@link io.swarm4j.node.internal.NodeLifecycle} and {@link
 * io.swarm4j.node.internal.MemberNode}.
 *
 * <p>This package assembles its subpackages, none of which refers back to it. They are ordered, and
 * each may use only earlier ones: {@code config}, {@code pki}, {@code rpc}, {@code relay}, {@code
 * networkstate}, {@code forwarding}, {@code formation} and {@code membership}.
 */
@NullMarked
package io.swarm4j.node.internal;

import org.jspecify.annotations.NullMarked;
