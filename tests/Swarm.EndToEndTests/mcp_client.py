"""Uses `swarm mcp` as an assistant would: mcp_client.py SCENARIO COMMAND..., in an empty folder."""

import asyncio
import json
import os
import signal
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

from mcp import ClientSession, StdioServerParameters
from mcp.client.stdio import stdio_client

SERVER = sys.argv[2:]
MAX_REPLY = 20_000

CAMPAIGN = """
using Swarm.Sdk;
Console.WriteLine($"input: [{Console.In.ReadToEnd()}], arguments: {string.Join(' ', args)}");
Console.WriteLine($"from the environment: {Environment.GetEnvironmentVariable("ARCHIVE_TOKEN")}");
var campaign = new Campaign("loop");
var count = campaign.Step("count").Bash("seq 100000 | tee n.txt").Writes("n.txt");
campaign.Step("total").Bash("echo password=hunter22; tial -1 n.txt >total.txt").Reads(count.Output).Writes("total.txt");
await (await campaign.DispatchAsync()).Completion;
"""

WORKFLOW = """
pegasus: "5.0"
name: slow
transformationCatalog:
  transformations:
    - {name: sleep, sites: [{name: local, pfn: /bin/sleep, type: installed}]}
jobs:
  - {type: job, id: nap, name: sleep, arguments: ["600"], uses: []}
"""

# Its grandchild is an orphan, and ignores SIGTERM.
ENDLESS = """
System.Diagnostics.Process.Start("sh", ["-c", "trap '' TERM; sleep 600 & echo $PPID $! >new; mv new pids"]);
Thread.Sleep(600_000);
"""


@asynccontextmanager
async def connect(*flags: str) -> AsyncIterator[Any]:
    stray: list[object] = []

    async def on_message(message: object) -> None:
        stray.append(message)

    variables = {**os.environ, "ARCHIVE_TOKEN": "opensesame"}
    server = StdioServerParameters(command=SERVER[0], args=[*SERVER[1:], *flags], env=variables)
    async with stdio_client(server) as (read, write), ClientSession(read, write, message_handler=on_message) as session:
        assert (await session.initialize()).serverInfo.name == "swarm"
        yield session
    assert not stray, stray


async def call(session: Any, tool: str, *expected: str, fails: bool = False, **arguments: object) -> str:
    reply = await session.call_tool(tool, arguments)
    text: str = reply.content[0].text
    print(f"> {tool} {arguments}\n{text[:2000]}\n", flush=True)
    assert reply.isError == fails
    assert len(text) <= MAX_REPLY
    assert "hunter22" not in text and "opensesame" not in text
    for part in expected:
        assert part in text, part
    return text


async def reading() -> None:
    async with connect() as session:
        tools = (await session.list_tools()).tools
        acting = {tool.name for tool in tools if not tool.annotations.readOnlyHint}
        assert acting == {"check_campaign", "run_campaign", "cancel_campaign"}
        for tool in tools:
            assert ("--allow-run" in tool.description) == tool.annotations.destructiveHint == (tool.name in acting)
        for name in acting:
            await call(session, name, "--allow-run", fails=True)
        await call(session, "read_docs", "authors/writing.md")
        await call(session, "read_docs", "Activity.Retry(int times)", page="sdk/Activity")
        await call(session, "search_docs", "authors/pipelines.md", query="read a sample sheet")
        await call(session, "list_agents", "solo")
        await call(session, "show_campaign", "Exit code 4", fails=True, campaign="--help")


async def loop() -> None:
    file = Path("-loop.cs")
    async with connect("--allow-run") as session:
        file.write_text(CAMPAIGN.replace("Reads", "Raeds"))
        await call(session, "check_campaign", "error CS1061", fails=True, file=file.name)
        file.write_text(CAMPAIGN)
        await call(
            session, "check_campaign", "input: [], arguments: --agent absent", "environment: ***", "total",
            file=file.name, arguments=["--agent", "absent"])
        assert "loop" not in await call(session, "list_campaigns")
        await call(session, "run_campaign", "Campaign 'loop'", file=file.name)
        await call(session, "follow_campaign", "Failed", wait_seconds=120)
        await call(session, "analyze_campaign", "tial")
        await call(session, "show_activity", "password=***", activity="total")
        await call(session, "read_logs", "password=***", "command not found", failed=True)
        await call(session, "read_logs", "[count] 1\n", "left out", "[count] 100000", activity="count", lines=0)
        file.write_text(CAMPAIGN.replace("tial", "tail"))
        await call(session, "run_campaign", file=file.name, resume="last")
        await call(session, "follow_campaign", "Completed", "reused", wait_seconds=120)
        await call(session, "list_results", "total.txt")


async def pegasus() -> None:
    Path("flow").mkdir()
    Path("flow/workflow.yml").write_text(WORKFLOW)
    async with connect("--allow-run") as session:
        await call(session, "check_campaign", "nap", file="workflow.yml", folder="flow", sites=["local=solo"])
        await call(session, "run_campaign", file="flow/workflow.yml")
        await call(session, "follow_campaign", "call this tool again", wait_seconds=1)
        await call(session, "cancel_campaign", campaign="slow", reason="--agent=absent")
        await call(session, "follow_campaign", "Canceled", wait_seconds=120)
        await call(session, "show_activity", "--agent=absent", activity="@0")


async def until(condition: Callable[[], bool]) -> None:
    async with asyncio.timeout(120):
        while not condition():
            await asyncio.sleep(0.05)


def is_alive(process: str) -> bool:
    try:
        return ") Z " not in Path(f"/proc/{process}/stat").read_text()
    except OSError:
        return False


async def end_during_a_call(how: str) -> None:
    """Speaks the protocol directly, because the client library would kill what the server leaves behind."""
    server = await asyncio.create_subprocess_exec(
        *SERVER, "--allow-run", stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE)
    requests, replies = server.stdin, server.stdout
    assert requests and replies

    def send(method: str, params: object, **more: int) -> None:
        requests.write(json.dumps({"jsonrpc": "2.0", "method": method, "params": params, **more}).encode() + b"\n")

    client = {"name": "test", "version": "1"}
    send("initialize", {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": client}, id=1)
    await replies.readline()
    send("notifications/initialized", {})
    meta = {"progressToken": "check"} if how == "cancel" else {}
    send("tools/call", {"name": "check_campaign", "arguments": {"file": "endless.cs"}, "_meta": meta}, id=2)
    await until(Path("pids").exists)
    processes = Path("pids").read_text().split()
    Path("pids").unlink()
    streams = {os.readlink(f"/proc/{server.pid}/fd/{number}") for number in (0, 1)}
    assert not streams & {Path(os.path.realpath(link)).name for link in Path(f"/proc/{processes[0]}/fd").iterdir()}

    if how == "cancel":
        progress = json.loads(await asyncio.wait_for(replies.readline(), 50))
        assert (progress["method"], progress["params"]["progressToken"]) == ("notifications/progress", "check")
        send("notifications/cancelled", {"requestId": 2})
    elif how == "close":
        requests.close()
    else:
        server.send_signal(signal.Signals[how])
        await server.wait()

    await until(lambda: not any(map(is_alive, processes)))
    requests.close()
    assert all("jsonrpc" in json.loads(line) for line in (await replies.read()).splitlines())
    assert await server.wait() == {"SIGTERM": 130, "SIGKILL": -9}.get(how, 0)


async def ending() -> None:
    Path("endless.cs").write_text(ENDLESS)
    for how in ("cancel", "close", "SIGTERM", "SIGKILL"):
        print(how, flush=True)
        await end_during_a_call(how)
    async with connect("--allow-run") as session:
        await call(session, "check_campaign", "time limit", fails=True, file="endless.cs", timeout_seconds=1)


if __name__ == "__main__":
    asyncio.run({"reading": reading, "loop": loop, "pegasus": pegasus, "ending": ending}[sys.argv[1]]())
