/**
 * The OpenTelemetry SDK as traces and metrics share it: settings, description of the node, reasons
 * of failures. Only {@link dev.sorcha.peer.telemetry.otlp.OtlpSdk} loads classes of OpenTelemetry.
 */
@NullMarked
package dev.sorcha.peer.telemetry.otlp;

import org.jspecify.annotations.NullMarked;
