package dev.sorcha.peer.api.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.service.admin.PeerPage;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.wire.node.v1.Gap;
import dev.sorcha.peer.wire.node.v1.GetNodeResponse;
import dev.sorcha.peer.wire.node.v1.ListPeersResponse;
import dev.sorcha.peer.wire.node.v1.SubmitBatchRequest;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import dev.sorcha.peer.wire.node.v1.Subscriber;

/**
 * Converts documents of the HTTP API to messages of {@code node_api.proto}. Fields have the names
 * of the members, so both APIs give the same answer.
 */
final class NodeMessages {

  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

  private NodeMessages() {}

  /** Fills a message with the members that it has fields for. */
  static <B extends Message.Builder> B fill(B message, Object document) {
    try {
      PARSER.merge(ApiJson.tree(document).toString(), message);
      return message;
    } catch (InvalidProtocolBufferException otherType) {
      throw new IllegalStateException("a JSON member has the wrong type", otherType);
    }
  }

  static GetNodeResponse node(Services services, NodeStatus now) {
    var status = ApiJson.tree(NodeJson.status(services, now));
    // The document has text here.
    status.put("startedAt", NodeClock.shownMillis(services.monitor().facts().startedAt()));
    return fill(GetNodeResponse.newBuilder(), status).setPeersAnswering(now.answering()).build();
  }

  static Subscriber subscriber(SubscriberControl.Status status) {
    Subscriber.Builder message = fill(Subscriber.newBuilder(), SubscriberJson.Row.of(status));
    status
        .view()
        .subscriber()
        .gap()
        .ifPresent(gap ->
            message.setGapAfter(gap.after()).setGapThrough(gap.through()).setGapSince(gap.since()));
    return message.build();
  }

  static ListPeersResponse page(PeerPage page, int failureThreshold, PeerNames names) {
    return fill(ListPeersResponse.newBuilder(), PeerJson.Page.of(page, failureThreshold, names))
        .build();
  }

  static SubmitResponse submitted(SubmitResult result) {
    Report.Accepted accepted = result.accepted();
    SubmitResponse.Builder answer =
        SubmitResponse.newBuilder()
            .setHash(accepted.id().hex())
            .setSequence(accepted.sequence())
            .setAlready(accepted.already());
    if (result.copies().isPresent()) {
      SubmitResult.Copies copies = result.copies().get();
      answer.setReached(copies.reached());
      copies.nodes().forEach(node -> answer.addNodes(node.hex()));
    }
    return answer.build();
  }

  static CopyWait copyWait(SubmitBatchRequest request) {
    return CopyWait.ofFields(
        request.getCopies(),
        request.getCustody(),
        request.hasSeconds() ? request.getSeconds() : CopyWait.MAX_SECONDS);
  }

  static CopyWait copyWait(SubmitRequest request) {
    return CopyWait.ofFields(
        request.getCopies(),
        request.getCustody(),
        request.hasSeconds() ? request.getSeconds() : CopyWait.MAX_SECONDS);
  }

  static Gap gap(dev.sorcha.peer.base.facts.Gap gap) {
    return Gap.newBuilder()
        .setAfter(gap.after())
        .setThrough(gap.through())
        .setCause(gap.cause().word())
        .build();
  }
}
