using ClusterLog.Client;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>
/// A topic of a few megabytes with a replica on every founder, on which a nemesis tries what must work during its
/// fault. Each method throws <see cref="FaultCheckException"/> if it fails.
/// </summary>
internal sealed class ProbeTopic
{
    private const int Partitions = 3;
    private const int InitialRecords = 96;
    private const int RecordBytes = 64 << 10;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(20);

    private readonly Strike _strike;
    private readonly string _name;

    private ProbeTopic(Strike strike) => (_strike, _name) = (strike, $"chaos.probe.{strike.Random.Next()}");

    private Admin Admin => _strike.Cluster.Admin;

    public static async Task<ProbeTopic> CreateAsync(Strike strike)
    {
        var topic = new ProbeTopic(strike);
        var replicas = strike.Cluster.Founders.Count;
        await topic.CheckAsync("could not be created before the fault", async () =>
        {
            await topic.Admin.CreateTopicAsync(topic._name, Partitions, replicas, cancellationToken: strike.Cancelled);
            await topic.ProduceAsync(InitialRecords);
        });
        return topic;
    }

    /// <summary>Writes a record to each partition.</summary>
    public Task WriteAsync(string situation) =>
        CheckAsync($"took no writes {situation}", () => ProduceAsync(Partitions));

    public Task DeleteAsync(string situation) =>
        CheckAsync($"could not be deleted {situation}", () => Admin.DeleteTopicAsync(_name, _strike.Cancelled));

    /// <summary>The Raft group of each partition, by its id.</summary>
    public async Task<Dictionary<long, GroupStatus>> DescribeAsync()
    {
        IReadOnlyList<GroupStatus> groups = [];
        await CheckAsync(
            "could not be described",
            async () => groups = (await Admin.GetClusterStatusAsync(_strike.Cancelled)).Groups);
        return groups.Where(group => group.Topic == _name).ToDictionary(static group => group.GroupId);
    }

    private async Task ProduceAsync(int records)
    {
        await using var producer = _strike.Cluster.Client.CreateProducer(new() { DeliveryTimeout = WriteTimeout });
        var value = new byte[RecordBytes];
        _strike.Random.NextBytes(value);
        await Task.WhenAll(Enumerable.Range(0, records).Select(number => producer.ProduceAsync(
            new ProducerRecord(_name, value) { Partition = number % Partitions }, _strike.Cancelled)));
    }

    private async Task CheckAsync(string failure, Func<Task> attempt)
    {
        try
        {
            await attempt();
        }
        catch (ClusterLogException error)
        {
            throw new FaultCheckException($"topic {_name} {failure}: {error.Message}", error);
        }
    }
}
