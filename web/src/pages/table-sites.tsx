import type { MemberStatus, Sites } from '../api';
import { NONE, span } from '../format';
import { nameOf, PeerLink } from '../names';
import { useNetworkStatus } from '../network-status';
import { Card, Chip, Empty, Pending, type Tone } from '../ui/bits';
import { type Column, Table } from '../ui/table';

const STATES: Record<Sites['state'], { tone: Tone; word: string; rank: number }> = {
  newer: { tone: 'bad', word: 'Newer', rank: 0 },
  older: { tone: 'warn', word: 'Older', rank: 1 },
  missing: { tone: 'warn', word: 'Missing', rank: 2 },
  unknown: { tone: 'idle', word: 'Unknown', rank: 3 },
  same: { tone: 'ok', word: 'Same', rank: 4 },
};

interface Site {
  member: MemberStatus;
  copy: Sites;
}

const reported = ({ member }: Site) => (member.summary ? `${span(member.summary.ageMillis)} ago` : NONE);

function State({ site }: { site: Site }) {
  const { state, incomplete, version } = site.copy;
  const { tone, word } = STATES[state];
  return (
    <>
      <Chip tone={incomplete && tone === 'ok' ? 'warn' : tone}>{incomplete ? `${word}, incomplete` : word}</Chip>
      {version !== null && <div class="below muted cut">{version}</div>}
    </>
  );
}

const COLUMNS: Column<Site>[] = [
  { id: 'site', title: 'Site', by: ({ member }) => nameOf(member.id), cell: ({ member }) => <span class="stacked"><PeerLink id={member.id} known /></span> },
  { id: 'version', title: 'Version', width: '150px', end: true, wide: true, by: ({ copy }) => copy.version ?? undefined, cell: ({ copy }) => copy.version ?? NONE },
  { id: 'reported', title: 'Reported', width: '140px', end: true, wide: true, by: ({ member }) => member.summary?.ageMillis, cell: reported },
  { id: 'state', title: 'Its copy', width: '190px', by: ({ copy }) => STATES[copy.state].rank, cell: (site) => <State site={site} /> },
];

/** Shows which version of one of this node's tables each site last reported. */
export function TableSites({ topic }: { topic: string }) {
  const { data, failure } = useNetworkStatus();
  const table = data?.tables.find((one) => one.topic === topic);
  const rows = table?.sites.flatMap((copy) => copy.members.flatMap((index) => data?.members[index] ?? []).map((member) => ({ member, copy }))) ?? [];
  return (
    <Card flush title="Sites" aside={table && <span class="muted">This node has version {table.version}.</span>}>
      <Table
        label="Versions at the sites"
        columns={COLUMNS}
        rows={rows}
        id={({ member }) => member.id}
        sort={{ by: 'state', down: false }}
        empty={data ? <Empty icon="unknown" title={table ? 'No other node has reported this table' : 'The versions at the sites are unknown'} /> : <Pending failure={failure} />}
      />
      {data && !data.sharing && <p class="foot">Other nodes report their versions only with ShareSummary, and never to a leaf.</p>}
    </Card>
  );
}
