"""A TCP proxy that adds a round-trip time to the fleet's connections."""

from __future__ import annotations

import asyncio

from pyplay_lab.hosts import FLEET_PORT, PROXY_PORT


async def delay_line(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, opened: float, delay: float) -> None:
    """Copy a stream so that each byte leaves `delay` after it came (or after `opened`)."""
    clock = asyncio.get_running_loop().time
    line: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(maxsize=2048)

    async def fill() -> None:
        data = b"-"
        while data:
            try:
                data = await reader.read(65536)
            except OSError:
                data = b""
            await line.put((max(clock(), opened) + delay, data))

    filler = asyncio.create_task(fill())
    try:
        while True:
            due, data = await line.get()
            await asyncio.sleep(due - clock())
            if not data:
                break
            writer.write(data)
            await writer.drain()
        if writer.can_write_eof():
            writer.write_eof()
    except OSError:
        writer.close()
    finally:
        filler.cancel()


async def proxy(rtt: float) -> None:
    """127.1.x.y:PROXY_PORT -> the same address's FLEET_PORT, `rtt` seconds of round trip away."""

    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        opened = asyncio.get_running_loop().time() + rtt  # when a remote handshake would be done
        here, there = writer.get_extra_info("sockname")[0], writer.get_extra_info("peername")[0]
        try:
            if not (here.startswith("127.") and there.startswith("127.")):
                return
            await asyncio.sleep(1.5 * rtt)
            up_reader, up_writer = await asyncio.open_connection(here, FLEET_PORT)
            try:
                await asyncio.gather(
                    delay_line(reader, up_writer, opened, rtt / 2), delay_line(up_reader, writer, 0, rtt / 2)
                )
            finally:
                up_writer.close()
        except OSError:
            pass
        finally:
            writer.close()

    server = await asyncio.start_server(relay, "0.0.0.0", PROXY_PORT, backlog=4096)
    await server.serve_forever()
