"""Uses the package in programs that fork, end without closing it, or run under gevent or Gunicorn."""

import pickle
import socket
from urllib.request import ProxyHandler, build_opener

import pytest
from programs import SECONDS, Programs
from support import FakeNode
from test_consuming import write_message

from sorcha_peer import Peer

with_and_without_gevent = pytest.mark.parametrize("gevent", [False, True], ids=["threads", "gevent"])


def test_a_host_name_works_after_the_main_thread_has_ended(programs: Programs) -> None:
    assert programs.run("""
        import json
        api = json.load(open(NODE + "/node.json"))["api"].replace("127.0.0.1", "localhost")
        access = {"api": api, "token_file": NODE + "/api.token"}
        late, unclosed = Peer(**access), Peer(**access)

        async def publish():
            async with AsyncPeer(**access) as peer:
                await peer.topic(TOPIC).publish("asyncio")

        def work():
            threading.main_thread().join()
            late.topic(TOPIC).publish("thread")
            asyncio.run(publish())

        threading.Thread(target=work).start()
        unclosed.topic(TOPIC, linger=3600).send("exit").add_done_callback(lambda _: print("called"))
        """) == ("called\n", "")
    assert programs.stored() == ["thread", "asyncio", "exit"]


@with_and_without_gevent
def test_a_child_that_ends_does_not_stall_its_parent(programs: Programs, gevent: bool) -> None:
    source = """
        peer = Peer(NODE)
        peer.topic(TOPIC).publish("before")
        if os.fork() == 0:
            with Peer(NODE) as own:
                own.topic(TOPIC).publish("child")
            sys.exit()
        assert os.wait()[1] == 0
        peer.topic(TOPIC).publish("after")
        """
    assert programs.run(source, gevent) == ("", "")
    assert programs.stored() == ["before", "child", "after"]


@with_and_without_gevent
def test_a_child_uses_an_inherited_peer_and_leaves_the_rest_to_its_parent(programs: Programs, gevent: bool) -> None:
    source = """
        with Peer(NODE) as peer:
            topic = peer.topic(TOPIC, linger=3600)
            topic.publish("before")
            messages = topic.messages(0)
            next(messages)
            with topic.subscriber(TOPIC) as subscriber:
                waiting = topic.send("parent")
                if os.fork() == 0:
                    for call in (waiting.result, lambda: next(messages), lambda: subscriber.consume(id)):
                        try:
                            call()
                        except RuntimeError as error:
                            print(error)
                    topic.send("child")
                    sys.exit()
                assert os.wait()[1] == 0
                assert next(messages).text == "child"
        """
    output, errors = programs.run(source, gevent)
    assert (output.count("get a new one from the Peer"), errors) == (3, "")
    assert programs.stored() == ["before", "child", "parent"]


def test_a_child_does_not_keep_its_parents_connection_open(programs: Programs, fake: FakeNode) -> None:
    programs.write(f"""
        messages = Peer(api={fake.url!r}, token="t").topic("t").messages(0)
        next(messages)
        if os.fork() != 0:
            messages.close()
        signal.pause()
        """)
    with programs.start("program.py"):
        stream = fake.next()
        stream.begin()
        write_message(stream, 1)
        stream.connection.settimeout(SECONDS)
        assert stream.connection.recv(1) == b""


@pytest.mark.parametrize("method", ["fork", "forkserver"])
def test_a_child_of_multiprocessing_sends_its_messages_after_its_threads(programs: Programs, method: str) -> None:
    assert programs.run(f"""
        from concurrent.futures import ThreadPoolExecutor
        pool = ThreadPoolExecutor()

        def send_late(topic):
            threading.main_thread().join()
            topic.send("thread")

        def work(has_threads):
            topic = Peer(NODE).topic(TOPIC, linger=3600)
            topic.send("child")
            if has_threads:
                pool.submit(int).result()
                threading.Thread(target=send_late, args=[topic]).start()

        if __name__ == "__main__":
            for has_threads in (False, True):
                child = multiprocessing.get_context({method!r}).Process(target=work, args=[has_threads])
                child.start()
                child.join()
        """) == ("", "")
    assert programs.stored() == ["child", "child", "thread"]


def test_a_worker_of_a_pool_sends_its_messages_when_it_is_terminated(programs: Programs) -> None:
    assert programs.run("""
        def work(text):
            topic.send(text)

        def connect():
            global topic
            topic = Peer(NODE).topic(TOPIC, linger=3600)

        with multiprocessing.get_context("fork").Pool(1, connect) as pool:
            pool.map(work, "ab")
        """) == ("", "")
    assert programs.stored() == ["a", "b"]


def test_a_peer_cannot_be_passed_to_another_process(peer: Peer) -> None:
    with pytest.raises(TypeError, match="create one in that process"):
        pickle.dumps(peer.topic("t"))


def test_an_unclosed_async_peer_reports_its_messages_however_its_loop_ends(programs: Programs) -> None:
    _, errors = programs.run("""
        async def send(topic, linger):
            await AsyncPeer(NODE).topic(topic, linger=linger).send("a")

        asyncio.run(send("lingering", 3600))
        asyncio.run(send("leaving", 0))
        print("later", file=sys.stderr)
        asyncio.new_event_loop().run_until_complete(send("stopped", 3600))
        """)
    at_once, at_exit = errors.split("later\n")
    assert "1 messages in lingering may be unpublished" in at_once and "in leaving" in at_once
    assert "1 messages in stopped may be unpublished" in at_exit and "lingering" not in at_exit


def test_a_log_handler_that_publishes_does_not_hide_lost_messages(programs: Programs) -> None:
    _, errors = programs.run("""
        class ToTopic(logging.Handler):
            def emit(self, record):
                peer.topic("logs").publish(self.format(record))

        logging.basicConfig(handlers=[ToTopic()])
        peer = Peer("nowhere")
        peer.topic("orders").send("a")
        try:
            peer.close(0.5)
        except PeerError:
            pass
        """)
    assert "1 messages in orders may be unpublished" in errors


def test_a_stopped_queue_listener_does_not_hide_lost_messages(programs: Programs) -> None:
    _, errors = programs.run("""
        import logging.handlers, queue
        logging.basicConfig(handlers=[logging.handlers.QueueHandler(queue.SimpleQueue())])
        Peer("nowhere").topic("orders").send("a")
        """)
    assert "1 messages in orders may be unpublished" in errors


def test_ctrl_c_at_the_end_does_not_keep_another_peer_from_sending(programs: Programs) -> None:
    _, errors = programs.run("""
        def interrupt(_):
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
            threading.Event().wait()

        signal.signal(signal.SIGINT, signal.default_int_handler)
        Peer(NODE).topic(TOPIC, linger=3600).send("first").add_done_callback(interrupt)
        Peer(NODE).topic(TOPIC, linger=3600).send("second")
        """)
    assert "KeyboardInterrupt" in errors
    assert programs.stored() == ["first", "second"]


def test_a_signal_handler_can_publish_while_its_thread_sends(programs: Programs) -> None:
    assert programs.run("""
        import sorcha_peer

        def interrupt(frame, event, argument):
            if event == "line" and frame.f_lineno not in seen.setdefault(frame.f_code, set()):
                seen[frame.f_code].add(frame.f_lineno)
                signal.raise_signal(signal.SIGUSR1)
            return interrupt if frame.f_code.co_filename.startswith(sorcha_peer.__path__[0]) else None

        seen = {}
        with Peer(NODE) as peer:
            signal.signal(signal.SIGUSR1, lambda *_: peer.topic(TOPIC).publish("signal"))
            sys.settrace(interrupt)
            peer.topic(TOPIC).send("sent")
            sys.settrace(None)
        """) == ("", "")
    assert set(programs.stored()) == {"signal", "sent"}


def test_several_peers_and_asyncio_work_under_gevent(programs: Programs) -> None:
    source = """
        import gevent

        def work(text):
            with Peer(NODE) as own:
                own.topic(TOPIC).publish(text)

        async def publish():
            async with AsyncPeer(NODE) as own:
                await own.topic(TOPIC).publish("d")

        with Peer(NODE) as first:
            messages = first.topic(TOPIC).messages(0)
            with gevent.Timeout(0.1, False):
                next(messages)
            gevent.joinall([gevent.spawn(work, text) for text in "abc"], raise_error=True)
            asyncio.run(publish())
            print(*sorted(next(messages).text for _ in "abcd"))
        Peer(NODE).topic(TOPIC, linger=3600).send("exit")
        """
    assert programs.run(source, gevent=True) == ("a b c d\n", "")
    assert programs.stored()[-1] == "exit"


def test_a_peer_works_after_a_late_patch_and_reports_what_it_cannot_wait_for(programs: Programs) -> None:
    output, errors = programs.run("""
        import gevent.monkey
        peer = Peer(NODE)
        peer.topic(TOPIC, linger=3600).send("early")
        gevent.monkey.patch_all(ssl=False)
        peer.topic(TOPIC).publish("a")
        subscriber = peer.topic(TOPIC).subscriber(TOPIC, after=0)
        subscriber.consume(lambda _: subscriber.stop())
        peer.topic(TOPIC, linger=3600).send("b").add_done_callback(lambda _: print("called"))
        """)
    assert output == "called\n" and "1 messages may be unpublished: call gevent's patch_all() before" in errors
    assert programs.stored() == ["a", "b"]


def test_a_partial_patch_of_gevent_is_refused(programs: Programs) -> None:
    for excluded in ("select", "thread"):
        output, _ = programs.run(f"""
            import gevent.monkey
            gevent.monkey.patch_all({excluded}=False, ssl=False)
            try:
                Peer(NODE).topic(TOPIC).publish("a")
            except RuntimeError as error:
                print(error)
            """)
        assert "without excluding either" in output


@pytest.mark.parametrize("worker", ["sync", "gthread", "gevent"])
def test_the_workers_of_gunicorn_use_a_preloaded_peer_and_send_when_they_end(programs: Programs, worker: str) -> None:
    source = """
        peer = Peer(NODE)
        peer.topic(TOPIC).publish("loaded")

        def application(request, respond):
            peer.topic(TOPIC).publish("published")
            peer.topic(TOPIC, linger=3600).send("sent")
            respond("200 OK", [])
            return []
        """
    programs.write(source, gevent=worker == "gevent")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        options = f"--preload --workers 2 --worker-class {worker} --bind fd://{listener.fileno()} program:application"
        with programs.start("-m", "gunicorn", *options.split(), descriptors=(listener.fileno(),)) as server:
            for _ in range(4):
                url = f"http://127.0.0.1:{listener.getsockname()[1]}"
                build_opener(ProxyHandler({})).open(url, timeout=SECONDS).close()
            server.terminate()
            _, errors = server.communicate(timeout=SECONDS)
    assert "Traceback" not in errors, errors
    assert sorted(programs.stored()) == ["loaded"] + 4 * ["published"] + 4 * ["sent"]
