package dev.sorcha.peer.node.lifetime;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.codec.CompactFrames;
import dev.sorcha.peer.net.peerport.codec.LinkCodec;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.MembersCodec;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.PeerMessage;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The real codec at one end of a link. A frame is encoded when it is sent and decoded when it
 * arrives, so the core sees only what the bytes carry.
 */
final class EncodedLink {
  private final World world;
  private final Node node;
  private final PeerId peer;
  private final LinkCodec codec;
  private final CompactFrames compact;

  /** The bytes of the frames that are on their way to this end. */
  private final IdentityHashMap<Input, byte[]> incoming = new IdentityHashMap<>();

  EncodedLink(World world, NodeRun run, PeerId peer) {
    this.world = world;
    this.node = run.node;
    this.peer = peer;
    TrustRules rules = node.member.map(it -> it.node().rules).orElseGet(() -> TrustRules.open(""));
    this.codec = new LinkCodec(new OriginalMessages(node.id, run::wallTime), rules, (_, _) -> {});
    this.compact = new CompactFrames(codec);
  }

  /** Encodes a frame as the peer port does, and leaves its bytes with the other end. */
  void encode(Input.FrameArrived sent, boolean hasPriority, EncodedLink other) {
    Frame frame = sent.frame();
    PeerMessage message;
    if (hasPriority) {
      message = codec.encode(Dialect.OURS, frame).getFirst();
    } else {
      message = compact.gather(frame) ? compact.takeGathered() : compact.encode(frame).getFirst();
    }
    if (frame instanceof Frame.Hello) {
      message = FragmentFrames.offer(message, List.of(), /* wantsPacing= */ false);
    }
    other.incoming.put(sent, message.toByteArray());
  }

  /** Returns what the core gets in place of an input that has arrived. */
  Input decode(Input input) {
    byte[] bytes = incoming.remove(input);
    if (bytes == null || !(input instanceof Input.FrameArrived sent)) {
      return input;
    }
    try {
      PeerMessage message = PeerMessage.parseFrom(bytes);
      // Decoding would store the statements, which a thief refuses to know.
      if (MembersCodec.isSigned(message) && node.member.filter(it -> it.hostile).isPresent()) {
        return input;
      }
      return new Input.FrameArrived(
          sent.link(), compact.read(message, peer).getFirst().frame(), true);
    } catch (InvalidProtocolBufferException | MalformedMessageException refused) {
      world.transcript.violated(
          Promise.NODES_WORK, "%s cannot read %s: %s", node, sent.frame(), refused);
      return input;
    }
  }
}
