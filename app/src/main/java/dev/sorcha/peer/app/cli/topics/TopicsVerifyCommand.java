package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.transactions.SubmissionBuffer;
import dev.sorcha.peer.app.input.Digits;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Verifies a saved envelope without a node. */
@Command(
    name = "verify",
    description = "Verify the signature of a saved envelope and show its messages. Needs no node.",
    footer =
        "Anyone can sign with a key of their own, so give --root, or the key's peer ID as --origin."
            + " Exit status 1: the envelope is invalid, another key has signed it, or with --root,"
            + " the key was not allowed to publish it at the signed time.")
final class TopicsVerifyCommand extends Subcommand {

  @Parameters(paramLabel = "FILE", description = "The envelope, or - for standard input.")
  private Path file = Path.of("");

  @Option(
      names = "--origin",
      paramLabel = "ID",
      description =
          "Require the key with this peer ID, in all 64 digits. With --root, it may also be the"
              + " name or the origin ID of a member.")
  private @Nullable String origin;

  @Option(
      names = "--root",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "The ca.crt of a private network. Require a member's key, and show its name.")
  private @Nullable Path root;

  @Option(
      names = "--members",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description =
          "Folder with the signed member list: the file statements from any member's"
              + " network/ (default: the folder of --root).")
  private @Nullable Path members;

  @Mixin private TextOutput output = new TextOutput();

  private record Signed(long number, TxId id, String application, MessageContent content) {}

  @Override
  protected int run() throws CommandFailed {
    if (members != null && root == null) {
      throw new UsageException("--members needs --root");
    }
    Optional<String> required =
        Optional.ofNullable(origin)
            .map(text -> root != null && text.length() < Digits.ALL ? text : wholeId(text));
    Envelope envelope;
    TxId identity;
    try {
      envelope = Envelope.parse(read());
      identity = new EnvelopeVerifier().verify(envelope);
    } catch (InvalidEnvelopeException invalid) {
      throw new CommandFailed(
          ExitCode.FAILED, file + " is not a valid envelope: " + Cells.text(invalid.getMessage()));
    }
    Optional<VerifiedMember> member = memberOf(envelope);
    if (required.isPresent()) {
      requireOrigin(required.get(), envelope.key().hex(), member);
    }
    List<Signed> messages = new ArrayList<>();
    for (MessageBatch batch : envelope.batches()) {
      for (MessageContent content : batch.messages()) {
        int index = messages.size();
        messages.add(
            new Signed(
                envelope.header().firstNumber() + index,
                Envelope.messageId(identity, index),
                batch.application(),
                content));
      }
    }
    if (output.isJson()) {
      printJson(envelope, member, messages);
    } else {
      printText(envelope, member, messages);
    }
    return ExitCode.OK;
  }

  private Optional<VerifiedMember> memberOf(Envelope envelope) throws CommandFailed {
    return root == null
        ? Optional.empty()
        : Optional.of(
            VerifiedMember.of(
                envelope,
                root,
                members != null ? members : root.toAbsolutePath().resolveSibling("")));
  }

  private void requireOrigin(String required, String key, Optional<VerifiedMember> member)
      throws CommandFailed {
    if (!required.equals(key) && member.filter(it -> it.isCalled(required)).isEmpty()) {
      String detail =
          member
              .map(it -> "member '" + it.name() + "'")
              .orElse("if the member has changed its key, add --root");
      throw new CommandFailed(
          ExitCode.FAILED, file + " is signed by another key: " + key + " (" + detail + ")");
    }
  }

  /** A key whose ID has a given beginning is easy to generate. */
  private static String wholeId(String text) {
    return Digits.ofPeer(text)
        .filter(digits -> digits.length() == Digits.ALL)
        .orElseThrow(() ->
            new UsageException("--origin: '" + Cells.text(text) + "' (expected: 64 hex digits)"));
  }

  private byte[] read() throws CommandFailed, InvalidEnvelopeException {
    try (InputStream in = InputFiles.open(console(), file.toString())) {
      byte[] bytes = in.readNBytes(SubmissionBuffer.MAX_BYTES + 1);
      if (bytes.length > SubmissionBuffer.MAX_BYTES) {
        throw new InvalidEnvelopeException(
            "it has more than " + SubmissionBuffer.MAX_BYTES + " bytes");
      }
      return bytes;
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(file.toString(), unreadable);
    }
  }

  private void printText(
      Envelope envelope, Optional<VerifiedMember> member, List<Signed> messages) {
    EnvelopeHeader header = envelope.header();
    List<List<String>> rows =
        new ArrayList<>(
            List.of(
                List.of("signature", "valid"),
                List.of("key", envelope.key().hex()),
                List.of("network", Cells.orDash(envelope.network())),
                List.of("topic", header.topic()),
                List.of("epoch", OpenedMessage.epochText(header.epoch())),
                List.of(
                    "numbers",
                    MessageText.numbers(header.firstNumber(), messages.getLast().number())),
                List.of("time", MessageText.time(header.time()))));
    member.ifPresent(it -> rows.addAll(2, it.rows()));
    Formats.table(rows).forEach(console()::print);
    console().print("");
    for (Signed message : messages) {
      MessageContent content = message.content();
      long deadline = content.marks().expiresAt();
      console()
          .print(
              "%d  %s  %s"
                  .formatted(
                      message.number(),
                      message.id(),
                      MessageText.deadline(deadline == 0 ? null : deadline, false)
                          + PayloadText.line(content.headers(), content.payload().toByteArray())));
    }
  }

  private void printJson(
      Envelope envelope, Optional<VerifiedMember> member, List<Signed> messages) {
    EnvelopeHeader header = envelope.header();
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("key", envelope.key().hex())
            .put("network", envelope.network())
            .put("topic", header.topic())
            .put("epoch", OpenedMessage.epochText(header.epoch()))
            .put("publishedAt", header.time());
    member.ifPresent(it -> it.addTo(json));
    ArrayNode list = json.putArray("messages");
    for (Signed message : messages) {
      ObjectNode item =
          list.addObject()
              .put("number", message.number())
              .put("id", message.id().hex())
              .put("application", message.application());
      if (message.content().marks().expiresAt() != 0) {
        item.put("expiresAt", message.content().marks().expiresAt());
      }
      message.content().headers().forEach(item.putObject("headers")::put);
      PayloadText.put(item, message.content().payload().toByteArray());
    }
    console().print(PayloadText.json("envelope/v1", json));
  }
}
