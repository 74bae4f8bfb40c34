package dev.sorcha.peer.app.cli.stored;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.cli.topics.MessageText;
import dev.sorcha.peer.app.cli.transactions.ItemTable;
import dev.sorcha.peer.app.cli.transactions.StoredTransactions;
import dev.sorcha.peer.app.cli.transactions.TransactionLookup;
import dev.sorcha.peer.app.input.Digits;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Shows one transaction or message. */
@Command(
    name = "get",
    description = "Show one transaction or message, or write its bytes to a pipe.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer get 4fc51a9e                 its details and content",
      "  sorcha-peer get 4fc51a9e > order.json    its exact bytes",
      "",
      "A terminal shows text with control characters escaped, or a hex dump. For an envelope it"
          + " shows the messages, each with an ID that this command accepts, while a pipe gets the"
          + " signed envelope. Exit status 4: the node does not have it."
    })
public final class GetCommand extends NodeCommand {
  @Parameters(
      paramLabel = "HASH",
      description = "Hash of a transaction or ID of a message, or at least its first 6 digits.")
  private String hash = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    String digits = TransactionLookup.checked(hash);
    List<Document<TopicJson.Message>> messages = TransactionLookup.messages(client(), digits);
    Set<String> found = new TreeSet<>();
    if (digits.length() == Digits.ALL) {
      found.add(digits);
    } else {
      Optional<ApiProblem> refusal = TransactionLookup.addTransactions(client(), digits, found);
      messages.stream()
          .map(one -> one.value().id())
          .filter(id -> id.startsWith(digits))
          .forEach(found::add);
      if (found.isEmpty() && refusal.isPresent()) {
        throw refusal.get();
      }
    }
    String id = TransactionLookup.only(found, digits);
    Optional<Document<TopicJson.Message>> message =
        messages.stream().filter(one -> one.value().id().equals(id)).findFirst();
    if (message.isPresent()) {
      showMessage(message.get());
    } else {
      showTransaction(
          TxId.parse(id),
          messages.stream().filter(one -> one.value().envelope().equals(id)).toList());
    }
    return ExitCode.OK;
  }

  private void showMessage(Document<TopicJson.Message> document) {
    TopicJson.Message message = document.value();
    byte[] payload = MessageText.payload(message);
    if (output.isJson()) {
      console().print(PayloadText.json("message/v1", document.json()));
    } else if (StandardStreams.hasViewer(console())) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("message", Cells.text(message.id())));
      rows.add(List.of("topic", Cells.text(message.topic())));
      rows.add(List.of("origin", MessageText.member(message.origin())));
      rows.add(List.of("published", ItemTable.time(message.publishedAt())));
      rows.add(
          List.of(
              "received",
              ItemTable.time(message.receivedAt()) + ", position " + message.position()));
      if (message.expiresAt() != null) {
        rows.add(
            List.of(
                MessageText.isExpired(message) ? "expired" : "expires",
                ItemTable.time(message.expiresAt())));
      }
      rows.add(List.of("envelope", Cells.text(message.envelope())));
      message
          .headers()
          .forEach(
              (name, value) -> rows.add(List.of("header", PayloadText.escape(name + "=" + value))));
      rows.add(List.of("size", Formats.count(payload.length, "byte")));
      print(rows, PayloadText.lines(payload));
    } else {
      if (MessageText.isExpired(message)) {
        console().say("the message has expired");
      }
      console().out().writeBytes(payload);
    }
  }

  private void showTransaction(TxId id, List<Document<TopicJson.Message>> messages)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    byte[] body = body(id);
    if (!output.isJson() && !StandardStreams.hasViewer(console())) {
      console().out().writeBytes(body);
      return;
    }
    // A body that came from a peer has no row.
    Optional<DeliveryJson.Row> row =
        new StoredTransactions(client()).withPrefix(id.hex()).stream().findFirst();
    if (output.isJson()) {
      ObjectNode json = JsonNodeFactory.instance.objectNode().put("hash", id.hex());
      row.ifPresent(it ->
          json.put("sequence", it.sequence())
              .put("receivedAt", it.receivedAt())
              .put("from", it.from()));
      PayloadText.put(json.put("size", body.length), body);
      if (!messages.isEmpty()) {
        json.putArray("messages").addAll(messages.stream().map(Document::json).toList());
      }
      console().print(PayloadText.json("transaction/v1", json));
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of(messages.isEmpty() ? "hash" : "envelope", id.hex()));
    if (row.isPresent()) {
      String from = row.get().from();
      rows.add(
          List.of(
              "received",
              ItemTable.time(row.get().receivedAt()) + ", sequence " + row.get().sequence()));
      rows.add(
          List.of(
              "via",
              from.isEmpty()
                  ? "local"
                  : Cells.peer(OptionalDetails.names(client(), console()), from)));
    }
    rows.add(List.of("size", Formats.count(body.length, "byte")));
    print(rows, messages.isEmpty() ? PayloadText.lines(body) : lines(messages, body));
  }

  /** Formats the messages of an envelope. The node returns only the first ones of a large one. */
  private static List<String> lines(List<Document<TopicJson.Message>> messages, byte[] envelope) {
    List<String> lines = new ArrayList<>();
    for (Document<TopicJson.Message> message : messages) {
      lines.add(
          Formats.shortId(Cells.text(message.value().id()))
              + "  "
              + MessageText.line(message.value()));
    }
    try {
      int more = Envelope.parse(envelope).count() - messages.size();
      if (more > 0) {
        lines.add("... and " + Formats.count(more, "more message"));
      }
    } catch (InvalidEnvelopeException laterFormat) {
      // A newer node can read an envelope that this program cannot.
    }
    return lines;
  }

  private byte[] body(TxId id) throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return client().transaction(id);
    } catch (ApiProblem problem) {
      if (problem.exitCode() == ExitCode.NOT_FOUND) {
        throw new CommandFailed(
            ExitCode.NOT_FOUND,
            "the node has no transaction or message " + id + ", or has pruned it");
      }
      throw problem;
    }
  }

  private void print(List<List<String>> details, List<String> content) {
    Formats.table(details).forEach(console()::print);
    console().print("");
    content.forEach(console()::print);
  }
}
