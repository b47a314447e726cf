# Builds and tests redeliver on any machine that runs Linux containers. CONTRIBUTING.md shows how to use it.
FROM docker.io/library/debian:12

# ./dev installs the rest. The compiler cache stays in the image, so a build in a mounted clone is quick.
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates ccache

WORKDIR /redeliver
COPY . .
RUN ./dev run
RUN ./dev test
RUN ln --symbolic /redeliver/build/release/redeliver /usr/local/bin/redeliver

CMD ["redeliver", "run"]
