package dev.sorcha.peer.net.peerport.fragments;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.Fragment;
import dev.sorcha.peer.wire.link.Hello;
import dev.sorcha.peer.wire.link.Interrupted;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Receipt;
import java.io.IOException;
import java.util.List;

/** Converts fragments, receipts and their part of a hello to and from the messages of a link. */
public final class FragmentFrames {

  private FragmentFrames() {}

  public static PeerMessage message(Fragment fragment) {
    return message(LinkFrame.newBuilder().setFragment(fragment).build().toByteString());
  }

  /** A message with an encoded frame. */
  public static PeerMessage message(ByteString frame) {
    return PeerMessage.newBuilder()
        .setMessageType(MessageType.LINK_FRAME)
        .setPayload(frame)
        .build();
  }

  public static PeerMessage receipt(int count, long atMillis) {
    Receipt receipt = Receipt.newBuilder().setCount(count).setAtMillis(atMillis).build();
    return message(LinkFrame.newBuilder().setReceipt(receipt).build().toByteString());
  }

  /**
   * Adds the offer to take fragments and compact frames to a hello. Protobuf merges two messages
   * that are joined.
   */
  public static PeerMessage offer(
      PeerMessage hello, List<Interrupted> interrupted, boolean wantsPacing) {
    Hello.Builder more =
        Hello.newBuilder()
            .setFragments(true)
            .setCompactFrames(true)
            .setWantsPacing(wantsPacing)
            .addAllInterrupted(interrupted);
    ByteString added = LinkFrame.newBuilder().setHello(more).build().toByteString();
    return hello.toBuilder().setPayload(hello.getPayload().concat(added)).build();
  }

  /**
   * Parses a hello, a fragment, a receipt or a frame about revocation lists. For other and
   * unreadable messages the result is an empty frame, and their fields are not parsed.
   */
  public static LinkFrame peek(PeerMessage message) {
    if (message.getMessageType() != MessageType.LINK_FRAME) {
      return LinkFrame.getDefaultInstance();
    }
    try {
      int field = message.getPayload().newCodedInput().readTag() >>> 3;
      if (field != LinkFrame.FRAGMENT_FIELD_NUMBER
          && field != LinkFrame.RECEIPT_FIELD_NUMBER
          && field != LinkFrame.REVOCATION_LISTS_FIELD_NUMBER
          && field != LinkFrame.HELLO_FIELD_NUMBER) {
        return LinkFrame.getDefaultInstance();
      }
      CodedInputStream in = message.getPayload().newCodedInput();
      in.enableAliasing(true);
      return LinkFrame.parser().parseFrom(in);
    } catch (IOException unreadable) {
      // The codec reads the message next, and reports it.
      return LinkFrame.getDefaultInstance();
    }
  }
}
