import type { ComponentChildren } from 'preact';
import { exact, plural, span } from '../format';
import { nodeTime, now } from '../live';
import { PeerLink } from '../names';
import { nameHint, needsAttention, SEVERITY_TONES } from '../network-status';
import type { Finding, MemberProblem, MemberStatus, Subscriber } from '../api';
import type { KnownNode } from '../nodes';
import { visible } from '../payload';
import { api } from '../session';
import { attempt, Card, confirm, Copy } from '../ui/bits';
import { Icon } from '../ui/icons';
import { useApi } from '../ui/use-api';

const SEVERITY_WORDS: Record<Finding['severity'], string> = { info: 'For your information', warning: 'Warning', critical: 'Critical' };

/** The list of peers shows the other members that have the same problem. */
const MAX_NAMED = 5;

/** Problems of members that a finding of this node reports, too. */
const SAME_AS: Record<string, string> = { 'member.gone': 'peer.gone', 'member.silent': 'net.silent' };

/** The pages on which findings can be resolved, by the start of their codes. */
const PAGES: Record<string, { path: string; title: string }> = {
  subscriber: { path: 'subscribers', title: 'Subscribers' },
  'dead-letters': { path: 'outbox?tab=dead', title: 'Dead letters' },
  queue: { path: 'outbox', title: 'Outbox' },
  disk: { path: 'storage', title: 'Storage' },
  storage: { path: 'storage', title: 'Storage' },
  topics: { path: 'topics', title: 'Topics' },
};

/** The findings about past losses, which end when an operator has dealt with them. */
const DISMISSIBLE = ['history.lost', 'delivery.gap', 'delivery.uncertain'];

function Dismiss({ finding: { code } }: { finding: Finding }) {
  const ask = () =>
    confirm({
      title: 'Dismiss this loss?',
      text: <p>Do this once you have dealt with it. Applications are still told of the gap, and a later loss raises the warning again.</p>,
      command: `sorcha-peer dismiss ${code}`,
      action: 'Dismiss',
      act: () =>
        attempt(async () => {
          const { dismissed } = await api('POST', 'health/dismiss', { code });
          return dismissed ? 'The loss was dismissed.' : 'The node no longer reports this loss.';
        }),
    });
  return DISMISSIBLE.includes(code) ? (
    <button type="button" class="button" onClick={ask}>
      Dismiss
    </button>
  ) : null;
}

function Item({ code, severity, title, remedy, aside, children }: Pick<Finding, 'code' | 'severity' | 'title' | 'remedy'> & { aside?: ComponentChildren; children: ComponentChildren }) {
  const tone = SEVERITY_TONES[severity];
  return (
    <li class={`finding ${tone}`} data-finding={code}>
      <Icon name={tone === 'idle' ? 'info' : tone} size={20} />
      <div class="finding-head">
        <h3 class="wrap">
          <span class="unseen">{SEVERITY_WORDS[severity]}: </span>
          {title}
        </h3>
        <span class="space" />
        {aside}
      </div>
      <div class="finding-body">{children}</div>
      <p class={remedy.startsWith("'") ? 'remedy' : 'remedy sentence'}>{remedy}</p>
    </li>
  );
}

function OwnFinding({ finding, all }: { finding: Finding; all: Finding[] }) {
  const command = `sorcha-peer explain ${finding.code}`;
  const page = PAGES[finding.code.split('.')[0] ?? ''];
  return (
    <Item {...finding} aside={page ? <a href={`/admin/${page.path}`}>{page.title}</a> : <Dismiss finding={finding} />}>
      <details>
        <summary class="wrap">{finding.cause}</summary>
        <p class="muted">{finding.meaning}</p>
        <ul class="consequences">
          {all
            .filter((other) => other.under === finding.code)
            .map((other) => (
              <li key={other.code}>
                <strong>{other.title}</strong> <span class="muted wrap">{other.cause}</span> <Dismiss finding={other} />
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

function StuckSubscriber({ subscriber: { name, behind, failure } }: { subscriber: Subscriber }) {
  return (
    <Item code="subscriber.stuck" severity="warning" title={`${name} is stuck`} remedy="fix and start the application, or skip the item" aside={<a href="/admin/subscribers">Subscribers</a>}>
      <p class="wrap">
        {plural(behind, 'item')} behind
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
  return first ? (
    <Item {...first.problem} remedy={first.problem.remedy.replace('NAME', () => (second || !first.member.nameCertified ? 'NAME' : first.member.name))}>
      {affected.slice(0, MAX_NAMED).map(({ member, problem: { detail } }) => (
        <p key={member.id} class="affected" data-member={member.id}>
          <PeerLink id={member.id} hint={nameHint(member)} known /> <span class="muted wrap">{detail}</span>
        </p>
      ))}
      {affected.length > MAX_NAMED && <a href="/admin/peers?show=attention">{plural(affected.length - MAX_NAMED, 'more member')}</a>}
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
