import { ago, bytes, count, exact, NONE, plural } from '../format';
import { nodeTime } from '../live';
import { go, kept } from '../router';
import type { Topic } from '../api';
import { Card, Empty, Pending, Tile } from '../ui/bits';
import { Pager, SearchField } from '../ui/browse';
import { Icon } from '../ui/icons';
import { type Column, Table } from '../ui/table';
import { useApi } from '../ui/use-api';
import { originName } from './message';
import { PublishExample } from './publish-example';
import { Waits } from './topic-waits';
import { MessageSearch } from './message-search';

const PAGE_TOPICS = 200;

const search = kept<string>('topics', 'name', '');
const message = kept<string>('topics', 'message', '');
const after = kept<string>('topics', 'after', '');

/** Returns the filter for a typed name: that topic and those below it. */
function filterOf(text: string): string {
  const name = text.trim().replace(/\.?\*?$/, '');
  return name ? `${name},${name}.*` : '*';
}

function find(text: string): void {
  search.value = text;
  after.value = '';
}

const origins = (row: Topic) => row.origins.map(originName).join(', ') || NONE;

const COLUMNS: Column<Topic>[] = [
  {
    id: 'name',
    title: 'Topic',
    by: (row) => row.name,
    cell: (row) => (
      <>
        <a class="peer-name cut" href={`/admin/topics/${row.name}`} title={row.name}>
          {row.name}
        </a>
        <div class="below muted cut">
          {bytes(row.bytes)}, {origins(row)}
        </div>
      </>
    ),
  },
  { id: 'messages', title: 'Messages', width: '108px', end: true, by: (row) => row.messages, cell: (row) => count(row.messages) },
  { id: 'size', title: 'Size', width: '96px', end: true, wide: true, by: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
  {
    id: 'origins',
    title: 'Origins',
    wide: true,
    by: (row) => row.origins.length,
    cell: (row) => (
      <span class="cut" title={origins(row)}>
        {origins(row)}
      </span>
    ),
  },
  { id: 'last', title: 'Last', width: '116px', end: true, by: (row) => row.lastAt, cell: (row) => <time title={exact(row.lastAt)}>{ago(row.lastAt, nodeTime.value)}</time> },
];

const WITH_STRANGERS = COLUMNS.toSpliced(2, 0, { id: 'strangers', title: 'From strangers', width: '140px', end: true, wide: true, by: (row) => row.fromStrangers, cell: (row) => (row.fromStrangers ? count(row.fromStrangers) : NONE) });

function NoTopics() {
  return (
    <div class="empty">
      <Icon name="topics" size={28} />
      <p class="empty-title">No topics</p>
      <p>A topic appears here when any node of the network publishes its first message.</p>
      <PublishExample patterns={['*']} name="greetings" command={(topic) => `sorcha-peer publish ${topic} hello`} />
    </div>
  );
}

/** Lists the topics of which this node has messages. */
export function TopicsPage() {
  const wanted = message.value.trim();
  const filter = filterOf(search.value);
  const { data, failure } = useApi(`topics?${new URLSearchParams({ topics: filter, after: after.value, limit: String(PAGE_TOPICS) })}`, 2_000);
  const { topics = [], waiting = 0, invalid = 0, next } = data ?? {};
  const strangers = topics.reduce((sum, row) => sum + row.fromStrangers, 0);
  return (
    <>
      <h1 class="unseen">Topics</h1>
      {waiting + invalid + strangers > 0 && (
        <div class="tiles">
          {waiting > 0 && <Tile label="Waiting envelopes" value={count(waiting)} note="for earlier messages" />}
          {invalid > 0 && <Tile label="Invalid envelopes" value={count(invalid)} note="malformed, wrongly signed or from another network" tone="warn" />}
          {strangers > 0 && <Tile label="Messages from strangers" value={count(strangers)} note="signed by keys that were never allowed to publish them" tone="warn" />}
        </div>
      )}
      {waiting > 0 && <Waits topics={filter} />}
      <SearchField text={message} label="Find messages in all topics" placeholder="Find a message by its ID or text" extra="find-message" />
      {wanted && (
        <Card flush title="Messages">
          <MessageSearch wanted={wanted} />
        </Card>
      )}
      <Card flush title="Topics" aside={<span class="muted">The figures cover what this node keeps.</span>}>
        <div class="bar">
          <label class="search">
            <Icon name="search" size={16} />
            <input type="search" placeholder="Name, or its start up to a dot" aria-label="Find topics" value={search.value} onInput={(event) => find(event.currentTarget.value)} />
          </label>
        </div>
        <Table
          label="Topics"
          columns={strangers > 0 ? WITH_STRANGERS : COLUMNS}
          rows={topics}
          id={(row) => row.name}
          sort={{ by: 'name', down: false }}
          onChoose={(row) => go(`/admin/topics/${row.name}`)}
          empty={!data ? <Pending failure={failure} /> : search.value || after.value ? <Empty icon="topics" title="No topic matches" /> : <NoTopics />}
        />
        {(next || after.value) && <Pager text={`This page has ${plural(topics.length, 'topic')}.`} first={after.value ? () => (after.value = '') : undefined} next={next ? () => (after.value = next) : undefined} />}
      </Card>
    </>
  );
}
