package io.swarm4j.network.internal.dataplane;

import io.swarm4j.network.internal.lb.BindFailure;
import java.net.SocketException;

/**
 * Adds a remedy to the error for a port that could not be opened. Java reports the cause only as a
 * text of the operating system, so an unknown or translated text gets a general remedy.
 */
final class BindErrors {
  private static final int FIRST_UNPRIVILEGED_PORT = 1024;

  private BindErrors() {}

  /** Returns the error of the operating system, followed by the remedy if a socket has failed. */
  static String explain(BindFailure failure) {
    String error = String.valueOf(failure.cause().getMessage());
    return failure.cause() instanceof SocketException
        ? error + "; " + remedy(error, failure.address().getPort())
        : error;
  }

  private static String remedy(String error, int port) {
    if (error.contains("in use")) {
      return "stop the program that uses this port, or choose another port";
    } else if (error.contains("assign")) {
      return "choose an address of this machine, or add this address to a network interface";
    } else if (port < FIRST_UNPRIVILEGED_PORT) {
      return "a port below 1024 needs a privilege, because this JVM opens it; publish a higher"
          + " port, or on Linux run sudo sysctl net.ipv4.ip_unprivileged_port_start="
          + port;
    }
    return "check that the port is free and that the address belongs to this machine";
  }
}
