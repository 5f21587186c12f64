"""The published amazon.aws collection, and moto's imitation of AWS on loopback."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
import zipfile
from contextlib import closing, contextmanager
from http.client import HTTPConnection

import boto3
import pytest
from botocore.config import Config
from waiting import wait_until

ENVIRON = {
    "AWS_ACCESS_KEY_ID": "dummy-id",
    "AWS_SECRET_ACCESS_KEY": "dummy-key",
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_CONFIG_FILE": os.devnull,
    "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
}
REGION = "us-east-1"


class Account:
    """A playbook whose tasks all go to `url`, and clients that stand for someone at the console."""

    def __init__(self, pyplay, url, ec2, s3):
        self.pyplay, self.url, self.ec2, self.s3 = pyplay, url, ec2, s3

    def write(self, *tasks, names_region=True):
        connection = {"endpoint_url": self.url} | ({"region": REGION} if names_region else {})
        play = {
            "hosts": "localhost",
            "gather_facts": False,
            "vars": {"ansible_python_interpreter": sys.executable},
            "module_defaults": {"group/amazon.aws.aws": connection},
            "tasks": tasks,
        }
        (self.pyplay.root / "site.yml").write_text(json.dumps([play]))

    def run(self, command, *words, code=0):
        approval = ["--auto-approve"] if command in ("apply", "destroy") else []
        subject = [] if command == "drift" else ["site.yml"]
        done = self.pyplay(command, *subject, *approval, *words)
        print(done.out, done.err)  # noqa: T201  # shown if the test fails
        assert done.code == code
        return done.out

    def instances(self):
        """Return the tags of each instance that has not been terminated, by id."""
        found = (each for group in self.ec2.describe_instances()["Reservations"] for each in group["Instances"])
        return {each["InstanceId"]: _tags(each) for each in found if each["State"]["Name"] != "terminated"}

    def vpcs(self):
        """Return the tags of each VPC but the default one, by id."""
        return {each["VpcId"]: _tags(each) for each in self.ec2.describe_vpcs()["Vpcs"] if not each["IsDefault"]}


def _tags(described):
    return {tag["Key"]: tag["Value"] for tag in described.get("Tags", ())}


def _accepts(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def imitation(directory):
    """Unpack the collection into `directory`, and start moto. Yield its URL."""
    wheel = os.environ.get("PYPLAY_ANSIBLE_WHEEL") or pytest.skip("PYPLAY_ANSIBLE_WHEEL names no wheel of ansible")
    with zipfile.ZipFile(wheel) as archive:
        names = [name for name in archive.namelist() if name.startswith("ansible_collections/amazon/aws/")]
        archive.extractall(directory, names)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    with (
        (directory / "moto.log").open("w") as log,
        subprocess.Popen(
            [sys.executable, "-m", "moto.server", "--host", "127.0.0.1", "--port", str(port)],
            env=ENVIRON | {"HOME": str(directory), "MOTO_EC2_LOAD_DEFAULT_AMIS": "false"},
            stdout=log,
            stderr=log,
        ) as server,
    ):
        try:
            assert wait_until(lambda: _accepts(port))
            yield f"http://127.0.0.1:{port}"
        finally:
            server.kill()


@contextmanager
def account(pyplay, monkeypatch, url):
    """Yield an empty account of the imitation at `url`."""
    with closing(HTTPConnection(url.removeprefix("http://"))) as connection:
        connection.request("POST", "/moto-api/reset")
        assert connection.getresponse().status == 200
    pyplay.environ |= ENVIRON | {"AWS_ENDPOINT_URL": url}
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)
    for name, value in ENVIRON.items():
        monkeypatch.setenv(name, value)
    session, options = boto3.Session(region_name=REGION), {"endpoint_url": url, "config": Config(proxies={})}
    with closing(session.client("ec2", **options)) as ec2, closing(session.client("s3", **options)) as s3:
        yield Account(pyplay, url, ec2, s3)
