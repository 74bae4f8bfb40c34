package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.CopyStates;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.link.LinkedMembers;
import dev.sorcha.peer.wire.tunnel.ConfirmRequest;
import dev.sorcha.peer.wire.tunnel.ConfirmResponse;
import dev.sorcha.peer.wire.tunnel.TunnelFrame;
import dev.sorcha.peer.wire.tunnel.TunnelOpen;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the frames of tunnels, and the calls in them, to and from their messages. */
public final class TunnelCodec {

  private static final List<Tunnel.Purpose> PURPOSES = List.of(Tunnel.Purpose.values());
  private static final List<Tunnel.Reason> REASONS = List.of(Tunnel.Reason.values());
  private static final List<CopyStates.State> STATES = List.of(CopyStates.State.values());

  private TunnelCodec() {}

  /** Encodes a frame of a tunnel. */
  public static TunnelFrame encode(Tunnel frame) {
    TunnelFrame.Builder out = TunnelFrame.newBuilder().setId(frame.id());
    switch (frame) {
      case Tunnel.Open(_, var target, var purpose) ->
          out.setOpen(
              TunnelOpen.newBuilder()
                  .setTarget(LogCodec.bytes(target))
                  .setPurpose(PURPOSES.indexOf(purpose)));
      case Tunnel.Accept _ -> out.setAccept(true);
      case Tunnel.Data data -> out.setData(ByteString.copyFrom(data.bytes()));
      case Tunnel.More _ -> out.setMore(true);
      case Tunnel.Close(_, var reason) -> out.setClose(REASONS.indexOf(reason));
    }
    return out.build();
  }

  /**
   * Decodes a frame of a tunnel.
   *
   * @param id replaces the number in the message
   * @return empty for a frame of a newer version
   */
  public static Optional<Tunnel> decode(TunnelFrame message, long id)
      throws MalformedMessageException {
    return switch (message.getKindCase()) {
      case OPEN -> {
        PeerId target = LogCodec.peer(message.getOpen().getTarget());
        yield at(PURPOSES, message.getOpen().getPurpose())
            .map(purpose -> new Tunnel.Open(id, target, purpose));
      }
      case ACCEPT -> Optional.of(new Tunnel.Accept(id));
      case DATA -> {
        if (message.getData().size() > Tunnel.Data.MAX_BYTES) {
          throw new MalformedMessageException(
              "data: %d bytes (expected: <= %d)"
                  .formatted(message.getData().size(), Tunnel.Data.MAX_BYTES));
        }
        // The copy frees the rest of the message, which a sender could pad.
        yield Optional.of(new Tunnel.Data(id, ByteBuffer.wrap(message.getData().toByteArray())));
      }
      case MORE -> Optional.of(new Tunnel.More(id));
      case CLOSE ->
          Optional.of(
              new Tunnel.Close(
                  id, at(REASONS, message.getClose()).orElse(Tunnel.Reason.VIOLATION)));
      case KIND_NOT_SET -> Optional.empty();
    };
  }

  static LinkedMembers encode(Frame.Linked linked) {
    return LinkedMembers.newBuilder()
        .addAllPeerIds(linked.members().stream().map(LogCodec::bytes).toList())
        .build();
  }

  /** Ignores the rest of a longer list, which a newer version may send. */
  static Frame.Linked decode(LinkedMembers message) throws MalformedMessageException {
    List<PeerId> members = new ArrayList<>();
    for (int i = 0; i < Math.min(message.getPeerIdsCount(), Frame.Linked.MAX_MEMBERS); i++) {
      members.add(LogCodec.peer(message.getPeerIds(i)));
    }
    return new Frame.Linked(members);
  }

  /** Encodes a request for the confirmation of copies. */
  public static ConfirmRequest request(List<TxId> ids) {
    return ConfirmRequest.newBuilder().setHashes(LinkCodec.digests(ids)).build();
  }

  /** Decodes a request for the confirmation of copies. */
  public static List<TxId> ids(ConfirmRequest request) throws MalformedMessageException {
    return LinkCodec.digests(request.getHashes(), CopyStates.MAX_IDS);
  }

  /** Encodes the confirmation of copies. */
  public static ConfirmResponse response(CopyStates copies) {
    byte[] states = new byte[copies.states().size()];
    for (int i = 0; i < states.length; i++) {
      states[i] = (byte) STATES.indexOf(copies.states().get(i));
    }
    return ConfirmResponse.newBuilder()
        .setStates(ByteString.copyFrom(states))
        .setMaxTransactionBytes(copies.maxTransactionBytes())
        .build();
  }

  /** Decodes the confirmation of copies, and ignores more states than a request can have. */
  public static CopyStates states(ConfirmResponse response) {
    List<CopyStates.State> states = new ArrayList<>();
    for (int i = 0; i < Math.min(response.getStates().size(), CopyStates.MAX_IDS); i++) {
      states.add(at(STATES, response.getStates().byteAt(i)).orElse(CopyStates.State.MISSING));
    }
    return new CopyStates(states, response.getMaxTransactionBytes());
  }

  private static <T> Optional<T> at(List<T> values, int number) {
    return number >= 0 && number < values.size()
        ? Optional.of(values.get(number))
        : Optional.empty();
  }
}
