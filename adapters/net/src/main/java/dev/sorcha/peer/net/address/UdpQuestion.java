package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Sends a question to a router in one packet and receives the answer in another. The socket is
 * connected, so it receives only packets from the router's address and port.
 */
final class UdpQuestion {

  /** The port of NAT-PMP and PCP (RFC 6886, 3; RFC 6887, 19.1). */
  static final int PORT = 5351;

  /**
   * Covers transmissions at 0, 0.25, 0.75 and 1.75 s (RFC 6886, 3.1). The RFC waits 64 s, but a
   * router is one hop away and answers in milliseconds.
   */
  static final Duration TIMEOUT = Duration.ofMillis(2_500);

  private static final Duration FIRST_RETRANSMISSION = Duration.ofMillis(250);

  /** The largest packet of PCP (RFC 6887, 7). */
  private static final int MAX_BYTES = 1_100;

  /** Most packets to read while waiting for the answer. A guess. */
  private static final int MAX_PACKETS = 100;

  private UdpQuestion() {}

  /** Sends a request to a router and returns the packet that answers it. */
  @FunctionalInterface
  interface Exchange {

    /** Returns the first packet that passes the test. */
    ByteBuffer ask(byte[] request, Predicate<ByteBuffer> isAnswer)
        throws IOException, InterruptedException;
  }

  /** The exchange with the router of this network, at its port. */
  static Exchange with(Gateway gateway, int port) {
    return (request, isAnswer) -> ask(gateway, port, request, isAnswer);
  }

  /**
   * Sends the request, with retransmissions, until an answer arrives.
   *
   * @param isAnswer whether a packet answers this request
   * @throws IOException if no answer arrived within {@link #TIMEOUT}
   */
  private static ByteBuffer ask(
      Gateway gateway, int port, byte[] request, Predicate<ByteBuffer> isAnswer)
      throws IOException, InterruptedException {
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(gateway.local(), 0))) {
      socket.connect(new InetSocketAddress(gateway.router(), port));
      return answer(socket, request, isAnswer);
    } catch (PortUnreachableException closed) {
      throw new IOException("not supported", closed);
    } catch (SocketException broken) {
      // An interrupt closes the socket of a virtual thread.
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw broken;
    }
  }

  private static ByteBuffer answer(
      DatagramSocket socket, byte[] request, Predicate<ByteBuffer> isAnswer) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    long pause = FIRST_RETRANSMISSION.toNanos();
    long resend = System.nanoTime();
    for (int seen = 0; seen < MAX_PACKETS; ) {
      long now = System.nanoTime();
      if (now - deadline >= 0) {
        break;
      }
      if (now - resend >= 0) {
        socket.send(new DatagramPacket(request, request.length));
        resend = now + pause;
        pause *= 2;
      }
      DatagramPacket packet = new DatagramPacket(new byte[MAX_BYTES], MAX_BYTES);
      socket.setSoTimeout(millis(Math.min(deadline - now, resend - now)));
      try {
        socket.receive(packet);
      } catch (SocketTimeoutException silent) {
        continue;
      }
      seen++;
      ByteBuffer answer = ByteBuffer.wrap(packet.getData(), 0, packet.getLength()).slice();
      if (isAnswer.test(answer)) {
        return answer;
      }
    }
    throw new IOException("no answer");
  }

  private static int millis(long nanos) {
    return (int) Math.max(1, nanos / 1_000_000);
  }
}
