/**
 * OpenTelemetry spans of the routes of transactions. They come from the steps of {@code
 * node.trail}, so the protocol does not depend on this package and peer messages carry no trace
 * data (design/adr/0033). Without settings for traces, no class of OpenTelemetry is loaded.
 */
@NullMarked
package dev.sorcha.peer.telemetry.tracing;

import org.jspecify.annotations.NullMarked;
