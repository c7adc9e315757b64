/**
 * <strong>Not API.</strong> The settings, addresses and data directory of a node. Every other
 * package of the node builds on this one. Start with {@link
 * io.swarm4j.node.internal.config.NodeSettings} and {@link
 * io.swarm4j.node.internal.config.NodeDirectory}.
 */
@NullMarked
package io.swarm4j.node.internal.config;

import org.jspecify.annotations.NullMarked;
