import { ago, amount, bytes, exact, plural, span, until } from '../format';
import { nodeTime } from '../live';
import { SEVERITY_TONES } from '../network-status';
import { type KnownNode, useTimeLeft } from '../nodes';
import { Card } from '../ui/bits';
import { Icon } from '../ui/icons';
import { topicsText } from './leaf-rights';
import { rolesOf } from './node-state';
import { lagAge, outboxText, trafficText } from './site-figures';

/** A self-signed certificate ends in the year 9999, which means that it does not expire. */
const NO_EXPIRY_MILLIS = 1_000 * 365 * 86_400_000;

function expiry(at: number, time: number): string {
  return at - time > NO_EXPIRY_MILLIS ? 'never expires' : at < time ? `expired ${ago(at, time)}` : `expires ${until(at, time)}`;
}

function Fact({ name, value, tip }: { name: string; value: string | undefined; tip?: string }) {
  return value ? (
    <>
      <dt>{name}</dt>
      <dd title={tip}>{value}</dd>
    </>
  ) : null;
}

/** Shows what a node last reported about itself, what it lacks, and its entry in the register. */
export function MemberCard({ node }: { node: KnownNode }) {
  const { status, member } = node;
  const summary = status?.summary ?? undefined;
  const certificate = status?.certificateUntil ?? member?.until;
  const left = useTimeLeft(status);
  return (
    <Card title={member ? 'Member' : 'Summary'} aside={summary && <span class="muted">reported {span(summary.ageMillis)} ago</span>}>
      {status?.problems.map(({ code, severity, title, detail }) => (
        <p key={code} class={`problem ${SEVERITY_TONES[severity]}`}>
          <Icon name={severity === 'info' ? 'info' : SEVERITY_TONES[severity]} size={16} />
          <span class="wrap">
            <strong>{title}</strong> <span class="muted">{detail}</span>
          </span>
        </p>
      ))}
      <dl class="facts">
        <Fact name="Behind" value={status && (status.behind === null ? 'unknown' : status.behind === 0 ? 'it lacks nothing' : `it lacks up to ${amount(status.behindContents, status.behind)} (${lagAge(status)})`)} />
        <Fact name="Retention here" value={left} />
        <Fact name="Retention here" value={status?.role === 'leaf' && status.retentionShare ? `${Math.min(100, Math.round(100 * status.retentionShare))} % used` : undefined} />
        <Fact name="Outbox" value={summary ? `${status?.state === 'online' ? '' : 'unknown; at its last report, '}${outboxText(summary)}` : 'unknown'} />
        <Fact name="Traffic" value={summary ? trafficText(summary) : 'unknown'} tip="With all its peers, without the overhead of HTTP/2, TLS and TCP" />
        <Fact name="Free disk" value={summary && `${bytes(summary.diskFreeBytes)} of ${bytes(summary.diskTotalBytes)}`} />
        <Fact name="Archive" value={summary?.inventory ? `${plural(summary.inventory.transactions, 'transaction')}, digest ${summary.inventory.digest}` : undefined} />
        <Fact name="Role" value={rolesOf(node)} />
        <Fact name="Receives" value={member?.rights ? topicsText(member.rights.receive) : undefined} />
        <Fact name="Publishes" value={member?.rights ? topicsText(member.rights.publish) : undefined} />
        <Fact name="Version" value={summary?.version} />
        <Fact name="Certificate" value={certificate === undefined ? undefined : expiry(certificate, nodeTime.value)} tip={exact(certificate)} />
        <Fact name="Invited by" value={member?.invitedBy} />
      </dl>
    </Card>
  );
}
