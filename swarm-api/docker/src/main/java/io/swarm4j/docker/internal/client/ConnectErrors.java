package io.swarm4j.docker.internal.client;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.os.internal.OperatingSystems;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Finds the cause and the remedy of a failed first request to an engine. The methods block. */
final class ConnectErrors {

  private ConnectErrors() {}

  /** Returns the message for the failure of the first request. */
  static String explain(EngineAddress address, Duration limit, RuntimeException failure) {
    if (failure.getCause() instanceof ClosedByInterruptException) {
      return "the connection to the container engine was interrupted";
    } else if (failure.getCause() instanceof SocketTimeoutException
        && Transports.isLocal(address)) {
      return silence(address, limit);
    }
    String cause = EngineFailures.text(failure);
    String remedy = "start the engine, or correct its address, for example in DOCKER_HOST";
    if (Transports.isLocal(address) && OperatingSystems.isWindows()) {
      remedy =
          "an engine has a Unix socket only on Linux and macOS, so use its tcp:// address on Windows";
    } else if (Transports.isLocal(address)
        && isForbidden(Path.of(address.uri().getPath()), cause)) {
      return "the user "
          + System.getProperty("user.name")
          + " has no permission to use the Docker Engine at "
          + address
          + " ("
          + cause
          + "); add the user to the group of that socket, normally docker, and log in again, or use a rootless engine";
    } else if (!Transports.isLocal(address) && address.certificates() != null) {
      if (isEndedByPeer(failure.getCause()) && rejectsCertificate(address)) {
        return "the Docker Engine at "
            + address
            + " has rejected the client certificate in "
            + address.certificates()
            + " ("
            + cause
            + "); use a current cert.pem and key.pem that the engine's certificate authority has issued for clients";
      } else if (failure.getCause() instanceof SSLException) {
        remedy =
            "check that the engine serves TLS with a certificate for this host, and that it matches the files in "
                + address.certificates();
      }
    }
    return "no Docker Engine answers at " + address + " (" + cause + "); " + remedy;
  }

  static String silence(EngineAddress address, Duration time) {
    return "no Docker Engine answers at "
        + address
        + " (it has sent nothing for "
        + time.toSeconds()
        + " s); restart the engine, unless it is still starting";
  }

  /** Checks the socket's file as well as the error, whose text depends on the locale. */
  private static boolean isForbidden(Path socket, String error) {
    return error.contains("Permission denied")
        || (Files.exists(socket) && !Files.isWritable(socket) && !error.contains("refused"));
  }

  private static boolean isEndedByPeer(@Nullable Throwable failure) {
    return failure instanceof SocketException
        ? !(failure instanceof ConnectException || failure instanceof NoRouteToHostException)
        : failure instanceof SSLException
            && (failure.getCause() instanceof SocketException
                || EngineFailures.text(failure).contains("Received fatal alert"));
  }

  /**
   * Repeats the handshake, and checks whether the engine ends it after the client has identified
   * itself. The engine's alert is no reliable evidence, because the client's next write often fails
   * first.
   */
  private static boolean rejectsCertificate(EngineAddress address) {
    HandshakeSocket plain = new HandshakeSocket();
    try (plain) {
      RawConnection.connect(plain, address, address.tls()).close();
      return false;
    } catch (IOException failure) {
      return plain.handshakeRecords > 1 && isEndedByPeer(failure);
    }
  }

  /**
   * Counts the handshake records that the client sends. Under TLS 1.2, which docker-java uses, the
   * second has the certificate.
   */
  private static final class HandshakeSocket extends Socket {
    private static final int HANDSHAKE = 22;

    private int handshakeRecords;

    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(super.getOutputStream()) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          handshakeRecords += length > 0 && bytes[offset] == HANDSHAKE ? 1 : 0;
          out.write(bytes, offset, length);
        }
      };
    }
  }
}
