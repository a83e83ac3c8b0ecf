# Two images: `server` has the store alone, and `grader` adds raftlab, its lab, Python and jq.
# `grader` is the default, since raftlab also runs the server's subcommands.
# docs/installing.md shows their use, and tools/containers.py tests them.
ARG BASE=debian:bookworm-slim
ARG CONDA=mambaorg/micromamba:2

FROM ${CONDA} AS conda

# With micromamba, the scripts fetch a newer GCC and CMake than Debian's.
FROM ${BASE} AS with-conda
COPY --from=conda /bin/micromamba /usr/local/bin/
RUN apt-get -q update && apt-get -q -y install --no-install-recommends ca-certificates

FROM with-conda AS server-build
WORKDIR /raftlab
# The packages come first, so that a change to a source does not install them again.
COPY tools/conda.sh tools/needs.sh tools/setup.sh tools/
RUN bash -c 'root=$PWD && source tools/setup.sh && need server'
COPY . .
RUN ./raftlab serve --help >/dev/null && tools/stage.sh build/release/raftlab-server /stage/server

FROM ${BASE} AS server
COPY --from=server-build /stage/server/packages /tmp/
RUN apt-get -q update \
    && xargs apt-get -q -y install --no-install-recommends ca-certificates </tmp/packages \
    && apt-get clean && rm -rf /var/lib/apt/lists/* /tmp/packages \
    && useradd --uid 10001 --user-group --home-dir /data --shell /usr/sbin/nologin raftlab \
    && install -d -o raftlab -g raftlab /data
COPY --from=server-build /stage/server/bin /usr/local/bin
COPY LICENSE NOTICE /usr/local/share/doc/raftlab/
# A number, so that an orchestrator can tell that it is not root.
USER 10001:10001
WORKDIR /data
ENTRYPOINT ["raftlab-server"]
CMD ["help"]

FROM server-build AS grader-build
RUN ./raftlab lab --html /tmp/lab.html && tools/stage.sh build/release/raftlab /stage/grader \
    && cp -rL build/release/share/raftlab /stage/grader/share \
    && chmod -R a+rX /stage/grader/share

FROM server AS grader
USER root
COPY --from=grader-build /stage/grader/packages /tmp/
RUN apt-get -q update \
    && xargs apt-get -q -y install --no-install-recommends jq python3 </tmp/packages \
    && apt-get clean && rm -rf /var/lib/apt/lists/* /tmp/packages
COPY --from=grader-build /stage/grader/bin /usr/local/bin
COPY --from=grader-build /stage/grader/share /usr/local/share/raftlab
USER 10001:10001
ENTRYPOINT ["raftlab"]
CMD ["help"]
