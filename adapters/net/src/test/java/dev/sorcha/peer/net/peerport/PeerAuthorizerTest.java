package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.tls.TrustRules.Mode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer's standing can change between the handshake and the end of a dial. */
final class PeerAuthorizerTest {

  private final List<Input> inputs = new ArrayList<>();

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dialledPeerIsCutOffOnlyIfItIsNoLongerAccepted(boolean staysListed) throws Exception {
    NodeIdentity self = NodeIdentity.loadOrCreate(Files.createDirectory(folder.resolve("self")));
    NodeIdentity peer = NodeIdentity.loadOrCreate(Files.createDirectory(folder.resolve("peer")));
    Path list =
        Files.writeString(folder.resolve("allowed"), self.id().hex() + "\n" + peer.id().hex());
    TrustRules rules =
        TrustRules.of(
            new TrustRules.Sources(
                "",
                "",
                Mode.LIST,
                List.of(),
                Optional.of(list),
                Optional.empty(),
                Optional.empty()),
            InstantSource.system());
    PeerTls.Dial dial = new PeerTls(self, rules).dial(Optional.of(peer.id()));
    dial.trust().checkServerTrusted(new X509Certificate[] {peer.certificate()}, "EC");
    if (!staysListed) {
      Files.writeString(list, self.id().hex());
      var _ = rules.refresh();
    }
    Input answered =
        new Input.DialAnswered(new PeerAddress("127.0.0.1", 5001), Transport.GRPC, peer.id());

    new PeerAuthorizer(
            rules, new LeafCalls(false), new Inbox(), PeerIds::of, InstantSource.system())
        .onDialled(peer.id(), dial, answered);

    Input withdrawn = new Input.Vouched(peer.id(), Roles.DEFAULT, Duration.ZERO);
    assertThat(inputs).isEqualTo(staysListed ? List.of(answered) : List.of(answered, withdrawn));
  }

  private final class Inbox implements CoreInbox {
    @Override
    public void put(Input input) {
      inputs.add(input);
    }

    @Override
    public void put(Input input, Runnable stepped) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
      throw new UnsupportedOperationException();
    }
  }
}
