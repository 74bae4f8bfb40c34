package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;

/**
 * Says which frames may cross the link between a leaf and its hub. Both ends apply it to what they
 * send and to what they receive.
 *
 * <p>No switch here has a default or names a whole family of frames, so a new frame does not
 * compile until it is classified.
 */
public final class LeafFrames {

  /** The end of the link that may send a frame. */
  private enum Sender {
    NEITHER,
    LEAF,
    HUB,
    BOTH
  }

  private LeafFrames() {}

  /** Whether a leaf may send this frame to its hub. */
  public static boolean mayComeFrom(PeerId leaf, Frame frame) {
    Sender sender = senderOf(frame, leaf);
    return sender == Sender.LEAF || sender == Sender.BOTH;
  }

  /** Whether a hub may send this frame to a leaf. */
  public static boolean mayGoTo(PeerId leaf, Frame frame) {
    Sender sender = senderOf(frame, leaf);
    return sender == Sender.HUB || sender == Sender.BOTH;
  }

  private static Sender senderOf(Frame frame, PeerId leaf) {
    return switch (frame) {
      // The link and the member list.
      case Frame.Hello _, Frame.Ping _, Frame.Pong _, Frame.Goodbye _ -> Sender.BOTH;
      case Frame.Condition _ -> Sender.HUB;
      case Frame.Members.Digest _, Frame.Members.Query _, Frame.Members.Statements _ -> Sender.BOTH;

      // A leaf finds and calls full members, and reports only on itself.
      case Frame.AskPeers _ -> Sender.LEAF;
      case Frame.Peers _, Frame.Linked _, Frame.Tunnel.Accept _ -> Sender.HUB;
      case Frame.Tunnel.Open open -> leafIf(open.purpose() != Frame.Tunnel.Purpose.GUEST);
      case Frame.Tunnel.Data _, Frame.Tunnel.More _, Frame.Tunnel.Close _ -> Sender.BOTH;
      case Frame.Summary.Entries(_, var entries) ->
          leafIf(entries.stream().allMatch(it -> it.shared().id().equals(leaf)));
      case Frame.Summary.Ask _,
          Frame.Summary.Ages _,
          Frame.Summary.Get _,
          Frame.AskReach _,
          Frame.Reach _,
          Frame.AskDialBack _,
          Frame.DialedBack _ ->
          Sender.NEITHER;

      // A leaf offers envelopes, which LeafIntake checks.
      case Frame.Announce announce -> leafIf(announce.wantsCustody());
      case Frame.Stored _, Frame.Declined _ -> Sender.HUB;
      case Frame.History.Compare _ -> Sender.HUB;
      case Frame.History.Compared _ -> Sender.LEAF;
      case Frame.History.AskWitnesses ask -> leafIf(ask.origin().isEmpty());
      case Frame.History.Witnesses _ -> Sender.HUB;
      case Frame.History.SlowLeaf _ -> Sender.NEITHER;
      case Frame.Get _, Frame.Body _, Frame.NotFound _ -> Sender.BOTH;

      // A leaf reads its topics, as LeafReads permits. Nobody reads the log of a leaf.
      case Frame.History.Ask _,
          Frame.History.Get _,
          Frame.History.Ack _,
          Frame.Large.AskContents _,
          Frame.Large.AskPieces _ ->
          Sender.LEAF;
      case Frame.History.Page _,
          Frame.History.Bodies _,
          Frame.History.Unavailable _,
          Frame.History.More _,
          Frame.History.Refused _,
          Frame.Large.Contents _,
          Frame.Large.Piece _,
          Frame.Large.Lacks _ ->
          Sender.HUB;
      case Frame.History.AskStrands _, Frame.History.StrandsPassed _ -> Sender.BOTH;

      // Hints follow the same two ways: a leaf offers its outbox, and reads its topics.
      case Frame.History.AskHints ask -> ask.read().isPresent() ? Sender.LEAF : Sender.HUB;
      case Frame.History.Hints hints ->
          hints.forCustody().isEmpty() ? Sender.HUB : leafIf(hints.entries().isEmpty());

      // TraceQuestions keeps questions and answers within a leaf's topics.
      case Frame.Trace.Ask _, Frame.Trace.Told _ -> Sender.BOTH;

      // These would name or carry transactions regardless of their topics.
      case Frame.Credit _,
          Frame.Push _,
          Frame.History.Cursors _,
          Frame.Recon.Open _,
          Frame.Recon.Symbols _,
          Frame.Recon.More _,
          Frame.Recon.Found _,
          Frame.Recon.Settled _,
          Frame.Recon.Agree _,
          Frame.Recon.Refused _,
          Frame.Recon.Memory _ ->
          Sender.NEITHER;
    };
  }

  private static Sender leafIf(boolean condition) {
    return condition ? Sender.LEAF : Sender.NEITHER;
  }
}
