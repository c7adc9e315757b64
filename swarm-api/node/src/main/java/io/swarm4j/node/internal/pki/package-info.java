/**
 * <strong>Not API.</strong> The public key infrastructure of a swarm: the certificate authority,
 * mutual TLS, root rotation and autolock. Start with {@link io.swarm4j.node.internal.pki.NodeTls}
 * and {@link io.swarm4j.node.internal.pki.CertificateAuthority}.
 */
@NullMarked
package io.swarm4j.node.internal.pki;

import org.jspecify.annotations.NullMarked;
