package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An error response in the form of RFC 9457. The title and the detail are for people.
 *
 * @param gap the missing transactions at which a reader is stopped
 * @param resumeAfter the cursor with which a reader that accepts the gap continues
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ProblemJson(
    String type,
    String title,
    int status,
    String detail,
    String code,
    @Nullable GapJson gap,
    @Nullable Long resumeAfter)
    implements BatchJson.Outcome {}
