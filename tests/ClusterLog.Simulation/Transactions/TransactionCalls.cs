using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Transactions;

/// <summary>Sends requests to any broker that believes it leads a topic's partition. Retries them, and sends some again much later.</summary>
internal sealed class TransactionCalls(World world, SimulatedRandom random, int index = 0)
{
    private const int AttemptsMax = 8;

    public static PartitionInfo? Find(BrokerLife? life, string topic, int index = 0) =>
        life?.Metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Partitions.ElementAtOrDefault(index);

    public Task PauseAsync(int millisecondsMax) => world.Delay(random.Between(1, millisecondsMax) * WorldSettings.Millisecond);

    /// <summary>Never true once the faults have ended.</summary>
    public bool Misbehaves(int permille) => !world.IsHealed && random.Chance(permille);

    /// <exception cref="BrokerException">It was refused, or its outcome is unknown.</exception>
    public async Task<T> CallAsync<T>(string topic, Func<TransactionRequests, Task<T>> request)
    {
        if (Misbehaves(100))
        {
            SendLate(topic, request);
        }

        for (var attempt = 1; ; attempt++)
        {
            var (error, result) = await SendAsync(topic, request);
            world.Trace.Note($"client: {request.Method.Name} to {topic}: {error} {result}");
            if (error == ErrorCode.None)
            {
                return result!;
            }

            await (ErrorCodes.IsTransient(error) && attempt < AttemptsMax ? PauseAsync(150 * attempt) : throw new BrokerException(error, topic));
        }
    }

    /// <summary>Nobody waits for the answer.</summary>
    public async void SendLate<T>(string topic, Func<TransactionRequests, Task<T>> request)
    {
        await PauseAsync(random.Chance(500) ? 50 : 2_000);
        await SendAsync(topic, request);
    }

    /// <summary>One attempt.</summary>
    public Task<(ErrorCode, T?)> SendAsync<T>(string topic, Func<TransactionRequests, Task<T>> request)
    {
        var leaders = world.Brokers.Where(broker => Find(broker.Life, topic, index) is { } partition && broker.Find(partition.Group) is { Leads: true }).ToList();
        var answer = new TaskCompletionSource<(ErrorCode, T?)>(TaskCreationOptions.RunContinuationsAsynchronously);
        var target = leaders.Count > 0 ? leaders[random.Next(leaders.Count)] : world.Brokers[random.Next(world.Brokers.Count)];
        world.After(4 * WorldSettings.Second, world.Clients.Call(target.Id, Serve, () => answer.SetResult((ErrorCode.NotLeader, default))).Lose);
        return answer.Task;

        async void Serve(SimulatedBroker broker, ClientCall call)
        {
            var life = broker.Life;
            try
            {
                (ErrorCode, T?) result = Find(broker.Life, topic, index) is { } partition && broker.Find(partition.Group) is { Leads: true }
                    ? (ErrorCode.None, await request(new(broker.Life!, partition)))
                    : (ErrorCode.NotLeader, default);
                call.Answer(() => answer.SetResult(result));
            }
            catch (BrokerException error)
            {
                call.Answer(() => answer.SetResult((error.Code, default)));
            }
            catch (OperationCanceledException) when (life is { IsDead: true })
            {
                // A broker that stops cancels the questions to its shards, and its services answer like this.
                call.Answer(() => answer.SetResult((ErrorCode.ShuttingDown, default)));
            }
        }
    }
}
