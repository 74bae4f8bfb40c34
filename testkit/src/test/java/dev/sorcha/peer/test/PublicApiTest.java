package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.node.embed.EmbeddedNode;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists the types for applications. Each is a promise, so a new one needs a line here. */
final class PublicApiTest {

  private static final String OURS = "dev.sorcha.peer.";

  private static final String TYPES =
      """
      client.Accept
      client.Candidate
      client.Candidate$Source
      client.Consumer
      client.DeadLetterEntry
      client.Delivery
      client.DeliveryHandler
      client.FailurePolicy
      client.Gap
      client.Health
      client.Health$Finding
      client.Invalid
      client.Message
      client.Message$KeyStatus
      client.Message$Missing
      client.Message$Order
      client.Message$Origin
      client.MessageHandler
      client.NamedSubscriber
      client.OutgoingMessage
      client.Peer
      client.PeerClient
      client.PeerClient$Builder
      client.PeerException
      client.PeerException$BadCursor
      client.PeerException$BadHash
      client.PeerException$BadParameter
      client.PeerException$BadRequest
      client.PeerException$BadSubscriber
      client.PeerException$BadTopic
      client.PeerException$Busy
      client.PeerException$CursorAhead
      client.PeerException$CursorTooOld
      client.PeerException$DiskLow
      client.PeerException$Empty
      client.PeerException$Internal
      client.PeerException$InvalidTransaction
      client.PeerException$KeyReused
      client.PeerException$MissingRight
      client.PeerException$NoSuchSubscriber
      client.PeerException$NotFound
      client.PeerException$NotOwner
      client.PeerException$NotSent
      client.PeerException$QueueFull
      client.PeerException$ReadOnly
      client.PeerException$ShuttingDown
      client.PeerException$StorageError
      client.PeerException$SubscriberSuspended
      client.PeerException$SubscriberMoved
      client.PeerException$SubscriberTaken
      client.PeerException$TableUnknown
      client.PeerException$TooLarge
      client.PeerException$TooManyRejections
      client.PeerException$TooManyStreams
      client.PeerException$TooManySubscribers
      client.PeerException$Unauthorized
      client.PeerException$Unreachable
      client.PeerException$ValidationOff
      client.PeerException$ValidatorAbsent
      client.PeerException$ValuesOff
      client.PeerException$WrongHost
      client.PublishReceipt
      client.Receipt
      client.RemovedSubscriber
      client.SubscriberStatus
      client.Topic
      client.TopicPage
      client.TopicStatistics
      client.TopicSubscriber
      client.TransactionStatus
      client.NodeCalls
      client.NodeCalls$Batch
      client.NodeCalls$Group
      client.NodeCalls$Judgement
      client.NodeCalls$Judgement$Kind
      client.NodeCalls$Outcome
      client.NodeCalls$Query
      client.NodeCalls$Source
      client.NodeCalls$TableUpdate
      client.NodeCalls$Terms
      client.NodeCalls$Unjudged
      client.TryLater
      client.Validator
      client.ValueTable
      client.Values
      client.ValuesReceipt
      client.Verdict
      client.Wait
      node.embed.EmbeddedNode
      node.embed.EmbeddedNode$Builder
      test.TestNetwork
      test.TestNode
      """;

  /** Types of other packages in signatures. */
  private static final List<String> MENTIONED = List.of("node.StartException");

  @Test
  void packagesForApplicationsHaveOnlyTheListedTypes() throws Exception {
    assertThat(publicTypes())
        .extracting(type -> type.getName().substring(OURS.length()))
        .containsExactlyInAnyOrderElementsOf(TYPES.lines().toList());
  }

  @Test
  void signaturesMentionNoLibrary() throws Exception {
    Set<String> known =
        Stream.concat(TYPES.lines(), MENTIONED.stream())
            .map(OURS::concat)
            .collect(Collectors.toSet());
    assertThat(publicTypes().stream().flatMap(Signatures::of).distinct())
        .filteredOn(type -> !type.isPrimitive() && !known.contains(type.getName()))
        .extracting(Class::getPackageName)
        .contains("java.util.concurrent")
        .allMatch(
            name -> name.startsWith("java.") || name.equals("org.junit.jupiter.api.extension"));
  }

  private static List<Class<?>> publicTypes() throws Exception {
    List<Class<?>> types = new ArrayList<>();
    for (Class<?> one : List.of(PeerClient.class, EmbeddedNode.class, TestNetwork.class)) {
      for (String file : classFiles(one)) {
        Class<?> type = Class.forName(one.getPackageName() + "." + file);
        if (Signatures.isPublic(type)) {
          types.add(type);
        }
      }
    }
    return types;
  }

  /** Returns the names of the classes beside this one, in a jar or in a folder. */
  private static List<String> classFiles(Class<?> one) throws Exception {
    Path place = Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
    String folder = one.getPackageName().replace('.', '/');
    if (Files.isDirectory(place)) {
      return classFiles(place.resolve(folder));
    }
    try (FileSystem jar = FileSystems.newFileSystem(place)) {
      return classFiles(jar.getPath(folder));
    }
  }

  private static List<String> classFiles(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.endsWith(".class") && !file.equals("package-info.class"))
          .map(file -> file.substring(0, file.length() - ".class".length()))
          .toList();
    }
  }
}
