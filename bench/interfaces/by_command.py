"""The features through the command line. Each time includes the start of the program."""

import json
import subprocess

from jobs import PROGRAM, TABLE, Job


def run(job: Job, *words: object) -> bytes:
    command = [PROGRAM, *map(str, words), f"--data-dir={job.node.folder}"]
    result = subprocess.run(command, capture_output=True, check=False)
    if result.returncode != 0:
        raise RuntimeError(f"{words[0]}: {result.stderr.decode()}")
    return result.stdout


def submit(job: Job) -> int:
    return run(job, "submit", "--lines", job.file).count(b"  new\n")


def publish(job: Job) -> int:
    lines = run(job, "publish", job.name, "--lines", job.file, "--output=json").splitlines()
    return sum(json.loads(line)["count"] for line in lines)


def consume_transactions(job: Job) -> int:
    reader = [f"--subscriber={job.name}", f"--after={job.after}", f"--count={job.count}"]
    return len(run(job, "watch", "--raw", *reader)) // job.size


def consume_messages(job: Job) -> int:
    reader = [f"--subscriber={job.name}", f"--count={job.count}"]
    return len(run(job, "subscribe", job.name, "--raw", *reader)) // job.size


def replace_values(job: Job) -> int:
    receipt = json.loads(run(job, "values", "replace", TABLE, job.file, "--output=json"))
    return int(receipt["added"] + receipt["changed"])


def read_values(job: Job) -> int:
    return len(json.loads(run(job, "values", "list", TABLE, "--output=json"))["values"])


def export(job: Job) -> int:
    sequences = [f"--after={job.after}", f"--through={job.through}"]
    return int(json.loads(run(job, "export", job.file, *sequences, "--output=json"))["transactions"])


def import_(job: Job) -> int:
    result = json.loads(run(job, "import", job.file, "--output=json"))
    return int(result["stored"] - result["known"])


def backup(job: Job) -> int:
    return int(json.loads(run(job, "backup", job.file, "--output=json"))["transactions"])
