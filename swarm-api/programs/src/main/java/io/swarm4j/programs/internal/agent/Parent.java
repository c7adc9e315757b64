package io.swarm4j.programs.internal.agent;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Sends requests from the Java agent in a program's JVM to the node's JVM, which started the
 * program. Requests block the calling thread.
 *
 * <p>A request may be sent in the middle of the program's own operation on an NIO channel. Using a
 * second channel there would make that operation uninterruptible, so this class uses plain sockets.
 */
public final class Parent {
  /**
   * The request {@code resolve NAME}, which returns the addresses of a host name, separated by
   * spaces.
   */
  public static final String RESOLVE = "resolve";

  /** The request {@code name ADDRESS}, which returns the host name of an address. */
  public static final String NAME = "name";

  /**
   * The name of the request {@code place PORT}, which the Java agent sends before the program binds
   * {@code PORT}. The response is the port of the machine to bind instead, or 0 for any free port.
   */
  public static final String PLACE = "place";

  /**
   * The request {@code bound PORT MACHINE-PORT TCP SERVES}, which reports that the program has
   * bound a port. The last two arguments are booleans that say whether the socket uses TCP and
   * whether it is a TCP server.
   */
  public static final String BOUND = "bound";

  /**
   * The request {@code connect ADDRESS PORT SOURCE-PORT}, which translates the destination of a
   * program's TCP connection. The response is the address and port on this machine to which the
   * program must connect instead. {@code SOURCE-PORT} is the local port of the program's socket.
   */
  public static final String CONNECT = "connect";

  /**
   * The request {@code send ADDRESS PORT}, which returns the actual address and port to send
   * datagrams to for the given destination.
   */
  public static final String SEND = "send";

  /**
   * The name of the request {@code caller MACHINE-PORT}, with which the Java agent identifies the
   * peer of an incoming connection. The response is the address of the task that connected from
   * that port of the machine, or an empty string if no task did.
   */
  public static final String CALLER = "caller";

  /**
   * The request {@code sender MACHINE-PORT}, which asks the node which task sends datagrams from
   * the given UDP port of this machine. The response is the task's address and port in the swarm,
   * or an empty string if no task uses the machine's port.
   */
  public static final String SENDER = "sender";

  /** The prefix of an error response. The error message follows it. */
  public static final String REFUSED = "!";

  private static final ConcurrentLinkedDeque<Parent> IDLE = new ConcurrentLinkedDeque<>();

  private final Socket socket = new Socket(Proxy.NO_PROXY);

  private Parent() {}

  static boolean isAt(InetAddress address, int port) {
    return port == Settings.PORT && address.equals(Addresses.MACHINE);
  }

  /**
   * Sends a request to the node's JVM and returns the response.
   *
   * @throws ConnectException if the response is an error; the exception has the error's message
   */
  static String ask(String question, String arguments) throws IOException {
    // Clear the interrupt flag during the request, because an interrupted virtual thread would
    // close the socket.
    boolean interrupted = Thread.interrupted();
    Parent idle = IDLE.poll();
    Parent link = idle == null ? new Parent() : idle;
    String answer;
    try {
      if (idle == null) {
        link.socket.setTcpNoDelay(true);
        link.socket.connect(new InetSocketAddress(Addresses.MACHINE, Settings.PORT));
        link.write(Settings.TOKEN);
      }
      link.write(question + " " + arguments);
      answer = DataInputStream.readUTF(link.input());
    } catch (IOException broken) {
      link.socket.close();
      throw new IOException("the node of this task does not answer: " + broken, broken);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    IDLE.push(link);
    if (answer.startsWith(REFUSED)) {
      throw new ConnectException(answer.substring(REFUSED.length()));
    }
    return answer;
  }

  private void write(String text) throws IOException {
    new DataOutputStream(socket.getOutputStream()).writeUTF(text);
  }

  /**
   * Returns a new buffered stream for reading one response. Discarding the stream afterwards loses
   * no data, because the node sends nothing after a response.
   */
  private DataInputStream input() throws IOException {
    return new DataInputStream(new BufferedInputStream(socket.getInputStream(), 256));
  }
}
