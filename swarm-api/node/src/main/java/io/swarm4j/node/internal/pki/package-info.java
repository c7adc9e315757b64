/**
 * <strong>Not API.</strong> The public key infrastructure of a swarm: certificate authority, mutual
 * TLS, renewal, rotation and autolock.
 */
@NullMarked
package io.swarm4j.node.internal.pki;

import org.jspecify.annotations.NullMarked;
