package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.topics.envelope.Envelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * The member behind an envelope, according to statements that the network's root has signed.
 *
 * @param retiredAt when the envelope's key was replaced or removed
 */
record VerifiedMember(String name, PeerId id, Optional<Instant> retiredAt) {

  /**
   * Looks the signer up. Only the root has to be trusted.
   *
   * @param folder has the file {@code statements}
   * @throws CommandFailed unless the key was allowed to publish the envelope at the signed time
   */
  static VerifiedMember of(Envelope envelope, Path rootFile, Path folder) throws CommandFailed {
    String network;
    StatementStore statements;
    try {
      X509Certificate root = KeyFiles.readCertificates(rootFile).getFirst();
      network = RootCertificates.networkOf(root);
      if (!Files.isRegularFile(folder.resolve("statements"))) {
        throw new UsageException(
            "--members: "
                + folder
                + " has no file 'statements' (expected: a copy from a member's folder network/)");
      }
      statements = StatementStore.open(network, root, folder);
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(rootFile.toString(), unreadable);
    }
    // A damaged line may have been the one that retires the key.
    if (!statements.damage().isEmpty()) {
      throw failed("the member list in " + folder + " is damaged, or was not signed by this root");
    }
    // While a network becomes private, its members still sign without its name.
    if (!envelope.network().isEmpty() && !envelope.network().equals(network)) {
      throw failed(
          "the envelope belongs to network '%s', not to '%s'"
              .formatted(Cells.text(envelope.network()), network));
    }
    return in(statements.roster(), envelope);
  }

  private static VerifiedMember in(Roster roster, Envelope envelope) throws CommandFailed {
    PeerId key = envelope.key();
    Roster.Member member =
        roster
            .member(key)
            .orElseThrow(() -> failed("the signing key is not in the member list: " + key));
    String name = Cells.text(member.name());
    if (member.readOnly()) {
      throw failed("the signer '" + name + "' is a read-only member");
    }
    String topic = envelope.header().topic();
    if (member.leaf().filter(rights -> !rights.mayHavePublished(topic)).isPresent()) {
      throw failed(
          "the signer '%s' is a leaf that was never allowed to publish in '%s'"
              .formatted(name, topic));
    }
    Optional<Instant> retiredAt = roster.retiredAt(key);
    if (roster
        .certainlyRetiredFrom(key)
        .filter(at -> envelope.header().time() >= at.toEpochMilli())
        .isPresent()) {
      throw failed(
          "the envelope was signed after this key of '%s' was retired at %s"
              .formatted(name, retiredAt.orElseThrow()));
    }
    return new VerifiedMember(name, member.id(), retiredAt);
  }

  private static CommandFailed failed(String message) {
    return new CommandFailed(ExitCode.FAILED, message);
  }

  boolean isCalled(String nameOrId) {
    return name.equals(nameOrId) || id.hex().equals(nameOrId);
  }

  List<List<String>> rows() {
    return List.of(
        List.of("member", name),
        List.of("member ID", id.hex()),
        List.of(
            "key retired",
            retiredAt
                .map(at -> at + " (whoever has the key can still sign with an earlier time)")
                .orElse("not in this member list")));
  }

  void addTo(ObjectNode json) {
    json.putObject("origin").put("id", id.hex()).put("name", name);
    retiredAt.ifPresent(at -> json.put("keyRetiredAt", at.toEpochMilli()));
  }
}
