/** A server's mistake must not stop its client for days. */
const MAX_MILLIS = 3_600_000;

/** Reads `Retry-After`, which is seconds or an HTTP date. A malformed value or a past date asks for no pause. */
export function retryAfterMillis(value: string | number | undefined, now = Date.now()): number | undefined {
  const text = String(value).trim();
  // One of the obsolete date formats names no zone, and would be read as local time.
  const millis = /^[A-Z]/.test(text) ? Date.parse(text.replace(/( GMT)?$/, " GMT")) - now : Number(text) * 1000;
  return millis > 0 ? Math.min(millis, MAX_MILLIS) : undefined;
}
