package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each marshaller reads the other's bytes: this program's and gRPC's own. */
final class MessageMarshallerTest {

  private static final Marshaller<PeerMessage> OURS =
      MessageMarshaller.STREAM.getRequestMarshaller();
  private static final Marshaller<PeerMessage> GENERATED =
      PeerCommunicationGrpc.getStreamMethod().getRequestMarshaller();

  private static PeerMessage message(int payload) {
    return PeerMessage.newBuilder()
        .setSenderPeerId("a".repeat(200))
        .setMessageType(MessageType.LINK_FRAME)
        .setPayload(ByteString.copyFrom(new byte[payload]))
        .setTimestamp(7)
        .build();
  }

  private static byte[] drained(InputStream stream) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int told = stream.available();
    assertThat(((Drainable) stream).drainTo(out)).isEqualTo(told).isEqualTo(out.size());
    assertThat(stream.available()).isZero();
    return out.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 63, 64, 1_024, 100_000})
  void writesTheSameBytesAsTheGeneratedMarshaller(int payload) throws IOException {
    PeerMessage message = message(payload);
    assertThat(drained(OURS.stream(message))).isEqualTo(message.toByteArray());
    assertThat(OURS.stream(message).readAllBytes()).isEqualTo(message.toByteArray());
    assertThat(GENERATED.parse(OURS.stream(message))).isEqualTo(message);
  }

  /** Reads a stream of known length, as sent without compression, and one of unknown length. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 63, 64, 1_024, 100_000})
  void readsTheOutputOfTheGeneratedMarshaller(int payload) {
    PeerMessage message = message(payload);
    InputStream known = GENERATED.stream(message);
    assertThat(known).isInstanceOf(KnownLength.class);
    assertThat(OURS.parse(known)).isEqualTo(message);
    assertThat(OURS.parse(new ByteArrayInputStream(message.toByteArray()))).isEqualTo(message);
  }

  @Test
  void malformedMessageEndsTheCall() {
    InputStream broken = new ByteArrayInputStream(new byte[] {(byte) 0xff, 1, 2});
    assertThatThrownBy(() -> OURS.parse(broken))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("malformed PeerMessage");
  }
}
