using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Growing a topic in key order.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Adds partitions while producers and consumers run. Groups and subscriptions with <c>order=key</c> still process
    /// each key's records in order, and lookups and message ids follow the key. The first growth of a compacted topic
    /// sets <c>compaction.scope=topic</c>, unless that setting is set. Completes when all partitions accept records,
    /// usually after about a second.
    /// </summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">A multiple of the current count. The current count only waits for a growth.</param>
    /// <param name="progress">Told about once a second.</param>
    /// <param name="cancellationToken">Cancels the wait; a growth that has begun completes by itself.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidPartitionCount"/>: the count is no multiple.
    /// <see cref="ErrorCode.InvalidArgument"/>: something depends on the count, such as Kafka Streams.
    /// </exception>
    public Task GrowTopicAsync(
        string name,
        int partitions,
        IProgress<TopicGrowth>? progress = null,
        CancellationToken cancellationToken = default) =>
        GrowAsync(new(name, partitions), progress, cancellationToken);

    /// <summary>Works like <see cref="GrowTopicAsync"/>, even if that breaks a Kafka Streams application.</summary>
    /// <inheritdoc cref="GrowTopicAsync" path="/param"/>
    public Task ForceGrowTopicAsync(
        string name,
        int partitions,
        IProgress<TopicGrowth>? progress = null,
        CancellationToken cancellationToken = default) =>
        GrowAsync(new(name, partitions, Force: true), progress, cancellationToken);

    internal async Task GrowAsync(WantedGrowth wanted, IProgress<TopicGrowth>? progress, CancellationToken token)
    {
        TopicGrowth growth;
        do
        {
            growth = await BeginGrowthAsync(wanted, token).ConfigureAwait(false);
            progress?.Report(growth);
        }
        while (growth.Open < growth.Partitions);
    }

    /// <summary>Begins a growth unless it has begun, and waits for about a second at most.</summary>
    internal async Task<TopicGrowth> BeginGrowthAsync(WantedGrowth wanted, CancellationToken cancellationToken)
    {
        var (name, partitions, force, choosesScope) = wanted;
        ArgumentException.ThrowIfNullOrEmpty(name);
        var call = new PinnedTopicCall<GrowTopicRequest, GrowTopicResponse>(
            _access,
            name,
            id => new(name, partitions, _access.BrokerTimeoutMs, id) { Force = force, ChoosesScope = choosesScope })
        {
            RefreshesMetadata = true,
        };
        var response = await _access.RetryAsync(call.AttemptAsync, cancellationToken).ConfigureAwait(false);
        return new(partitions, partitions - response.Closed) { CompactionScope = response.CompactionScope };
    }

    /// <summary>The arguments of a growth, as <see cref="GrowTopicRequest"/> describes them.</summary>
    internal sealed record WantedGrowth(string Name, int Partitions, bool Force = false, bool ChoosesScope = true);
}
