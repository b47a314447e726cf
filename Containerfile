# Builds redeliver on any machine that runs Linux containers. CONTRIBUTING.md shows how to use it.
FROM docker.io/library/debian:12

# ./dev installs the other packages. The compiler cache stays in the image, so a build in a mounted clone is quick.
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates ccache
COPY --from=docker.io/mambaorg/micromamba:latest /bin/micromamba /usr/local/bin/

WORKDIR /redeliver
COPY . .
RUN packaging/toolchain.sh /opt/toolchain && ln --symbolic /opt/toolchain/bin/* /usr/local/bin
RUN ./dev run
# This only builds the tests. Those of workers need user namespaces, which a container build denies.
RUN ./dev test -L quick --show-only
RUN ln --symbolic /redeliver/build/release/redeliver /usr/local/bin/redeliver

CMD ["redeliver", "run"]
