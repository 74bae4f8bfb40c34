import { useMemo, useState } from 'preact/hooks';
import { base } from '../base';
import { exact, plural, shortId, when } from '../format';
import { events, nodeTime } from '../live';
import { PeerName } from '../names';
import { go, kept } from '../router';
import { api } from '../session';
import type { NodeEvent } from '../api';
import { Card, Chip, Copy, Empty, Pending, Tabs, type Tone } from '../ui/bits';
import { Pager, repeats, SearchField } from '../ui/browse';
import { Icon } from '../ui/icons';
import { Table, type Column } from '../ui/table';
import { useApi } from '../ui/use-api';
import { useLoaded } from '../ui/use-loaded';

const TONES: Record<NodeEvent['severity'], Tone> = { info: 'idle', warning: 'warn', critical: 'bad' };
const KINDS = ['connected', 'disconnected', 'transaction', 'discovery', 'error', 'state', 'health', 'action'];

const filter = kept<string>('events', 'filter', '');
const kind = kept<string>('events', 'kind', '', ['', ...KINDS]);
const severity = kept<'all' | 'warning' | 'critical'>('events', 'severity', 'all', ['all', 'warning', 'critical']);

const PAGE_EVENTS = 200;

/** Links IDs and hashes to their pages. Other values are untrusted text. */
function Value({ name, value, event }: { name: string; value: string; event: NodeEvent }) {
  if (!/^[0-9a-f]{64}$/.test(value)) {
    return <>{value}</>;
  }
  if (name === 'hash' || name === 'tx' || name === 'transaction') {
    return (
      <a href={`/admin/transactions/${value}`} title={value}>
        <code>{shortId(value)}</code>
      </a>
    );
  }
  const { peerName, claimedName } = event.fields;
  const hint = name === 'peer' ? { id: value, name: peerName ?? claimedName ?? '', displayName: '', certified: peerName !== undefined } : undefined;
  return (
    <a href={`/admin/peers/${value}`} title={value}>
      <PeerName id={value} hint={hint} />
    </a>
  );
}

/** Shows an event as its sentence. Without one, it shows the fields, except the value that the page is about. */
function Fields({ event, but }: { event: NodeEvent; but?: string | undefined }) {
  if (event.text) {
    return <span class="event-text">{event.text}</span>;
  }
  const fields = Object.entries(event.fields).filter(([name, value]) => value !== but && name !== 'peerName' && name !== 'claimedName');
  return (
    <span class="event-text">
      {fields.map(([name, value], i) => (
        <span key={name}>
          {i > 0 && <span class="muted"> · </span>}
          <span class="muted">{name} </span>
          <Value name={name} value={value} event={event} />
        </span>
      ))}
    </span>
  );
}

/**
 * Lists a few events.
 *
 * @param about ID of the peer that the page is about
 */
export function EventCard({ shown, about }: { shown: NodeEvent[]; about?: string }) {
  return (
    <Card title="Events" aside={<a href="/admin/events">All events</a>}>
      {shown.length === 0 ? (
        <p class="muted">None among the newest 200.</p>
      ) : (
        <ol class="happened">
          {shown.map((event) => (
            <li key={event.sequence}>
              <time class="muted" title={exact(event.at)}>
                {when(event.at, nodeTime.peek())}
              </time>
              <Chip tone={TONES[event.severity]} {...(event.severity === 'info' ? { icon: 'events' as const } : {})}>
                {event.code}
              </Chip>
              <Fields event={event} but={about} />
            </li>
          ))}
        </ol>
      )}
    </Card>
  );
}

const COLUMNS: Column<NodeEvent>[] = [
  { id: 'at', title: 'Time', width: 'var(--event-time-width)', cell: (event) => <time title={exact(event.at)}>{when(event.at, nodeTime.peek())}</time> },
  {
    id: 'code',
    title: 'Event',
    width: '220px',
    cell: (event) => (
      <>
        <a href={`/admin/events/${event.sequence}`} class="chip-link">
          <Chip tone={TONES[event.severity]} {...(event.severity === 'info' ? { icon: 'events' as const } : {})}>
            {event.code}
          </Chip>
        </a>
        <div class="below">
          <Fields event={event} />
        </div>
      </>
    ),
  },
  { id: 'kind', title: 'Kind', width: '120px', wide: true, cell: (event) => <span class="muted">{event.kind}</span> },
  { id: 'fields', title: 'What', wide: true, cell: (event) => <Fields event={event} /> },
];

/** Returns the query for the chosen filters. */
function selection(): string {
  const wanted = filter.value.trim();
  return new URLSearchParams({
    ...(wanted && { q: wanted }),
    ...(kind.value && { kind: kind.value }),
    ...(severity.value !== 'all' && { minSeverity: severity.value }),
    // The counts of every ten seconds would bury the other events.
    ...(!wanted && !kind.value && { without: 'transactions' }),
  }).toString();
}

/** @param sequence sequence of the event in the address */
export function EventsPage({ sequence }: { sequence: string | undefined }) {
  const chosen = selection();
  const newest = events.value.at(-1)?.sequence ?? 0;
  const [pausedAt, setPausedAt] = useState<number>();
  const [page, setPage] = useState({ chosen, before: 0 });
  const older = page.chosen === chosen ? page.before : 0;
  const before = older || (pausedAt === undefined ? 0 : pausedAt + 1);
  // One more event tells whether another page follows.
  const query = `${chosen}&limit=${PAGE_EVENTS + 1}${before ? `&before=${before}` : ''}`;
  const { data, failure } = useLoaded(() => api('GET', `events?${query}`), `${query} ${before || newest} ${repeats.value}`);
  const rows = useMemo(() => data?.events.slice(-PAGE_EVENTS).reverse() ?? [], [data]);
  const hasOlder = (data?.events.length ?? 0) > PAGE_EVENTS;
  const isLive = before === 0;
  const isFiltered = Boolean(filter.value.trim() || kind.value) || severity.value !== 'all';
  const toFirstPage = () => setPage({ chosen, before: 0 });
  const resume = () => {
    setPausedAt(undefined);
    toFirstPage();
  };
  const wantedOne = /^\d{1,15}$/.test(sequence ?? '') ? Number(sequence) : undefined;
  const loaded = [...rows, ...events.value].find((event) => event.sequence === wantedOne);
  const asked = useApi(wantedOne === undefined || loaded ? '' : `events?before=${wantedOne + 1}&limit=1`, 60_000);
  const one = loaded ?? asked.data?.events.find((event) => event.sequence === wantedOne);
  return (
    <>
      <h1 class="unseen">Events</h1>
      {one && <Details event={one} />}
      <Card
        flush
        title="Events"
        aside={
          <div class="buttons">
            {pausedAt !== undefined && newest > pausedAt && <span class="tag own">new events</span>}
            <button type="button" class="button" aria-pressed={!isLive} onClick={isLive ? () => setPausedAt(data?.newest ?? newest) : resume}>
              <Icon name={isLive ? 'pause' : 'play'} size={16} /> {isLive ? 'Pause' : 'Continue'}
            </button>
          </div>
        }
      >
        <div class="bar">
          <SearchField text={filter} label="Filter events" placeholder="Filter by code, peer, text …" />
          <Tabs
            label="Severity"
            chosen={severity.value}
            choose={(id) => (severity.value = id)}
            tabs={[
              { id: 'all', text: 'All' },
              { id: 'warning', text: 'Warnings' },
              { id: 'critical', text: 'Critical' },
            ]}
          />
          <select aria-label="Kind" value={kind.value} onChange={(event) => (kind.value = event.currentTarget.value)}>
            <option value="">Every kind</option>
            {KINDS.map((one) => (
              <option key={one} value={one}>
                {one}
              </option>
            ))}
          </select>
        </div>
        {data && failure && <p class="banner warn">This list may be outdated: {failure}</p>}
        <Table
          label="Events, newest first"
          wraps
          columns={COLUMNS}
          rows={rows}
          id={(event) => String(event.sequence)}
          chosen={sequence}
          onChoose={(event) => go(`/admin/events/${event.sequence}`)}
          empty={data ? <Empty icon={isFiltered ? 'search' : 'events'} title={isFiltered ? 'No stored event matches' : 'No events'} /> : <Pending failure={failure} />}
        />
        {data && (rows.length > 0 || older > 0) && (
          <Pager
            text={`This page has ${plural(rows.length, 'event')}.${hasOlder ? '' : ' The node stores no older ones that match.'}`}
            first={older ? toFirstPage : undefined}
            next={hasOlder ? () => setPage({ chosen, before: rows.at(-1)?.sequence ?? 0 }) : undefined}
          />
        )}
      </Card>
    </>
  );
}

function Details({ event }: { event: NodeEvent }) {
  return (
    <Card
      title={
        <>
          {event.code} <Copy text={JSON.stringify(event)} label="Copy the event as JSON" /> <Copy text={`${location.origin}${base}/admin/events/${event.sequence}`} label="Copy a link to the event" icon="link" />
        </>
      }
      aside={
        <a class="icon-button small" aria-label="Close" title="Close" href="/admin/events">
          <Icon name="close" size={16} />
        </a>
      }
    >
      {event.text && <p class="lead wrap">{event.text}</p>}
      <dl class="facts">
        <dt>When</dt>
        <dd class="wrap">{new Date(event.at).toISOString()}</dd>
        <dt>Kind</dt>
        <dd>
          {event.kind}, {event.severity}, number {event.sequence}
        </dd>
        {Object.entries(event.fields).map(([name, value]) => (
          <>
            <dt key={`${name} name`}>{name}</dt>
            <dd key={name} class="wrap">
              <Value name={name} value={value} event={event} />
            </dd>
          </>
        ))}
      </dl>
    </Card>
  );
}
