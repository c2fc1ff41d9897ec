using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>
/// A topic of a few megabytes with a replica on every founder, on which a nemesis tries what must work during its
/// fault. Each method throws <see cref="FaultCheckException"/> if it fails.
/// </summary>
internal sealed class ProbeTopic
{
    public const int Partitions = 3;

    private const int InitialRecords = 96;
    private const int RecordBytes = 64 << 10;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(60);

    private readonly Strike _strike;

    private ProbeTopic(Strike strike) => (_strike, Name) = (strike, $"chaos.probe.{strike.Random.Next()}");

    public string Name { get; }

    private Admin Admin => _strike.Cluster.Admin;

    public static async Task<ProbeTopic> CreateAsync(Strike strike, int records = InitialRecords)
    {
        var topic = new ProbeTopic(strike);
        await topic.CheckAsync("could not be created before the fault", async () =>
        {
            await topic.CreateOnAllFoundersAsync();
            await topic.ProduceAsync(records);
        });
        return topic;
    }

    /// <summary>Writes a record to each partition.</summary>
    public Task WriteAsync(string situation) =>
        CheckAsync($"took no writes {situation}", () => ProduceAsync(Partitions));

    public Task DeleteAsync(string situation) =>
        CheckAsync($"could not be deleted {situation}", () => Admin.DeleteTopicAsync(Name, _strike.Cancelled));

    /// <summary>The Raft group of each partition, by its id.</summary>
    public async Task<Dictionary<long, GroupStatus>> DescribeAsync()
    {
        IReadOnlyList<GroupStatus> groups = [];
        await CheckAsync(
            "could not be described",
            async () => groups = (await Admin.GetClusterStatusAsync(_strike.Cancelled)).Groups);
        return groups.Where(group => group.Topic == Name).ToDictionary(static group => group.GroupId);
    }

    private async Task CreateOnAllFoundersAsync()
    {
        var replicas = _strike.Cluster.Founders.Count;
        var deadline = _strike.Elapsed + DrainMax;
        while (true)
        {
            try
            {
                await Admin.CreateTopicAsync(Name, Partitions, replicas, cancellationToken: _strike.Cancelled);
                return;
            }
            catch (ClusterLogException error)
                when (error.Code == ErrorCode.InvalidReplicaCount && _strike.Elapsed < deadline)
            {
                // An operator of the swarm test is draining a broker for a few seconds.
                await _strike.WaitAsync(TimeSpan.FromMilliseconds(500));
            }
        }
    }

    private async Task ProduceAsync(int records)
    {
        await using var producer = _strike.Cluster.Client.CreateProducer(new() { DeliveryTimeout = WriteTimeout });
        var value = new byte[RecordBytes];
        _strike.Random.NextBytes(value);
        await Task.WhenAll(Enumerable.Range(0, records).Select(number => producer.ProduceAsync(
            new ProducerRecord(Name, value) { Partition = number % Partitions }, _strike.Cancelled)));
    }

    private async Task CheckAsync(string failure, Func<Task> attempt)
    {
        try
        {
            await attempt();
        }
        catch (ClusterLogException error)
        {
            throw new FaultCheckException($"topic {Name} {failure}: {error.Message}", error);
        }
    }
}
