package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.wire.link.LinkFrame;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of frames in {@code design/protocol.md} is that of {@code peer_link.proto}. */
final class ProtocolPageTest {

  private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| `([^|]+)` \\|");

  @Test
  void pageHasEveryFrameAndNoOther() throws IOException {
    List<String> frames =
        LinkFrame.getDescriptor().getOneofs().getFirst().getFields().stream()
            .map(FieldDescriptor::getName)
            .toList();

    assertThat(
            FIRST_CELL
                .matcher(section("Frames"))
                .results()
                .flatMap(cell -> Stream.of(cell.group(1).split("`, `"))))
        .containsExactlyInAnyOrderElementsOf(frames);
  }

  private static String section(String heading) throws IOException {
    String page = Checkout.read("design/protocol.md");
    int start = page.indexOf("\n## " + heading + "\n");
    assertThat(start).as(heading).isNotNegative();
    return page.substring(start, page.indexOf("\n## ", start + 1));
  }
}
