package io.swarm4j.node.internal.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Check;
import io.swarm4j.model.Payload;
import io.swarm4j.model.SwarmException;
import io.swarm4j.time.Chance;
import java.io.File;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Holds the shared secrets with which the managers of a member list authenticate each other, and
 * creates and verifies proofs of these secrets.
 *
 * <p>A proof is an HMAC-SHA-256 under a key that PBKDF2 derives from a secret. It covers the
 * prover's side, a nonce from each side, and the certificates of both ends of the TLS connection.
 * This is channel binding as in SCRAM (RFC 5802 and RFC 5929). TLS has shown that each end owns the
 * key of its certificate, so a proof is useless on any other connection.
 *
 * <p>This class is thread-safe.
 */
public final class ClusterSecret {
  private static final int MIN_LENGTH = 16;
  private static final int MAX_COUNT = 4;
  private static final int ITERATIONS = 100_000;
  private static final int NONCE_BYTES = 32;
  private static final String HMAC = "HmacSHA256";
  private static final byte[] SALT = "swarm4j cluster secret 1".getBytes(UTF_8);

  private static final Pattern FILE =
      Pattern.compile(
          "(@|file:|classpath:)?(~|\\.{1,2}|[A-Za-z]:)?[/\\\\][\\w./\\\\-]+|(@|file:|classpath:)[a-z0-9./_-]+|([a-z_-]+/)+[a-z._-]+");
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\$([A-Z_][A-Z0-9_]*|[a-z_]+)|%\\w+%|.*(\\$\\{[\\w.:-]+}|\\$\\([\\w ./<-]+\\)|\\{\\{[\\w"
              + " .|-]+}}).*");

  /**
   * The keys of the secrets that the application still refers to. Deriving a key is the largest
   * cost of starting a member, so the members in one JVM share the result.
   */
  private static final Map<String, SecretKeySpec> DERIVED =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final List<SecretKeySpec> keys;

  /**
   * The side of the connection that creates a proof. Each proof includes its side, so that an
   * attacker cannot send a proof back as the response.
   */
  public enum Side {
    CLIENT,
    SERVER
  }

  /**
   * The certificates and nonces of one TLS connection. A peer proves that it knows the cluster
   * secret with an HMAC over these values, so the proof is valid only on this connection.
   */
  public record Session(
      Certificate client, Certificate server, Payload clientNonce, Payload serverNonce) {}

  /**
   * Derives a key from each secret, which takes about 0.1 seconds per secret. The secrets must have
   * passed {@link #check}.
   */
  public ClusterSecret(List<String> secrets) {
    keys =
        secrets.stream().map(each -> DERIVED.computeIfAbsent(each, ClusterSecret::derive)).toList();
  }

  /**
   * Validates the number and length of the secrets, and rejects a first secret that only stands for
   * the real one. A further secret may be such a text, so that a cluster can replace it. Error
   * messages do not contain the secrets.
   *
   * @return the distinct secrets without surrounding white space, which files often add
   */
  public static List<String> check(List<String> secrets) {
    List<String> stripped = secrets.stream().map(String::strip).distinct().toList();
    Check check = Check.of("SwarmNode");
    for (String each : stripped) {
      check.that(
          each.length() >= MIN_LENGTH,
          "secret",
          each.length() + " characters",
          "at least " + MIN_LENGTH + " characters, such as the output of `openssl rand -hex 32`");
      check.that(
          !each.matches("\\$\\{.*}"),
          "secret",
          "an unresolved placeholder",
          "the secret itself: set the variable that the placeholder names");
    }
    if (check.faults().isEmpty()) {
      refuseStandIn(check, stripped.getFirst());
    }
    check
        .that(
            stripped.size() <= MAX_COUNT,
            "secret",
            stripped.size() + " secrets",
            "at most " + MAX_COUNT)
        .orThrow();
    return stripped;
  }

  /** Refuses a file name or an unexpanded variable, which is easy to guess. */
  private static void refuseStandIn(Check check, String secret) {
    // Decides whether the secret looks like a path. A leading slash is not enough, because one in
    // 64 random Base64 secrets begins with one. Text that has only letters, digits and slashes,
    // including a capital letter, counts as a path only if the file exists.
    boolean path =
        FILE.matcher(secret).matches()
            && !(secret.matches("[A-Za-z0-9/]*[A-Z][A-Za-z0-9/]*") && !new File(secret).exists());
    boolean file = path || new File(secret).isFile();
    String replace =
        ". If a cluster already uses this text, list it among the accepted secrets while you replace it";
    check.that(
        !file,
        "secret",
        "a file name",
        "the content of the file; write @ before its name in node.conf or an option, and pass the content itself in Java and Spring"
            + replace);
    check.that(
        file || !VARIABLE.matcher(secret).matches(),
        "secret",
        "a variable that was not expanded",
        "the value of the variable; node.conf does not expand variables, but accepts @FILE"
            + replace);
  }

  public static Payload nonce() {
    Chance chance = Chance.secure();
    ByteBuffer bytes = ByteBuffer.allocate(NONCE_BYTES);
    while (bytes.hasRemaining()) {
      bytes.putLong(chance.nextLong());
    }
    return new Payload(bytes.array());
  }

  /**
   * Returns one proof for each configured cluster secret. A proof shows the other side of the
   * connection that this side knows the secret.
   */
  public List<Payload> prove(Side side, Session session) {
    return keys.stream().map(key -> proof(key, side, session)).toList();
  }

  /**
   * Checks whether the peer knows one of this manager's cluster secrets. The peer proves that by
   * sending an HMAC for each secret that it has.
   *
   * @return this manager's own proof for the first secret that both sides know, or null if they
   *     share no secret
   */
  public @Nullable Payload verify(Side other, Session session, List<Payload> proofs) {
    for (SecretKeySpec key : keys) {
      byte[] expected = proof(key, other, session).bytes();
      if (proofs.stream()
          .limit(MAX_COUNT)
          .anyMatch(each -> MessageDigest.isEqual(expected, each.bytes()))) {
        return proof(key, other == Side.CLIENT ? Side.SERVER : Side.CLIENT, session);
      }
    }
    return null;
  }

  private static SecretKeySpec derive(String secret) {
    try {
      PBEKeySpec spec = new PBEKeySpec(secret.toCharArray(), SALT, ITERATIONS, 256);
      return new SecretKeySpec(
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded(),
          HMAC);
    } catch (GeneralSecurityException missing) {
      throw new SwarmException("this JVM cannot derive a key from the cluster's secret", missing);
    }
  }

  private static Payload proof(SecretKeySpec key, Side side, Session session) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(key);
      for (byte[] part :
          List.of(
              side.name().getBytes(UTF_8),
              session.client().getEncoded(),
              session.server().getEncoded(),
              session.clientNonce().bytes(),
              session.serverNonce().bytes())) {
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
        mac.update(part);
      }
      return new Payload(mac.doFinal());
    } catch (GeneralSecurityException missing) {
      throw new SwarmException(
          "this JVM cannot compute the HMAC that proves knowledge of the cluster's secret",
          missing);
    }
  }
}
