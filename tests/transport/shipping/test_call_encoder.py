"""A module travels as its zip, less the files that the Runner has."""

import io
import json
import struct
import zipfile

from hosts import builder

from pyplay.transport.shipping.call_encoder import CallEncoder
from pyplay.transport.shipping.module_call import ModuleCall


def members(data):
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        assert archive.testzip() is None
        return set(archive.namelist())


def sent_zip(encoder, module):
    frame = encoder.encode(1, ModuleCall(module, b"{}", b"", {}, None, None, {}), {})
    body = 13 + struct.unpack_from(">BII", frame)[2]
    description = json.loads(frame[13:body]).get("describe")
    return description and frame[body : body + description["size"]]


def test_each_file_travels_once():
    encoder = CallEncoder(compiled=False, watches_login=True)
    ping, stat = builder().build("ping"), builder().build("stat")
    assert members(sent_zip(encoder, ping)) == members(ping.zip_bytes)
    assert members(sent_zip(encoder, stat)) == members(stat.zip_bytes) - members(ping.zip_bytes) | {"__main__.py"}
    assert sent_zip(encoder, ping) is None
