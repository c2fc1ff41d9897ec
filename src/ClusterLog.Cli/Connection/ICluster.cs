using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Cli.Connection;

/// <summary>
/// What the commands need of a cluster. The seam exists so that tests run the commands whole, on a cluster in memory;
/// <see cref="ClientCluster"/> is the one of production.
/// </summary>
internal interface ICluster : IAsyncDisposable
{
    /// <summary>The schema registry, which decodes and encodes records.</summary>
    SchemaAdmin Schemas { get; }

    /// <summary>The links, whose names the shell completes.</summary>
    LinkAdmin Links { get; }

    /// <summary>A partition's records by id.</summary>
    RecordLog GetLog(string topic, int partition);

    /// <summary>Cancels and reschedules delayed records.</summary>
    DelayAdmin Delays { get; }

    /// <summary>Creates a topic.</summary>
    Task<TopicDescription> CreateTopicAsync(
        string name, CreateTopicOptions options, CancellationToken cancellationToken);

    /// <summary>Changes settings of a topic; tells all of them.</summary>
    Task<IReadOnlyList<KeyValuePair<string, string>>> AlterTopicAsync(
        string name, IReadOnlyDictionary<string, string> config, CancellationToken cancellationToken);

    /// <summary>Gives a topic more partitions, or another number of replicas.</summary>
    Task ResizeTopicAsync(string name, int? partitions, int? replicas, bool force, CancellationToken cancellationToken);

    /// <summary>Fails if the brokers would refuse one of a command's steps. Changes nothing.</summary>
    Task PreviewAsync(IReadOnlyList<ChangeStep> steps, CancellationToken cancellationToken);

    /// <summary>Has a partition held by other brokers.</summary>
    Task MovePartitionAsync(TopicPartition partition, IReadOnlyList<BrokerId> brokers, CancellationToken cancellationToken);

    /// <summary>Takes a move back.</summary>
    Task CancelMoveAsync(TopicPartition partition, CancellationToken cancellationToken);

    /// <summary>The partitions that move.</summary>
    Task<IReadOnlyList<PartitionMove>> ListMovesAsync(CancellationToken cancellationToken);

    /// <summary>Levels the brokers, or tells what would move.</summary>
    Task<IReadOnlyList<PartitionMove>> RebalanceAsync(bool execute, CancellationToken cancellationToken);

    /// <summary>Deletes a topic with all its records.</summary>
    Task DeleteTopicAsync(string name, CancellationToken cancellationToken);

    /// <summary>Deletes records before a position, and returns where the partitions start.</summary>
    Task<IReadOnlyList<PartitionOffset>> TrimTopicAsync(
        string name, StartPosition before, int? partition, CancellationToken cancellationToken);

    /// <summary>One topic and its partitions.</summary>
    Task<TopicDescription> DescribeTopicAsync(string name, CancellationToken cancellationToken);

    /// <summary>Every topic.</summary>
    Task<IReadOnlyList<TopicSummary>> ListTopicsAsync(CancellationToken cancellationToken);

    /// <summary>What every broker says about itself and its replicas.</summary>
    Task<ClusterStatus> GetClusterStatusAsync(CancellationToken cancellationToken);

    /// <summary>Every broker.</summary>
    Task<IReadOnlyList<BrokerDescription>> ListBrokersAsync(CancellationToken cancellationToken);

    /// <summary>A broker is to leave, or to stay after all.</summary>
    Task SetDrainingAsync(int broker, bool isDraining, CancellationToken cancellationToken);

    /// <summary>Takes a broker out of the cluster.</summary>
    Task RemoveBrokerAsync(int broker, CancellationToken cancellationToken);

    /// <summary>Where a position lies in each partition of a topic.</summary>
    Task<IReadOnlyList<PartitionOffset>> ListOffsetsAsync(
        string topic, StartPosition position, CancellationToken cancellationToken);

    /// <summary>
    /// What open transactions keep from the readers of these partitions, or of all. It leaves out those that are
    /// unavailable: a read reports them itself, after it has printed the others.
    /// </summary>
    Task<IReadOnlyList<HeldOffsets>> FindHeldOffsetsAsync(
        string topic, IReadOnlyList<int>? partitions, CancellationToken cancellationToken);

    /// <summary>Every consumer group.</summary>
    Task<IReadOnlyList<ConsumerGroupSummary>> ListGroupsAsync(CancellationToken cancellationToken);

    /// <summary>The same groups with their lag.</summary>
    Task<IReadOnlyList<ConsumerGroupSummary>> MeasureGroupsAsync(
        IReadOnlyList<ConsumerGroupSummary> groups, CancellationToken cancellationToken);

    /// <summary>One group, its members, and how far it is.</summary>
    Task<ConsumerGroupDescription> DescribeGroupAsync(string name, CancellationToken cancellationToken);

    /// <summary>Deletes a group with its offsets.</summary>
    Task DeleteGroupAsync(string name, CancellationToken cancellationToken);

    /// <summary>Has a group go on elsewhere, or tells what that would change.</summary>
    Task<GroupOffsetChanges> ResetGroupAsync(string name, ResetGroupOptions options, CancellationToken cancellationToken);

    /// <summary>Sets offsets of a group, or tells what that would change.</summary>
    Task<GroupOffsetChanges> SetGroupOffsetsAsync(
        string name, IReadOnlyCollection<GroupPosition> positions, bool dryRun, CancellationToken cancellationToken);

    /// <summary>Creates a subscription to a topic.</summary>
    Task CreateSubscriptionAsync(
        string name, string topic, SubscriptionOptions options, CancellationToken cancellationToken);

    /// <summary>Changes settings of a subscription, and tells all of them.</summary>
    Task<IReadOnlyList<KeyValuePair<string, string>>> AlterSubscriptionAsync(
        string name, IReadOnlyDictionary<string, string> settings, CancellationToken cancellationToken);

    /// <summary>Deletes a subscription; records stay.</summary>
    Task DeleteSubscriptionAsync(string name, CancellationToken cancellationToken);

    /// <summary>Every subscription, and how far it is.</summary>
    Task<IReadOnlyList<SubscriptionDescription>> ListSubscriptionsAsync(CancellationToken cancellationToken);

    /// <summary>One subscription, and how far it is.</summary>
    Task<SubscriptionDescription> DescribeSubscriptionAsync(string name, CancellationToken cancellationToken);

    /// <summary>Has a subscription go on elsewhere; tells from where on its records are new.</summary>
    Task<IReadOnlyList<PartitionOffset>> SeekSubscriptionAsync(
        string name, StartPosition to, SeekOptions options, CancellationToken cancellationToken);

    /// <summary>Records of a subscription, which nobody gets by that.</summary>
    Task<IReadOnlyList<PeekedRecord>> PeekAsync(string subscription, PeekOptions options, CancellationToken cancellationToken);

    /// <summary>What has become of a record as work; without a topic, of the only one that the subscription is to.</summary>
    Task<IReadOnlyList<WorkEvent>> TraceRecordAsync(
        string subscription, string? topic, int partition, Offset offset, CancellationToken cancellationToken);

    /// <summary>A worker for a subscription.</summary>
    IWorker OpenWorker(string subscription, WorkerOptions options);

    /// <summary>Gives records of a subscription to a handler, and acknowledges them, until cancelled: then it completes.</summary>
    Task WorkAsync(
        string subscription, Func<LeasedRecord, CancellationToken, Task> handler, WorkerOptions options, CancellationToken cancellationToken);

    /// <summary>How many dead letters are left, of each subscription.</summary>
    Task<IReadOnlyList<DeadLetterSummary>> ListDeadLettersAsync(CancellationToken cancellationToken);

    /// <summary>The same of each consumer group.</summary>
    Task<IReadOnlyList<GroupDeadLetterSummary>> ListGroupDeadLettersAsync(CancellationToken cancellationToken);

    /// <summary>The name for the calls below: that of the subscription, or else that of the group's letters.</summary>
    Task<string> FindLetterSourceAsync(string name, CancellationToken cancellationToken);

    /// <summary>The dead letters of a subscription that are left.</summary>
    IAsyncEnumerable<ConsumedRecord> ReadDeadLettersAsync(string subscription, CancellationToken cancellationToken);

    /// <summary>Has records of dead letters worked on again.</summary>
    Task<RedriveResult> RedriveAsync(string subscription, RedriveOptions options, CancellationToken cancellationToken);

    /// <summary>Starts a redrive job without waiting for it.</summary>
    Task<RedriveJob> StartRedriveAsync(
        string subscription, RedriveOptions options, CancellationToken cancellationToken);

    /// <summary>The redrive jobs of one subscription, or of all.</summary>
    Task<IReadOnlyList<RedriveJob>> ListRedrivesAsync(string? subscription, CancellationToken cancellationToken);

    /// <summary>Asks a redrive job to stop.</summary>
    Task<RedriveJob> CancelRedriveAsync(string subscription, long id, CancellationToken cancellationToken);

    /// <summary>Asks a job from a subscription's list to stop.</summary>
    Task<RedriveJob> CancelRedriveAsync(string subscription, RedriveJob job, CancellationToken cancellationToken);

    /// <summary>How many dead letters the consumers of a dead-letter queue hold.</summary>
    Task<long> CountHeldLettersAsync(string subscription, CancellationToken cancellationToken);

    /// <summary>Gives up the dead letters that are left; tells how many.</summary>
    Task<long> PurgeDeadLettersAsync(string subscription, CancellationToken cancellationToken);

    /// <summary>A producer of its own; disposing it flushes.</summary>
    IRecordProducer CreateProducer(ProducerOptions options);

    /// <summary>The latest record of a key; null when it has none, or is deleted.</summary>
    Task<ConsumedRecord?> GetAsync(string topic, ReadOnlyMemory<byte> key, CancellationToken cancellationToken);

    /// <summary>Records of a topic, in order within each partition.</summary>
    IAsyncEnumerable<ConsumedRecord> ConsumeAsync(ConsumeOptions options, CancellationToken cancellationToken);

    /// <summary>Joins a consumer group.</summary>
    IGroupMember JoinGroup(GroupConsumerOptions options);
}
