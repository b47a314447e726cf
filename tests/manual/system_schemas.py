"""Writes the schema of a story for each built-in system but chat, from what the program says."""

import copy
import json
import re
import subprocess
from pathlib import Path
from typing import Any

Schema = dict[str, Any]

# These settings decide which servers a system has, and so which faults it takes.
SERVER_SETTINGS = ("broker", "broker.kind", "mechanism", "filter")


def shared(pointer: str) -> Schema:
    return {"$ref": f"scenario.schema.json#/{pointer}"}


def local(name: str) -> Schema:
    return {"$ref": f"#/definitions/{name}"}


def closed(properties: Schema, *required: str) -> Schema:
    schema = {"type": "object", "properties": properties, "additionalProperties": False}
    return schema | ({"required": list(required)} if required else {})


def run(program: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([program, *arguments], check=False, capture_output=True, text=True)


def listed(program: Path, what: str, system: str) -> list[Schema]:
    entries: list[Schema] = json.loads(run(program, "list", system, f"--{what}", "--json").stdout)[what]
    return entries


def random_faults(program: Path, system: str) -> list[str]:
    """The faults that the system takes with any of its brokers."""
    names = [each["name"] for each in listed(program, "faults", system)]
    for setting in listed(program, "settings", system):
        if setting["path"] not in SERVER_SETTINGS:
            continue
        for word in setting["allowed"].split(", "):
            # Only the chat back end has this fault, so the error lists those that are allowed.
            settings = ("--set", f"{setting['path']}={word}", "--set", "faults.random.deploy=[1,1]")
            allowed = run(program, "run", system, *settings).stderr.partition("allowed: ")[2]
            names += [name for name in allowed.strip().split(", ") if name not in names]
    assert all(names), system
    return names


def totals(program: Path, system: str) -> list[str]:
    return list(json.loads(run(program, "replay", system, "--json").stdout)["totals"])


def setting_schema(setting: Schema) -> Schema:
    allowed = setting["allowed"]
    schema: Schema = {"description": f"{setting['meaning']}; by default {setting['default']}"}
    if allowed.startswith("a duration"):
        schema["anyOf"] = [shared("definitions/" + ("distribution" if "varies" in allowed else "duration"))]
        if setting["path"].endswith(".ms"):
            schema["anyOf"].append({"type": "integer", "minimum": 0})
    elif allowed.startswith("a number"):
        schema["type"] = "integer"
        schema.update(zip(("minimum", "maximum"), map(int, re.findall(r"\d+", allowed)), strict=False))
    elif allowed.startswith("a list of steps"):
        schema = {"description": setting["meaning"], "allOf": [local("steps")]}
    elif allowed.startswith("a "):
        schema["type"] = "string"
    else:
        words = allowed.split(", ")
        schema["enum"] = words + [json.loads(word) for word in words if re.fullmatch(r"\d+|true|false", word)]
    return schema


def named(value: Schema) -> Schema:
    return {"type": "object", "propertyNames": local("identifier"), "additionalProperties": value}


def pipeline_steps() -> Schema:
    duration, name, steps = shared("definitions/duration"), local("identifier"), local("steps")
    bare = {"type": "boolean"}
    errors = {"on_error": steps, "on_no_answer": steps}
    tries = {"tries": {"type": "integer", "minimum": 1, "maximum": 100}, "backoff": duration} | errors
    children = {"children": {"type": "integer", "minimum": 0, "maximum": 100}}
    condition = {"type": "string", "pattern": "^(newer|unchanged|(at least|below) -?[0-9]+)$"}
    checked = {"if": condition, "else": steps}
    changed = {"from": name, "to": name, "add": {"type": "integer"}} | checked
    published = {"key": {"enum": ["session", "message"]}, "after": duration, "wait": bare, "can_reject": bare}
    verbs: dict[str, tuple[Schema, Schema]] = {
        "work": (shared("definitions/distribution"), tries),
        "begin": (bare, errors),
        "commit": (bare, errors),
        "rollback": (bare, {}),
        "read": (
            name,
            {"where": name, "lock": bare, "if_exists": steps, "if_missing": steps} | checked | tries,
        ),
        "insert": (name, {"status": name, "after": duration, "if_exists": steps} | children | tries),
        "update": (name, changed | {"if_missing": steps} | tries),
        "write": (name, changed | tries),
        "join": (name, {"where": name, "of": {"enum": ["children", "rows"]}, "else": steps} | tries),
        "delete": (name, {"where": name, "undo": bare, "if_missing": steps} | tries),
        "mark": (name, {"key": published["key"], "expires": duration, "if_exists": steps} | tries),
        "unmark": (name, {"if": {"enum": ["any", "mine"]}} | tries),
        "call": (name, {"key": {"enum": ["none", "message", "fresh"]}, "timeout": duration} | tries),
        "publish": (name, published | children | tries),
        "ack": ({"enum": [True, "each", "batch"]}, {}),
        "nack": (bare, {}),
        "reply": (bare, {}),
        "pause": (duration, {}),
    }
    forms = [closed({verb: argument} | options, verb) for verb, (argument, options) in verbs.items()]
    text = {"type": "string", "pattern": f"^({'|'.join(verbs)})( .+)?$"}
    return {"type": "array", "maxItems": 50, "items": {"anyOf": [text, *forms]}}


def pipeline_members(settings: list[Schema]) -> Schema:
    """The settings are those of the starter, whose names stand for all of their kind."""

    def below(prefix: str) -> Schema:
        keys = (
            (each["path"].removeprefix(prefix), each) for each in settings if each["path"].startswith(prefix)
        )
        members = {key: setting_schema(each) for key, each in keys if "." not in key}
        for member in members.values():  # The starter's values are not the defaults.
            member["description"] = member["description"].partition("; by default")[0]
        return members

    duration, name = shared("definitions/duration"), local("identifier")
    count = {"type": "integer", "minimum": 0}
    broker = below("broker.")
    broker["min_insync_replicas"]["maximum"] = 3
    poll = closed(below("handlers.relay.on.") | {"rows": name, "where": name}, "rows")
    handler = below("handlers.billing.") | {"on": {"anyOf": [name, poll]}, "on_no_answer": local("steps")}
    operations = [
        closed({"at": duration, "scale": name, "to": count}, "at", "scale", "to"),
        closed({"at": duration, "deploy": name, "every": duration, "down": duration}, "at", "deploy"),
        closed({"at": duration, "partitions": name, "to": count}, "at", "partitions", "to"),
        closed({"at": duration, "skip": name}, "at", "skip"),
    ]
    promise = [
        {
            "enum": [
                "at_most_once",
                "at_least_once",
                "exactly_once",
                "in_order",
                "newest_wins",
                "never_negative",
            ]
        },
        closed({"between": {"type": "array", "items": duration, "minItems": 2, "maxItems": 2}}, "between"),
        *(
            closed({key: name, "status": name, "when": name}, key)
            for key in ("only_if", "only_after", "never_with")
        ),
        closed({"ends_as": {"anyOf": [name, {"type": "array", "items": name, "minItems": 1}]}}, "ends_as"),
        closed({"adds": {"type": "integer"}, "for": name, "status": name}, "adds"),
        closed(
            dict.fromkeys(("recovers_within", "latency", "from"), duration) | {"share": {"type": "string"}},
            "recovers_within",
        ),
    ]
    table = {"enum": ["plain", "unique", "keyed"]}
    return {
        "broker": {"anyOf": [broker["kind"], closed(broker, "kind")]},
        "queues": named(closed(below("queues.orders.") | {"dead": name})),
        "tables": named({"anyOf": [table, closed({"kind": table, "counter": {"type": "integer"}}, "kind")]}),
        "database": closed(below("database.")),
        "services": named(closed(below("services.card.") | {"undoes": name})),
        "users": closed(below("users.")),
        "handlers": named(closed(handler, "on", "steps")),
        "operations": {"type": "array", "items": {"anyOf": operations}},
        "promises": named({"anyOf": [*promise, {"type": "array", "items": {"anyOf": promise}}]}),
    }


def schema_of(program: Path, system: str, scenario: Schema) -> str:
    """`scenario` is the schema of chat, which keeps what all stories share."""

    def like(definition: str, own: Schema) -> Schema:
        """A definition of chat, with other values for some of its members."""
        schema: Schema = copy.deepcopy(scenario["definitions"][definition])
        members = {key: shared(f"definitions/{definition}/properties/{key}") for key in schema["properties"]}
        return schema | {"properties": members | own}

    def names(what: str) -> Schema:
        return {"enum": [each["name"] for each in listed(program, what, system)]}

    settings = listed(program, "settings", system)
    members = {each["path"]: setting_schema(each) for each in settings}
    definitions = {"promise": names("promises"), "path": names("paths")}
    required = ["kind"]
    if system == "pipeline":
        members = pipeline_members(settings)
        required += ["handlers", "promises"]
        endings = "at_most_once|at_least_once|exactly_once|in_order|between|newest_wins|never_negative"
        endings += "|ends_as|recovers|(only_if|only_after|never_with|counter_is_right).*"
        definitions = {
            "promise": {
                "type": "string",
                "pattern": f"^(nobody_throws|dead_letters_are_deserved|.+_({endings}))$",
            },
            "path": {"type": "string"},
            "identifier": {"type": "string", "pattern": "^[a-z][a-z0-9_]{0,23}$"},
            "steps": pipeline_steps(),
        }
    if not definitions["path"].get("enum", True):
        definitions["path"] = {"not": {}}
    promises = {"type": "array", "items": local("promise"), "uniqueItems": True}
    intensity = shared("definitions/intensity")
    pinned = like("fault", {"operation": {"type": "string"}})
    if system == "pipeline":
        pinned["properties"] |= {key: {"type": "string"} for key in ("before", "after", "in")}
        pinned["oneOf"] += [{"required": [key, "in"]} for key in ("before", "after")]
        repeats = ["never", "each_try", "each_attempt"]
        fail = {"with": {"enum": ["error", "no_answer"]}, "repeat": {"enum": repeats}}
        pinned["properties"]["fail"] = closed(fail)
        pinned["allOf"][0]["oneOf"].append({"required": ["fail", "in"]})
    faults = {
        "random": closed(dict.fromkeys(random_faults(program, system), intensity)),
        "pinned": {"type": "array", "items": pinned},
    }
    expect = {
        "holds": promises,
        "breaks": promises,
        "reaches": {"type": "array", "items": local("path")},
        "totals": closed({name: {"type": "integer", "minimum": 0} for name in totals(program, system)}),
        "checks": {"type": "array", "maxItems": 0},
    }
    if system == "pipeline":
        expect["unreached"] = {"type": "array", "items": {"type": "string"}}
    common = ("$schema", "name", "story", "workload", "schedule", "seeds", "quiet", "stream_bound")
    twin = {"scenario": shared("definitions/name"), "differs": {"type": "string", "pattern": "^/system/"}}
    properties = {
        **{name: shared(f"properties/{name}") for name in common},
        "system": closed({"kind": {"const": system}, **members}, *required),
        "faults": like("faults", faults),
        "expect": like("expectations", expect),
        "repaired_by": closed(twin, "scenario", "differs"),
    }
    schema = {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": f"redeliver story of the system {system}",
        **closed(properties, "name", "story", "system"),
        "definitions": definitions,
    }
    return json.dumps(schema, indent=2) + "\n"


def script_schema(pipeline: str) -> str:
    """A script takes the faults of a pipeline. Only the script knows its settings and its promises."""
    schema = json.loads(pipeline)
    servers = schema["properties"]["system"]["properties"]
    members = {
        "kind": {"const": "script"},
        "file": {"description": "The script, relative to this story.", "type": "string"},
        "source": {"description": "The script's text, which a saved case contains.", "type": "string"},
        **{key: servers[key] for key in ("queues", "database", "users")},
    }
    schema["title"] = "redeliver story of the system script"
    schema["properties"]["system"] = {"type": "object", "properties": members, "required": ["kind", "file"]}
    schema["properties"]["expect"]["properties"]["totals"] = {"type": "object"}
    schema["definitions"]["promise"] = {"type": "string"}
    del schema["definitions"]["steps"]
    return json.dumps(schema, indent=2) + "\n"
