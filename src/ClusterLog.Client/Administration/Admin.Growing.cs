using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Growing a topic in key order.</content>
public sealed partial class Admin
{
    /// <summary>
    /// Adds partitions while producers and consumers run. Groups and subscriptions with <c>order=key</c> still process
    /// each key's records in order, and lookups, compaction and message ids follow the key. Completes when all
    /// partitions accept records, usually after about a second.
    /// </summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="partitions">A multiple of the current count. The current count only waits for a growth.</param>
    /// <param name="progress">Told about once a second.</param>
    /// <param name="cancellationToken">Cancels the wait; a growth that has begun completes by itself.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.InvalidPartitionCount"/>: the count is no multiple.
    /// </exception>
    public async Task GrowTopicAsync(
        string name,
        int partitions,
        IProgress<TopicGrowth>? progress = null,
        CancellationToken cancellationToken = default)
    {
        TopicGrowth growth;
        do
        {
            growth = await BeginGrowthAsync(name, partitions, cancellationToken).ConfigureAwait(false);
            progress?.Report(growth);
        }
        while (growth.Open < growth.Partitions);
    }

    /// <summary>Begins a growth unless it has begun, and waits for about a second at most.</summary>
    internal async Task<TopicGrowth> BeginGrowthAsync(string name, int partitions, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var call = new PinnedTopicCall<GrowTopicRequest, GrowTopicResponse>(
            _access, name, id => new(name, partitions, _access.BrokerTimeoutMs, id))
        {
            RefreshesMetadata = true,
        };
        var response = await _access.RetryAsync(call.AttemptAsync, cancellationToken).ConfigureAwait(false);
        return new(partitions, partitions - response.Closed);
    }
}
