#!/usr/bin/python3
"""A gRPC proxy between two Unix sockets that appends every call to a file, one JSON object a line.

usage: record_requests.py LISTEN_SOCKET AGENT_SOCKET FILE
"""

import base64
import json
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc


def main(listen: str, agent: str, path: str) -> None:
    channel = grpc.insecure_channel(f"unix:{agent}")

    def forward(method: str, requests: Iterator[bytes], context: Any) -> Iterator[bytes]:
        messages = list(requests)
        call = channel.stream_stream(method)(iter(messages))
        status = 0
        try:
            yield from call
        except grpc.RpcError:
            status = call.code().value[0]
            context.set_trailing_metadata(call.trailing_metadata())
            context.abort(call.code(), call.details())
        finally:
            encoded = [base64.b64encode(message).decode() for message in messages]
            with open(path, "a", encoding="utf-8") as file:
                print(json.dumps({"method": method, "messages": encoded, "status": status}), file=file)

    class EveryMethod:
        def service(self, details: Any) -> Any:
            return grpc.stream_stream_rpc_method_handler(lambda r, c: forward(details.method, r, c))

    server = grpc.server(ThreadPoolExecutor(4), handlers=[EveryMethod()])
    server.add_insecure_port(f"unix:{listen}")
    server.start()
    server.wait_for_termination()


if __name__ == "__main__":
    main(*sys.argv[1:])
