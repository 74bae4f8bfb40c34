package dev.sorcha.peer.net.peerport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.members.Replication;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.codec.JsonBodyDecoder;
import dev.sorcha.peer.net.peerport.codec.LinkMessages;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.tls.NoRules;
import dev.sorcha.peer.support.FuzzTarget;
import java.util.Arrays;
import java.util.List;

/**
 * Answers over HTTP/1.1 to requests of this node. The first byte selects the request, the second
 * one the status. The core receives an answer within the limits, or a failure.
 */
public final class HttpAnswers implements FuzzTarget {

  private static final PeerId PEER = new PeerId("a".repeat(64));
  private static final Transaction BODY = Transaction.of(new byte[] {1, 2, 3});
  private static final PeerInfo INFO =
      new PeerInfo(PEER, "", 0, List.of(), new Capabilities(true, true, 0));

  private static final int[] STATUSES = {200, 206, 404, 500};

  private static final List<Request> REQUESTS =
      List.of(
          new Request.Register(INFO),
          new Request.ListPeers(100),
          new Request.Ping(),
          new Request.Notify(new Announcement(BODY.id(), 3)),
          new Request.Get(BODY.id()),
          new Request.GetPart(BODY.id(), 1, 70_000),
          new Replication().firstCall());

  @Override
  public List<byte[]> examples() {
    return List.of(
        example(0, 0, "{\"success\":true,\"message\":\"welcome\"}"),
        example(1, 0, "{\"peers\":[{\"peerId\":\"node-7\",\"address\":\"::1\",\"port\":1}]}"),
        example(2, 0, "{\"status\":\"ONLINE\"}"),
        example(3, 0, "{\"alreadyKnown\":true}"),
        example(4, 0, "{\"found\":true,\"transactionData\":\"AQID\"}"),
        example(5, 1, "x".repeat(70_000 - Chunk.SIZE)),
        example(6, 0, "{\"signed\":[]}"),
        example(1, 3, "{\"detail\":\"overload\"}"));
  }

  private static byte[] example(int request, int status, String content) {
    ByteString head = ByteString.copyFrom(new byte[] {(byte) request, (byte) status});
    return head.concat(ByteString.copyFromUtf8(content)).toByteArray();
  }

  @Override
  public void check(byte[] input) {
    if (input.length < 2) {
      return;
    }
    Request request = REQUESTS.get((input[0] & 0xff) % REQUESTS.size());
    int status = STATUSES[input[1] & 3];
    byte[] content = Arrays.copyOfRange(input, 2, input.length);
    if (request instanceof Request.Get) {
      decodeAsStream(content);
    }
    switch (RestCalls.outcome(PEER, request, status, content, new NoRules())) {
      case Input.Answered(var from, var response) -> {
        assertThat(response.request()).isEqualTo(request);
        isWithinLimits(response);
      }
      case Input.CallFailed(var to, var failed, var why) ->
          assertThat(why.detail()).hasSizeLessThan(LinkMessages.MAX_DETAIL);
      default -> throw new AssertionError("neither an answer nor a failure");
    }
  }

  /** The same answer is decoded while it arrives if its body was announced as large. */
  private static void decodeAsStream(byte[] content) {
    try {
      assertThat(new JsonBodyDecoder().decode(content)).hasSizeLessThanOrEqualTo(content.length);
    } catch (MalformedMessageException refused) {
      assertThat(refused.detail()).hasSizeLessThan(LinkMessages.MAX_DETAIL);
    }
  }

  private static void isWithinLimits(Response response) {
    switch (response) {
      case Response.Peers peers -> {
        assertThat(peers.peers()).hasSizeLessThanOrEqualTo(Frame.MAX_PEERS);
        peers.peers().forEach(PeerInfo::address);
      }
      // The core compares the size with the announced one.
      case Response.Part part -> assertThat(part.chunk().size()).isBetween(1, Chunk.SIZE);
      default -> {}
    }
  }
}
