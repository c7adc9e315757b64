package io.swarm4j.model;

import java.time.Instant;

/**
 * What the swarm stores of a certificate that it has issued to a client of the Engine API. A
 * certificate is accepted only while its scope has this record.
 *
 * @param name the client's name, as the history and the audit trail show it
 * @param role what the client may do in the scope
 * @param fingerprint the SHA-256 of the certificate, in hexadecimal digits
 * @param expires when it ends
 */
public record ClientCertificate(String name, ScopeRole role, String fingerprint, Instant expires) {}
