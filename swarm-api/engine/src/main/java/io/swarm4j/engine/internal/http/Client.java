package io.swarm4j.engine.internal.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** Identifies the client at the other end of a connection. */
final class Client {
  private static final int MAX_LENGTH = 100;

  private Client() {}

  /**
   * Returns the name under which the client's requests are recorded. This is the common name of the
   * client certificate if there is one. Otherwise it is the operating system user for a Unix
   * socket, or the IP address for TCP.
   */
  static String name(Channel channel) {
    X509Certificate certificate = certificate(channel);
    String name = certificate == null ? "" : certified(certificate);
    if (name.isEmpty() && channel instanceof UnixChannel unix) {
      name = user(unix);
    } else if (name.isEmpty() && channel.remoteAddress() instanceof InetSocketAddress address) {
      name = address.getAddress().getHostAddress();
    }
    String plain = name.replaceAll("\\p{Cntrl}", " ");
    return plain.length() > MAX_LENGTH ? plain.substring(0, MAX_LENGTH) : plain;
  }

  /**
   * Returns the certificate that the client presented in the TLS handshake, or null if it presented
   * none.
   */
  static @Nullable X509Certificate certificate(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    try {
      return tls == null
          ? null
          : (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
  }

  private static String certified(X509Certificate certificate) {
    try {
      String subject = certificate.getSubjectX500Principal().getName();
      for (Rdn part : new LdapName(subject).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          return part.getValue().toString();
        }
      }
      return subject;
    } catch (InvalidNameException unknown) {
      return "";
    }
  }

  private static String user(UnixChannel channel) {
    try {
      return channel.javaChannel().getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
    } catch (IOException | UnsupportedOperationException unknown) {
      return "";
    }
  }
}
