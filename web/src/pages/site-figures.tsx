import type { MemberStatus } from '../api';
import { brief, bytes, count, plural, span } from '../format';

/** An older report says so beside its figure, because a phone has no room for the column with its age. */
const OLD_REPORT_MILLIS = 60_000;

type Summary = NonNullable<MemberStatus['summary']>;

/** Says for how long a member's outbox had waited when it reported. It measures no time before its own start. */
export function outboxAge({ traffic }: Summary): string {
  if (typeof traffic?.outboxAgeMillis !== 'number') {
    return 'age unknown';
  }
  return `oldest ${traffic.outboxAgeMillis === traffic.uptimeMillis ? 'over ' : ''}${brief(traffic.outboxAgeMillis)}`;
}

export function lagAge({ behindAgeMillis: age }: MemberStatus): string {
  return typeof age === 'number' ? `oldest ${brief(age)}` : 'age unknown';
}

export function outboxText(summary: Summary): string {
  const parts = [`${plural(summary.outbox, 'transaction')} waiting${summary.outbox > 0 ? ` (${outboxAge(summary)})` : ''}`, plural(summary.deadLetters, 'dead letter')];
  return [...parts, ...(summary.traffic?.outboxBytes ? [`${bytes(summary.traffic.outboxBytes)} in all`] : [])].join(', ');
}

export function trafficText({ traffic }: Summary): string {
  return traffic ? `${bytes(traffic.sentBytes)} sent and ${bytes(traffic.receivedBytes)} received in the ${span(traffic.uptimeMillis)} after its start` : 'unknown';
}

export const Unknown = () => <span class="muted">unknown</span>;

/** Shows what waits at a member. While it is away, its outbox grows unseen. */
export function Outbox({ status }: { status: MemberStatus | undefined }) {
  const summary = status?.summary;
  if (!summary) {
    return <Unknown />;
  }
  const isAway = status.state !== 'online';
  const second = isAway ? `${summary.outbox === 0 ? 'empty' : `had ${count(summary.outbox)},`} ${brief(summary.ageMillis)} ago` : summary.outbox > 0 && outboxAge(summary);
  return (
    <div class="lag" title={`${outboxText(summary)}; reported ${span(summary.ageMillis)} ago`}>
      {isAway ? <Unknown /> : summary.outbox > 0 ? plural(summary.outbox, 'transaction') : <span class="muted">empty</span>}
      {second && <div class="second-line muted">{second}</div>}
      {!isAway && summary.ageMillis > OLD_REPORT_MILLIS && <div class="second-line muted">as of {brief(summary.ageMillis)} ago</div>}
    </div>
  );
}

/** Shows the bytes that a member has exchanged with all its peers. */
export function SiteTraffic({ status }: { status: MemberStatus | undefined }) {
  const summary = status?.summary;
  return summary?.traffic ? (
    <div title={trafficText(summary)}>
      {bytes(summary.traffic.sentBytes)} / {bytes(summary.traffic.receivedBytes)}
      <div class="second-line muted">
        in {brief(summary.traffic.uptimeMillis)}, as of {brief(summary.ageMillis)} ago
      </div>
    </div>
  ) : (
    <Unknown />
  );
}

export function totalBytes(status: MemberStatus | undefined): number | undefined {
  const traffic = status?.summary?.traffic;
  return traffic ? traffic.sentBytes + traffic.receivedBytes : undefined;
}
