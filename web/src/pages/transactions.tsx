import { useMemo, useState } from 'preact/hooks';
import { bytes, exact, plural, when } from '../format';
import { nodeTime, now } from '../live';
import { PeerName } from '../names';
import { visible } from '../payload';
import { go } from '../router';
import { api } from '../session';
import type { StoredTransaction } from '../api';
import { Card, Empty, Pending } from '../ui/bits';
import { BrowseBar, browsing, Pager, useBrowsing } from '../ui/browse';
import { Identicon } from '../ui/icons';
import { type Column, Table } from '../ui/table';
import { useLoaded } from '../ui/use-loaded';
import { Transaction } from './transaction';
import { envelopeText, RowId } from './envelope';
import { MessageSearch } from './message-search';

/** The newest transactions are loaded again whenever one is added, so there are fewer of them than on a page. */
const NEWEST = 100;
const PAGE = 1_000;

/** The list shows and searches this much of each transaction. */
const PREVIEW_BYTES = 256;

const choices = browsing('transactions');

function Start({ row: { envelope, messages, text, data } }: { row: StoredTransaction }) {
  if (messages) {
    return (
      <>
        <bdi class="cut">{visible(messages.text ?? 'binary')}</bdi>
        <div class="second-line muted cut">{envelopeText(messages)}</div>
      </>
    );
  }
  return envelope || text === undefined ? <span class="muted cut">{envelope ? 'an envelope whose messages are not delivered' : data === undefined ? 'pruned' : 'binary'}</span> : <bdi class="cut">{visible(text)}</bdi>;
}

const TIME: Column<StoredTransaction> = { id: 'at', title: 'Received', width: '122px', wide: true, cell: (row) => <time title={exact(row.receivedAt)}>{when(row.receivedAt, nodeTime.peek())}</time> };
const ID: Column<StoredTransaction> = { id: 'hash', title: 'ID', width: '116px', cell: (row) => <><RowId row={row} /><div class="below muted">{TIME.cell(row)}</div></> };

/** Beside the details of a transaction, the list has room for these columns only. */
const FEW_COLUMNS: Column<StoredTransaction>[] = [TIME, ID, { id: 'content', title: 'Content', cell: (row) => <Start row={row} /> }];

const COLUMNS: Column<StoredTransaction>[] = [
  ...FEW_COLUMNS,
  { id: 'size', title: 'Size', width: '90px', end: true, wide: true, by: (row) => row.size, cell: (row) => bytes(row.size) },
  {
    id: 'via',
    title: 'Via',
    width: '170px',
    wide: true,
    by: (row) => row.from || '0',
    cell: (row) =>
      row.from ? (
        <a class="peer-link stacked" href={`/admin/peers/${row.from}`} title={row.from}>
          <Identicon id={row.from} size={20} />
          <PeerName id={row.from} />
        </a>
      ) : (
        <span class="tag own">submitted here</span>
      ),
  },
];

async function read(range: string): Promise<StoredTransaction[]> {
  return (await api('GET', `transactions?${range}&bodies=true&bodyBytes=${PREVIEW_BYTES}`)).transactions;
}

function List({ chosen }: { chosen: string | undefined }) {
  const { start, wanted, prefix } = useBrowsing(choices);
  const [page, setPage] = useState({ start, after: 0 });
  const after = page.start === start ? page.after : 0;
  const newest = now.value?.status.lastSequence ?? 0;
  const range = start === undefined ? '' : `${after ? `after=${after}` : `since=${start}`}&limit=${PAGE}`;
  const { data, failure } = useLoaded(() => (range ? read(range) : read(`last=${NEWEST}`).then((rows) => rows.reverse())), range || String(newest));
  const byHash = useLoaded(() => read(`prefix=${prefix}`), prefix).data;
  const rows = useMemo(() => {
    const matches = (row: StoredTransaction) => row.hash.startsWith(wanted) || row.text?.toLowerCase().includes(wanted);
    return [...new Map([...(prefix ? (byHash ?? []) : []), ...(data ?? [])].filter(matches).map((row) => [row.hash, row])).values()];
  }, [data, byHash, wanted, prefix]);
  const last = data?.at(-1)?.sequence ?? newest;
  return (
    <Card title="Transactions" flush>
      <BrowseBar choices={choices} what="transactions" />
      {data && failure && <p class="banner warn">This list may be outdated: {failure}</p>}
      {wanted && <MessageSearch wanted={choices.search.value.trim()} />}
      <Table
        key={range}
        label="Transactions"
        columns={chosen ? FEW_COLUMNS : COLUMNS}
        rows={rows}
        id={(row) => row.hash}
        chosen={chosen}
        onChoose={(row) => go(`/admin/transactions/${row.hash}`)}
        empty={data ? <Empty icon={wanted ? 'search' : 'transactions'} title={wanted ? 'No plain transaction in this list matches' : range ? 'No transactions since then' : 'No transactions'} /> : <Pending failure={failure} />}
      />
      {data && data.length > 0 && (
        <Pager
          text={`This list has ${plural(data.length, 'transaction')}, ${range ? 'oldest' : 'newest'} first.${wanted ? ` The text of plain transactions is found only in their first ${PREVIEW_BYTES} bytes.` : ''}`}
          first={after ? () => setPage({ start, after: 0 }) : undefined}
          next={range && last < newest ? () => setPage({ start, after: last }) : undefined}
        />
      )}
    </Card>
  );
}

/** Lists the stored transactions, and shows the one whose hash begins as given. */
export function TransactionsPage({ hash }: { hash: string | undefined }) {
  return (
    <>
      <h1 class="unseen">Transactions</h1>
      <div class={hash ? 'split detail' : ''}>
        <List chosen={hash} />
        {hash && <Transaction key={hash} prefix={hash} />}
      </div>
    </>
  );
}
