package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.discovery.PeerInfo;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import sorcha.peer.discovery.OriginalPeerDiscovery;
import sorcha.peer.transaction.OriginalTransactionDistribution;

/** Tests that the names and numbers in messages remain those of the original services. */
class WireNamesTest {

  @Test
  void discoveryMatchesTheOriginalServiceWithOneAddedField() {
    List<String> expected = new ArrayList<>(contract(OriginalPeerDiscovery.getDescriptor()));
    expected.add("sorcha.peer.discovery.PeerInfo.websocket_url 100 STRING false");

    assertThat(contract(PeerInfo.getDescriptor().getFile()))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void distributionMatchesTheOriginalServiceWithThreeAddedFields() {
    List<String> expected =
        new ArrayList<>(contract(OriginalTransactionDistribution.getDescriptor()));
    expected.add("sorcha.peer.transaction.NotificationAck.durable 100 BOOL false");
    expected.add("sorcha.peer.transaction.TransactionRequest.skip_chunks 100 UINT32 false");
    expected.add("sorcha.peer.transaction.TransactionChunk.skipped_chunks 100 UINT32 false");

    assertThat(contract(TransactionRequest.getDescriptor().getFile()))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void communicationKeepsThePublicFields() {
    assertThat(contract(PeerMessage.getDescriptor().getFile()))
        .containsExactlyInAnyOrderElementsOf(
            List.of(
                "sorcha.peer.communication.PeerCommunication.SendMessage"
                    + " sorcha.peer.communication.PeerMessage false"
                    + " sorcha.peer.communication.MessageAck false",
                "sorcha.peer.communication.PeerCommunication.Stream"
                    + " sorcha.peer.communication.PeerMessage true"
                    + " sorcha.peer.communication.PeerMessage true",
                "sorcha.peer.communication.PeerMessage.sender_peer_id 1 STRING false",
                "sorcha.peer.communication.PeerMessage.recipient_peer_id 2 STRING false",
                "sorcha.peer.communication.PeerMessage.message_type 3 ENUM false",
                "sorcha.peer.communication.PeerMessage.payload 4 BYTES false",
                "sorcha.peer.communication.PeerMessage.timestamp 5 INT64 false",
                "sorcha.peer.communication.MessageAck.received 1 BOOL false",
                "sorcha.peer.communication.MessageAck.timestamp 2 INT64 false",
                "sorcha.peer.communication.MessageType.UNKNOWN 0",
                "sorcha.peer.communication.MessageType.TRANSACTION_NOTIFICATION 1",
                "sorcha.peer.communication.MessageType.TRANSACTION_REQUEST 2",
                "sorcha.peer.communication.MessageType.TRANSACTION_RESPONSE 3",
                "sorcha.peer.communication.MessageType.PEER_STATUS_UPDATE 4",
                "sorcha.peer.communication.MessageType.HEARTBEAT 5",
                "sorcha.peer.communication.MessageType.LINK_FRAME 100"));
  }

  /** Returns every name and number of a file, one per line. */
  private static Set<String> contract(FileDescriptor file) {
    Set<String> lines = new TreeSet<>();
    for (ServiceDescriptor service : file.getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        lines.add(
            method.getFullName()
                + " "
                + method.getInputType().getFullName()
                + " "
                + method.isClientStreaming()
                + " "
                + method.getOutputType().getFullName()
                + " "
                + method.isServerStreaming());
      }
    }
    for (Descriptor message : file.getMessageTypes()) {
      for (FieldDescriptor field : message.getFields()) {
        lines.add(
            field.getFullName()
                + " "
                + field.getNumber()
                + " "
                + field.getType()
                + " "
                + field.isRepeated());
      }
    }
    for (EnumDescriptor kind : file.getEnumTypes()) {
      kind.getValues()
          .forEach(value ->
              lines.add(kind.getFullName() + "." + value.getName() + " " + value.getNumber()));
    }
    return lines;
  }
}
