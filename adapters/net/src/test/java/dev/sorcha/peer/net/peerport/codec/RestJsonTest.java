package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.discovery.PeerInfo;
import dev.sorcha.peer.wire.discovery.PeerListResponse;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RestJsonTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 49_151, 49_152, 49_153, 1_048_577, 1_048_578, 1_048_579})
  void bodyInPartsEqualsProtobufsJson(int sizeBytes) {
    byte[] body = new byte[sizeBytes];
    new Random(sizeBytes).nextBytes(body);
    TransactionResponse message =
        OriginalMessages.response(TxId.hash(body), ByteString.copyFrom(body));

    RestContent json = RestJson.ofLarge(message);

    assertThat(json.joined()).isEqualTo(RestJson.of(message));
    assertThat(json.size()).isEqualTo(RestJson.of(message).size());
    assertThat(json.heldBytes()).isEqualTo(sizeBytes);
    assertThat(json.parts().get()).allMatch(part -> part.size() <= 65 << 10);
  }

  /** The last text is no strict JSON, but protobuf's parser accepts it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"Peers\":[{\"Port\":7,\"LastSeen\":\"2026-01-01T00:00:00Z\",\"Other\":[{}]}]}",
        "{\"peers\":[{\"port\":\"7\",\"Capabilities\":null}],\"total_peers\":0}",
        "{peers:[{'port':7}]}"
      })
  void readsEverySpellingOfAField(String json) throws Exception {
    assertThat(RestJson.read(ByteString.copyFromUtf8(json), PeerListResponse.newBuilder()).build())
        .isEqualTo(
            PeerListResponse.newBuilder().addPeers(PeerInfo.newBuilder().setPort(7)).build());
  }
}
