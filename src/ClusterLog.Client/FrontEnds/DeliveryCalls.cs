using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Client.FrontEnds;

/// <summary>How a front end finds out what keeps records from their readers.</summary>
internal static class DeliveryCalls
{
    /// <inheritdoc cref="HeldOffsetLookup.FindAsync"/>
    public static Task<IReadOnlyList<HeldOffsets>> FindHeldOffsetsAsync(
        this Admin admin,
        string topic,
        IReadOnlyCollection<int>? partitions,
        bool skipsUnavailable,
        CancellationToken cancellationToken) =>
        admin.Access.RetryAsync(
            token => HeldOffsetLookup.FindAsync(admin.Access, topic, partitions, skipsUnavailable, token),
            cancellationToken);

    /// <inheritdoc cref="StepPreview.TryFindRefusalsAsync"/>
    public static Task<IReadOnlyList<StepRefusal>?> TryFindRefusalsAsync(
        this Admin admin, IReadOnlyList<ChangeStep> steps, CancellationToken cancellationToken) =>
        StepPreview.TryFindRefusalsAsync(admin.Access, steps, cancellationToken);

    /// <summary>One partition's first records in a state, in delivery order and without their content.</summary>
    public static async Task<IReadOnlyList<PeekedRecords>> PeekOffsetsAsync(
        this Admin admin,
        string subscription,
        TopicPartition partition,
        WorkState state,
        int recordsMax,
        CancellationToken cancellationToken)
    {
        var request = new PeekRequest(subscription, partition.Topic, partition.Partition, state, recordsMax, 1)
        {
            OffsetsOnly = true,
        };
        var response = await admin.Access
            .AskLeaderAsync<PeekRequest, PeekResponse>(partition, request, cancellationToken).ConfigureAwait(false);
        return response.Records;
    }

    /// <summary>The same with their content.</summary>
    public static IAsyncEnumerable<PeekedRecord> PeekPartitionAsync(
        this Admin admin,
        string subscription,
        TopicPartition partition,
        WorkState state,
        int recordsMax,
        CancellationToken cancellationToken) =>
        new PeekReader(admin.Access, subscription, partition, state).ReadAsync(recordsMax, cancellationToken);
}
