package io.swarm4j.server;

import io.swarm4j.node.Preloading;
import io.swarm4j.time.RealTime;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.util.Calendar;
import java.util.logging.LogManager;
import javax.net.ssl.SSLContext;

/** The parts of the JDK that every node needs, and whose first use takes long. */
final class Libraries {
  private Libraries() {}

  /** Begins to initialize them, in the order in which a start needs them. */
  static void preload() {
    Preloading.begin(
        new RealTime(),
        () -> ClassLoader.getSystemResource("META-INF/LICENSE"), // reads the index of the jar
        Calendar::getInstance, // for the log
        Libraries::sign,
        () -> CertificateFactory.getInstance("X.509"),
        LogManager::getLogManager,
        () -> SSLContext.getDefault().createSSLEngine());
  }

  private static void sign() throws GeneralSecurityException {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(new ECGenParameterSpec("secp256r1"));
    KeyPair pair = keys.generateKeyPair();
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(pair.getPrivate());
    signature.sign();
  }
}
