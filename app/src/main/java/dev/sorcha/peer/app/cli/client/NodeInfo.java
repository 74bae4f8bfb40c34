package dev.sorcha.peer.app.cli.client;

/** The members of {@code node.json} that commands need. A member that the file lacks is empty. */
public record NodeInfo(
    String name,
    long pid,
    String pidStart,
    String pidSpace,
    String api,
    String telemetry,
    String apiCertificate,
    String queueFile) {}
