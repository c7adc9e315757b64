package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.MalformedRequestException;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.Failures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps exceptions to Docker's status codes and messages. */
public final class Errors {
  private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

  private Errors() {}

  /**
   * Converts an exception to an error response with the status and message that Docker would send.
   */
  public static Response response(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    if (cause instanceof ApiException refused) {
      return of(refused.status(), text(cause));
    } else if (cause instanceof MalformedRequestException malformed) {
      return of(400, DockerErrorMessages.malformed(malformed));
    } else if (cause instanceof InvalidSpecException invalid) {
      if (DockerErrorMessages.isSecondIngress(invalid)) {
        return rpc(409, "AlreadyExists", DockerErrorMessages.of(invalid));
      }
      return DockerErrorMessages.isUncoded(invalid)
          ? rpc(500, "Unknown", DockerErrorMessages.of(invalid))
          : rpc(400, "InvalidArgument", DockerErrorMessages.of(invalid));
    } else if (cause instanceof NotFoundException) {
      return of(404, text(cause));
    } else if (cause instanceof ConflictException conflict) {
      return conflict(conflict);
    } else if (cause instanceof PermissionDeniedException) {
      return of(403, text(cause));
    } else if (cause instanceof UnavailableException) {
      return of(503, text(cause));
    }
    LOG.warn("an Engine API request failed unexpectedly", cause);
    return of(500, cause instanceof SwarmException ? text(cause) : cause.toString());
  }

  private static Response conflict(ConflictException conflict) {
    String text = text(conflict);
    return switch (conflict.kind()) {
      case EXISTS ->
          text.startsWith("network with name")
              // Docker detects this conflict before the RPC, so its message has no RPC prefix.
              ? of(409, text)
              : rpc(409, "AlreadyExists", text);
      // Clients match this exact text.
      case OUT_OF_SEQUENCE -> rpc(500, "Unknown", "update out of sequence");
      case IN_USE ->
          text.startsWith("volume ")
              ? of(409, text) // Omits the RPC prefix, as Docker does for a volume in use.
              : rpc(
                  400,
                  text.startsWith("network ") ? "FailedPrecondition" : "InvalidArgument",
                  text);
      case AMBIGUOUS -> of(400, text);
      case PRECONDITION -> rpc(400, "FailedPrecondition", text);
    };
  }

  private static String text(Throwable failure) {
    return String.valueOf(failure.getMessage());
  }

  /**
   * Returns an error response in the format in which Docker passes on the gRPC errors of its swarm
   * managers.
   */
  private static Response rpc(int status, String code, String text) {
    return of(status, "rpc error: code = " + code + " desc = " + text);
  }

  private static Response of(int status, String message) {
    return Response.of(status, "application/json", Json.error(message));
  }
}
