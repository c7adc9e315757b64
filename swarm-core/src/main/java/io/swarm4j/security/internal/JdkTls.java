package io.swarm4j.security.internal;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Finds the JDK's own TLS, which the swarm uses even if the application prefers another one. */
public final class JdkTls {
  private JdkTls() {}

  /**
   * Returns the JDK's provider, or null if this JVM lacks it or it does not work, so that the JVM's
   * default must be used. The JDK's TLS fails to load if Conscrypt 2.5 is the first provider.
   */
  public static @Nullable Provider provider() {
    Provider jdk = Security.getProvider("SunJSSE");
    if (jdk == null) {
      return null;
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS", jdk);
      context.init(null, new TrustManager[0], null);
      context.createSSLEngine();
      return jdk;
    } catch (GeneralSecurityException | RuntimeException | LinkageError unusable) {
      return null;
    }
  }
}
