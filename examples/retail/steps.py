"""The steps of the demo. demo.py runs this in a virtual environment, and names a temporary folder and a database."""

import shutil
import signal
import sqlite3
import sys
from contextlib import closing
from pathlib import Path

import outbox
import till
from chain import Chain
from fields import Json
from sales import Row, Sales
from sorcha_peer import PeerError, Values

HUBS = ("office", "depot")
SHOPS = {"name": "shop", "uses": 3, "role": "leaf", "receive": ["all.*"], "publish": ["sales.{name}"]}


class Demo:
    def __init__(self, chain: Chain, database: str) -> None:
        self.chain = chain
        self.database = database
        self.sales = Sales(database, create=True)
        self.earlier_rows = self.sales.rows()
        self.sold: list[Row] = []
        self.prices = {"bread": "320", "milk": "120", "tea": "250"}
        self.office: Values
        self.tills: dict[str, sqlite3.Connection] = {}
        self.tokens: dict[str, str] = {}

    def run(self) -> None:
        self.chain.command("version")  # In a checkout, this builds the program.
        print("1. Two hubs start, and two shops join as leaves.")
        self.start_hubs()
        invitation = self.invite(SHOPS)
        self.open_shop("shop-1", invitation)
        self.open_shop("shop-2", invitation)
        self.show_current_prices("shop-1", "shop-2")
        print("2. Only head office can change a price.")
        self.forge_prices()
        self.restore_till_after_change("shop-2")
        self.show_current_prices("shop-1", "shop-2")
        print("3. Each shop sells ten articles, and a till sends one sale twice.")
        self.sell_and_repeat()
        print("4. shop-1 sells while both hubs are frozen, and while its own node is dead.")
        self.sell_offline()
        print("5. A price changes, and shop-3 opens.")
        self.change_price("tea", "270")
        self.open_shop("shop-3", invitation)
        self.show_current_prices(*self.tills)
        print("6. Head office fails, and each shop sells ten more articles.")
        self.sell_without_office()
        print("Every sale is in the database exactly once.")

    def start_hubs(self) -> None:
        chain = self.chain
        chain.command("network", "create", "retail", "--name", "office", "--data-dir", "office")
        publisher = chain.add_token("office", "prices", "publish:all.prices")
        for hub in HUBS:
            reader = chain.add_token(hub, "sales", "read:sales.*,subscriber:sales")
            chain.start_node(hub, "" if hub == "office" else self.invite({"name": hub}))
            chain.start_script(f"{hub}-sales", reader, "sales.py", self.database, "store", hub)
        self.office = chain.application("office", publisher).values(till.PRICES)
        self.office.replace(self.prices)

    def change_price(self, article: str, cents: str) -> None:
        self.prices[article] = cents
        self.office.update({article: cents})

    def invite(self, request: Json) -> str:
        return str(self.chain.operator("office").request("POST", "/network/invitations", request)["invitation"])

    def open_shop(self, shop: str, invitation: str) -> None:
        chain = self.chain
        token = self.tokens[shop] = chain.add_token(shop, "till", f"read:all.prices,publish:sales.{shop}")
        chain.start_node(shop, invitation)
        self.tills[shop] = till.open_database(chain.folder / f"{shop}.db", create=True)
        self.start_following(shop)
        chain.start_script(f"{shop}-send", token, "till.py", f"{shop}.db", "send", shop, shop)

    def start_following(self, shop: str) -> None:
        self.chain.start_script(f"{shop}-follow", self.tokens[shop], "till.py", f"{shop}.db", "follow", shop)

    def forge_prices(self) -> None:
        forged = {"tea": "1"}
        try:
            self.chain.operator("shop-1").values(till.PRICES).replace(forged)
        except PeerError as refused:
            print(f"   shop-1 offers tea for 1 cent, and its node refuses with {refused.code}")
        else:
            raise SystemExit("shop-1 was able to publish a price")
        self.chain.operator("depot").values(till.PRICES).replace(forged)
        self.chain.wait("the shops have both tables", lambda: all(self.count_tables(shop) == 2 for shop in self.tills))
        print("   depot offers tea for 1 cent, but in a table of its own, which no till reads")

    def restore_till_after_change(self, shop: str) -> None:
        db = self.tills[shop]
        with closing(sqlite3.connect(":memory:")) as backup:
            db.backup(backup)
            self.change_price("milk", "130")
            self.chain.wait(f"{shop} has the change", lambda: till.price_list(db)["milk"] == 130)
            self.chain.kill(f"{shop}-follow")
            backup.backup(db)
        self.start_following(shop)
        print(f"   milk gets a new price, and the till of {shop} is restored from a backup with the old one")

    def sell_and_repeat(self) -> None:
        self.sell("shop-1", "tea", 10)
        self.sell("shop-2", "milk", 10)
        # With a new idempotency key, this is like a retry after the node has forgotten the first one.
        shop, receipt, article, cents = self.sold[0]
        with self.tills[shop] as db:
            outbox.add(db, {"receipt": receipt, "article": article, "cents": cents})
        count = len(self.sold) + 1
        self.chain.wait("both hubs have stored all sales", lambda: all(self.has_handled(hub, count) for hub in HUBS))
        print(f"   each hub has passed {count} messages to the database")
        self.show_sales()
        for shop in self.tills:
            topics = sorted({message["topic"] for message in self.messages(shop, "*")})
            print(f"   {shop} holds the topics {', '.join(topics)}")
            if topics != [till.PRICES, f"sales.{shop}"]:
                raise SystemExit(f"{shop} should hold only the prices and its own sales")

    def sell_offline(self) -> None:
        for hub in HUBS:
            self.chain.processes[hub].send_signal(signal.SIGSTOP)
        self.sell("shop-1", "bread", 5)
        db = self.tills["shop-1"]
        self.chain.wait("shop-1 has accepted the sales", lambda: not db.execute("SELECT 1 FROM outbox").fetchall())
        self.chain.kill("shop-1")
        self.sell("shop-1", "bread", 5)
        for hub in HUBS:
            self.chain.processes[hub].send_signal(signal.SIGCONT)
        self.chain.start_node("shop-1")
        self.show_sales()

    def sell_without_office(self) -> None:
        self.chain.wait("every shop knows both hubs", lambda: all(self.knows_both_hubs(shop) for shop in self.tills))
        self.chain.kill("office-sales", "office")
        for shop in self.tills:
            self.sell(shop, "tea", 10)
        self.show_sales()

    def sell(self, shop: str, article: str, count: int) -> None:
        for _ in range(count):
            sale = till.sell(self.tills[shop], article)
            self.sold.append((shop, sale["receipt"], article, sale["cents"]))

    def messages(self, node: str, topics: str) -> list[Json]:
        return list(self.chain.operator(node).request("GET", f"/messages?topics={topics}")["messages"])

    def count_tables(self, node: str) -> int:
        return len(self.chain.operator(node).request("GET", "/values")["tables"])

    def knows_both_hubs(self, shop: str) -> bool:
        return len(self.chain.operator(shop).request("GET", "/peers")["peers"]) == len(HUBS)

    def has_handled(self, hub: str, count: int) -> bool:
        if len(self.messages(hub, "sales.*")) != count:
            return False
        subscribers = self.chain.operator(hub).request("GET", "/subscribers")["subscribers"]
        return [each["behind"] for each in subscribers] == [0]

    def show_current_prices(self, *shops: str) -> None:
        current = {article: int(cents) for article, cents in self.prices.items()}
        tills = [self.tills[shop] for shop in shops]
        self.chain.wait(
            "the tills have the current prices",
            lambda: all(till.price_list(db) == current and not till.is_stale(db) for db in tills),
        )
        for shop in shops:
            self.show_prices(shop)

    def show_prices(self, shop: str) -> None:
        db = self.tills[shop]
        listed = ", ".join(f"{article} {cents}" for article, cents in till.price_list(db).items())
        print(f"   {shop}: {listed}{' (stale)' if till.is_stale(db) else ''}")

    def show_sales(self) -> None:
        expected = sorted(self.earlier_rows + self.sold)
        self.chain.wait("the database has exactly the tills' sales", lambda: self.sales.rows() == expected)
        print(f"   database: {len(self.sold)} sales, {sum(cents for *_, cents in self.sold)} cents")


def main() -> None:
    folder, database = Path(sys.argv[1]), sys.argv[2]
    for stop in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(stop, lambda number, _: sys.exit(128 + number))

    try:
        with closing(Chain(folder)) as chain:
            Demo(chain, database).run()
    except BaseException:
        print(f"The demo did not finish. Its logs and data are in {folder}.", file=sys.stderr)
        raise
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
