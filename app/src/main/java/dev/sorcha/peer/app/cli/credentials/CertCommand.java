package dev.sorcha.peer.app.cli.credentials;

import dev.sorcha.peer.app.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** Groups the commands for certificates of a company's own authority. */
@Command(
    name = "cert",
    description = "Request a certificate from your authority, or show the node's.",
    subcommands = {CertRequestCommand.class, CertShowCommand.class},
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer cert request --network acme --name lab-2 > lab-2.csr",
      "  sorcha-peer cert show --config peer.yaml"
    })
public final class CertCommand extends CommandGroup {}
