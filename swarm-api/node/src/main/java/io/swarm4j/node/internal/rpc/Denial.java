package io.swarm4j.node.internal.rpc;

import java.util.Objects;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A reason for refusing a call on which the caller acts. The reason travels as a trailer. */
public enum Denial {
  /** The leader does not know the calling node. */
  REMOVED("removed", Status.PERMISSION_DENIED, " was removed from swarm"),
  /** The caller belongs to another Raft group of the same swarm. */
  RIVAL_GROUP(
      "rival-group",
      Status.UNAVAILABLE,
      "the called manager belongs to another Raft group of this swarm");

  private static final Metadata.Key<String> TRAILER =
      Metadata.Key.of("swarm4j-denial", Metadata.ASCII_STRING_MARSHALLER);

  private final String value;
  private final Status.Code code;
  private final String text;

  Denial(String value, Status status, String text) {
    this.value = value;
    this.code = status.getCode();
    this.text = text;
  }

  /**
   * Returns a status whose description begins with the subject. Send it with {@link #trailersOf}.
   */
  public Status status(String subject) {
    Metadata trailers = new Metadata();
    trailers.put(TRAILER, value);
    Status status = code.toStatus().withDescription(subject + text);
    return status.withCause(status.asException(trailers));
  }

  /** Returns the trailers with which to close a refused call. */
  static Metadata trailersOf(Status status) {
    Throwable cause = status.getCause();
    return Objects.requireNonNullElseGet(
        cause == null ? null : Status.trailersFromThrowable(cause), Metadata::new);
  }

  /** Returns the reason with which a manager has closed a call, or null if it is none of these. */
  static @Nullable Denial of(Status status, @Nullable Metadata trailers) {
    String named = trailers == null ? null : trailers.get(TRAILER);
    for (Denial each : values()) {
      if (each.code == status.getCode() && each.value.equals(named)) {
        return each;
      }
    }
    return null;
  }
}
