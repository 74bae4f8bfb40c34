package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.FoundAddress;
import dev.sorcha.peer.core.boundary.NatBehaviour;
import dev.sorcha.peer.core.model.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** STUN over real sockets, with honest, lying and silent servers. */
@Tag("system")
final class StunIT {

  private static final InetSocketAddress LOCAL =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final byte[] LIE = {44, 66, 6, 6};

  private static PeerAddress at(InetSocketAddress address) {
    return new PeerAddress(address.getAddress().getHostAddress(), address.getPort());
  }

  @Test
  void honestServerReturnsTheSendersAddress() throws Exception {
    try (StunServer server = StunServer.honest();
        StunClient client = StunClient.open(LOCAL)) {
      Optional<StunClient.Answer> answer = client.ask(server.address(), 0, Duration.ofSeconds(3));
      assertThat(answer.orElseThrow().message().mapped()).contains(client.local());
    }
  }

  @Test
  void retransmitsALostPacket() throws Exception {
    int[] asked = new int[1];
    try (StunServer server =
            StunServer.start(
                question -> asked[0]++ < 2 ? new byte[0][] : new byte[][] {question.truth()});
        StunClient client = StunClient.open(LOCAL)) {
      Optional<StunClient.Answer> answer = client.ask(server.address(), 0, Duration.ofSeconds(5));
      assertThat(answer.orElseThrow().took()).isGreaterThan(Duration.ofMillis(1_400));
      assertThat(asked[0]).isEqualTo(3);
    }
  }

  /**
   * The honest answer comes last, as a control: without the checks, the first false answer would
   * win.
   */
  @Test
  void ignoresAHundredThousandSpoofedAnswers() throws Exception {
    try (StunServer liar = StunServer.start(question -> new byte[0][]);
        StunServer server =
            StunServer.start(question -> {
              SplittableRandom random = new SplittableRandom(1);
              byte[][] all = new byte[201][];
              for (int i = 0; i < all.length - 1; i++) {
                byte[] id = question.id();
                // One wrong bit is as good as many.
                id[random.nextInt(12)] ^= (byte) (1 << random.nextInt(8));
                all[i] = StunServer.success(id, 666, LIE);
              }
              all[all.length - 1] = question.truth();
              return all;
            });
        StunClient client = StunClient.open(LOCAL)) {
      assertThat(liar.address()).isNotEqualTo(server.address());
      int looked = 0;
      for (int i = 0; i < 500; i++) {
        Optional<StunClient.Answer> answer =
            client.ask(server.address(), 0, Duration.ofMillis(300));
        // The kernel may drop the honest answer in such a flood, but no false one may take its
        // place.
        answer.ifPresent(it -> assertThat(it.message().mapped()).contains(localOf(client)));
        looked += answer.isPresent() ? 1 : 0;
      }
      assertThat(looked).isPositive();
      assertThat(client.ignored()).isGreaterThan(50_000);
    }
  }

  private static InetSocketAddress localOf(StunClient client) {
    try {
      return client.local();
    } catch (IOException closed) {
      throw new AssertionError(closed);
    }
  }

  @Test
  void ignoresAnAnswerFromAnotherAddress() throws Exception {
    try (StunClient client = StunClient.open(LOCAL);
        StunClient outsider = StunClient.open(LOCAL);
        StunServer server =
            StunServer.start(question -> {
              try {
                // The right ID, but from a socket that was not asked.
                outsider.sendRaw(StunServer.success(question.id(), 666, LIE), question.from());
              } catch (IOException broken) {
                throw new IllegalStateException(broken);
              }
              return new byte[0][];
            })) {
      assertThat(client.ask(server.address(), 0, Duration.ofMillis(800))).isEmpty();
      assertThat(client.ignored()).isPositive();
    }
  }

  @Test
  void ignoresGarbage() throws Exception {
    SplittableRandom random = new SplittableRandom(7);
    try (StunServer server =
            StunServer.start(question -> {
              byte[][] all = new byte[500][];
              for (int i = 0; i < all.length; i++) {
                all[i] = question.truth();
                all[i] =
                    i % 2 == 0
                        ? java.util.Arrays.copyOf(all[i], random.nextInt(all[i].length))
                        : all[i];
                // Corrupts the length or the type.
                if (i % 2 == 1) {
                  all[i][i % 4 == 1 ? 3 : 1] ^= (byte) (1 + random.nextInt(255));
                }
              }
              return all;
            });
        StunClient client = StunClient.open(LOCAL)) {
      assertThat(client.ask(server.address(), 0, Duration.ofMillis(800))).isEmpty();
    }
  }

  /** One of the two servers answers over TCP, the other never. */
  @Test
  void asksOverTcpIfUdpIsSilent() throws Exception {
    try (ServerSocket tcp = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread server =
          Thread.ofVirtual()
              .start(() -> {
                try (Socket one = tcp.accept()) {
                  byte[] request = one.getInputStream().readNBytes(20);
                  byte[] id = java.util.Arrays.copyOfRange(request, 8, 20);
                  one.getOutputStream().write(StunServer.success(id, 77, LIE));
                } catch (IOException broken) {
                  throw new IllegalStateException(broken);
                }
              });
      PeerAddress where = at((InetSocketAddress) tcp.getLocalSocketAddress());
      PeerAddress nowhere = at((InetSocketAddress) silent.getLocalSocketAddress());
      long began = System.nanoTime();
      AddressFindings told = new Stun(List.of(where, nowhere)).ask();
      Duration took = Duration.ofNanos(System.nanoTime() - began);
      server.join();
      assertThat(told.found())
          .containsExactly(
              new FoundAddress(AddressSource.STUN, "44.66.6.6", 77, where + " over TCP"));
      assertThat(told.failures()).containsExactly(nowhere + ": no answer over UDP or TCP");
      // Five seconds over UDP, five over TCP, and a margin for a busy machine.
      assertThat(took).isLessThan(Duration.ofSeconds(30));
    }
  }

  /** Linux refuses UDP to a broadcast address, as a local firewall does to any. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void asksOverTcpIfTheSystemRefusesUdp() throws Exception {
    AddressFindings told = new Stun(List.of(new PeerAddress("127.255.255.255", 3478))).ask();
    assertThat(told.failures()).singleElement().asString().endsWith("over TCP");
  }

  @Test
  void errorResponseEndsTheQuestion() throws Exception {
    int[] asked = new int[1];
    try (StunServer server =
        StunServer.start(question -> {
          asked[0]++;
          return new byte[][] {StunServer.error(question.id(), 400, 0)};
        })) {
      AddressFindings told = new Stun(List.of(at(server.address()))).ask();
      assertThat(told.failures()).containsExactly(at(server.address()) + ": error 400");
      assertThat(asked[0]).isEqualTo(1);
    }
  }

  @Test
  void followsOnlyOneAlternateServer() throws Exception {
    try (StunServer honest = StunServer.honest();
        StunServer busy = leadsTo(honest.address().getPort())) {
      assertThat(new Stun(List.of(at(busy.address()))).ask().found())
          .extracting(FoundAddress::host)
          .containsExactly("127.0.0.1");
      try (StunServer busier = leadsTo(busy.address().getPort())) {
        assertThat(new Stun(List.of(at(busier.address()))).ask().failures())
            .containsExactly(at(busier.address()) + ": error 300");
      }
    }
  }

  private static StunServer leadsTo(int port) throws IOException {
    return StunServer.start(question -> new byte[][] {StunServer.error(question.id(), 300, port)});
  }

  /**
   * A server whose second address equals its first would make every NAT look endpoint-independent.
   */
  @Test
  void skipsNatTestIfBothServerAddressesAreEqual() throws Exception {
    try (StunServer server =
        StunServer.start(question -> new byte[][] {withOther(question, 0x7f000001)})) {
      AddressFindings told = new Stun(List.of(at(server.address()))).ask();
      assertThat(told.found()).hasSize(1);
      assertThat(told.nat()).isEmpty();
    }
  }

  /** The server ignores the request to answer from its second address. */
  @Test
  void answerFromTheSameAddressLeavesTheFilterUnknown() throws Exception {
    try (StunServer server =
        StunServer.start(question -> new byte[][] {withOther(question, 0x7f000002)})) {
      NatBehaviour nat = new Stun(List.of(at(server.address()))).ask().nat().orElseThrow();
      assertThat(nat.filtering()).isEqualTo(NatBehaviour.Rule.UNKNOWN);
    }
  }

  /** On Linux all of 127.0.0.0/8 is local. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void twoServersRevealTheMapping() throws Exception {
    int[] port = {77};
    try (StunServer one = StunServer.start(question -> seenAt(question, 77));
        StunServer other =
            StunServer.start(
                InetAddress.ofLiteral("127.0.0.2"), question -> seenAt(question, port[0]))) {
      Stun stun = new Stun(List.of(at(one.address()), at(other.address())));
      NatBehaviour same = stun.ask().nat().orElseThrow();
      assertThat(same.mapping()).isEqualTo(NatBehaviour.Rule.ENDPOINT_INDEPENDENT);
      assertThat(same.classicName()).isEqualTo("cone");
      port[0] = 78;
      assertThat(stun.ask().nat().orElseThrow().classicName()).isEqualTo("symmetric");
    }
  }

  private static byte[][] seenAt(StunServer.Question question, int port) {
    return new byte[][] {StunServer.success(question.id(), port, LIE)};
  }

  private static byte[] withOther(StunServer.Question question, int other) {
    byte[] truth = question.truth();
    return ByteBuffer.allocate(truth.length + 12)
        .put(truth)
        .putShort((short) 0x802C)
        .putShort((short) 8)
        .putShort((short) 1)
        .putShort((short) 3479)
        .putInt(other)
        .putShort(2, (short) (truth.length - 8))
        .array();
  }

  @Test
  void reportsAnUnknownHostName() throws Exception {
    AddressFindings told = new Stun(List.of(new PeerAddress("nobody.invalid", 3478))).ask();
    assertThat(told.found()).isEmpty();
    assertThat(told.failures()).containsExactly("nobody.invalid:3478: no address for this name");
  }
}
