package io.swarm4j.model;

import java.time.Instant;

/**
 * The stored record of a certificate that the swarm has issued to a client of the Engine API. The
 * swarm accepts the certificate only as long as its scope contains this record.
 *
 * @param name the client's name, which appears in the history and the audit trail
 * @param role the permissions of the client in its scope
 * @param fingerprint the SHA-256 hash of the certificate, in hexadecimal
 * @param expires the time at which the certificate expires
 * @since 0.3.0
 */
public record ClientCertificate(String name, ScopeRole role, String fingerprint, Instant expires) {}
