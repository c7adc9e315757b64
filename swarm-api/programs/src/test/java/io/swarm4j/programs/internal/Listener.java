package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;

/**
 * A small test program. With the arguments {@code exit CODE LINE}, it prints the line and exits
 * with the code. With {@code ADDRESS PORT TEXT...}, it prints a line, listens, and sends the texts
 * to each client.
 */
public final class Listener {
  private Listener() {}

  public static void main(String[] args) throws Exception {
    if (args[0].equals("exit")) {
      System.out.println(args[2]);
      System.exit(Integer.parseInt(args[1]));
    }
    System.out.println("starting with password " + System.getenv("DB_PASSWORD"));
    try (ServerSocket server =
        new ServerSocket(Integer.parseInt(args[1]), 0, InetAddress.getByName(args[0]))) {
      while (true) {
        try (Socket client = server.accept()) {
          String texts = String.join(" ", Arrays.copyOfRange(args, 2, args.length));
          client.getOutputStream().write(texts.getBytes(UTF_8));
        }
      }
    }
  }
}
