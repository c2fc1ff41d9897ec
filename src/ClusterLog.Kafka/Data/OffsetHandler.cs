using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Data;

/// <summary>Finds offsets, and moves a partition's start.</summary>
internal sealed class OffsetHandler(ClientServices services)
{
    private const long Latest = -1;
    private const long Earliest = -2;
    private const long MaxTimestamp = -3;
    private const long EarliestLocal = -4;
    private const long LatestTiered = -5;
    private const long EarliestPendingUpload = -6;

    private readonly OffsetService _offsets = new(services);
    private readonly TrimService _trim = new(services);

    public async Task<ListOffsetsResponse> ListAsync(KafkaRequest request, ListOffsetsRequest body) => new(
        request.ThrottleMs,
        await body.Topics.MapAsync(async topic => new ListOffsetsResponse.Topic(topic.Name, await topic.Partitions.MapAsync(
            partition => FindAsync(request, topic.Name, partition, body.IsolationLevel == 0, body.TimeoutMs)))));

    public async Task<OffsetForLeaderEpochResponse> FindEpochEndAsync(KafkaRequest request, OffsetForLeaderEpochRequest body) => new(
        request.ThrottleMs,
        await body.Topics.MapAsync(async topic => new OffsetForLeaderEpochResponse.Topic(
            topic.Name, await topic.Partitions.MapAsync(partition => FindEndAsync(request, topic.Name, partition)))));

    public async Task<DeleteRecordsResponse> DeleteRecordsAsync(KafkaRequest request, DeleteRecordsRequest body) => new(
        request.ThrottleMs,
        await body.Topics.MapAsync(async topic => new DeleteRecordsResponse.Topic(topic.Name, await topic.Partitions.MapAsync(async partition =>
        {
            var (error, _, start) = await request.CallAsync(KafkaErrors.OfPartition, async call =>
            {
                var end = (await LookUpAsync(call, new(topic.Name, partition.Index, Latest))).Offset;
                RefuseIfOnlyCompacted(call, topic.Name);
                return partition.Offset < Latest || partition.Offset > end
                    ? throw new BrokerException(ErrorCode.OffsetOutOfRange, $"The partition ends at offset {end}.")
                    : await _trim.TrimAsync(call, new(topic.Name, partition.Index), partition.Offset == Latest ? end : partition.Offset, body.TimeoutMs);
            });
            return new DeleteRecordsResponse.Partition(partition.Index, error == KafkaError.None ? start : -1, error);
        }))));

    // Kafka protects the keys of such a topic, and its tools rely on that.
    private void RefuseIfOnlyCompacted(KafkaCall call, string topic)
    {
        if (services.Metadata.Snapshot.Topics.GetValueOrDefault(topic) is { Config.Cleanup: CleanupPolicy.Compact })
        {
            call.Access.Topic(topic, AclOperation.Delete);
            throw new KafkaErrorException(
                KafkaError.PolicyViolation, "Records cannot be deleted from a topic with cleanup.policy=compact.");
        }
    }

    /// <summary>
    /// Consumers ask this to detect truncation. They only read committed records, so each of the topic's epochs is
    /// valid to the log's end. An earlier topic's epoch ends at the log's start, which sends the consumer there.
    /// </summary>
    private async Task<OffsetForLeaderEpochResponse.Partition> FindEndAsync(
        KafkaRequest request, string topic, OffsetForLeaderEpochRequest.Partition partition)
    {
        var epochs = ClusterLookup.EpochsOf(services.Metadata.Snapshot, topic);
        var isForeign = epochs.Excludes(partition.LeaderEpoch);
        var query = isForeign ? Earliest : Latest;
        var end = await FindAsync(request, topic, new(partition.Index, partition.CurrentLeaderEpoch, query));
        if (end.Offset < 0)
        {
            return new(end.Error, end.Index, -1, end.Offset);
        }

        if (epochs != ClusterLookup.EpochsOf(services.Metadata.Snapshot, topic))
        {
            return new(KafkaError.FencedLeaderEpoch, end.Index, -1, -1);
        }

        // The consumer's new position gets this epoch, and may be committed with it.
        return new(end.Error, end.Index, isForeign ? epochs.First : partition.LeaderEpoch, end.Offset);
    }

    private async Task<ListOffsetsResponse.Partition> FindAsync(
        KafkaRequest request,
        string topic,
        ListOffsetsRequest.Partition partition,
        bool isUncommitted = true,
        int timeoutMs = 0)
    {
        var (index, leaderEpoch, timestamp) = partition;
        var epochs = ClusterLookup.EpochsOf(services.Metadata.Snapshot, topic);
        if (ClusterLookup.CheckEpoch(request, topic, index, leaderEpoch) is not KafkaError.None and var stale)
        {
            return new(index, stale, -1, -1, -1);
        }

        var (error, _, found) = await request.CallAsync(KafkaErrors.OfPartition, call =>
        {
            if (request.Version < FirstVersionOf(timestamp))
            {
                throw new KafkaErrorException(
                    KafkaError.UnsupportedVersion, $"Version {request.Version} has no offset query {timestamp}.");
            }

            // Only a search by time can wait for the object store, which is what the timeout is for.
            var lookup = LookUpAsync(call, new(topic, index, timestamp), isUncommitted);
            return timeoutMs > 0 && timestamp is >= 0 or MaxTimestamp ? WithinAsync(lookup, timeoutMs) : lookup;
        });

        // librdkafka keeps this epoch in its position, and so notices a re-creation even before its first record.
        var offset = found?.Offset ?? -1;
        var epoch = offset >= 0 && request.Connection.Software.IsLibrdkafka ? epochs.First : -1;
        return new(index, error, found?.Timestamp ?? -1, offset, epoch);
    }

    private static int FirstVersionOf(long query) => query switch
    {
        >= MaxTimestamp => 0,
        EarliestLocal => 8,
        LatestTiered => 9,
        EarliestPendingUpload => 11,
        _ => int.MaxValue,
    };

    private async Task<ListedOffset> WithinAsync(Task<ListedOffset> lookup, int timeoutMs)
    {
        try
        {
            return await lookup.WaitAsync(TimeSpan.FromMilliseconds(timeoutMs), services.Time);
        }
        catch (TimeoutException)
        {
            throw new KafkaErrorException(KafkaError.RequestTimedOut, $"The search took more than {timeoutMs} ms.");
        }
    }

    private async Task<ListedOffset> LookUpAsync(KafkaCall call, ListOffsetsPartition wanted, bool isUncommitted = true)
    {
        call.ReadsUncommitted = isUncommitted;
        call.Caller.Closed.ThrowIfCancellationRequested();
        var found = wanted.Timestamp switch
        {
            MaxTimestamp => await _offsets.FindNewestAsync(call, wanted.Topic, wanted.Partition),
            EarliestLocal => await _offsets.FindInTiersAsync(call, wanted, static tiers => tiers.FirstLocal),
            LatestTiered => await _offsets.FindInTiersAsync(call, wanted, static tiers => tiers.LastUploaded),
            EarliestPendingUpload => await _offsets.FindInTiersAsync(call, wanted, static tiers => tiers.NextUpload),
            _ => (await _offsets.ListAsync(call, [wanted]))[0],
        };
        return found.Error == ErrorCode.None
            ? found
            : throw new BrokerException(
                found.Error, $"This broker does not serve {PrintableText.Shorten(wanted.Topic)}/{wanted.Partition}.");
    }
}
