// node orders.js DATA_FOLDER            prints what arrives, until ^C
// node orders.js DATA_FOLDER "order 1"  publishes an order
import { PeerClient } from "sorcha-peer-client";

const [dataFolder, order] = process.argv.slice(2);
const origins = process.env.SHOPS?.split(","); // the trusted members, such as north,south
const topic = new PeerClient({ dataFolder }).topic("orders", origins ? { origins } : {});

if (order) {
  const { number } = await topic.publish(order); // the node has it on disk
  console.log("accepted as number", number);
} else {
  const print = ({ text, origin }) => console.log("received", text, "from", origin.id);
  const orders = topic.subscriber("orders-js").consume(print); // acknowledges when print returns
  process.once("SIGINT", () => orders.close());
  await orders.await();
}
