import assert from "node:assert/strict";
import { test } from "node:test";
import { retryAfterMillis } from "../dist/retry-after.js";

process.env.TZ = "Asia/Tokyo";
const NOW = Date.UTC(2026, 2, 1, 10);

test("Retry-After is read as seconds or as any form of HTTP date", () => {
  for (const value of ["90", 90, "Sun, 01 Mar 2026 10:01:30 GMT", "Sunday, 01-Mar-26 10:01:30 GMT", "Sun Mar  1 10:01:30 2026"]) {
    assert.equal(retryAfterMillis(value, NOW), 90_000, String(value));
  }
});

test("Retry-After asks for at most an hour, and for nothing if it is malformed or past", () => {
  assert.equal(retryAfterMillis("99999999999", NOW), 3_600_000);
  for (const value of [undefined, "", "0", "-5", "Soon", "Sun, 01 Mar 2026 09:00:00 GMT"]) {
    assert.equal(retryAfterMillis(value, NOW), undefined, String(value));
  }
});
