package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.codec.LinkCodec.Incoming;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.Bodies;
import dev.sorcha.peer.wire.link.Body;
import dev.sorcha.peer.wire.link.Get;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Writes and reads the frames of one link in fewer bytes, if the peer's hello allows it. Short
 * bodies share a message, and neither a body nor its acknowledgement repeats the hash of a request.
 * The cores at both ends see ordinary frames.
 *
 * <p>Only the loop's thread may write. Any thread may read.
 */
public final class CompactFrames {

  /** The bodies in one message: as many as a leaf announces at once. */
  static final int MAX_BODIES = 128;

  /** A larger body gains little from its neighbours. */
  static final int MAX_SHORT_BYTES = 4 << 10;

  /** A message ends once its bodies have this size. Longer ones hardly compress better. */
  static final int FULL_BYTES = 16 << 10;

  private final LinkCodec codec;
  private final RequestNumbers numbers = new RequestNumbers();
  private final List<Frame.Body> gathered = new ArrayList<>();
  private int gatheredBytes;
  private volatile boolean isAllowed;

  /** Whether the peer's last announcement asked for acks. Otherwise numbers would be of no use. */
  private volatile boolean wantsCustody;

  public CompactFrames(LinkCodec codec) {
    this.codec = codec;
  }

  /** Keeps a frame for {@link #takeGathered} if it can share a message, and returns whether so. */
  public boolean gather(Frame frame) {
    if (!isAllowed
        || !(frame instanceof Frame.Body body)
        || body.transaction().size() > MAX_SHORT_BYTES) {
      return false;
    }
    gathered.add(body);
    gatheredBytes += body.transaction().size();
    return true;
  }

  public boolean hasGathered() {
    return !gathered.isEmpty();
  }

  /** Whether the gathered bodies must be taken before the next one. */
  public boolean isFull() {
    return gathered.size() >= MAX_BODIES || gatheredBytes >= FULL_BYTES;
  }

  /** Returns the bodies that {@link #takeGathered} would send. */
  public List<Transaction> gatheredBodies() {
    return gathered.stream().map(Frame.Body::transaction).toList();
  }

  /** Returns one message with the gathered bodies, of which there must be some. */
  public PeerMessage takeGathered() {
    Bodies.Builder bodies = Bodies.newBuilder();
    gathered.forEach(body -> bodies.addBodies(BodyCodec.encode(body, /* shortHash= */ true)));
    var frame = LinkFrame.newBuilder().setBodies(bodies);
    gathered.clear();
    gatheredBytes = 0;
    return PeerMessage.newBuilder()
        .setMessageType(MessageType.LINK_FRAME)
        .setPayload(frame.build().toByteString())
        .build();
  }

  /** Encodes a frame in this program's dialect. Its messages should keep their order. */
  public List<PeerMessage> encode(Frame frame) {
    if (isAllowed && wantsCustody && frame instanceof Frame.Get get) {
      Get.Builder number = Get.newBuilder().setFirstNumber(numbers.onSent(get.ids()));
      return merged(get, LinkFrame.newBuilder().setGet(number));
    }
    if (isAllowed && frame instanceof Frame.Stored stored) {
      return numbered(stored);
    }
    return codec.encode(Dialect.OURS, frame, /* shortHashes= */ isAllowed);
  }

  /** The times of the numbered transactions follow those of the others. */
  private List<PeerMessage> numbered(Frame.Stored stored) {
    Stored.Builder numbered = Stored.newBuilder();
    List<TxId> others = new ArrayList<>();
    List<Integer> heldOfOthers = new ArrayList<>();
    for (int i = 0; i < stored.ids().size(); i++) {
      TxId id = stored.ids().get(i);
      var number = numbers.takeNumber(id);
      number.ifPresentOrElse(numbered::addNumbers, () -> others.add(id));
      if (i < stored.heldMillis().size()) {
        IntConsumer times = number.isPresent() ? numbered::addHeldMillis : heldOfOthers::add;
        times.accept(stored.heldMillis().get(i));
      }
    }
    if (numbered.getNumbersCount() == 0) {
      return codec.encode(Dialect.OURS, stored);
    }
    return merged(
        new Frame.Stored(others, heldOfOthers), LinkFrame.newBuilder().setStored(numbered));
  }

  /** Protobuf merges two messages that are joined. */
  private List<PeerMessage> merged(Frame frame, LinkFrame.Builder more) {
    PeerMessage message = codec.encode(Dialect.OURS, frame).getFirst();
    ByteString payload = message.getPayload().concat(more.build().toByteString());
    return List.of(message.toBuilder().setPayload(payload).build());
  }

  /** Decodes any message of the link into the frames that it stands for. */
  public List<Incoming> read(PeerMessage message, PeerId from) throws MalformedMessageException {
    Optional<LinkFrame> parsed = LinkCodec.parse(message, from);
    if (parsed.isEmpty()) {
      return LinkCodec.decode(message, from).map(List::of).orElse(List.of());
    }
    LinkFrame wire = parsed.get();
    if (wire.hasBodies()) {
      return split(wire.getBodies());
    }
    Optional<Incoming> incoming = codec.read(wire, from);
    if (incoming.isEmpty()) {
      return List.of();
    }
    Frame frame = incoming.get().frame();
    if (wire.getHello().getCompactFrames()) {
      isAllowed = true;
    } else if (frame instanceof Frame.Announce announce) {
      wantsCustody = announce.wantsCustody();
    } else if (frame instanceof Frame.Get get && wire.getGet().getFirstNumber() > 0) {
      numbers.onReceived(wire.getGet().getFirstNumber(), get.ids());
    } else if (frame instanceof Frame.Stored stored && wire.getStored().getNumbersCount() > 0) {
      return List.of(new Incoming(resolve(stored, wire.getStored()), true));
    }
    return List.of(incoming.get());
  }

  private static List<Incoming> split(Bodies message) throws MalformedMessageException {
    FieldRange.atMost("bodies", message.getBodiesCount(), MAX_BODIES);
    List<Incoming> frames = new ArrayList<>();
    for (Body body : message.getBodiesList()) {
      frames.add(new Incoming(BodyCodec.decode(body), true));
    }
    return frames;
  }

  private Frame.Stored resolve(Frame.Stored stored, Stored wire) throws MalformedMessageException {
    int hashes = stored.ids().size();
    int count = hashes + wire.getNumbersCount();
    FieldRange.atMost("hashes and numbers", count, Frame.MAX_ANNOUNCED);
    List<TxId> ids = new ArrayList<>();
    List<Integer> held = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Optional<TxId> id =
          i < hashes
              ? Optional.of(stored.ids().get(i))
              : numbers.takeId(wire.getNumbers(i - hashes));
      id.ifPresent(ids::add);
      if (id.isPresent() && wire.getHeldMillisCount() == count) {
        held.add(Math.max(0, wire.getHeldMillis(i)));
      }
    }
    return new Frame.Stored(ids, held);
  }

  /** The memory that the numbers of requests take. */
  public long bytes() {
    return numbers.bytes();
  }
}
