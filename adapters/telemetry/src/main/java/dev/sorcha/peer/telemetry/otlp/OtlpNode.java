package dev.sorcha.peer.telemetry.otlp;

import dev.sorcha.peer.core.model.PeerId;

/** The exporting node. */
public record OtlpNode(PeerId id, String name, String version) {}
