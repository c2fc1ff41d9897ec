using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Cli.Connection;

/// <summary>A real cluster, through the client library.</summary>
internal sealed class ClientCluster : ICluster
{
    private readonly ClusterLogClient _client;

    /// <summary>Connects lazily, with the first call.</summary>
    public ClientCluster(ClusterLogClientOptions options) => _client = new ClusterLogClient(options);

    /// <inheritdoc/>
    public SchemaAdmin Schemas => _client.Admin.Schemas;

    /// <inheritdoc/>
    public LinkAdmin Links => _client.Admin.Links;

    /// <inheritdoc/>
    public RecordLog GetLog(string topic, int partition) => _client.GetLog(topic, partition);

    /// <inheritdoc/>
    public DelayAdmin Delays => _client.Admin.Delays;

    /// <inheritdoc/>
    public Task<TopicDescription> CreateTopicAsync(
        string name, CreateTopicOptions options, CancellationToken cancellationToken) =>
        _client.Admin.CreateTopicAsync(name, options, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KeyValuePair<string, string>>> AlterTopicAsync(
        string name, IReadOnlyDictionary<string, string> config, CancellationToken cancellationToken) =>
        _client.Admin.AlterTopicAsync(name, config, cancellationToken);

    /// <inheritdoc/>
    public Task ResizeTopicAsync(string name, int? partitions, int? replicas, bool force, CancellationToken cancellationToken) => force
        ? _client.Admin.ForceResizeTopicAsync(name, partitions, replicas, cancellationToken)
        : _client.Admin.ResizeTopicAsync(name, partitions, replicas, cancellationToken);

    /// <inheritdoc/>
    public Task PreviewAsync(IReadOnlyList<ChangeStep> steps, CancellationToken cancellationToken) =>
        _client.Admin.PreviewAsync(steps, cancellationToken);

    /// <inheritdoc/>
    public Task MovePartitionAsync(
        TopicPartition partition, IReadOnlyList<BrokerId> brokers, CancellationToken cancellationToken) =>
        _client.Admin.MovePartitionAsync(partition, brokers, cancellationToken);

    /// <inheritdoc/>
    public Task CancelMoveAsync(TopicPartition partition, CancellationToken cancellationToken) =>
        _client.Admin.CancelMoveAsync(partition, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<PartitionMove>> ListMovesAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListMovesAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<PartitionMove>> RebalanceAsync(bool execute, CancellationToken cancellationToken) =>
        _client.Admin.RebalanceAsync(execute, cancellationToken);

    /// <inheritdoc/>
    public Task DeleteTopicAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.DeleteTopicAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<PartitionOffset>> TrimTopicAsync(
        string name, StartPosition before, int? partition, CancellationToken cancellationToken) =>
        _client.Admin.TrimTopicAsync(name, before, partition, cancellationToken);

    /// <inheritdoc/>
    public Task<TopicDescription> DescribeTopicAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.DescribeTopicAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<TopicSummary>> ListTopicsAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListTopicsAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<ClusterStatus> GetClusterStatusAsync(CancellationToken cancellationToken) =>
        _client.Admin.GetClusterStatusAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<BrokerDescription>> ListBrokersAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListBrokersAsync(cancellationToken);

    /// <inheritdoc/>
    public Task SetDrainingAsync(int broker, bool isDraining, CancellationToken cancellationToken) => isDraining
        ? _client.Admin.DrainBrokerAsync(new BrokerId(broker), cancellationToken)
        : _client.Admin.UndrainBrokerAsync(new BrokerId(broker), cancellationToken);

    /// <inheritdoc/>
    public Task RemoveBrokerAsync(int broker, CancellationToken cancellationToken) =>
        _client.Admin.RemoveBrokerAsync(new BrokerId(broker), cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<PartitionOffset>> ListOffsetsAsync(
        string topic, StartPosition position, CancellationToken cancellationToken) =>
        _client.Admin.ListOffsetsAsync(topic, position, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<ConsumerGroupSummary>> ListGroupsAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListGroupsAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<ConsumerGroupSummary>> MeasureGroupsAsync(
        IReadOnlyList<ConsumerGroupSummary> groups, CancellationToken cancellationToken) =>
        _client.Admin.MeasureGroupsAsync(groups, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<HeldOffsets>> FindHeldOffsetsAsync(
        string topic, IReadOnlyList<int>? partitions, CancellationToken cancellationToken) =>
        _client.Admin.FindHeldOffsetsAsync(topic, partitions, skipsUnavailable: true, cancellationToken);

    /// <inheritdoc/>
    public Task<ConsumerGroupDescription> DescribeGroupAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.DescribeGroupAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task DeleteGroupAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.DeleteGroupAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task<GroupOffsetChanges> ResetGroupAsync(
        string name, ResetGroupOptions options, CancellationToken cancellationToken) =>
        _client.Admin.ResetGroupAsync(name, options, cancellationToken);

    /// <inheritdoc/>
    public Task<GroupOffsetChanges> SetGroupOffsetsAsync(
        string name, IReadOnlyCollection<GroupPosition> positions, bool dryRun, CancellationToken cancellationToken) =>
        _client.Admin.SetGroupOffsetsAsync(name, positions, dryRun, cancellationToken);

    /// <inheritdoc/>
    public Task CreateSubscriptionAsync(
        string name, string topic, SubscriptionOptions options, CancellationToken cancellationToken) =>
        _client.Admin.CreateSubscriptionAsync(name, topic, options, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KeyValuePair<string, string>>> AlterSubscriptionAsync(
        string name, IReadOnlyDictionary<string, string> settings, CancellationToken cancellationToken) =>
        _client.Admin.AlterSubscriptionAsync(name, settings, cancellationToken);

    /// <inheritdoc/>
    public Task DeleteSubscriptionAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.DeleteSubscriptionAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<SubscriptionDescription>> ListSubscriptionsAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListSubscriptionsAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<SubscriptionDescription> DescribeSubscriptionAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.DescribeSubscriptionAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<PartitionOffset>> SeekSubscriptionAsync(
        string name, StartPosition to, SeekOptions options, CancellationToken cancellationToken) =>
        _client.Admin.SeekSubscriptionAsync(name, to, options, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<PeekedRecord>> PeekAsync(string subscription, PeekOptions options, CancellationToken cancellationToken) =>
        _client.Admin.PeekAsync(subscription, options, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<WorkEvent>> TraceRecordAsync(
        string subscription, string? topic, int partition, Offset offset, CancellationToken cancellationToken) => topic is null
            ? _client.Admin.TraceRecordAsync(subscription, partition, offset, cancellationToken)
            : _client.Admin.TraceRecordAsync(subscription, new TopicPartition(topic, partition), offset, cancellationToken);

    /// <inheritdoc/>
    public IWorker OpenWorker(string subscription, WorkerOptions options) =>
        new ClientWorker(_client.OpenWorker(subscription, options));

    /// <inheritdoc/>
    public Task WorkAsync(
        string subscription, Func<LeasedRecord, CancellationToken, Task> handler, WorkerOptions options, CancellationToken cancellationToken) =>
        _client.WorkAsync(subscription, handler, options, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<DeadLetterSummary>> ListDeadLettersAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListDeadLettersAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<GroupDeadLetterSummary>> ListGroupDeadLettersAsync(CancellationToken cancellationToken) =>
        _client.Admin.ListGroupDeadLettersAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<string> FindLetterSourceAsync(string name, CancellationToken cancellationToken) =>
        _client.Admin.FindLetterSourceAsync(name, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ConsumedRecord> ReadDeadLettersAsync(string subscription, CancellationToken cancellationToken) =>
        _client.Admin.ReadDeadLettersAsync(subscription, cancellationToken);

    /// <inheritdoc/>
    public Task<RedriveResult> RedriveAsync(string subscription, RedriveOptions options, CancellationToken cancellationToken) =>
        _client.Admin.RedriveAsync(subscription, options, cancellationToken);

    /// <inheritdoc/>
    public Task<RedriveJob> StartRedriveAsync(
        string subscription, RedriveOptions options, CancellationToken cancellationToken) =>
        _client.Admin.Redrives.StartAsync(subscription, options, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<RedriveJob>> ListRedrivesAsync(
        string? subscription, CancellationToken cancellationToken) =>
        _client.Admin.Redrives.ListAsync(subscription, cancellationToken);

    /// <inheritdoc/>
    public Task<RedriveJob> CancelRedriveAsync(string subscription, long id, CancellationToken cancellationToken) =>
        _client.Admin.Redrives.CancelAsync(subscription, id, cancellationToken);

    /// <inheritdoc/>
    public Task<RedriveJob> CancelRedriveAsync(
        string subscription, RedriveJob job, CancellationToken cancellationToken) =>
        _client.Admin.Redrives.CancelListedAsync(subscription, job, cancellationToken);

    /// <inheritdoc/>
    public Task<long> CountHeldLettersAsync(string subscription, CancellationToken cancellationToken) =>
        _client.Admin.CountHeldLettersAsync(subscription, cancellationToken);

    /// <inheritdoc/>
    public Task<long> PurgeDeadLettersAsync(string subscription, CancellationToken cancellationToken) =>
        _client.Admin.PurgeDeadLettersAsync(subscription, cancellationToken);

    /// <inheritdoc/>
    public IRecordProducer CreateProducer(ProducerOptions options) =>
        new ClientProducer(_client.CreateProducer(options));

    /// <inheritdoc/>
    public Task<ConsumedRecord?> GetAsync(
        string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken) =>
        _client.GetAsync(topic, key, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ConsumedRecord> ConsumeAsync(ConsumeOptions options, CancellationToken cancellationToken) =>
        _client.ConsumeAsync(options, cancellationToken);

    /// <inheritdoc/>
    public IGroupMember JoinGroup(GroupConsumerOptions options) => new ClientGroupMember(_client.JoinGroup(options));

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private sealed class ClientProducer : IRecordProducer
    {
        private readonly Producer _producer;

        public ClientProducer(Producer producer) => _producer = producer;

        public ValueTask EnqueueAsync(
            ProducerRecord record, Action<DeliveryReport> onDelivery, CancellationToken cancellationToken) =>
            _producer.EnqueueAsync(record, onDelivery, cancellationToken);

        public Task FlushAsync(CancellationToken cancellationToken) => _producer.FlushAsync(cancellationToken);

        public ProducerStatistics GetStatistics() => _producer.GetStatistics();

        public ValueTask DisposeAsync() => _producer.DisposeAsync();
    }
}
