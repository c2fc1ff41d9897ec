# A broker and the command line, in an image without a shell or a package manager. From the repository's root:
#
#   docker build -f deploy/docker/Dockerfile -t clusterlog .
#
# Give a container 45 seconds to stop (docker run --stop-timeout 45): a broker hands its partitions over first, and the
# engine's 10 seconds may cut that short.

ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/runtime-deps:10.0-noble-chiseled

FROM mcr.microsoft.com/dotnet/sdk:10.0-noble-aot AS build
WORKDIR /source
COPY . .
# The packages are those of the lock files. What becomes known of them later is no reason not to build a version again.
ENV NuGetAudit=false
RUN dotnet restore src/ClusterLog.Server --locked-mode \
 && dotnet restore src/ClusterLog.Cli --locked-mode \
 && deploy/publish /image/opt/clusterlog \
 && mkdir -p /data/clusterlog

# The setup job of compose.yaml, which needs a shell. Its volumes take their owner from these directories.
FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble AS setup
COPY --from=build /image/opt/ /opt/
COPY deploy/create-secrets deploy/docker/setup /opt/clusterlog/
RUN install -d -o 1654 -g 1654 /secrets/ca /secrets/broker /secrets/client /brokers/1 /brokers/2 /brokers/3
USER 1654
ENV PATH=/opt/clusterlog:/usr/bin:/bin XDG_CONFIG_HOME=/secrets/client
ENTRYPOINT ["setup", "/secrets", "/brokers"]

FROM $RUNTIME_IMAGE
COPY --from=build /image/opt/ /opt/
# A volume takes its owner from here: 1654 is the user "app" of the base image, which the process runs as.
COPY --from=build --chown=1654:1654 /data/ /var/lib/
USER 1654

ENV PATH=/opt/clusterlog:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    CLUSTERLOG__ClientListen=0.0.0.0:9400 \
    CLUSTERLOG__PeerListen=0.0.0.0:9401 \
    CLUSTERLOG__HttpListen=0.0.0.0:9402 \
    CLUSTERLOG__DataDirectory=/var/lib/clusterlog
# For Kafka clients, set CLUSTERLOG__Kafka__Listen=0.0.0.0:9403 and CLUSTERLOG__Kafka__Advertised, and publish that port.
# For the schema registry, set CLUSTERLOG__SchemaRegistry__Listen=0.0.0.0:9406.
# For Redis and Google Pub/Sub, set CLUSTERLOG__Redis__Listen=0.0.0.0:9407 and CLUSTERLOG__PubSub__Listen=0.0.0.0:9408.
EXPOSE 9400 9401 9402
VOLUME /var/lib/clusterlog
STOPSIGNAL SIGTERM

# Whether it works, not whether it is ready: some engines end what is unhealthy, and a broker that waits for the others
# must not be ended. A start after a crash may take minutes before it answers.
HEALTHCHECK --interval=30s --timeout=5s --start-period=10m --retries=3 CMD ["clusterlog-server", "health", "--live"]
ENTRYPOINT ["clusterlog-server"]
CMD ["run"]
