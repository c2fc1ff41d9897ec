using System.CommandLine;
using ClusterLog.Peers;
using ClusterLog.Peers.Kafka;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.RabbitMq;
using ClusterLog.Peers.Redis;

var command = PeerOptions.CreateCommand();
command.SetAction(async (parse, _) =>
{
    if (parse.GetRequiredValue(PeerOptions.Workload) == "pipeline")
    {
        await PrintAsync(PeerOptions.ReadPipeline(parse).RunAsync(TimeProvider.System));
        return;
    }

    var (peer, load, time) = (PeerOptions.ReadPeer(parse), PeerOptions.ReadLoad(parse), TimeProvider.System);
    var count = parse.GetValue(PeerOptions.Count);
    await (parse.GetRequiredValue(PeerOptions.Workload) switch
    {
        "produce" => PrintAsync(Workloads.ProduceAsync(peer, load, time)),
        "latency" => PrintAsync(Workloads.LatencyAsync(peer, load, time)),
        "consume" => PrintAsync(Workloads.ConsumeAsync(peer, load, count, time)),
        "create" => peer.CreateAsync(load.Partitions),
        "delete" => (peer as KafkaPeer)?.DeleteAsync() ?? throw new NotSupportedException("Only kafka has `delete`."),
        "produce-rounds" => Rounds.ProduceAsync(peer, load, time),
        "consume-rounds" => Rounds.ConsumeAsync(peer, load, count, time),
        "latency-rounds" => Rounds.LatencyAsync(peer, load, time),
        var name when LetterLoads.Names.Contains(name) => PeerOptions.ReadLetterLoads(parse).RunAsync(name),
        var step when LargeStream.Steps.Contains(step) && peer is RedisPeer redis =>
            PrintAsync(new LargeStream(redis.Connect().GetDatabase(), count, load.RecordBytes).RunAsync(step, time)),
        _ => Workloads.TurnsAsync(peer, load, time),
    });
});

// Without a termination timeout, SIGTERM ends a running load at once.
return await command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

static async Task PrintAsync(Task<PeerJson> result) => Console.WriteLine(await result);
