import { useState } from 'preact/hooks';
import { word } from '../commands';
import { ago, bytes, count, plural } from '../format';
import { nodeTime } from '../live';
import { FORMATS, type Format, type Preview } from '../payload';
import { kept } from '../router';
import { api } from '../session';
import type { Topic } from '../api';
import { AsCommand, Card, Empty, Pending, Tile } from '../ui/bits';
import { BrowseBar, browsing, Pager, useBrowsing } from '../ui/browse';
import { Icon } from '../ui/icons';
import { useApi } from '../ui/use-api';
import { useLoaded } from '../ui/use-loaded';
import { FormatTabs } from './content';
import { MessageRow, originName, readMessages } from './message';
import { MessageSearch } from './message-search';

const MAX_MESSAGES = 50;

/** The node sends whole payloads, so a topic with large ones shows fewer messages. */
const USUAL_BYTES = 2 << 20;
const MAX_BYTES = 32 << 20;

const MAX_ORIGINS = 3;

const format = kept<Format>('topics', 'as', 'auto', FORMATS);
const choices = browsing('topics');

/** Returns the newest messages, the newest first. A response ends early at a large message, so it may take several. */
async function newest(topic: Topic, strangers: boolean): Promise<Preview[]> {
  const read = (range: string) => readMessages(`topics=${topic.name}&strangers=${strangers}&${range}`);
  const fitting = topic.bytes > 0 ? Math.ceil((USUAL_BYTES * topic.messages) / topic.bytes) : MAX_MESSAGES;
  const wanted = Math.max(1, Math.min(MAX_MESSAGES, fitting, topic.messages + (strangers ? topic.fromStrangers : 0)));
  const found = await read(`last=${wanted}`);
  for (let last = found.at(-1); last && found.length < wanted; ) {
    if (found.reduce((sum, { size }) => sum + size, 0) > MAX_BYTES) {
      return read('last=1');
    }
    const more = await read(`after=${last.position}&limit=${wanted - found.length}`);
    found.push(...more);
    last = more.at(-1);
  }
  return found.reverse();
}

function Messages({ topic }: { topic: Topic }) {
  const [paused, setPaused] = useState(false);
  const [strangers, setStrangers] = useState(false);
  const { start, wanted } = useBrowsing(choices);
  const [page, setPage] = useState({ start, after: 0 });
  const after = page.start === start ? page.after : 0;
  const selection = `topics=${topic.name}&strangers=${strangers}`;
  const range = start === undefined ? '' : `${selection}&${after ? `after=${after}` : `since=${start}`}&limit=${MAX_MESSAGES}`;
  const version = range || (paused ? '' : [topic.messages, topic.lastAt, strangers && topic.fromStrangers].join());
  const { data, failure } = useLoaded(() => (range ? readMessages(range) : newest(topic, strangers)), version);
  const last = data?.at(-1);
  // The messages of a batch share their time, so only positions tell whether more follow.
  const end = useLoaded(() => api('GET', `messages/search?${selection}&limit=1`), range && [selection, topic.messages, topic.lastAt, topic.fromStrangers].join()).data?.messages[0]?.position;
  const total = topic.messages + (strangers ? topic.fromStrangers : 0);
  const toggleStrangers = () => {
    setStrangers(!strangers);
    setPaused(false);
  };
  return (
    <Card
      flush
      title="Messages"
      aside={
        <div class="buttons">
          <FormatTabs chosen={format.value} choose={(id) => (format.value = id)} />
          {topic.fromStrangers > 0 && (
            <button type="button" class="button" onClick={toggleStrangers}>
              {strangers ? 'Hide' : 'Show'} strangers
            </button>
          )}
          {!range && !wanted && (
            <button type="button" class="button" onClick={() => setPaused(!paused)}>
              <Icon name={paused ? 'play' : 'pause'} size={16} /> {paused ? 'Resume' : 'Pause'}
            </button>
          )}
        </div>
      }
    >
      <BrowseBar choices={choices} what="messages" withStart={!wanted} />
      {wanted ? (
        <MessageSearch wanted={choices.search.value.trim()} topic={topic.name} strangers={strangers} format={format.value} />
      ) : (
        <>
          {!data && <Pending failure={failure} />}
          {data && failure && <p class="banner warn">These messages may be outdated: {failure}</p>}
          {data?.length === 0 && <Empty icon="topics" title={range ? 'No further messages' : 'No messages from members'} />}
          <ol>
            {data?.map((message) => (
              <MessageRow key={message.position} message={message} format={format.value} />
            ))}
          </ol>
          {!range && data && data.length < total && (
            <p class="foot">
              These are the newest {count(data.length)} of {plural(total, 'message')}.
              <button type="button" class="link-button" onClick={() => (choices.since.value = 'oldest')}>
                List all, oldest first
              </button>
            </p>
          )}
          {range && data && <Pager text={`This page has ${plural(data.length, 'message')}, oldest first.`} first={after ? () => setPage({ start, after: 0 }) : undefined} next={last && last.position < (end ?? 0) ? () => setPage({ start, after: last.position }) : undefined} />}
        </>
      )}
    </Card>
  );
}

function Figures({ topic }: { topic: Topic }) {
  const names = topic.origins.slice(0, MAX_ORIGINS).map(originName).join(', ');
  const others = topic.origins.length - MAX_ORIGINS;
  return (
    <div class="tiles">
      <Tile label="Messages" value={count(topic.messages)} note={topic.fromStrangers > 0 ? `and ${count(topic.fromStrangers)} from strangers` : 'on this node'} />
      <Tile label="Size" value={bytes(topic.bytes)} note="of their envelopes" />
      <Tile label="Origins" value={count(topic.origins.length)} note={others > 0 ? `${names} and ${plural(others, 'other')}` : names} />
      <Tile label="Last activity" value={ago(topic.lastAt, nodeTime.value)} />
    </div>
  );
}

/** Shows the figures and the messages of one topic. */
export function TopicPage({ name }: { name: string }) {
  const { data, failure } = useApi(`topics?topics=${encodeURIComponent(name)}&limit=1`, 2_000);
  const topic = data?.topics.find((one) => one.name === name);
  return (
    <>
      <a class="back" href="/admin/topics">
        <Icon name="back" size={16} /> Topics
      </a>
      <h1 class="wrap">{name}</h1>
      {topic ? (
        <>
          <Figures topic={topic} />
          <Messages key={name} topic={topic} />
          <AsCommand command={`sorcha-peer subscribe ${word(name)}`} label="To follow it in a terminal" />
        </>
      ) : (
        <Card>{data ? <Empty icon="topics" title="This node has no messages in this topic" /> : <Pending failure={failure} />}</Card>
      )}
    </>
  );
}
