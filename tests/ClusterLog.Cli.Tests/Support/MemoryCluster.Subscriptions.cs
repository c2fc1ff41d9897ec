using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Tests.Support;

internal sealed partial class MemoryCluster
{
    /// <summary>Subscriptions by name; a test puts them here.</summary>
    public SortedDictionary<string, SubscriptionDescription> Subscriptions { get; } = new(StringComparer.Ordinal);

    /// <summary>What the last subscription was created with.</summary>
    public SubscriptionOptions? SubscriptionOptions { get; private set; }

    public Task CreateSubscriptionAsync(
        string name, string topic, SubscriptionOptions options, CancellationToken cancellationToken)
    {
        SubscriptionOptions = options;
        var partitions = topic.Contains('*', StringComparison.Ordinal) ? [] : Has(topic) ? Topic(topic) : throw Unknown(topic);
        var subscription = new SubscriptionDescription(name, topic, [.. options.Settings], [.. partitions.Select(
            static (list, i) => new SubscriptionProgress(i, Offset.Zero, Offset.Zero, new Offset(list.Count), 0, 0, 0))]);
        With($"{name}.dead");
        return Subscriptions.TryAdd(name, subscription)
            ? Task.CompletedTask
            : throw new ClusterLogException(ErrorCode.SubscriptionAlreadyExists, $"Subscription '{name}' exists already.");
    }

    public Task<IReadOnlyList<KeyValuePair<string, string>>> AlterSubscriptionAsync(
        string name, IReadOnlyDictionary<string, string> settings, CancellationToken cancellationToken)
    {
        Subscriptions[name] = FindSubscription(name) with { Settings = [.. settings] };
        return Task.FromResult(Subscriptions[name].Settings);
    }

    public Task DeleteSubscriptionAsync(string name, CancellationToken cancellationToken)
    {
        Subscriptions.Remove(FindSubscription(name).Name);
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<SubscriptionDescription>> ListSubscriptionsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<SubscriptionDescription>>([.. Subscriptions.Values]);

    public Task<SubscriptionDescription> DescribeSubscriptionAsync(string name, CancellationToken cancellationToken)
    {
        var found = FindSubscription(name);
        return Task.FromResult(Acked.Count > 0 && Acked.Count == found.Partitions.Sum(static one => one.HighWatermark.Value)
            ? found with { Partitions = [.. found.Partitions.Select(static one => one with { LowWatermark = one.HighWatermark })] }
            : found);
    }

    /// <summary>Where the last subscription went, and how.</summary>
    public (StartPosition To, SeekOptions Options)? Sought { get; private set; }

    /// <summary>How records were looked at last.</summary>
    public PeekOptions? PeekOptions { get; private set; }

    /// <summary>What there is to look at; a test puts it here.</summary>
    public List<PeekedRecord> Peeked { get; } = [];

    /// <summary>What has become of every record; a test puts it here.</summary>
    public List<WorkEvent> WorkEvents { get; } = [];

    public Task<IReadOnlyList<PartitionOffset>> SeekSubscriptionAsync(
        string name, StartPosition to, SeekOptions options, CancellationToken cancellationToken)
    {
        Sought = (to, options);
        return Task.FromResult<IReadOnlyList<PartitionOffset>>([.. FindSubscription(name).Partitions.Select(
            static one => new PartitionOffset(new TopicPartition("orders", one.Partition), one.LowWatermark, null))]);
    }

    public Task<IReadOnlyList<PeekedRecord>> PeekAsync(string subscription, PeekOptions options, CancellationToken cancellationToken)
    {
        PeekOptions = options;
        return Task.FromResult<IReadOnlyList<PeekedRecord>>(Peeked);
    }

    public Task<IReadOnlyList<WorkEvent>> TraceRecordAsync(
        string subscription, string? topic, int partition, Offset offset, CancellationToken cancellationToken) => offset.Value == 4711
            ? Task.FromResult<IReadOnlyList<WorkEvent>>(WorkEvents)
            : throw new ClusterLogException(ErrorCode.OffsetOutOfRange, $"{topic ?? "orders"}/{partition} does not hold offset {offset}.");

    private SubscriptionDescription FindSubscription(string name) => Subscriptions.TryGetValue(name, out var found)
        ? found
        : throw new ClusterLogException(ErrorCode.UnknownSubscription, $"Subscription '{name}' does not exist.");
}
