using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Queues.Pending;

/// <summary>A topic and a subscription of one new name. Each record's value is its offset.</summary>
internal sealed class PendingScene(TestCluster cluster) : IAsyncDisposable
{
    private int _produced;

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public string Name { get; } = $"q{Guid.NewGuid():N}";

    public ClusterLogClient Client { get; } = cluster.CreateClient(TimeSpan.FromMinutes(2));

    public PendingAdmin Admin => Client.Admin.Pending;

    public TopicPartition Partition => new(Name, 0);

    public NamedConsumer this[string consumer] => Client.GetNamedConsumer(Name, consumer);

    public static Offset[] Offsets(params long[] values) => Array.ConvertAll(values, static value => new Offset(value));

    /// <summary>Such as "0:a:1 1:b:2:gone". It also checks the content.</summary>
    public static string Text(IEnumerable<PendingRecord> records) => string.Join(' ', records.Select(static one =>
    {
        Assert.Equal($"{one.Offset}", one.Record is { } record ? Value(record) : $"{one.Offset}");
        return $"{one.Offset}:{one.Consumer}:{one.Deliveries}{(one.IsGone ? ":gone" : "")}";
    }));

    public static string Value(ConsumedRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span).TrimEnd();

    public async Task CreateAsync(int records, string? setting = null, string? topicSetting = null, int partitions = 1)
    {
        await cluster.WaitUntilLevelAsync(FeatureLevel.Streams, Token);
        var topic = new CreateTopicOptions
        {
            Partitions = partitions,
            Replicas = cluster.Ids.Count,
            Config = Parse(topicSetting),
        };
        await Client.Admin.CreateTopicAsync(Name, topic, Token);
        var settings = Parse(setting, "failures.max=0", "dead.letter.topic=");
        await Client.Admin.CreateSubscriptionAsync(Name, Name, new() { Settings = settings }, Token);
        await ProduceAsync(records);
    }

    public async Task ProduceAsync(int count, Func<ProducerRecord, ProducerRecord>? change = null, int bytes = 0)
    {
        await using var producer = Client.CreateProducer(new() { Linger = TimeSpan.Zero });
        for (var i = 0; i < count; i++)
        {
            var value = Encoding.UTF8.GetBytes($"{_produced++}".PadRight(bytes));
            var record = new ProducerRecord(Name, value) { Partition = 0 };
            await producer.ProduceAsync(change?.Invoke(record) ?? record, Token);
        }
    }

    public async Task<string> ReceiveAsync(string consumer, int count = 100, bool autoAck = false) => Text(
        await this[consumer].ReceiveAsync(new() { RecordsMax = count, Wait = default, AutoAck = autoAck }, Token));

    public async Task<string> ListAsync(PendingFilter? filter = null) =>
        Text(await Admin.ListAsync(Name, filter, Token));

    public Task<long> AckAsync(params long[] offsets) => Admin.AckAsync(Name, Partition, Offsets(offsets), Token);

    public Task<PendingSummary> DescribeAsync() => Admin.DescribePartitionAsync(Name, Partition, Token);

    public Task TrimAsync(long offset) =>
        Client.Admin.TrimTopicAsync(Name, StartPosition.AtOffset(offset), cancellationToken: Token);

    public ValueTask DisposeAsync() => Client.DisposeAsync();

    private static Dictionary<string, string> Parse(params string?[] settings) => settings
        .OfType<string>()
        .Select(static setting => setting.Split('=', 2))
        .ToDictionary(static pair => pair[0], static pair => pair[1]);
}
