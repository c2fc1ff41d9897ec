using System.CommandLine;
using System.Globalization;
using ClusterLog.Peers.Kafka;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Nats;
using ClusterLog.Peers.Own;
using ClusterLog.Peers.PubSub;
using ClusterLog.Peers.RabbitMq;
using ClusterLog.Peers.Redis;

namespace ClusterLog.Peers;

/// <summary>The command line.</summary>
internal static class PeerOptions
{
    public static readonly Argument<string> Workload = new Argument<string>("workload")
        .AcceptOnlyFromAmong(
        [
            "produce", "latency", "turns", "consume", "create", "delete", "produce-rounds", "consume-rounds",
            "latency-rounds", .. LargeStream.Steps, .. LetterLoads.Names, "pipeline",
        ]);

    public static readonly Option<long> Count = Define("--count", "Records to consume", 0L);

    private static readonly Argument<string> Peer = new Argument<string>("peer").AcceptOnlyFromAmong(
        "nats", "redis", "rabbitmq-quorum", "rabbitmq-stream", "kafka", "clusterlog", "clusterlog-memory",
        "nats-driver", "rabbitmq-stream-driver", "pubsub", "pubsub-api");

    private static readonly Argument<string> Servers = new("servers")
    {
        Description = "Local ports, separated by commas. Kafka and ClusterLog also take HOST:PORT",
    };

    private static readonly Option<int> Partitions = Define("--partitions", "Partitions, streams or queues", 12);
    private static readonly Option<int> RecordSize = Define("--record-size", "Bytes of each value", 1024);
    private static readonly Option<double> Duration = Define("--duration", "Measured seconds", 5.0);
    private static readonly Option<double> WarmUp = Define("--warm-up", "Unmeasured seconds before that", 1.0);
    private static readonly Option<double?> Rate = Define<double?>("--rate", "Records per second", null);
    private static readonly Option<int> Window = Define("--window", "Maximum unacknowledged records", 4_096);
    private static readonly Option<string?> Values = Define<string?>("--values", "A file of values to send", null);
    private static readonly Option<int> BatchBytes = Define("--batch-bytes", "Maximum batch size", 128 * 1024);
    private static readonly Option<string> Topic = Define("--topic", "Kafka, ClusterLog: the topic", "bench");
    private static readonly Option<int> Producers = Define("--producers", "Kafka, ClusterLog: producers", 1);
    private static readonly Option<bool> Keyed = Define("--keyed", "Kafka, ClusterLog: random keys", false);
    private static readonly Option<bool> Zstd = Define("--zstd", "Compress batches, where possible", false);
    private static readonly Option<int> Linger = Define("--linger", "Kafka, ClusterLog: linger in ms", 0);
    private static readonly Option<int> WaitFor = Define("--wait-for", "Redis: replicas to wait for", 0);
    private static readonly Option<int> AckEvery = Define("--ack-every", "Quorum queues: deliveries per ack", 0);
    private static readonly Option<int> Prefetch = Define("--prefetch", "Quorum queues: the prefetch count", 0);
    private static readonly Option<string> Exchange = Define("--exchange", "Quorum queues: the exchange", "");

    public static RootCommand CreateCommand() => new("Puts a benchmark's load on ClusterLog or another system.")
    {
        Workload, Peer, Servers, Count, Partitions, RecordSize, Duration, WarmUp, Rate, Window, Values, BatchBytes,
        Topic, Producers, Keyed, Zstd, Linger, WaitFor, AckEvery, Prefetch, Exchange,
    };

    public static IPeer ReadPeer(ParseResult parse) => parse.GetRequiredValue(Peer) switch
    {
        "kafka" => new KafkaPeer(ReadTopicClient(parse)),
        "clusterlog" => new ClusterLogPeer(ReadTopicClient(parse), "disk"),
        "clusterlog-memory" => new ClusterLogPeer(ReadTopicClient(parse) with { Topic = "memory" }, "memory"),
        "nats" => new NatsPeer(ReadPorts(parse)),
        "rabbitmq-quorum" => new QuorumQueuePeer(
            ReadPorts(parse), parse.GetValue(AckEvery), parse.GetValue(Prefetch), parse.GetRequiredValue(Exchange)),
        "rabbitmq-stream" => new StreamPeer(ReadPorts(parse), parse.GetValue(BatchBytes), parse.GetValue(Zstd)),

        // Minimal clients of our own. They are faster than the official ones when client and servers share few cores.
        "nats-driver" => new NatsDriver(ReadPorts(parse), TopicClient.Replicas),
        "rabbitmq-stream-driver" => new StreamDriver(ReadPorts(parse), parse.GetValue(BatchBytes)),
        _ => new RedisPeer(ReadPorts(parse)[0], parse.GetValue(WaitFor)),
    };

    public static PubSubPipeline ReadPipeline(ParseResult parse) =>
        new(ReadPorts(parse), ReadLoad(parse), usesApiClients: parse.GetValue(Peer) == "pubsub-api");

    public static LetterLoads ReadLetterLoads(ParseResult parse) =>
        new(ReadPorts(parse)[0], parse.GetValue(Count), ReadLoad(parse), TimeProvider.System);

    public static PeerLoad ReadLoad(ParseResult parse) => new(
        parse.GetValue(Partitions),
        parse.GetValue(RecordSize),
        TimeSpan.FromSeconds(parse.GetValue(Duration)),
        TimeSpan.FromSeconds(parse.GetValue(WarmUp)),
        parse.GetValue(Rate),
        parse.GetValue(Window),
        parse.GetValue(Values));

    private static TopicClient ReadTopicClient(ParseResult parse) => new(
        string.Join(',', ReadServers(parse).Select(one => one.Contains(':') ? one : $"127.0.0.1:{one}")),
        parse.GetRequiredValue(Topic),
        parse.GetValue(Producers),
        parse.GetValue(Keyed),
        parse.GetValue(Zstd),
        parse.GetValue(BatchBytes),
        parse.GetValue(Linger));

    private static int[] ReadPorts(ParseResult parse) =>
        Array.ConvertAll(ReadServers(parse), port => int.Parse(port, CultureInfo.InvariantCulture));

    private static string[] ReadServers(ParseResult parse) => parse.GetRequiredValue(Servers).Split(',');

    private static Option<T> Define<T>(string name, string description, T defaultValue) =>
        new(name) { Description = description, DefaultValueFactory = _ => defaultValue };
}
