package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.id;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two nodes have dialled each other at about the same time, and one of the links closes. */
final class CrossingDialsTest {
  private final TestNode node = TestNode.alone();

  @Test
  void largeBodyIsRequestedAgainOnTheLinkThatRemains() {
    var request = new Frame.Large.AskContents(id(1));
    LinkId first = node.dialled(1);
    node.saysHello(1);
    node.sends(
        peer(1),
        new Frame.Announce(List.of(new Announcement(id(1), 2 * Frame.MAX_WHOLE)), false, false));
    assertThat(node.framesTo(peer(1), node.written())).contains(request);

    node.dialledBy(1);
    node.saysHello(1);
    node.happens(new Input.LinkDown(first, "closed"));

    assertThat(node.framesTo(peer(1), node.written())).contains(request);
  }

  @Test
  void goodbyeThatOvertakesTheOtherLinksHelloLosesNoAnnouncement() {
    LinkId first = node.dialledBy(1);
    node.saysHello(1);
    node.sends(
        peer(1),
        new Frame.Announce(List.of(new Announcement(id(1), 2 * Frame.MAX_WHOLE)), false, false));
    node.dialled(1);
    node.happens(new Input.FrameArrived(first, new Frame.Goodbye(CloseReason.DUPLICATE), true));
    node.written();

    node.happens(new Input.LinkDown(first, "closed"));
    node.saysHello(1);

    assertThat(node.framesTo(peer(1), node.written())).contains(new Frame.Large.AskContents(id(1)));
  }
}
