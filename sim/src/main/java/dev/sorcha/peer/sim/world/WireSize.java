package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.StrandMark;
import java.util.List;

/**
 * Estimated size of a message on the wire: Protocol Buffers in a gRPC message in an HTTP/2 frame.
 * TLS, TCP and IP are left out, because their share depends on how messages share packets.
 *
 * <p>Our frames carry an ID as 32 raw bytes. An original message carries it in Base64 with the
 * sender's name, about 94 bytes in all. That figure was counted on a TransactionNotification of the
 * original services.
 */
public final class WireSize {

  /** gRPC's prefix 5, HTTP/2's DATA header 9, the message's type 2, and two lengths with tags. */
  static final int ENVELOPE = 20;

  /** Tag, length, 32 bytes. */
  private static final int ID = 34;

  /** Overhead of two packed lists: IDs and sizes. */
  private static final int LISTS = 4;

  /** An ID and a size in packed lists. */
  private static final int ENTRY = 32 + 2;

  /** An ID, hops, fan-out, the bytes' tag and length, and the entry's own tag and length. */
  private static final int PUSHED = ID + 10;

  /** A peer's ID, port, protocols, capabilities and lengths, without its host. */
  private static final int PEER = ID + 21;

  /** Tag and a fixed64. */
  private static final int NUMBER = 9;

  private static final int ORIGINAL_MESSAGE = 94;

  /** The tag and length of the agent, and four flags. */
  private static final int HELLO_FIELDS = 10;

  private WireSize() {}

  /**
   * Bytes of a frame.
   *
   * @param ours whether it is one of our frames; otherwise it is one original message
   */
  public static int of(Frame frame, boolean ours) {
    if (!ours) {
      return frame instanceof Frame.Body body
          ? ORIGINAL_MESSAGE + body.transaction().size()
          : ORIGINAL_MESSAGE;
    }
    int content =
        switch (frame) {
          case Frame.Hello hello ->
              peer(hello.self()) + hello.agent().length() + HELLO_FIELDS + (hello.alone() ? 2 : 0);
          case Frame.Announce(var entries, var custody, _) -> LISTS + entries.size() * ENTRY;
          case Frame.Get(var ids) -> ids.size() * ID;
          case Frame.Body(var claimed, var transaction) -> ID + 3 + transaction.size();
          case Frame.Credit credit -> 7;
          case Frame.Push(var entries, var custody) ->
              entries.stream().mapToInt(entry -> PUSHED + entry.transaction().size()).sum() + 1;
          case Frame.NotFound(var ids) -> ids.size() * ID;
          case Frame.Stored(var ids, var held) -> ids.size() * ID + 2 * held.size();
          case Frame.Declined(var ids, _, var detail) -> ids.size() * ID + 2 + detail.length();
          case Frame.AskPeers ask -> 3;
          case Frame.Peers(var peers, var total) ->
              peers.stream().mapToInt(WireSize::peer).sum() + 3;
          case Frame.Ping _, Frame.Pong _ -> NUMBER;
          case Frame.AskReach ask -> ID;
          case Frame.Reach reach -> ID + 2;
          case Frame.AskDialBack ask -> 4;
          case Frame.DialedBack(var outcome, var seenAt) -> 4 + seenAt.length();
          case Frame.Goodbye goodbye -> 2;
          case Frame.Recon recon -> of(recon);
          case Frame.History.Ask ask -> 6 * NUMBER;
          case Frame.History.Page page ->
              3 * NUMBER
                  + 2 * LISTS
                  + (page.old().size() + page.recent().size()) * ENTRY
                  + of(page.details());
          case Frame.History.Unavailable(var missing, var deferred) ->
              (missing.size() + deferred.size()) * ID;
          case Frame.History.AskHints(_, var read) ->
              NUMBER + read.map(it -> of(it, true)).orElse(0);
          case Frame.History.Hints hints -> 2 * NUMBER + 2 * LISTS + ENTRY * hints.all().size();
          case Frame.History.Ack ack -> 2 * NUMBER;
          case Frame.History.Cursors(_, _, var cursors, var vouched) ->
              2 * NUMBER + (cursors.size() + vouched.size()) * (ID + 3 * NUMBER);
          case Frame.History.Get(var after, var ids) -> NUMBER + ids.size() * ID;
          case Frame.History.Bodies(var bodies) ->
              bodies.stream().mapToInt(body -> body.size() + 4).sum();
          case Frame.History.AskStrands(_, var marks) ->
              NUMBER + marks.stream().mapToInt(StrandMark::sizeBytes).sum();
          case Frame.History.StrandsPassed(_, var passed) -> NUMBER * (1 + passed.size());
          case Frame.History.Compare(_, Comparison.AskEnds ask) ->
              2 * NUMBER + ask.afterTopic().length() + (ask.origin().isPresent() ? ID : 0);
          case Frame.History.Compare(_, Comparison.AskOffer(var origin, var lack, _, var limit)) ->
              end(lack.end())
                  + (origin.isPresent() ? ID : 0)
                  + 3 * NUMBER * (1 + lack.unwanted().size())
                  + (limit.isPresent() ? 2 * NUMBER : 0);
          case Frame.History.Compared(_, Comparison.Ends(var ends, var next, var origins)) ->
              NUMBER
                  + next.length()
                  + ends.stream().mapToInt(WireSize::end).sum()
                  + ID * origins.map(List::size).orElse(0);
          case Frame.History.Compared(_, Comparison.OtherHubGone _) -> 2;
          case Frame.History.Compared(_, Comparison.Offer offer) ->
              2 * NUMBER + LISTS + ENTRY * offer.envelopes().size();
          case Frame.History.AskWitnesses(_, var topic, var members, _, _) ->
              NUMBER + topic.length() + ID * members.size();
          case Frame.History.Witnesses(_, var ends, var members) ->
              NUMBER + ends.stream().mapToInt(WireSize::end).sum() + ID * members.size();
          case Frame.History.SlowLeaf _ -> ID + NUMBER;
          case Frame.History.Refused _, Frame.History.More _ -> 0;
          case Frame.Large.AskContents ask -> ID;
          case Frame.Large.Contents(var id, var manifest) -> ID * (1 + manifest.digests().size());
          case Frame.Large.AskPieces(var id, var chunkIndexes) -> ID + 2 * chunkIndexes.size();
          case Frame.Large.Piece(var id, var chunkIndex, var chunk) -> ID + 6 + chunk.size();
          case Frame.Large.Lacks _, Frame.Trace.Ask _ -> ID;
          case Frame.Members.Digest digest -> NUMBER;
          case Frame.Members.Query(var query) -> query(query);
          case Frame.Members.Statements(var page) -> statements(page.statements());
          case Frame.Condition _ -> 2;
          case Frame.Linked(var members) -> members.size() * ID;
          case Frame.Tunnel.Open _ -> ID + NUMBER;
          case Frame.Tunnel.Data data -> data.bytes().remaining() + NUMBER;
          case Frame.Tunnel _ -> NUMBER;
          case Frame.Summary summary -> SummarySize.of(summary);
          case Frame.Trace.Told told -> 2 * ID + 2 * NUMBER + 2 + told.reason().length();
        };
    return of(content);
  }

  /** Bytes of a message with this content. From 128 bytes on, both lengths take one more byte. */
  public static int of(int content) {
    return ENVELOPE + content + (content < 128 ? 0 : 2);
  }

  private static int of(Frame.Recon recon) {
    return switch (recon) {
      case Frame.Recon.Open open -> 4 * NUMBER + 2 + 4 + Symbol.BYTES + 4;
      case Frame.Recon.Symbols(var round, var from, var symbols) ->
          NUMBER + 3 + symbols.size() * Symbol.BYTES + 4;
      case Frame.Recon.More more -> NUMBER + 6;
      case Frame.Recon.Found(var round, var entries, var wanted, var decoded, var last) ->
          NUMBER + entries.size() * ENTRY + wanted.size() * 8 + 8;
      case Frame.Recon.Settled _, Frame.Recon.Agree _ -> NUMBER;
      case Frame.Recon.Refused refused -> NUMBER + 2;
      case Frame.Recon.Memory memory -> 2 * NUMBER + memory.samples().size() * ENTRY;
    };
  }

  /** Bytes of a unary call. */
  public static int of(Request request) {
    return switch (request) {
      case Request.Notify _, Request.Get _, Request.Stream _, Request.GetPart _ -> ORIGINAL_MESSAGE;
      case Request.ListPeers list -> ENVELOPE;
      case Request.Register(var claim) -> ENVELOPE + peer(claim);
      case Request.Ping _ -> ENVELOPE;
      case Request.Statements(var query, var offered) ->
          ENVELOPE + query(query) + statements(offered);
    };
  }

  /** Bytes of the answer to a unary call. */
  public static int of(Response response) {
    return switch (response) {
      case Response.Ack ack -> ENVELOPE;
      case Response.Found(var get, var transaction) -> ORIGINAL_MESSAGE + transaction.size();
      case Response.NotFound notFound -> ENVELOPE;
      case Response.Contents(var stream, var manifest) -> ENVELOPE;
      case Response.Part(var request, var chunkIndex, var size, var chunk) ->
          ORIGINAL_MESSAGE + chunk.size();
      case Response.NoPart _, Response.Later _ -> ENVELOPE;
      case Response.Peers(var list, var peers, var total, var unidentified, _) ->
          ENVELOPE + peers.stream().mapToInt(WireSize::peer).sum();
      case Response.Registered registered -> ENVELOPE + registered.message().length();
      case Response.Pong pong -> ENVELOPE;
      case Response.Statements(var request, var page, var digests) ->
          ENVELOPE + statements(page.statements()) + Long.BYTES * digests.size();
    };
  }

  private static int end(Comparison.End end) {
    return 3 * NUMBER + end.topic().length();
  }

  private static int peer(PeerInfo info) {
    return PEER + info.host().length();
  }

  private static int query(StatementQuery query) {
    return Long.BYTES * query.digests().size() + query.after().length();
  }

  private static int statements(List<Statement> statements) {
    return statements.stream().mapToInt(one -> one.signed().length() + 3).sum();
  }

  private static int of(PageDetails details) {
    return 2 * NUMBER
        + details.pruned().size() * ID
        + details.omitted().size() * (NUMBER + ID)
        + details.losses().size() * (ID + 4 * NUMBER)
        + (details.firstContact().isPresent() ? 2 * NUMBER : 0);
  }
}
