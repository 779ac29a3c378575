# The daemon and the command line, with the tools they call. Campaigns with packages or build files need the .NET SDK,
# which this image lacks.
#
#   docker build -t localhost/swarm-agent .
#   docker run -v swarm-state:/var/lib/swarm -v ./agents:/etc/swarm:ro localhost/swarm-agent \
#     agent start --config /etc/swarm/hpc.yaml

# It fetches the glibc 2.28 that the native program is linked against.
FROM docker.io/mambaorg/micromamba:2.3.2 AS micromamba

FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
# hadolint ignore=DL3008
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev && rm -rf /var/lib/apt/lists/*
COPY --from=micromamba /bin/micromamba /usr/local/bin/
WORKDIR /source
COPY . .
# Accepted for older build commands; it has no effect.
ARG COMPOSITE_IMAGE
ARG NATIVE_AGENT=true
RUN scripts/publish.sh /app --portable

# Swarm has its own runtime; this one is for the function plugin and other activities.
# The files of this runtime run on Debian as they are.
FROM mcr.microsoft.com/dotnet/aspnet:11.0 AS runtime

# Debian 13's own nats-server is of a line that gets no fixes.
FROM debian:trixie-slim AS broker
# hadolint ignore=DL3008
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl && rm -rf /var/lib/apt/lists/*
COPY scripts/install-nats.sh /
RUN /install-nats.sh /broker

FROM debian:trixie-slim
# The folders below /mnt give the volumes of compose.yaml their owner.
# hadolint ignore=DL3008
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      ca-certificates e2fsprogs libssl3t64 libstdc++6 openssh-client rsync tini \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --system --create-home --home-dir /var/lib/swarm --shell /usr/sbin/nologin --uid 7411 swarm \
 && install -d -o swarm -g swarm /mnt/a /mnt/b /mnt/c
COPY --from=runtime /usr/share/dotnet /usr/share/dotnet
COPY --from=build /app /usr/lib/swarm
COPY --from=broker /broker /usr/lib/swarm
RUN ln -s /usr/share/dotnet/dotnet /usr/bin/dotnet && ln -s /usr/lib/swarm/swarm /usr/bin/swarm

ENV DOTNET_ROOT=/usr/share/dotnet DOTNET_EnableDiagnostics=0 XDG_STATE_HOME=/var/lib/swarm/state
USER swarm
WORKDIR /var/lib/swarm
VOLUME /var/lib/swarm
STOPSIGNAL SIGTERM
# An init process reaps the orphaned descendants of activities.
ENTRYPOINT ["tini", "--", "swarm"]
CMD ["--help"]
