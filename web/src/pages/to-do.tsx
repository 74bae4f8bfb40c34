import type { ComponentChildren } from 'preact';
import { exact, plural, span, unitOf } from '../format';
import { nodeTime, now } from '../live';
import { PeerLink } from '../names';
import { nameHint, needsAttention, SEVERITY_TONES } from '../network-status';
import type { Finding, MemberProblem, MemberStatus, Subscriber } from '../api';
import type { KnownNode } from '../nodes';
import { visible } from '../payload';
import { Card, Copy } from '../ui/bits';
import { Icon } from '../ui/icons';
import { useApi } from '../ui/use-api';
import { Action, Advice, Dismiss } from './remedy';

const SEVERITY_WORDS: Record<Finding['severity'], string> = { info: 'For your information', warning: 'Warning', critical: 'Critical' };

/** The list of peers shows the other members that have the same problem. */
const MAX_NAMED = 5;

/** Problems of members that a finding of this node reports, too. */
const SAME_AS: Record<string, string> = { 'member.gone': 'peer.gone', 'member.silent': 'net.silent' };

function Item({ code, severity, title, advice, action, children }: Pick<Finding, 'code' | 'severity' | 'title'> & { advice: ComponentChildren; action?: ComponentChildren; children: ComponentChildren }) {
  const tone = SEVERITY_TONES[severity];
  return (
    <li class={`finding ${tone}`} data-finding={code}>
      <Icon name={tone === 'idle' ? 'info' : tone} size={20} />
      <div class="finding-head">
        <h3 class="wrap">
          <span class="unseen">{SEVERITY_WORDS[severity]}: </span>
          {title}
        </h3>
      </div>
      <div class="finding-body">{children}</div>
      <div class="remedy">
        {advice}
        {action}
      </div>
    </li>
  );
}

function OwnFinding({ finding, all }: { finding: Finding; all: Finding[] }) {
  const command = `sorcha-peer explain ${finding.code}`;
  return (
    <Item {...finding} advice={<Advice {...finding} />} action={<Action code={finding.code} cause={finding.cause} />}>
      <details>
        <summary class="wrap">{finding.cause}</summary>
        <p class="muted">{finding.meaning}</p>
        <ul class="consequences">
          {all
            .filter((other) => other.under === finding.code)
            .map((other) => (
              <li key={other.code}>
                <strong>{other.title}</strong> <span class="muted wrap">{other.cause}</span> <Dismiss code={other.code} cause={other.cause} />
              </li>
            ))}
        </ul>
        <p class="muted id-line">
          <time title={exact(finding.since)}>For {span(nodeTime.value - finding.since)}:</time> <code>{finding.code}</code>
          <Copy text={command} label={`Copy: ${command}`} />
        </p>
      </details>
    </Item>
  );
}

function StuckSubscriber({ subscriber }: { subscriber: Subscriber }) {
  const { name, behind, failure } = subscriber;
  return (
    <Item code="subscriber.stuck" severity="warning" title={`${name} is stuck`} advice={<p>Start or fix the application, or skip the {unitOf(subscriber)}.</p>} action={<Action code="subscriber.stuck" />}>
      <p class="wrap">
        {plural(behind, unitOf(subscriber))} behind
        {failure && (
          <>
            ; last error: <bdi>{visible(failure.error)}</bdi>
          </>
        )}
      </p>
    </Item>
  );
}

interface Affected {
  member: MemberStatus;
  problem: MemberProblem;
}

function SharedProblem({ affected }: { affected: Affected[] }) {
  const [first, second] = affected;
  const action = (
    <a class="button" href={second ? '/admin/peers?show=attention#members' : `/admin/peers/${first?.member.id}`}>
      {second ? 'List these members' : 'Show the member'}
    </a>
  );
  return first ? (
    <Item {...first.problem} advice={<Advice {...first.problem} elsewhere />} action={action}>
      {affected.slice(0, MAX_NAMED).map(({ member, problem: { detail } }) => (
        <p key={member.id} class="affected" data-member={member.id}>
          <PeerLink id={member.id} hint={nameHint(member)} known /> <span class="muted wrap">{detail}</span>
        </p>
      ))}
      {affected.length > MAX_NAMED && <a href="/admin/peers?show=attention#members">{plural(affected.length - MAX_NAMED, 'more member')}</a>}
    </Item>
  ) : null;
}

/** Lists each problem of this node and of the other members once, with its remedy. */
export function ToDo({ nodes }: { nodes: KnownNode[] }) {
  const { data, failure } = useApi('health', 2_000);
  const subscribers = useApi('subscribers', 2_000).data?.subscribers ?? [];
  if (!data) {
    return failure ? <p class="banner warn">The node's health is unknown: {failure}</p> : null;
  }
  const roots = data.findings.filter((finding) => !finding.under);
  const own = roots.filter(needsAttention);
  const notes = roots.filter((finding) => !needsAttention(finding));
  const reported = new Set(own.map((finding) => finding.code));
  const stuck = reported.has('subscriber.lagging') ? [] : subscribers.filter((one) => one.state === 'stuck').slice(0, MAX_NAMED);
  const affected = nodes
    .flatMap(({ status: member }) => (member && !member.self ? member.problems.map((problem) => ({ member, problem })) : []))
    .filter(({ problem }) => needsAttention(problem) && !reported.has(SAME_AS[problem.code] ?? ''))
    .sort((a, b) => a.problem.severity.localeCompare(b.problem.severity) || a.problem.code.localeCompare(b.problem.code));
  const any = own.length + stuck.length + affected.length > 0;
  // Most findings appear only after their cause has lasted for a while.
  const settled = ['online', 'standalone'].includes(now.value?.status.state ?? '');
  return (
    <Card flush title={any ? 'What to do' : settled ? 'Nothing to do' : 'Nothing to do yet'}>
      <ul class="to-do">
        {own.map((finding) => (
          <OwnFinding key={finding.code} finding={finding} all={data.findings} />
        ))}
        {stuck.map((subscriber) => (
          <StuckSubscriber key={subscriber.name} subscriber={subscriber} />
        ))}
        {[...Map.groupBy(affected, ({ problem }) => problem.code)].map(([code, some]) => (
          <SharedProblem key={code} affected={some} />
        ))}
      </ul>
      {notes.length > 0 && (
        <details class="notes">
          <summary>{plural(notes.length, 'note')}</summary>
          <ul>
            {notes.map((finding) => (
              <OwnFinding key={finding.code} finding={finding} all={data.findings} />
            ))}
          </ul>
        </details>
      )}
    </Card>
  );
}
