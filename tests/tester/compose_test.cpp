#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <regex>

#include <fmt/format.h>

#include "scenarios/json/parse.h"
#include "tester/setup/compose/assignments.h"
#include "tester/setup/compose/draft.h"
#include "tester/setup/worker_file.h"
#include "tester/world/process/private_folder.h"

namespace redeliver::tester::compose {
namespace compose_test {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class Compose : public testing::Test {
protected:
    void write(const std::string& name, const std::string& content) const {
        create_directories(Path(folder / name).parent_path());
        folder.write(name, content);
    }

    /// Every draft must load.
    tester::Setup draft(const std::string& yaml, const Values& shell = {}) {
        write("compose.yaml", yaml);
        const Project project =
            read_project(chosen_files(shell, folder.path()), shell, folder / ".env");
        const Draft drafted =
            draft_of(project, scenarios::json::parse(R"({"worker_file": 11})", ""),
                     SavedValues(project.copies), folder / "copies.env");
        text = drafted.text;
        write("copies.env", drafted.variables);
        Options options = read_worker_file(text, "worker.json");
        check_for_file(options, read_text);
        return options.setup;
    }

    std::string error_of(const std::string& yaml) try {
        draft(yaml);
        return "no error";
    } catch (const scenarios::BadInput& error) {
        return std::string(error.what()).substr(folder.path().size() + 1);
    }

    /// The variables that a test reads from copies.env, beside those of `shell`.
    Values saved(Values shell = {}) const {
        add_unset_variables(parse_env_file(read_text(folder / "copies.env")), shell);
        return shell;
    }

    /// The text with the saved values in place of the references that are whole words.
    std::string filled(std::string command) const {
        for (const auto& [name, value] : saved())
            command = replaced(command, fmt::format(R"("${{{}}}")", name), Text(value).word());
        return command;
    }

    std::vector<std::string> filled(std::vector<std::string> commands) const {
        for (std::string& command : commands) command = filled(command);
        return commands;
    }

    std::string output_of(const std::string& service, const Values& shell = {}) const {
        write("run.sh", service.substr(service.find(':') + 1));
        std::string variables;
        for (const auto& [name, value] : saved(shell))
            variables += fmt::format(" {}={}", name, Text(value).word());
        const std::string command =
            fmt::format("cd {} && env -i PATH=/usr/bin:/bin {} sh run.sh >printed",
                        Text(folder.path()).word(), variables);
        // NOLINTNEXTLINE(bugprone-command-processor): a real shell must judge the quoting.
        EXPECT_EQ(std::system(command.c_str()), 0) << service;
        return read_text(folder / "printed");
    }

    /// The comments of the draft, without their line breaks.
    std::string comments() const { return std::regex_replace(text, std::regex("\n *// +"), " "); }

    PrivateFolder folder;
    std::string text;
};

TEST_F(Compose, ExpandsVariablesAsComposeDoesAndTheShellAgrees) {
    const Values expected = {{"$A ${A}x", "a ax"},
                             {"$$A $ $1", "$A $ $1"},
                             {"${E:-b}|${E-b}|${U-b}", "b||b"},
                             {"${E:+b}|${E+b}|${U+b}", "|b|"},
                             {"${U:-${E:-$A}}", "a"},
                             {"${A:-${U:?no}}${E?no}", "a"},
                             {R"(${U:-{"it's": `x` \ {port}}})", R"({"it's": `x` \ {port}})"},
                             {"${PORT:-3000}", "3000"}};
    for (const auto& [written, value] : expected) {
        Variables variables(Values{{"A", "a"}, {"E", ""}});
        const Text result = variables.interpolate(written, {});
        write("copies.env", SavedValues(variables.copies()).file_for(result.word()));
        EXPECT_EQ(result.value(), value);
        EXPECT_EQ(
            output_of("a: printf %s " + result.word(), {{"A", "a"}, {"E", ""}, {"PORT", "5000"}}),
            value);
    }
}

TEST_F(Compose, TurnsServersIntoOptionsAndHosts) {
    write("init/2.sql", "");
    write("init/1.sql", "");
    const auto setup = draft(R"(services:
  migrate: {build: ., command: ./migrate, depends_on: [db]}
  db:
    image: registry.test:5000/library/postgres:16
    environment: [POSTGRES_USER=ann, POSTGRES_DB=shop]
    ports: ["127.0.0.1:5433:5432/tcp"]
    volumes: ["./init:/docker-entrypoint-initdb.d:ro"]
  log: {image: apache/kafka, environment: {KAFKA_ADVERTISED_LISTENERS: "IN://log:19092"}}
  mail: {image: axllent/mailpit, ports: ["8025:8025"]}
  bus: {image: nats}
  api.v1:
    build: .
    ports: [{target: 80, published: 8080}]
    depends_on: {migrate: {condition: service_completed_successfully}}
)");
    EXPECT_EQ(setup.postgres, "empty");
    EXPECT_THAT(setup.hosts, ElementsAre("db:5432=postgres", "localhost:5433=postgres",
                                         "log:19092=kafka", "log:9092=kafka", "mail:1025=smtp",
                                         "localhost:8080=api-v1", "api.v1:80=api-v1"));
    EXPECT_THAT(filled(*setup.set_up),
                testing::ContainsRegex(
                    "^createuser -s -- ann && createdb -O ann -- shop .*/1.sql.*/2.sql.*migrate"));
    EXPECT_THAT(setup.services, ElementsAre(EndsWith("WRITE_THE_COMMAND_HERE")));
    EXPECT_THAT(text, HasSubstr("NATS"));
}

TEST_F(Compose, LeavesThePortsFreeOnWhichServicesListen) {
    const auto setup = draft(R"(services:
  a: {build: ., ports: ["8000:8000"]}
  b: {build: ., ports: ["8001:8000"]}
)");
    EXPECT_THAT(setup.hosts, ElementsAre("localhost:8001=b"));
    EXPECT_THAT(text, HasSubstr("a:8000,"));
}

TEST_F(Compose, MergesAnchorsExtensionsAndTheOverrideFile) {
    write("compose.override.yml",
          "services: {b: {environment: {C: 3, D: !reset null}, command: [new]}}");
    const std::string yaml =
        "\xEF\xBB\xBFx-env: &env {A: 0, B: no, D: 4}\r\nservices:\r\n"
        "  a: {build: ., command: [old], environment: {A: 1, <<: [*env]}}\r\n"
        "  b: {extends: a, environment: [B=2]}\r\n"
        "  c: {build: ., profiles: [debug]}\r\n";
    EXPECT_THAT(filled(draft(yaml).services),
                ElementsAre(EndsWith("A=1 B=no D=4 old"), EndsWith("A=1 B=2 C=3 new")));
    EXPECT_EQ(draft(yaml, {{"COMPOSE_PROFILES", "x,debug"}}).services.size(), 3U);
}

TEST_F(Compose, TakesTheProcessFromTheDockerfilesStage) {
    write("api/src/main.py", "");
    write("api/Dockerfile", R"(FROM python AS base
ENV A="x y" \
    # a comment
    PATH=/venv/bin:$PATH
WORKDIR /app
COPY src .
CMD ["base"]
from base
env B $A z
ENTRYPOINT ["python", "/app/main.py"]
RUN <<END
CMD wrong
END
)");
    EXPECT_THAT(filled(draft(R"(services:
  a: {build: api, image: mine}
  b: {image: mine, command: -v "a b"}
  c: {build: {context: api, target: base}}
)")
                           .services),
                ElementsAre(EndsWith("/api/src && env -u PORT A='x y' B='x y z' python ./main.py"),
                            EndsWith("./main.py -v 'a b'"), EndsWith("A='x y' base")));
}

TEST_F(Compose, RefersToSecretsWithoutCopyingThem) {
    write(".env", "KEY=hidden1\n");
    write("a.env", "OWN='hidden 2'\n");
    write("Dockerfile", "FROM python\nARG KEY\nENV BUILT=$KEY\n");
    const auto setup = draft(R"(services:
  a:
    build: {context: ., args: [KEY]}
    env_file: a.env
    environment: [TOKEN, "URL=x:${KEY}"]
    command: printenv URL OWN TOKEN BUILT
)",
                             {{"TOKEN", "hidden3"}});
    EXPECT_THAT(text, Not(HasSubstr("hidden")));
    EXPECT_EQ(setup.env_file, folder / "copies.env");
    EXPECT_THAT(read_text(folder / "copies.env"), Not(HasSubstr("hidden3")));
    EXPECT_EQ(output_of(setup.services.at(0), {{"TOKEN", "t"}}),
              "x:hidden1\nhidden 2\nt\nhidden1\n");
}

TEST_F(Compose, SavesTheValuesThatItsFilesSpellOut) {
    write("Dockerfile", "FROM python\nENV BUILT=hidden1\n");
    write("compose.override.yaml", "services: {b: {environment: {KEY: hidden2}}}");
    write("hidden3", "");
    const auto setup = draft(R"(services:
  db: {image: postgres, environment: [POSTGRES_USER=hidden4, PGHOST=hidden5]}
  a:
    build: .
    volumes: [".:/app"]
    environment:
      KEY: hidden6
      URL: u:hidden7@${SERVER}/${NAME:-hidden8}
      FLAG: hidden9${SERVER:+hidden10}
      FILE: /app/hidden3
      HOOK: /hidden11
      SMTP_HOST: ${SMTP_HOST:-hidden12}
    command: printenv BUILT KEY URL FLAG FILE HOOK SMTP_HOST
  b: {build: ., command: [sh, -c, 'OWN=hidden13 printenv KEY OWN; echo $$0', '${WORD:-hidden14}']}
)",
                             {{"SERVER", "then"}});
    EXPECT_THAT(text, Not(HasSubstr("hidden")));
    EXPECT_EQ(output_of(setup.services.at(0), {{"SERVER", "now"}}),
              "hidden1\nhidden6\nu:hidden7@now/hidden8\nhidden9hidden10\n./hidden3\n/hidden11\n"
              "hidden12\n");
    EXPECT_EQ(output_of(setup.services.at(1)), "hidden2\nhidden13\nhidden14\n");
    EXPECT_THAT(filled(*setup.set_up), StartsWith("createuser -s -- hidden4 "));
}

TEST_F(Compose, SavesTheAssignmentsOfACommandAndTheShellAgrees) {
    for (const std::string command :
         {R"(A=zq1 B='zq 2' printenv A B; A=zq3 printenv A)",
          R"(true && exec env -u B 'a.b=zq"1' "A=zq\$2\x"\ 3 printenv a.b A)",
          R"(export A=zq1 B=zq2; if C=zq3 printenv A B C; then (D=zq4 printenv D); fi)",
          R"(A=zq1$V'zq2'"$V"${V}zq3`echo b`$((1 + (2))) printenv A)",
          R"(A=~/zq1:~/zq2 B=${U:-zq 3} C="${V:-zq4}" printenv A B C)",
          R"(A={name}:{smtp_port}/zq1 B='{name}zq2' printenv A B)",
          R"-(echo "$(A=zq1 printenv A | (cat))" B=stays)-",
          R"(sh -ec 'A="zq 1" printenv A; echo "{name}" {''port}')",
          R"(sh -c "A='zq $V' B=zq2 printenv A B; echo "$V'x')",
          R"(env -i A=zq1 sh -c 'B=zq2 /usr/bin/printenv A B')",
          R"(echo -e A=zq1; >&2 B=zq2 true 2>&1; C=zq3; echo $C)",
          "cat <<'END' # it's A=stays\nB=stays\nEND\nA=zq1 \\\n B='zq\n2' printenv A B"}) {
        SavedValues values;
        const std::string changed = save_assignments(command, values);
        write("copies.env", values.file_for(changed));
        const auto output = [&](const std::string& script) {
            return output_of("a:" + replaced(replaced(script, "{name}", "w"), "{smtp_port}", "25"),
                             {{"V", "v"}, {"HOME", "/h"}});
        };
        EXPECT_THAT(changed, Not(HasSubstr("zq")));
        EXPECT_EQ(output(changed), output(command)) << changed;
    }
}

TEST_F(Compose, LeavesACommandWithoutValuesAsItIs) {
    for (const std::string command :
         {"curl -d order=1 'a.test/?b=c'", "A= B=$C D={host}:{port} run", "node -e 'n=1'",
          "echo 'open", "echo $(", "A=${", "\\", "cat <<"}) {
        SavedValues values;
        EXPECT_EQ(save_assignments(command, values), command);
    }
}

TEST_F(Compose, ReadsEnvFilesAsComposeDoes) {
    const Values expected = {{"A=b c # d", "b c"},        {R"(A='a${b}c\'')", "a${b}c'"},
                             {"export A : $(b)", "$(b)"}, {R"(A="$B\n\$B")", "shell\n$B"},
                             {"C=c\r\nA=$C\r\n", "c"},    {"B=file\nA=$B", "shell"}};
    for (const auto& [lines, value] : expected) {
        write("a.env", lines);
        Values values;
        Variables(Values{{"B", "shell"}})
            .read_env_file(folder / "a.env", EnvFormat::compose, {}, values);
        EXPECT_EQ(values["A"], value) << lines;
    }
}

TEST_F(Compose, GivesEachServiceOnlyItsOwnVariables) {
    write(".env", "UNUSED=1\n");
    write("a.env", "ROLE=web\nHOME=/data\n");
    write("b.env", "ROLE=beat\n");
    const auto setup = draft(R"(services:
  a: {build: ., env_file: a.env, command: 'sh -c "echo $$ROLE $$HOME $$UNUSED"'}
  b: {extends: a, env_file: !override b.env}
)",
                             {{"HOME", "/home/ann"}});
    const Values variables = {{"HOME", "/h"}};
    EXPECT_EQ(output_of(setup.services.at(0), variables), "web /data\n");
    EXPECT_EQ(output_of(setup.services.at(1), variables), "beat /h\n");
}

TEST_F(Compose, FollowsIncludeAndExtendsWithTheirOwnFolders) {
    write("servers/compose.yaml", "services: {db: {image: '${KIND}'}}");
    write("servers/.env", "KIND=postgres");
    write("api/base.yaml", "services: {base: {build: ., command: serve}}");
    const auto setup = draft(R"(include: [servers/compose.yaml]
services: {web: {extends: {file: api/base.yaml, service: base}}}
)");
    EXPECT_EQ(setup.postgres, "empty");
    EXPECT_THAT(setup.services, ElementsAre(testing::ContainsRegex("/api && .* serve$")));
    EXPECT_THAT(error_of("include: [compose.yaml]"), HasSubstr("16 levels of 'include'"));
}

TEST_F(Compose, NamesEachKeyAndInstructionThatItDoesNotUse) {
    write("Dockerfile", "FROM python\nLABEL a=b\nSTOPSIGNAL SIGINT\nCMD [\"serve\"]\n");
    draft(R"(models: {}
services:
  a: {build: ., stop_signal: INT, extra_hosts: [a=1.2.3.4], labels: [x], x-own: 1, deploy: {mode: global}}
)");
    for (const char* const part : {"not used: models.", "not used: STOPSIGNAL in line 3.",
                                   "not used: stop_signal, extra_hosts, deploy.mode."})
        EXPECT_THAT(comments(), HasSubstr(part));
}

TEST_F(Compose, KeepsArgumentsInTheirStageAndUsesItsShell) {
    write("Dockerfile", R"(ARG GLOBAL=g
FROM python AS tests
ARG MODE=test
FROM python
ARG GLOBAL
ENV MODE=${MODE:-production} FROM_ABOVE=$GLOBAL
SHELL ["/bin/bash", "-c"]
CMD source a
)");
    EXPECT_THAT(filled(draft(R"(services:
  a: {build: .}
  b: {build: {dockerfile_inline: "FROM python\nCMD [\"inline\"]"}}
)")
                           .services),
                ElementsAre(EndsWith("FROM_ABOVE=g MODE=production /bin/bash -c 'source a'"),
                            EndsWith(" inline")));
}

TEST_F(Compose, TranslatesThePathsOfTheContainerOrNamesThem) {
    write("start.sh", "#!/usr/bin/env bash\ncat /app/motd\n");
    write("conf/web.ini", "");
    write("Dockerfile", R"(FROM golang AS build
COPY . /src
FROM alpine
WORKDIR /app
COPY --from=build /src/main .
COPY start.sh .
ENTRYPOINT ["/app/start.sh"]
CMD ["/app/main", "--config=/etc/shop/web.ini", "/no/such/file", "http://a.test/app/main"]
)");
    EXPECT_THAT(draft("services: {a: {build: ., volumes: ['./conf:/etc/shop']}}").services,
                ElementsAre(EndsWith(" bash ./start.sh ./main --config=./conf/web.ini "
                                     "/no/such/file http://a.test/app/main")));
    for (const char* const part : {"do not exist yet: ./main.", "replace them: /no/such/file.",
                                   "./start.sh uses paths of the container: /app/motd."})
        EXPECT_THAT(comments(), HasSubstr(part));
}

TEST_F(Compose, GivesTheScriptBehindAnEntryPointItsInterpreter) {
    write("entry", "#!/bin/sh\nexec \"$@\"\n");
    write("start", "#!/bin/sh\necho started\n");
    write("Dockerfile", "FROM python\nCOPY entry start /\nENTRYPOINT [\"/entry\"]\n");
    const auto setup = draft("services: {a: {build: ., command: /start}}");
    EXPECT_EQ(output_of(setup.services.at(0)), "started\n");
}

TEST_F(Compose, NamesAVariableThatPointsIntoAVolume) {
    draft("services: {a: {build: ., volumes: ['d:/data'], environment: [DB=sqlite:////data/db]}}");
    EXPECT_THAT(comments(), HasSubstr("DB names the volume at /data."));
    EXPECT_THAT(comments(), HasSubstr(R"(Name the file of DB with "sqlite".)"));
}

TEST_F(Compose, FindsTheWorkingFolderAboveAMountedPackage) {
    write("src/shop/main.py", "");
    EXPECT_THAT(draft(R"(services:
  a: {image: python, working_dir: /code, volumes: ["./src/shop:/code/shop"], command: python -m shop}
)")
                    .services,
                ElementsAre(HasSubstr("/src && ")));
}

TEST_F(Compose, PutsAServiceThatRunsOnceIntoTheSetUp) {
    const auto setup = draft(R"(services:
  web: {build: ., command: serve, depends_on: [tables, jobs]}
  tables: {build: ., command: create, restart: "no"}
  jobs: {build: ., command: work}
)");
    EXPECT_THAT(*setup.set_up, EndsWith("create)"));
    EXPECT_THAT(setup.services, ElementsAre(EndsWith("work"), EndsWith("serve")));
    EXPECT_THAT(comments(), HasSubstr("It seems to run once."));
}

TEST_F(Compose, ReadsTheFilesOfComposeFile) {
    write("live/one.yaml", "services: {api: {image: python, command: run $A $B}}");
    write("live/.env", "A=inner\nB=inner\n");
    write("two.yaml", "services: {mailer: {image: python, command: mail}}");
    write(".env", "COMPOSE_FILE=live/one.yaml:two.yaml\nA=outer\n");
    const std::string usual = "services: {usual: {image: python, command: run}}";
    EXPECT_THAT(draft(usual).services, ElementsAre(StartsWith("api:"), StartsWith("mailer:")));
    EXPECT_EQ(read_text(folder / "copies.env"), "ENV_A=\"outer\"\nENV_B=\"inner\"\n");
    const Values shell = {{"COMPOSE_FILE", "two.yaml;;compose.yaml"},
                          {"COMPOSE_PATH_SEPARATOR", ";;"}};
    EXPECT_THAT(draft(usual, shell).services,
                ElementsAre(StartsWith("mailer:"), StartsWith("usual:")));
}

TEST_F(Compose, KnowsTheNameOfTheProject) {
    const std::string yaml = "services: {api: {image: python, command: run $COMPOSE_PROJECT_NAME}}";
    write("_My Shop.2/compose.yaml", yaml);
    EXPECT_THAT(draft("", {{"COMPOSE_FILE", "_My Shop.2/compose.yaml"}}).services,
                ElementsAre(EndsWith(" run myshop2")));
    const std::string named = "name: shop-${STAGE:-dev}\n" + yaml;
    EXPECT_THAT(draft(named).services, ElementsAre(EndsWith(" run shop-dev")));
    EXPECT_THAT(text, Not(HasSubstr("not set")));
    write(".env", "COMPOSE_PROJECT_NAME=file\n");
    EXPECT_THAT(draft(named).services, ElementsAre(EndsWith(" run file")));
    EXPECT_THAT(draft(named, {{"COMPOSE_PROJECT_NAME", "shell"}}).services,
                ElementsAre(EndsWith(" run shell")));
}

TEST_F(Compose, SuggestsAMigrationWithTheVariablesOfTheService) {
    const std::string yaml = R"(services:
  front: {image: node, command: serve}
  api: {image: python, command: serve, environment: [DATABASE_URL=postgres://db/shop]}
  db: {image: postgres, environment: [POSTGRES_DB=)";
    const std::string migration =
        R"-(DATABASE_URL=\"${ENV_DATABASE_URL}\" python3 manage.py migrate)",)-";
    EXPECT_EQ(draft(yaml + "postgres]}").set_up, std::nullopt);
    EXPECT_THAT(text, HasSubstr(migration));
    EXPECT_EQ(filled(draft(yaml + "shop]}").set_up.value()), "createdb -O postgres -- shop");
    EXPECT_THAT(text,
                HasSubstr(R"(// "set_up": "createdb -O postgres -- \"${ENV_POSTGRES_DB}\" && ()"));
    EXPECT_THAT(text, HasSubstr(migration));
}

TEST_F(Compose, TurnsOffTheReloadersThatItKnows) {
    const Values expected = {
        {"python manage.py runserver 0:80", "python manage.py runserver --noreload 0:80"},
        {"sh -c './manage.py migrate && ./manage.py runserver'",
         "sh -c './manage.py migrate && ./manage.py runserver --noreload'"},
        {"uvicorn app:api --reload --port 80", "uvicorn app:api --port 80"},
        {"sh -c 'gunicorn app --reload; true'", "sh -c 'gunicorn app; true'"},
        {"flask --app shop run --reload", "flask --app shop run --no-reload"},
        {"fastapi dev main.py", "fastapi dev --no-reload main.py"},
        {"node --watch --watch-path=src app.js -w", "node app.js -w"},
        {"npx tsx watch app.ts", "npx tsx app.ts"},
        {"npx nodemon app.js 80", "node app.js 80"},
        {"watchmedo auto-restart -p '*.py' -R -- celery worker", "celery worker"},
        {"watchfiles --filter python 'celery worker' src", "celery worker"}};
    for (const auto& [written, drafted] : expected) {
        const auto setup = draft("services:\n  a:\n    image: python\n    command: " + written);
        EXPECT_THAT(setup.services, ElementsAre(EndsWith("PORT " + drafted)));
        EXPECT_THAT(comments(), HasSubstr("is turned off here")) << written;
        EXPECT_THAT(comments(), Not(HasSubstr("Turn off"))) << written;
    }
}

TEST_F(Compose, NamesAVariableThatTurnsOnAReloader) {
    draft(
        "services:\n  a:\n    image: python\n    command: uvicorn a:b\n"
        "    environment: [UVICORN_RELOAD=true]");
    EXPECT_THAT(comments(), HasSubstr("Remove UVICORN_RELOAD"));
}

TEST_F(Compose, KeepsACommandWhoseReloaderItCannotTurnOff) {
    const std::map<std::string, bool> asks = {{"nodemon --exec ts-node app.ts", true},
                                              {"node --watch-path src app.js", true},
                                              {"node app.js --watch", true},
                                              {"tsx watch --include data app.ts", true},
                                              {"watchfiles shop.main", true},
                                              {"sanic shop:app --dev", true},
                                              {"air -c .air.toml", true},
                                              {"python manage.py runserver --noreload", false},
                                              {"flask db upgrade", false}};
    for (const auto& [written, is_asked] : asks) {
        const auto setup = draft("services:\n  a:\n    image: python\n    command: " + written);
        EXPECT_THAT(setup.services, ElementsAre(EndsWith("PORT " + written)));
        EXPECT_EQ(comments().contains("Turn off its reloader"), is_asked) << written;
        EXPECT_THAT(comments(), Not(HasSubstr("is turned off here"))) << written;
    }
}

TEST_F(Compose, KeepsTextAsText) {
    const auto setup = draft(R"(services:
  "two\nlines": {image: "other\n}"}
  request: {build: ., environment: {a.b: "it's $$(x); {name}\n#"}, command: printenv a.b}
)");
    ASSERT_THAT(setup.services, ElementsAre(StartsWith("request_2: ")));
    EXPECT_THAT(text, Not(HasSubstr("{name}")));
    EXPECT_EQ(output_of(setup.services[0]), "it's $(x); {name}\n#\n");
}

TEST_F(Compose, CommentsOutWhatExceedsTheLimitsOfATest) {
    std::string yaml = "services:\n";
    for (int n = 0; n < 30; ++n)
        yaml +=
            fmt::format("  s{0}: {{image: mine, hostname: h{0}, expose: [1, 2, 3, 4, 5, 6]}}\n", n);
    const auto setup = draft(yaml);
    EXPECT_EQ(setup.services.size(), 20U);
    EXPECT_EQ(setup.hosts.size(), 100U);
}

TEST_F(Compose, NamesTheLineOfBadInput) {
    const Values errors = {{"ports: [http]", "ports: found 'http', expected ports up to 65535"},
                           {"ports: 80", "ports: found '80', expected a list"},
                           {"command: a 'b", "command: found 'a 'b'"},
                           {"command: ${A", "found a '${'"},
                           {"command: ${A:?set it}", "found no value for A"},
                           {"build: b", "found the key 'build' twice"},
                           {"x: &x [*x]", "found the alias *x"},
                           {"extends: a", "service: found 'a', expected at most 16"},
                           {"x: a: b", "mapping values are not allowed"},
                           {"x: \xff", "found the byte \\xff"},
                           {"x: " + std::string(100, '['), "found values nested deeper"}};
    for (const auto& [line, error] : errors)
        EXPECT_THAT(error_of("services:\n  a:\n    build: .\n    " + line),
                    StartsWith("compose.yaml:4: " + error));
    EXPECT_THAT(error_of(""), StartsWith("compose.yaml:1: found no service"));
}

TEST_F(Compose, LimitsSizeAndExpansion) {
    EXPECT_THAT(error_of(std::string(most_file_bytes + 1, '#')), HasSubstr("1 MiB"));
    std::string aliases = "a0: &a0 x\n";
    std::string variables = "A=x\n";
    for (int n = 1; n < 40; ++n) {
        aliases += fmt::format("a{0}: &a{0} [*a{1}, *a{1}]\n", n, n - 1);
        variables += "A=$A$A\n";
    }
    EXPECT_THAT(error_of(aliases), HasSubstr("100,000 values"));
    write(".env", variables);
    EXPECT_THAT(error_of("services: {a: {build: .}}"), HasSubstr("16 MiB"));
}

}  // namespace compose_test
}  // namespace redeliver::tester::compose
