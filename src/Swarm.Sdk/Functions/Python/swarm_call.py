"""Calls the Python functions of a campaign (docs/design/programs.md). It needs only the standard library.

Values travel in the JSON of C# functions. A "form" describes their C# type, which that JSON leaves out.
"""
from __future__ import annotations

import base64
import contextlib
import dataclasses
import datetime
import enum
import functools
import importlib
import importlib.util
import inspect
import json
import math
import operator
import os
import pathlib
import pickle
import re
import select
import shutil
import signal
import socket
import stat
import struct
import sys
import tarfile
import tempfile
import threading
import time
import traceback
import typing
from collections.abc import Iterator, Mapping
from typing import Any

VALUE, ATTACHMENTS, STATE = "value.json", "value.json.files", ".swarm-state"
MAX_LOGGED_BYTES, MAX_INLINE_ITEMS, BUFFER_BYTES = 2048, 4096, 1 << 18
CODES = {"<f8": "d", "<f4": "f", "<f2": "e", "<i8": "q", "<i4": "i", "<i2": "h", "|i1": "b",
         "<u8": "Q", "<u4": "I", "<u2": "H", "|u1": "B", "|b1": "?"}


class ShapeError(TypeError):
    """A value does not have the type that the other language declares."""


class Record(dict[str, Any]):
    """A C# record for a parameter without a class. A field is a key and an attribute, in either language's spelling."""

    def __init__(self, *fields: Any) -> None:
        super().__init__(*fields)
        self.__dict__ = self

    def __missing__(self, name: str) -> Any:
        return {plain(key): value for key, value in dict.items(self)}[plain(name)]

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or plain(name) not in map(plain, self):
            raise AttributeError(f"the record has no field {name!r}, only {', '.join(self)}")
        return self[name]

    def __reduce__(self) -> Any:
        return Record, (list(dict.items(self)),)


def plain(name: object) -> str:
    return str(name).replace("_", "").lower()


def snake(name: str) -> str:
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_", name).lower()


@functools.cache
def numpy() -> Any:
    return importlib.import_module("numpy") if importlib.util.find_spec("numpy") else None


def hints_of(owner: Any) -> dict[str, Any]:
    try:
        return typing.get_type_hints(owner)
    except Exception:  # noqa: BLE001 - working code may have annotations that cannot be evaluated
        return {}


def nest(items: list[Any], shape: list[int]) -> list[Any]:
    size = math.prod(shape[1:])
    return items if len(shape) < 2 else [nest(items[i * size:(i + 1) * size], shape[1:]) for i in range(shape[0])]


class Reader:
    """Makes Python values of sources and their forms."""

    def __init__(self, forms: dict[str, Any], folder: str) -> None:
        self.forms, self.folder = forms, folder
        self.pickles: list[Any] = []

    def source(self, source: dict[str, Any], form: Any) -> Any:
        if "bundled" in source:
            return self.source(read_json(source["bundled"]), form)
        if "json" in source:
            return self.value(source["json"], form)
        if "result" in source:
            reader = Reader(self.forms, os.path.abspath(os.path.dirname(source["result"])))
            reader.pickles = self.pickles
            return reader.value(read_json(source["result"]), form)
        return list(self.items(source, form.get("list") or form["array"]))

    def items(self, source: dict[str, Any], item: Any) -> Iterator[Any]:
        if "bundled" in source:
            yield from self.items(read_json(source["bundled"]), item)
        elif "each" in source:
            yield from (self.source(one, item) for one in source["each"])
        elif "lists" in source:
            every = [one for part in source["lists"] for one in self.items(part, item)]
            yield from every[source["skip"]:source["skip"] + source["take"]]
        elif "folder" in source:
            for part in sorted(os.listdir(source["folder"])):
                yield from self.items({"result": f"{source['folder']}/{part}/{VALUE}"}, item)
        else:
            yield from self.source(source, {"list": item})

    def value(self, data: Any, form: Any) -> Any:
        while isinstance(form, str) and form in self.forms:
            form = self.forms[form]
        if data is None or form == "json":
            return data
        kind = form if isinstance(form, str) else next(iter(form))
        if kind == "nullable":
            return self.value(data, form[kind])
        if kind == "future":
            return self.source(data, form[kind])
        if kind in ("record", "tuple", "dict") and isinstance(data, list) and len(data) == 1 and is_tagged(data[0]):
            return self.tagged(data[0], form)
        if kind != "dict" and is_tagged(data):
            return self.tagged(data, form)
        return self.untagged(data, form, kind)

    def tagged(self, data: dict[str, Any], form: Any) -> Any:
        if data.keys() & {"$ref", "$row", "$rows"}:
            raise ShapeError("it has a cycle, or is nested too deep")
        form = self.forms.get(data.get("$type", ""), form)
        rest = {name: part for name, part in data.items() if name[0] != "$"}
        return self.value(data.get("$items", data.get("$value", rest)), form)

    def untagged(self, data: Any, form: Any, kind: str) -> Any:
        if kind in ("file", "pickle"):
            path = os.path.join(self.folder, data)
            if kind == "file":
                return path
            with open(path, "rb") as file:
                self.pickles.append(pickle.load(file))
            return self.pickles[-1]
        if kind == "array":
            return self.array(data, form[kind])
        if kind == "list":
            return [self.value(one, form[kind]) for one in data]
        if kind == "dict":
            key, item = form[kind]
            if isinstance(data, list):
                return {self.value(pair["key"], key): self.value(pair["value"], item) for pair in data}
            return {self.value(name, key): self.value(part, item) for name, part in data.items()}
        if kind == "tuple":
            return tuple(self.value(data[name], part) for name, part in form[kind].items())
        if kind == "complex":
            return complex(float(data["m_real"]), float(data["m_imaginary"]))
        if kind == "time":
            # Before Python 3.11, the parser takes neither a Z nor seven digits.
            text = re.sub(r"\.(\d+)", lambda digits: "." + digits[1].ljust(6, "0")[:6], data)
            return datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))
        if kind in CODES:
            return str(data).lower() == "true" if kind == "|b1" else (float if "f" in kind else int)(data)
        if isinstance(data, dict):
            fields = form["record"] if kind == "record" else {}
            return Record((snake(name), self.value(part, fields.get(name, "any"))) for name, part in data.items())
        return [self.value(one, "any") for one in data] if isinstance(data, list) else data

    def array(self, data: Any, item: Any) -> Any:
        shape, values = ([len(data)], data) if isinstance(data, list) else (data["shape"], data.get("values"))
        if values is not None:
            values = [self.value(one, item) for one in values]
            is_numeric = isinstance(item, str) and item in CODES and numpy()
            return numpy().array(values, item).reshape(shape) if is_numeric else nest(values, shape)
        path = os.path.join(self.folder, data["npy"])
        if numpy():
            return numpy().load(path)
        layout = struct.Struct(f"<{math.prod(shape)}{CODES[item]}")
        return nest(list(layout.unpack(pathlib.Path(path).read_bytes()[-layout.size:])), shape)


def is_tagged(data: Any) -> bool:
    return isinstance(data, dict) and next(iter(data), "").startswith("$")


def read_json(path: str) -> Any:
    for line in os.environ.get("SWARM_VALUES", "").splitlines():
        if line.partition(" ")[2] == path:
            return json.loads(base64.b64decode(line.partition(" ")[0]))
    text = pathlib.Path(path).read_text("utf-8")
    return json.loads(fill_items(text) if path.startswith(".swarm-value-") else text)


def fill_items(text: str) -> str:
    """Puts the item of a block in place of its placeholders."""
    def fill(match: re.Match[str]) -> str:
        item = os.environ.get("SWARM_ITEM_" + match[1].replace(".", "_").upper())
        return match[0] if item is None else json.dumps(item)[1:-1]
    return re.sub(r"(?:%|\\u0025){2}([1-8]\.[a-z0-9]{1,6})(?:%|\\u0025){2}", fill, text)


def fit(value: Any, hint: Any) -> Any:
    """Gives a value the class that an annotation names. Other annotations are not checked, as in Python."""
    kind, parts = typing.get_origin(hint) or hint, [part for part in typing.get_args(hint) if part is not type(None)]
    if value is None or hint is None:
        return value
    if len(parts) == 1 and type(None) in typing.get_args(hint):
        return fit(value, parts[0])
    if not isinstance(kind, type):
        return value
    if dataclasses.is_dataclass(kind) or hasattr(kind, "_fields"):
        return value if isinstance(value, kind) else construct(kind, value)
    if issubclass(kind, enum.Enum) and isinstance(value, str):
        named = [one for one in kind if plain(one.name) == plain(value)]
        return named[0] if named else kind(value)
    if issubclass(kind, pathlib.PurePath) and isinstance(value, str):
        return kind(value)
    is_array = type(value).__name__ == "ndarray"
    if kind.__name__ == "ndarray" and isinstance(value, (list, tuple)):
        return numpy().asarray(value)
    if kind in (list, tuple, set, frozenset, bytes) and is_array:
        value = value.tolist()
    if isinstance(value, list) and kind.__module__ in ("builtins", "collections.abc") and kind is not object:
        items = [fit(one, parts[0]) for one in value] if len(parts) == 1 or ... in parts else value
        return kind(items) if kind in (tuple, set, frozenset, bytes) else items
    if isinstance(value, dict) and len(parts) == 2:
        return {key: fit(one, parts[1]) for key, one in dict.items(value)}
    return value


def construct(kind: type, value: Any) -> Any:
    hints, parameters = hints_of(kind), inspect.signature(kind).parameters
    if not isinstance(value, (dict, tuple)):
        raise ShapeError(f"it is {describe(value)}, not a {kind.__name__}")
    pairs = dict.items(value) if isinstance(value, dict) else zip(parameters, value)
    given = {plain(name): part for name, part in pairs}
    missing = [name for name, one in parameters.items() if plain(name) not in given and one.default is one.empty]
    if missing:
        raise ShapeError(f"it has no field '{missing[0]}', which {kind.__name__} needs")
    return kind(**{name: fit(given[plain(name)], hints.get(name)) for name in parameters if plain(name) in given})


def describe(value: Any) -> str:
    name = type(value).__name__
    return "None" if value is None else f"{'an' if name[0] in 'aeiouAEIOU' else 'a'} {name}"


class Writer:
    """Makes the JSON of a result, and writes its attachments."""

    def __init__(self, forms: dict[str, Any], folder: str) -> None:
        self.forms, self.folder, self.count = forms, folder, 0

    def attach(self, name: str) -> tuple[str, pathlib.Path]:
        self.count += 1
        name = f"{ATTACHMENTS}/{name.replace('#', str(self.count), 1)}"
        path = pathlib.Path(self.folder, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        return name, path

    def value(self, value: Any, form: Any, place: str) -> Any:
        form = self.forms.get(form, form) if isinstance(form, str) else form
        kind = form if isinstance(form, str) else next(iter(form))
        if kind == "nullable":
            return None if value is None else self.value(value, form[kind], place)
        if kind == "pickle":
            name, path = self.attach("#/object.pickle")
            with path.open("wb") as file:
                pickle.dump(value, file, protocol=4)
            return name
        if getattr(value, "ndim", None) == 0 and hasattr(value, "item"):
            value = value.item()
        try:
            return self.convert(value, form, kind, place)
        except ShapeError:
            raise
        except (TypeError, ValueError, AttributeError, struct.error) as unfit:
            wanted = form.get("name") if isinstance(form, dict) else self.forms.get(f"name {form}")
            raise ShapeError(f"{place} is {describe(value)}, which is no C# {wanted}: {unfit}") from None

    def convert(self, value: Any, form: Any, kind: str, place: str) -> Any:
        if kind in CODES:
            return number(value, kind)
        if kind == "json":
            return json.loads(json.dumps(value, default=loosen, allow_nan=False))
        if kind == "complex":
            return {"m_real": number(value.real, "<f8"), "m_imaginary": number(value.imag, "<f8")}
        if kind == "time":
            return value.isoformat()
        if kind == "file":
            name, path = self.attach(f"#/{os.path.basename(value)}")
            shutil.copy(value, path)
            return name
        if kind == "enum":
            names = {plain(name): name for name in form[kind]}
            return names.get(plain(getattr(value, "name", value))) or fail(f"it is none of {', '.join(form[kind])}")
        if kind == "text":
            return value if isinstance(value, str) else os.fspath(value)
        if kind == "dict":
            key, item = form[kind]
            pairs = [(self.value(name, key, place), self.value(part, item, f"{place}[{name!r}]"))
                     for name, part in (dict.items(value) if isinstance(value, Record) else value.items())]
            return dict(pairs) if form["named"] else [{"key": name, "value": part} for name, part in pairs]
        if kind == "record":
            return {name: self.value(field_of(value, name), part, f"{place}.{name}")
                    for name, part in form[kind].items()}
        if isinstance(value, (str, Mapping)):
            fail("it must be a sequence")
        if kind == "array":
            return self.array(value, form[kind], form["rank"], place)
        if kind == "list":
            return [self.value(one, form[kind], f"{place}[{i}]") for i, one in enumerate(value)]
        if len(value) != len(form[kind]):
            fail(f"it has {len(value)} items")
        return {name: self.value(one, part, f"{place}[{i}]")
                for i, (one, (name, part)) in enumerate(zip(value, form[kind].items()))}

    def array(self, value: Any, item: Any, rank: int, place: str) -> Any:
        is_numeric = isinstance(item, str) and item in CODES
        if hasattr(value, "filled") and numpy().ma.is_masked(value):
            fail("it has masked items; call its method filled")
        if is_numeric and hasattr(value, "__array__"):
            array = numpy().asarray(value)
            if array.ndim != rank:
                fail(f"its shape is {array.shape}")
            if array.size > MAX_INLINE_ITEMS:
                copy = numpy().ascontiguousarray(array, item)
                if array.dtype.kind not in "biuf" or ("f" not in item and not numpy().array_equal(array, copy)):
                    fail(f"its items are {array.dtype}")
                return self.npy(list(array.shape), item, copy.reshape(-1).view("u1"))
            shape, items = list(array.shape), array.reshape(-1).tolist()
        else:
            shape, items = [], [value]
            for _ in range(rank):
                rows = [list(row) for row in items]
                if len(set(map(len, rows))) > 1:
                    fail("its rows differ in length")
                shape, items = [*shape, len(rows[0]) if rows else 0], [one for row in rows for one in row]
        values = [self.value(one, item, f"{place}[{i}]") for i, one in enumerate(items)]
        return values if rank == 1 else {"shape": shape, "values": values}

    def npy(self, shape: list[int], item: str, content: Any) -> Any:
        text = f"{{'descr': '{item}', 'fortran_order': False, 'shape': ({''.join(f'{n},' for n in shape)})}}"
        text = text.ljust((10 + len(text)) // 64 * 64 + 53) + "\n"
        name, path = self.attach("#.npy")
        with path.open("wb") as file:
            file.write(b"\x93NUMPY\x01\x00" + struct.pack("<H", len(text)) + text.encode())
            file.write(content)
        return {"shape": shape, "npy": name}


def fail(why: str) -> typing.NoReturn:
    raise ValueError(why)


def number(value: Any, code: str) -> Any:
    if code == "|b1":
        return bool(value) if value in (False, True) else fail("it is neither true nor false")
    if "f" not in code:
        value = int(value) if isinstance(value, float) and value.is_integer() else int(operator.index(value))
        struct.pack(f"<{CODES[code]}", value)
        return value
    value = fail("it is text") if isinstance(value, (str, bytes)) else float(value)
    return value if math.isfinite(value) else json.dumps(value)


def field_of(value: Any, name: str) -> Any:
    is_mapping = isinstance(value, Mapping)
    for key in value if is_mapping else dir(value):
        if plain(key) == plain(name) and (is_mapping or key[0] != "_"):
            return value[key] if is_mapping else getattr(value, key)
    fail(f"it has no field '{snake(name)}'")


def loosen(value: Any) -> Any:
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return value.tolist() if hasattr(value, "tolist") else fail(f"{describe(value)} is no JSON")


def signature(function: Any) -> tuple[list[str], dict[str, Any]]:
    """The names of the positional parameters, and the annotations of all."""
    try:
        parameters = inspect.signature(function).parameters.values()
    except ValueError:  # Some functions of C have none.
        return [], {}
    names = [one.name for one in parameters if one.kind <= one.POSITIONAL_OR_KEYWORD]
    return names, hints_of(function.__init__ if inspect.isclass(function) else function)


known_signature = functools.lru_cache(signature)


class Function:
    """A function with the annotations of its parameters."""

    def __init__(self, function: Any) -> None:
        self.function = function
        self.names, self.hints = (known_signature if inspect.isroutine(function) else signature)(function)

    def argument(self, key: int | str, read: typing.Callable[[], Any]) -> Any:
        name = key if isinstance(key, str) else self.names[key] if key < len(self.names) else str(key + 1)
        try:
            return fit(read(), self.hints.get(name))
        except ShapeError as unfit:
            raise ShapeError(f"argument '{name}': {unfit}") from None

    def __call__(self, *values: Any, **keywords: Any) -> Any:
        result = self.function(*values, **keywords)
        if not inspect.iscoroutine(result):
            return result
        return importlib.import_module("asyncio").run_coroutine_threadsafe(result, event_loop()).result()


@functools.cache
def event_loop() -> Any:
    """It has a thread of its own, so that the tasks of a service go on between its calls."""
    def run() -> None:
        while True:
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                loop.run_forever()

    loop = importlib.import_module("asyncio").new_event_loop()
    threading.Thread(target=run, daemon=True).start()
    return loop


class Answer(typing.NamedTuple):
    """The end of a service's call, which is kept until the log has it."""

    seen: int  # the last call before it that may have changed the object
    failed: int | None  # its attempt if that has failed, because another must run again
    head: bytes
    folder: str | None


class Host:
    """The state of this process between calls."""

    def __init__(self) -> None:
        self.home = os.getcwd()
        self.item: list[Any] = []
        self.service: Any = None
        self.answers: dict[int, Answer] = {}
        self.changed, self.saved, self.next_save, self.draft = -1, -1, 0.0, ""

    def find(self, call: dict[str, Any]) -> Any:
        module, name = call["python"], call["name"]
        if not module:
            found = functools.reduce(getattr, name.split("."), self.service)
            return found if callable(found) else lambda: found
        folder = self.home
        if module.endswith(".py"):
            folder, module = os.path.split(os.path.join(self.home, module[:-3]))
            while os.path.exists(os.path.join(folder, "__init__.py")) and folder != self.home:
                folder, package = os.path.split(folder)
                module = f"{package}.{module}"
        if folder not in sys.path:
            sys.path.insert(0, folder)
            if os.path.exists(os.path.join(folder, module + ".py")):
                sys.modules.pop(module, None)  # It may be named like a module that this program has imported.
        return functools.reduce(getattr, name.split("."), importlib.import_module(module))

    def run(self) -> bytes | None:
        """Runs the call that the variables describe, and returns its value unless it has none."""
        call = json.loads(fill_items(os.environ["SWARM_CALL"]))
        sources = json.loads(fill_items(os.environ["SWARM_ARGUMENTS"]))
        folder, function = os.getcwd(), Function(self.find(call))
        reader, writer = Reader(call["forms"], folder), Writer(call["forms"], os.environ.get("SWARM_OUTPUTDIR", folder))
        is_map = call["mode"] == "Map"
        shared = call["function"]
        shared = read_json(shared["bundled"]) if "bundled" in shared else shared
        given = zip(call["keys"], shared["each"] if is_map else sources, call["parameters"])
        values = {key: function.argument(key, functools.partial(reader.source, *one)) for key, *one in given}
        rest = [value for key, value in values.items() if isinstance(key, int)]
        keywords = {key: value for key, value in values.items() if isinstance(key, str)}

        def call_once(*first: Any) -> Any:
            result = function(*first, *rest, **keywords)
            if call["python"] and "SWARM_SERVICE" in os.environ:
                self.service = result
            json_value = call["result"] and writer.value(result, call["result"], "its result")
            os.chdir(folder)
            return json_value

        if is_map:
            value = []
            for item in reader.items(sources[0], call["item"]):
                self.item = [item]
                value.append(call_once(function.argument(0, self.item.copy().pop)))
                self.item = []
        else:
            before = None if call["result"] or "SWARM_SERVICE" in os.environ else pickle.dumps(reader.pickles)
            value = call_once()
            if before is not None and before != pickle.dumps(reader.pickles):
                print("swarm: the call has a warning: the function has changed its copy of an object from a future, "
                      "and the change is lost. Return the object, or keep it in a service.", file=sys.stderr)
        return (json.dumps(value, separators=(",", ":")) + "\n").encode() if call["result"] else None

    def report(self, failure: BaseException) -> None:
        """Prints an exception, and last the line that becomes the failure's message."""
        frames = [one for one in traceback.extract_tb(failure.__traceback__) if not is_host(one.filename)]
        whole = traceback.TracebackException.from_exception(failure)
        whole.stack = traceback.StackSummary.from_list(frames)
        print("".join(whole.format()).replace(self.home + "/", "")[-16000:], end="", file=sys.stderr)
        for item in self.item:
            print(f"   for the item {repr(item)[:200]}", file=sys.stderr)
        own = [one for one in frames if one.filename.startswith(self.home + "/")]
        place = f" in {os.path.basename(own[-1].filename)}:{own[-1].lineno}" if own else ""
        kind = TypeError if isinstance(failure, ShapeError) else type(failure)
        name = kind.__qualname__ if kind.__module__ == "builtins" else f"{kind.__module__}.{kind.__qualname__}"
        print(f"swarm: the function threw {name}{place}: {' '.join(str(failure).splitlines())[:1000]}", file=sys.stderr)

    def answer(self) -> bytes | None:
        """Runs a call. The answer is 0, or 1 with the length and the bytes of a small value; None after a failure."""
        try:
            value = self.run()
            if "SWARM_ANSWER" in os.environ and len(value or b"") <= MAX_LOGGED_BYTES:
                return b"\1" + struct.pack("<H", len(value or b"")) + (value or b"")
            if value:
                pathlib.Path(os.environ.get("SWARM_OUTPUTDIR", ""), VALUE).write_bytes(value)
            return b"\0"
        except (Exception, SystemExit) as failure:  # noqa: BLE001 - any failure is reported
            self.report(failure)
            return None
        finally:
            sys.stdout.flush()

    def serve(self) -> None:
        """Takes one call after the other from standard input. A failure ends the process, as does the end of that."""
        link = os.fdopen(os.dup(0), "rb")
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        threading.Thread(target=end_with, args=[link], daemon=True).start()
        current = os.open(".", os.O_RDONLY)
        self.home = os.environ["SWARM_HOST"]
        mirror(".", self.home, f"/proc/{os.getpid()}/fd/{current}")
        sys.modules["__main__"].__file__ = shutil.copy(__file__, self.home)
        os.chdir("/")
        while True:
            folder, *pairs = link.read(struct.unpack("<i", link.read(4))[0]).decode().split("\0")
            opened = os.open(folder, os.O_RDONLY)
            os.dup2(opened, current, inheritable=False)
            os.close(opened)
            with entered(folder, dict(pair.split("=", 1) for pair in pairs)):
                answer = self.answer()
            if answer is None:
                os._exit(1)
            os.write(link.fileno(), answer)

    def listen(self) -> None:
        """Runs one call after the other on the object of a service (docs/design/services.md)."""
        if os.path.isdir(STATE) and os.listdir(STATE):
            self.changed = self.saved = max(map(int, os.listdir(STATE)))
            self.service.load_checkpoint(os.path.abspath(f"{STATE}/{self.saved}"))
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(os.environ["SWARM_SERVICE"])
        os.chmod(os.environ["SWARM_SERVICE"], 0o600)
        listener.listen()
        with contextlib.suppress(KeyboardInterrupt):
            while True:
                # The agent may only have looked, or may ask again after its restart.
                with contextlib.suppress(ConnectionError, EOFError, tarfile.ReadError), listener.accept()[0] as link:
                    self.take_call(link)

    def save(self, first_open: int) -> None:
        """Saves the object if its class can, in a twentieth of the time. That counts once the log has its calls."""
        start, save = time.monotonic(), getattr(self.service, "save_checkpoint", None)
        if "SWARM_REPLAY" in os.environ and save and not self.draft and self.changed != self.saved \
                and start >= self.next_save:
            self.draft = tempfile.mkdtemp(prefix=STATE, dir=self.home)
            try:
                save(self.draft)
            except Exception as failure:  # noqa: BLE001 - it must not pass for a lost connection
                self.report(failure)
                sys.exit(1)
            self.saved, self.next_save = self.changed, start + 1 + 20 * (time.monotonic() - start)
        if self.draft and self.saved < first_open:
            earlier = os.listdir(STATE) if os.path.isdir(STATE) else []
            os.renames(self.draft, f"{STATE}/{self.saved}")
            self.draft = ""
            for state in earlier:
                shutil.rmtree(f"{STATE}/{state}")

    def take_call(self, link: socket.socket) -> None:
        with link.makefile("rb") as request:
            index, attempt = struct.unpack("<ii", read_exactly(request, 8))
            answer = self.answers.get(index)
            answer = answer if answer and answer.failed in (None, attempt) else None
            link.sendall(struct.pack("<i", answer.seen if answer else self.changed))
            first_open, is_change, has_files, length = struct.unpack("<i??i", read_exactly(request, 10))
            variables = dict(pair.split("=", 1) for pair in read_exactly(request, length).decode().split("\0")[1:])
            if not answer:
                folder = os.path.join(self.home, ".swarm-call")
                inputs = receive(request, folder, has_files)
                self.forget_others(first_open, index)
                self.save(first_open)
                answer = self.answers[index] = self.run_method(index, attempt, folder, variables, inputs)
                self.changed = index if is_change else self.changed
            while request.read(BUFFER_BYTES):
                pass
        link.sendall(answer.head)
        if answer.folder:
            send(link, answer.folder)

    def forget_others(self, first_open: int, index: int) -> None:
        """The log has the earlier results, and the later ones have seen a state without this call."""
        for other in [one for one in self.answers if not first_open <= one < index]:
            if folder := self.answers.pop(other).folder:
                shutil.rmtree(folder, ignore_errors=True)

    def run_method(self, index: int, attempt: int, folder: str, variables: dict[str, str], inputs: list[str]) -> Answer:
        start = time.process_time()
        variables["SWARM_OUTPUTDIR"] = folder
        with entered(folder, variables), captured(1, self.home, folder), captured(2, self.home, folder):
            value = self.answer()
        for path in filter(os.path.isfile, inputs):
            os.remove(path)
        kept = shutil.move(folder, f"{folder}-{index}") if os.listdir(folder) else None
        head = struct.pack("<??qq", not value, bool(kept), int(1e6 * (time.process_time() - start)), peak_bytes())
        return Answer(self.changed, None if value else attempt, head + (value or b"").ljust(3, b"\0"), kept)


def peak_bytes() -> int:
    with open("/proc/self/status", "rb", buffering=0) as status:
        return int(status.read(4096).partition(b"VmHWM:")[2].split()[0]) << 10


def send(link: socket.socket, folder: str) -> None:
    """Sends the files and folders as a tar archive. That of tarfile would copy each byte three times."""
    for path in sorted(pathlib.Path(folder).rglob("*")):
        entry, facts = tarfile.TarInfo(str(path.relative_to(folder))), path.lstat()
        entry.mode, entry.mtime = facts.st_mode & 0o777, int(facts.st_mtime)
        if stat.S_ISDIR(facts.st_mode):
            entry.type = tarfile.DIRTYPE
            link.sendall(entry.tobuf(tarfile.GNU_FORMAT))
        elif stat.S_ISREG(facts.st_mode):
            entry.size = facts.st_size
            link.sendall(entry.tobuf(tarfile.GNU_FORMAT))
            with path.open("rb") as file:
                sent = link.sendfile(file, count=entry.size) if entry.size else 0
            link.sendall(bytes(entry.size - sent + -entry.size % tarfile.BLOCKSIZE))
    link.sendall(bytes(2 * tarfile.BLOCKSIZE))


def read_exactly(link: Any, count: int) -> bytes:
    content: bytes = link.read(count)
    if len(content) < count:
        raise EOFError
    return content


def receive(link: Any, folder: str, has_files: bool) -> list[str]:
    """Fills a folder anew with the inputs of a call, and returns their paths."""
    if not os.path.isdir(folder) or os.listdir(folder):
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder, exist_ok=True)
    if not has_files:
        return []
    sizes: Any = {"bufsize": BUFFER_BYTES, "copybufsize": BUFFER_BYTES}
    with tarfile.open(fileobj=link, mode="r|", **sizes) as archive:
        archive.extraction_filter = lambda member, _: member
        archive.extractall(folder)
        read_exactly(archive.fileobj, 1)  # An archive that is cut between two files looks complete.
        return [os.path.join(folder, name) for name in archive.getnames()]


@contextlib.contextmanager
def entered(folder: str, variables: dict[str, str]) -> Iterator[None]:
    """Gives this process the folder and the variables of a call."""
    home = os.getcwd()
    os.environ.update(variables)
    os.chdir(folder)
    yield
    os.chdir(home)
    for name in variables:
        os.environ.pop(name, None)


@contextlib.contextmanager
def captured(stream: int, home: str, folder: str) -> Iterator[None]:
    """Lets a file take what a call prints, also while its agent restarts. An empty one serves the next call too."""
    name, saved = f".swarm-printed-{stream}", os.dup(stream)
    file = os.open(f"{home}/{name}", os.O_WRONLY | os.O_CREAT, 0o600)
    os.dup2(file, stream)
    yield
    os.dup2(saved, stream)
    if os.fstat(file).st_size:
        os.renames(f"{home}/{name}", f"{folder}/{name}")
    os.close(saved)
    os.close(file)


def is_host(file: str) -> bool:
    return file == HOST_FILE or "importlib" in file


def mirror(source: str, target: str, current: str) -> None:
    """Modules remember their paths, and a call's folder is deleted. So they are copied, and other files are linked."""
    for entry in os.scandir(source):
        place = os.path.join(target, entry.name)
        if entry.name.endswith(".py") and entry.is_file():
            shutil.copy(entry, place)
        elif entry.is_dir() and entry.name[0] != "." and any(pathlib.Path(entry).rglob("*.py")):
            os.mkdir(place)
            mirror(entry.path, place, f"{current}/{entry.name}")
        else:
            os.symlink(f"{current}/{entry.name}", place)


def end_with(link: Any) -> None:
    poll = select.poll()
    poll.register(link, select.POLLRDHUP)
    poll.poll()
    os.killpg(0, 9)


HOST_FILE = end_with.__code__.co_filename

if __name__ == "__main__":
    sys.dont_write_bytecode = True
    sys.path[:] = [path for path in sys.path if os.path.basename(path) != ".swarm-code"]
    mode, sys.argv[1:] = sys.argv[1:], []
    host = Host()
    if mode == ["--serve"]:
        host.serve()
    os.environ.pop("SWARM_ANSWER", None)
    if not host.answer():
        sys.exit(1)
    if "SWARM_SERVICE" in os.environ:
        host.listen()
        sys.exit(128 + signal.SIGTERM)
