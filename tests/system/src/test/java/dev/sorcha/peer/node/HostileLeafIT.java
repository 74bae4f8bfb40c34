package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * A leaf that knows hashes of other topics tries every frame on a real hub. {@link LeafAccessIT}
 * tries every call.
 */
@Tag("system")
@Timeout(300)
final class HostileLeafIT implements HostilePeer.Script {

  private static final String LEAF = "--role leaf --receive prices --publish sales";
  private static final String SALARY = "confidential-salary";
  private static final Transaction INJECTED = Nodes.transaction(100, 1);

  @TempDir private Path root;

  private final Queue<Frame> heard = new ConcurrentLinkedQueue<>();
  @AutoClose private Nodes nodes;
  private PeerNode hub;
  private TxId small;
  private TxId large;

  /** No frame of the hostile peer names this one. */
  private TxId unknown;

  private TxId price;

  @BeforeEach
  void startHub() throws Exception {
    nodes = new Nodes(root);
    Networks.create(root.resolve("hub"), "acme", "hub", List.of(), false, "", Duration.ofDays(90));
    hub = start("hub");
    small = publish("payroll", SALARY);
    large = publish("payroll", SALARY.repeat(60_000));
    unknown = publish("payroll", "unknown");
    price = publish("prices", "4.50");
  }

  @Override
  public void hears(HostilePeer self, LinkId link, Frame frame) {
    heard.add(frame);
  }

  @Test
  void leafGetsNoBodyOrIdOfAnotherTopicAndInjectsNothing() throws Exception {
    try (HostilePeer leaf = link(LEAF)) {
      askAndInject(leaf);
      TxId live = publish("payroll", "live");
      for (TxId id : List.of(small, large, INJECTED.id())) {
        new EveryFrame(leaf.id, id, INJECTED).all().forEach(leaf::sendAll);
      }
      // The responses to earlier requests precede the last of these.
      leaf.sendAll(new Frame.Get(List.of(price)));
      awaitFrame(frame -> frame instanceof Frame.Body body && body.claimed().equals(price));
      awaitFrame(new Frame.Large.Lacks(large)::equals);
      awaitFrame(
          new Frame.Declined(List.of(INJECTED.id()), DeclineReason.NOT_OWN_ENVELOPE)::equals);

      assertThat(leaf.ended).as("every frame was read").hasValue(0);
      assertThat(heard).noneMatch(frame -> names(frame, unknown) || names(frame, live));
      assertThat(heard)
          .filteredOn(frame -> names(frame, small) || names(frame, large))
          .filteredOn(frame -> !isNoStatement(frame))
          .as("responses that only repeat the leaf's own hashes")
          .hasOnlyElementsOfTypes(
              Frame.NotFound.class,
              Frame.Large.Lacks.class,
              Frame.History.Unavailable.class,
              Frame.Stored.class);
      assertThat(Nodes.find(hub, INJECTED.id())).isEmpty();
    }
  }

  @Test
  void fullMemberGetsAndInjectsEverythingWithTheSameFrames() throws Exception {
    try (HostilePeer full = link("--role full")) {
      askAndInject(full);

      awaitFrame(frame -> frame instanceof Frame.Body && names(frame, small));
      awaitFrame(frame -> frame instanceof Frame.History.Bodies && names(frame, small));
      awaitFrame(frame -> frame instanceof Frame.Large.Piece && names(frame, large));
      awaitFrame(frame -> names(frame, unknown));
      Nodes.awaitHeld(INJECTED, hub);
    }
  }

  @Test
  void folderOfALeafHasNoBodyOrIdOfAnotherTopic() throws Exception {
    join(LEAF);
    PeerNode shop = start("shop");
    await().atMost(Nodes.SOON).until(() -> Nodes.find(shop, price).isPresent());
    TxId live = publish("payroll", SALARY);
    TxId newPrice = publish("prices", "4.60");
    await().atMost(Nodes.SOON).until(() -> Nodes.find(shop, newPrice).isPresent());
    nodes.close();

    String atShop = contentOf("shop");
    String atHub = contentOf("hub");
    Stream<String> ids =
        Stream.of(small, large, unknown, live).map(id -> new String(id.toBytes(), ISO_8859_1));
    assertThat(Stream.concat(ids, Stream.of(SALARY, "payroll")))
        .allMatch(atHub::contains)
        .noneMatch(atShop::contains);
    assertThat(Stream.of(small, large, unknown, live).map(TxId::hex)).noneMatch(atShop::contains);
  }

  /** Makes the requests that a hub answers only in the right order. */
  private void askAndInject(HostilePeer peer) {
    LogQuery all =
        new LogQuery(
            0,
            LogQuery.MAX_PAGES,
            0,
            true,
            true,
            Optional.empty(),
            Optional.empty(),
            false,
            Duration.ofDays(1),
            Instant.now(),
            Optional.empty());
    await()
        .atMost(Nodes.SOON)
        .until(() -> {
          peer.sendAll(new Frame.History.Ask(0, all));
          return heard.stream()
              .anyMatch(frame -> frame instanceof Frame.History.Page && names(frame, price));
        });
    // A hub defers what its outbox is still sending to the reader.
    peer.sendAll(new Frame.Stored(List.of(small, price)));
    peer.sendAll(new Frame.History.Get(0, List.of(small, price)));
    awaitFrame(frame -> frame instanceof Frame.History.Bodies && names(frame, price));
    peer.sendAll(new Frame.Get(List.of(small)));
    peer.sendAll(new Frame.Large.AskPieces(large, List.of(0)));
    peer.sendAll(
        new Frame.Announce(List.of(new Announcement(INJECTED.id(), INJECTED.size())), true));
    awaitFrame(new Frame.Get(List.of(INJECTED.id()))::equals);
    peer.sendAll(new Frame.Body(INJECTED.id(), INJECTED));
  }

  /** The answer that a leaf also gets about a transaction that does not exist. */
  private static boolean isNoStatement(Frame frame) {
    return frame instanceof Frame.Trace.Told told
        && told.state() == HopState.UNSHARED
        && told.at().equals(Instant.EPOCH)
        && told.from().isEmpty()
        && told.reason().isEmpty();
  }

  private static boolean names(Frame frame, TxId id) {
    return frame.toString().contains(id.shortHex());
  }

  private void awaitFrame(Predicate<Frame> wanted) {
    await().atMost(Nodes.SOON).untilAsserted(() -> assertThat(heard).anyMatch(wanted));
  }

  private String contentOf(String node) throws IOException {
    StringBuilder content = new StringBuilder();
    try (Stream<Path> files = Files.walk(root.resolve(node))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.append(Files.readString(file, ISO_8859_1));
      }
    }
    return content.toString();
  }

  private HostilePeer link(String terms) throws Exception {
    join(terms);
    return new HostilePeer(
        NetworkSetup.of(root.resolve("shop"), SecuritySettings.DEFAULT, InstantSource.system()),
        this,
        hub.peerAddress());
  }

  private void join(String terms) throws Exception {
    String invitation =
        atHub("network invite --name shop --address " + hub.peerAddress() + " " + terms);
    Networks.tryToJoin(root.resolve("shop"), SecuritySettings.DEFAULT, invitation.strip());
  }

  private TxId publish(String topic, String text) {
    return TxId.parse(
        JsonMapper.shared()
            .readTree(atHub("publish %s %s --output json".formatted(topic, text)))
            .findValue("envelope")
            .asString());
  }

  private String atHub(String command) {
    Stream<String> folder = Stream.of("--data-dir", root.resolve("hub").toString());
    return CommandRun.of(
            Stream.concat(Stream.of(command.split(" ")), folder).toArray(String[]::new))
        .succeeded()
        .out();
  }

  private PeerNode start(String name) throws StartException {
    return nodes.start(
        nodes
            .settings(name)
            .with(changes -> {
              changes.address = AddressSettings.NOBODY;
              changes.localListeners = true;
            }));
  }
}
