using System.CommandLine;
using System.Globalization;
using ClusterLog.Peers;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Nats;
using ClusterLog.Peers.Own;
using ClusterLog.Peers.RabbitMq;
using ClusterLog.Peers.Redis;

var workload = new Argument<string>("workload") { Description = "What to measure" }.AcceptOnlyFromAmong("produce", "latency", "turns", "consume");
var system = new Argument<string>("peer") { Description = "What listens there" }
    .AcceptOnlyFromAmong("nats", "redis", "rabbitmq-quorum", "rabbitmq-stream", "clusterlog", "clusterlog-memory");
var ports = new Argument<string>("ports") { Description = "Its ports on this machine, with commas" };
var partitions = new Option<int>("--partitions") { Description = "Streams or queues", DefaultValueFactory = _ => 12 };
var size = new Option<int>("--record-size") { Description = "Bytes of each value", DefaultValueFactory = _ => 1024 };
var duration = new Option<double>("--duration") { Description = "Seconds that are measured", DefaultValueFactory = _ => 5 };
var warmUp = new Option<double>("--warm-up") { Description = "Seconds before, uncounted", DefaultValueFactory = _ => 1 };
var rate = new Option<double?>("--rate") { Description = "Records a second" };
var window = new Option<int>("--window") { Description = "Records that wait for an answer", DefaultValueFactory = _ => 4_096 };
var batch = new Option<int>("--batch-bytes") { Description = "Bytes of a batch, where there are batches", DefaultValueFactory = _ => 128 * 1024 };
var count = new Option<long>("--count") { Description = "Records to consume" };
var replicas = new Option<int>("--wait-for") { Description = "Replicas that Redis waits for" };
var ackEvery = new Option<int>("--ack-every") { Description = "Deliveries of a quorum queue that are acknowledged at a time" };
var prefetch = new Option<int>("--prefetch") { Description = "Deliveries of a quorum queue that may wait for that" };

var command = new RootCommand("Puts the load of `clusterlog bench` on another system.")
{
    workload, system, ports, partitions, size, duration, warmUp, rate, window, batch, count, replicas, ackEvery, prefetch,
};
command.SetAction(async (parse, _) =>
{
    int[] numbers = [.. parse.GetRequiredValue(ports).Split(',').Select(static one => int.Parse(one, CultureInfo.InvariantCulture))];
    IPeer peer = parse.GetRequiredValue(system) switch
    {
        "nats" => new NatsPeer(numbers, numbers.Length),
        "rabbitmq-quorum" => new QuorumQueuePeer(numbers, parse.GetValue(ackEvery), parse.GetValue(prefetch)),
        "rabbitmq-stream" => new StreamPeer(numbers),
        "clusterlog" => new ClusterLogPeer(numbers, "disk"),
        "clusterlog-memory" => new ClusterLogPeer(numbers, "memory"),
        _ => new RedisPeer(numbers[0], parse.GetValue(replicas)),
    };
    var load = new PeerLoad(
        parse.GetValue(partitions),
        parse.GetValue(size),
        TimeSpan.FromSeconds(parse.GetValue(duration)),
        TimeSpan.FromSeconds(parse.GetValue(warmUp)),
        parse.GetValue(rate),
        parse.GetValue(window),
        parse.GetValue(batch));
    if (parse.GetRequiredValue(workload) == "turns")
    {
        await Workloads.TurnsAsync(peer, load, TimeProvider.System);
        return;
    }

    Console.WriteLine(await (parse.GetRequiredValue(workload) switch
    {
        "produce" => Workloads.ProduceAsync(peer, load, TimeProvider.System),
        "latency" => Workloads.LatencyAsync(peer, load, TimeProvider.System),
        _ => Workloads.ConsumeAsync(peer, load, parse.GetValue(count), TimeProvider.System),
    }));
});
return await command.Parse(args).InvokeAsync();
