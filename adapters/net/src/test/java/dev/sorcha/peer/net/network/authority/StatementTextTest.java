package dev.sorcha.peer.net.network.authority;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StatementTextTest {

  @Test
  void storedRemovalThatNamesTheNextAuthorityKeepsItsNameAndReason() {
    String text =
        "sorcha-removal 1\nacme\n%s\nfirst disk lost\n2026-03-01T10:00:01Z\nreplaced by %s"
            .formatted("a".repeat(64), "b".repeat(64));

    var removal = Removals.parse("acme", text, "signed").orElseThrow();

    assertThat(List.of(removal.name(), removal.reason())).containsExactly("first", "disk lost");
  }

  @Test
  void urlsOfTheAuthorityHaveAFieldOfTheirOwn() {
    List<PeerAddress> addresses =
        List.of(PeerAddress.parse("wss://hub/peer"), PeerAddress.parse("hub:5001"));
    Claim claim =
        new Claim.Authority(new PeerId("a".repeat(64)), addresses, Instant.EPOCH, List.of());

    String text = StatementText.format("acme", 1, claim);

    assertThat(text.lines()).contains("addresses=hub:5001", "urls=wss://hub/peer");
    assertThat(StatementText.parse("acme", text, "signed").map(Statement::claim)).contains(claim);
  }
}
