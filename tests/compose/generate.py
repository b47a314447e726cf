"""Writes random compose projects that use the rules on which a draft depends."""

import json
import random
from pathlib import Path

NAMES = ["A", "B", "MODE", "EMPTY", "UNSET", "SECRET_KEY"]
# Their values have no quote or backslash, which Compose would read in a command and a draft does not.
PLAIN_NAMES = ["A", "EMPTY", "FLAGS", "NOWHERE"]
SHELL = {"A": "from shell", "EMPTY": "", "COMPOSE_PROFILES": "jobs", "HOME": "/home/shop"}
WORDS = ["x", "two words", "a=b", "it's", "#1", "redis://cache:6379/0", "é", "{k}", "1", "$$"]


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.pick = self.random.choice

    def some(self, items, most=3):
        return self.random.sample(items, self.random.randint(0, min(most, len(items))))

    def reference(self, names=NAMES, depth=0):
        name = self.pick(names)
        sign = self.pick(["", "", ":-", "-", ":+", "+"])
        if not sign:
            return self.pick([f"${name} ", f"${{{name}}}"])
        nested = depth < 2 and self.random.random() < 0.3
        operand = self.reference(names, depth + 1) if nested else self.pick(["d", "", "a b"])
        return f"${{{name}{sign}{operand}}}"

    def text(self):
        return "".join(
            self.pick([self.reference(), self.pick(WORDS)]) for _ in range(self.random.randint(0, 2))
        )

    def env_line(self):
        name, text = self.pick([*NAMES, "shop.currency"]), self.text()
        escaped = text.replace("'", "\\'")
        return self.pick(
            [
                f"{name}={text}",
                f"export {name}=v{text} # comment",
                f"{name} = v{text}  ",
                f"{name}: v{text}",
                f'{name}="{text}\\n\\"\\$B\\\\" # comment',
                f'{name}="{text}\nsecond line"',
                f"{name}='{escaped}\\n'",
                name,
                "# comment",
                "",
            ]
        )

    def env_file(self):
        end = self.pick(["\n", "\n", "\r\n"])
        return "".join(self.env_line() + end for _ in range(self.random.randint(0, 5)))

    def variables(self):
        values = {name: self.pick([self.text(), self.text(), None]) for name in self.some(NAMES)}
        listed = [name if value is None else f"{name}={value}" for name, value in values.items()]
        return self.pick([values, listed])

    def command(self):
        quoted, bare = (self.reference(PLAIN_NAMES) for _ in range(2))
        return self.pick([["run", self.text()], rf'run "{quoted}\.\n" a\ b {bare}', []])

    def service(self):
        """Any keys but those that name other services."""
        files = ["a.env", "b.env", {"path": "none.env", "required": False}]
        ports = [
            "80",
            "8080:80",
            "127.0.0.1:${UNSET:-81}:80/tcp",
            "53:53/udp",
            {"target": 9, "published": "90"},
        ]
        volumes = [
            ".:/app",
            "./src:/app:ro",
            "/app/node_modules",
            {"type": "bind", "source": "..", "target": "/up"},
        ]
        keys = {
            "environment": self.variables(),
            "env_file": self.pick(["a.env", self.some(files), self.some(files)]),
            "command": self.command(),
            "entrypoint": self.command(),
            "working_dir": self.pick(["/app", "/srv/${UNSET:-shop}"]),
            "ports": self.some(ports),
            "volumes": self.some(volumes, 1),
            "restart": self.pick(["no", "always", "on-failure:3"]),
            "deploy": {"replicas": self.random.randint(1, 3)},
            "hostname": self.pick(["one", "${UNSET:-two}"]),
            "build": self.pick(
                [".", {"context": "./src", "args": self.variables()}, {"context": ".", "target": "last"}]
            ),
        }
        return {key: keys[key] for key in self.some(list(keys), 5)}

    def services(self, prefix, bases):
        services = {}
        for number in range(self.random.randint(1, 3)):
            name = f"{prefix}{number}"
            service = {"image": f"{name}:${{UNSET:-1}}", **self.service()}
            parents = [*services, *bases]
            if parents and self.random.random() < 0.4:
                service["extends"] = self.pick(parents)
            services[name] = service
        return services

    def write(self, folder: Path):
        for place in (folder, folder / "base", folder / "other"):
            (place / "src").mkdir(parents=True)
            for name in ["a.env", "b.env", *self.some([".env"])]:
                (place / name).write_bytes(f"FLAGS=-a -b\n{self.env_file()}".encode())
        bases = [{"file": "base/compose.yaml", "service": "base0"}]
        main = {"services": self.services("web", bases)}
        main["services"]["job"] = {
            "image": "job",
            "profiles": [self.pick(["jobs", "debug"])],
            "depends_on": self.pick([["web0"], {"web0": {"condition": "service_healthy"}}]),
        }
        if self.random.random() < 0.5:
            path = "other/compose.yaml"
            forms = [path, {"path": path, "env_file": "a.env"}, {"path": [path], "project_directory": "base"}]
            main["include"] = [self.pick(forms)]
        documents = {
            "compose.yaml": main,
            "base/compose.yaml": {"services": self.services("base", [])},
            "other/compose.yaml": {"services": self.services("other", [])},
        }
        if self.random.random() < 0.5:
            documents["compose.override.yaml"] = {"services": {"web0": self.service()}}
        for name, document in documents.items():
            text = json.dumps(document, indent=1, ensure_ascii=False)
            if "override" in name:
                for key in self.some(["ports", "environment", "volumes"], 1):
                    text = text.replace(f'"{key}": ', f'"{key}": {self.pick(["!reset", "!override"])} ')
            (folder / name).write_text(text)
