package io.swarm4j.engine;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files that configure TLS for a TCP port of {@link EngineApi}.
 *
 * <pre>{@code
 * TlsOptions tls = new TlsOptions(Path.of("server.pem"), Path.of("server.p8"), Path.of("ca.pem"));
 * }</pre>
 *
 * <p>See {@code docs/java-api.md} in the manual.
 *
 * @param certificate the server's certificate, followed by any intermediate certificates
 * @param key the server's private key in PKCS #8, PKCS #1 or SEC 1 format, without a passphrase
 * @param clientAuthority the root certificates that client certificates must chain to. If null, the
 *     handshake accepts any client that can reach the port.
 */
public record TlsOptions(Path certificate, Path key, @Nullable Path clientAuthority) {}
