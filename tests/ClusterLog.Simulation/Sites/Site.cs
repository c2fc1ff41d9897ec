using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Mirrors;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Sites;

/// <summary>One cluster as its native clients reach it.</summary>
internal sealed class Site
{
    private const long CallTimeMax = 15 * WorldSettings.Second;

    private readonly Dictionary<BrokerLife, NativeEndpoint> _endpoints = [];

    public Site(World world)
    {
        World = world;
        Random = world.RandomFor(RandomStream.Workload);
        world.Clients.LossPermille = 3;
    }

    public World World { get; }

    public SimulatedRandom Random { get; }

    public int AnyBroker() => Random.Next(1, World.Brokers.Count + 1);

    /// <summary>A broker that believes that it leads the partition, or else any.</summary>
    public int LeaderOf(TopicPartition partition)
    {
        var leaders = World.Brokers.Where(Leads).ToList();
        return leaders.Count > 0 ? leaders[Random.Next(leaders.Count)].Id : AnyBroker();

        bool Leads(SimulatedBroker broker) =>
            broker.Life?.Metadata.Snapshot.Topics.GetValueOrDefault(partition.Topic) is TopicInfo topic
            && broker.Find(topic.Partitions[partition.Partition].Group) is { Leads: true };
    }

    public Task PauseAsync(int millisecondsMax) =>
        World.Delay(Random.Between(1, millisecondsMax) * WorldSettings.Millisecond);

    /// <inheritdoc cref="LinkCalls.CommitAsync"/>
    public Task CommitAsync(MetadataCommand command) =>
        new LinkCalls(World, Random, new(World, Random)).CommitAsync(command);

    /// <summary>One attempt. Like a connection, it reaches only the process that runs when it starts.</summary>
    public Task<Answer<TResponse>> CallAsync<TRequest, TResponse>(int broker, TRequest request)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var life = World.Broker(broker).Life;
        var ended = new TaskCompletionSource<Answer<TResponse>>(TaskCreationOptions.RunContinuationsAsynchronously);
        var sent = World.Clients.Call(broker, Serve, () => End(new(ErrorCode.RequestTimedOut, "No answer came.")));
        World.After(CallTimeMax, sent.Lose);
        return ended.Task;

        async void Serve(SimulatedBroker at, ClientCall call)
        {
            if (life is null || life != at.Life)
            {
                call.Lose();
                return;
            }

            var endpoint = _endpoints.GetValueOrDefault(life) ?? (_endpoints[life] = new(life));
            var answer = await endpoint.ServeAsync<TRequest, TResponse>(request);
            call.Answer(() => End(answer));
        }

        void End(Answer<TResponse> answer)
        {
            World.Trace.Mix((ulong)TRequest.Api, (ulong)answer.Error, (ulong)answer.Bytes);
            World.Trace.Note($"client: {typeof(TRequest).Name} to {broker}: {answer.Error} {answer.Message}");
            ended.SetResult(answer);
        }
    }

    /// <summary>Repeats an operator's request until it succeeds, or fails with <paramref name="done"/>.</summary>
    public async Task<TResponse> RetryAsync<TRequest, TResponse>(TRequest request, ErrorCode done = ErrorCode.None)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        while (true)
        {
            var answer = await CallAsync<TRequest, TResponse>(AnyBroker(), request);
            if (answer.IsOk || answer.Error == done)
            {
                return answer.Body;
            }

            await PauseAsync(500);
        }
    }
}
