package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StatementPage;
import dev.sorcha.peer.core.boundary.StatementQuery;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.AskStatements;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.StatementDigest;
import dev.sorcha.peer.wire.link.Statements;
import dev.sorcha.peer.wire.membership.SyncRequest;
import dev.sorcha.peer.wire.membership.SyncResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** Converts frames about the members of a private network. */
public final class MembersCodec {

  private MembersCodec() {}

  public static void encode(Frame.Members frame, LinkFrame.Builder out) {
    switch (frame) {
      case Frame.Members.Digest(var digest) ->
          out.setStatementDigest(StatementDigest.newBuilder().setDigest(digest));
      case Frame.Members.Query(var query) ->
          out.setAskStatements(
              AskStatements.newBuilder().addAllDigests(query.digests()).setAfter(query.after()));
      case Frame.Members.Statements(var page) ->
          out.setStatements(
              Statements.newBuilder().addAllSigned(texts(page.statements())).setMore(page.more()));
    }
  }

  /** Whether a message of a link has signatures that must be verified. It reads only one tag. */
  public static boolean isSigned(PeerMessage message) {
    try {
      int field =
          message.getMessageType() == MessageType.LINK_FRAME
              ? message.getPayload().newCodedInput().readTag() >>> 3
              : 0;
      return field == LinkFrame.STATEMENTS_FIELD_NUMBER;
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Whether the response to a call has signatures that must be verified. */
  public static boolean isSigned(Request call) {
    return call instanceof Request.Statements;
  }

  static Frame query(AskStatements message) throws MalformedMessageException {
    return new Frame.Members.Query(query(message.getDigestsList(), message.getAfter()));
  }

  private static StatementQuery query(List<Long> digests, String after)
      throws MalformedMessageException {
    try {
      return new StatementQuery(
          digests.isEmpty() ? Collections.nCopies(StatementQuery.BUCKETS, 0L) : digests, after);
    } catch (IllegalArgumentException invalid) {
      throw new MalformedMessageException(String.valueOf(invalid.getMessage()));
    }
  }

  /** Reads statements, whose signatures the rules verify. */
  static Frame statements(Statements message, TrustRules rules) throws MalformedMessageException {
    return new Frame.Members.Statements(
        new StatementPage(statements(message.getSignedList(), rules), message.getMore()));
  }

  public static SyncRequest encode(Request.Statements call) {
    return SyncRequest.newBuilder()
        .addAllDigests(call.query().digests())
        .setAfter(call.query().after())
        .addAllSigned(texts(call.offered()))
        .build();
  }

  public static Request decode(SyncRequest message, TrustRules rules)
      throws MalformedMessageException {
    return new Request.Statements(
        query(message.getDigestsList(), message.getAfter()),
        statements(message.getSignedList(), rules));
  }

  public static SyncResponse encode(Response.Statements answer) {
    return SyncResponse.newBuilder()
        .addAllSigned(texts(answer.page().statements()))
        .setMore(answer.page().more())
        .addAllDigests(answer.digests())
        .build();
  }

  public static Response decode(Request.Statements call, SyncResponse message, TrustRules rules)
      throws MalformedMessageException {
    List<Long> digests =
        message.getDigestsCount() == 0 ? List.of() : query(message.getDigestsList(), "").digests();
    StatementPage page =
        new StatementPage(statements(message.getSignedList(), rules), message.getMore());
    return new Response.Statements(call, page, digests);
  }

  private static List<String> texts(List<Statement> statements) {
    return statements.stream().map(Statement::signed).toList();
  }

  private static List<Statement> statements(List<String> signed, TrustRules rules)
      throws MalformedMessageException {
    FieldRange.atMost("statements", signed.size(), StatementPage.MAX_STATEMENTS);
    return signed.isEmpty()
        ? List.of()
        : rules
            .acceptStatements(signed)
            .orElseThrow(
                () -> new MalformedMessageException("statements without the network's signature"));
  }
}
