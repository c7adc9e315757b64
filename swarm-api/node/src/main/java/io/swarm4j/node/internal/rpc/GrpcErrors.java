package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.pki.WrongNodeException;
import io.swarm4j.time.internal.Failures;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLProtocolException;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Converts Swarm4J's exceptions to gRPC statuses, and back. */
public final class GrpcErrors {
  private GrpcErrors() {}

  /**
   * Returns the gRPC status with which a server responds to a call that failed with {@code
   * failure}.
   */
  static Status of(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    return status(cause).withDescription(String.valueOf(cause.getMessage())).withCause(cause);
  }

  private static Status status(Throwable cause) {
    if (cause instanceof InvalidSpecException) {
      return Status.INVALID_ARGUMENT;
    } else if (cause instanceof PermissionDeniedException) {
      return Status.PERMISSION_DENIED;
    } else if (cause instanceof NotFoundException) {
      return Status.NOT_FOUND;
    } else if (cause instanceof ConflictException) {
      return Status.ABORTED;
    } else if (cause instanceof DuplicateNodeException) {
      return Status.ALREADY_EXISTS;
    } else if (cause instanceof UnavailableException) {
      return Status.UNAVAILABLE;
    }
    return Status.INTERNAL;
  }

  /**
   * Converts the status of a failed call to the exception that the caller sees. {@code peer} is the
   * address of the called manager, for use in the message.
   */
  public static SwarmException toException(Status status, String peer) {
    String text = status.getDescription() == null ? "no reason given" : status.getDescription();
    Throwable cause = status.getCause();
    return switch (status.getCode()) {
      case INVALID_ARGUMENT ->
          new InvalidSpecException(
              List.of(new Fault(Fault.Code.INVALID, "request to " + peer, "", text)));
      case PERMISSION_DENIED, UNAUTHENTICATED -> new PermissionDeniedException(text);
      case NOT_FOUND -> new NotFoundException(text);
      case ABORTED -> new ConflictException(text);
      case ALREADY_EXISTS -> new DuplicateNodeException(text);
      case RESOURCE_EXHAUSTED -> new UnavailableException(text);
      case UNAVAILABLE -> unreachable(text, cause, peer);
      case DEADLINE_EXCEEDED ->
          new UnavailableException("manager " + peer + " did not answer in time", orNew(cause));
      default ->
          new UnavailableException(
              "manager " + peer + " failed: " + status.getCode() + ": " + text, orNew(cause));
    };
  }

  private static SwarmException unreachable(String text, @Nullable Throwable cause, String peer) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof WrongNodeException) {
        return new UnavailableException(
            "manager " + peer + " is unreachable: " + each.getMessage(), each);
      }
      if (each instanceof CertificateException untrusted) {
        return new PermissionDeniedException(
            "manager " + peer + " is not trusted: " + untrusted.getMessage(), untrusted);
      }
      if (isPlain(each)) {
        return new UnavailableException(
            peer
                + " does not speak TLS, so it is not the address at which a manager listens for"
                + " nodes; check the port",
            each);
      }
    }
    SSLException handshake = handshakeFailure(cause);
    if (handshake != null) {
      return new UnavailableException(
          "manager " + peer + " is unreachable: " + describe(handshake), handshake);
    }
    // The remaining lines contain only Netty's debugging details.
    String why = text.lines().findFirst().orElse(text);
    String detail = cause == null ? null : root(cause).getMessage();
    if (detail != null && !why.contains(detail)) {
      why += " (" + detail + ")";
    }
    return new UnavailableException("manager " + peer + " is unreachable: " + why, orNew(cause));
  }

  /** Returns the failure of the TLS handshake among the causes, or null if there is none. */
  static @Nullable SSLException handshakeFailure(@Nullable Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      // Netty adds the failure to the exception about the closed connection.
      for (Throwable candidate :
          Stream.concat(Stream.of(each), Stream.of(each.getSuppressed())).toList()) {
        if (candidate instanceof SSLHandshakeException
            || candidate instanceof SSLProtocolException) {
          return (SSLException) candidate;
        }
      }
    }
    return null;
  }

  static String describe(SSLException handshake) {
    return "the TLS handshake failed (" + handshake.getMessage() + ")";
  }

  /**
   * Returns whether a connection failed because the peer's certificate is not trusted, or because
   * the peer does not speak TLS.
   */
  static boolean isUntrustedOrPlaintext(@Nullable Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof CertificateException || isPlain(each)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the failure means that the peer does not speak TLS. Netty's exception class is
   * shaded, so it is recognized by its simple name.
   */
  private static boolean isPlain(Throwable failure) {
    return failure.getClass().getSimpleName().equals("NotSslRecordException")
        || String.valueOf(failure.getMessage()).contains("plaintext connection");
  }

  private static Throwable orNew(@Nullable Throwable cause) {
    return cause == null ? new SwarmException("the peer named no cause") : cause;
  }

  private static Throwable root(Throwable cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  /**
   * Returns trailers that redirect the caller to the leader's address. The trailers are empty if
   * {@code leader} is null.
   */
  public static Metadata redirectTo(@Nullable String leader) {
    Metadata trailers = new Metadata();
    if (leader != null) {
      trailers.put(NodeProtocol.LEADER, leader);
    }
    return trailers;
  }
}
