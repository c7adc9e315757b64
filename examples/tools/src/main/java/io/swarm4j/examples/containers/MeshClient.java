package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A program that keeps calling port 8080 of the addresses in its arguments, without waiting for
 * earlier calls. It prints the address, the start time and the outcome of each call.
 */
final class MeshClient {
  /** The timeout of a call, which is shorter than the time after which nginx repeats a query. */
  static final int TIMEOUT_MILLIS = 4000;

  static final String ANSWERED = "answered";
  private static final long PAUSE_MILLIS = 200;

  private MeshClient() {}

  public static void main(String[] addresses) throws InterruptedException {
    ExecutorService calls = Executors.newCachedThreadPool();
    while (!System.out.checkError()) {
      for (String address : addresses) {
        long begun = System.currentTimeMillis();
        calls.execute(() -> System.out.println(address + " " + begun + " " + call(address)));
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    calls.shutdown();
  }

  private static String call(String address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, 8080), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      return answer.contains("version 1 on ")
          ? ANSWERED
          : answer.lines().findFirst().orElse("empty");
    } catch (IOException failure) {
      return String.valueOf(failure.getMessage());
    }
  }
}
