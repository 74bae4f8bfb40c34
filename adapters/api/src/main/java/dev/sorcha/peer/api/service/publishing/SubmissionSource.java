package dev.sorcha.peer.api.service.publishing;

import java.util.Optional;

/**
 * The source of a submission.
 *
 * @param application the name by which the outbox divides its capacity
 * @param traceparent the application's W3C trace context, if it sent one
 */
public record SubmissionSource(String application, Optional<String> traceparent) {}
