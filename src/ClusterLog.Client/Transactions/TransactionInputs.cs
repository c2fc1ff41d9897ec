using ClusterLog.Client.Groups;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Transactions;

/// <summary>The acks and offsets of one transaction, which are sent at its commit. One caller at a time.</summary>
internal sealed class TransactionInputs(ClusterAccess access, Enlistment enlistment)
{
    private const int EntriesPerRequestMax = 1_000;

    private readonly Dictionary<(Worker Worker, TopicPartition Partition, Guid TopicId), List<LeasedRecord>> _acks = [];
    private readonly Dictionary<GroupPartition, (GroupConsumer Consumer, long Next)> _offsets = [];

    /// <summary>Whether an abort leaves the inputs to the caller. Else they are released or read again.</summary>
    public bool AreKeptOnAbort { get; set; }

    public IEnumerable<LeasedRecord> Acks => _acks.Values.SelectMany(static records => records);

    public void Add(Worker worker, LeasedRecord record)
    {
        var key = (worker, record.Record.Partition, record.Record.TopicId);
        if (!_acks.TryGetValue(key, out var records))
        {
            _acks[key] = records = [];

            // The commit waits for the enlistment.
            _ = enlistment.AddAckedAsync(key.Partition);
        }

        records.Add(record);
    }

    public void Add(GroupConsumer consumer, in ConsumedRecord record)
    {
        var partition = consumer.Partitions.Find(record.Partition);
        if (partition is null || TopicIds.Differ(record.TopicId, partition.TopicId) || !partition.IsUncommitted(record.Offset.Value))
        {
            enlistment.Fail(new ClusterLogException(
                ErrorCode.StaleEpoch, $"Offset {record.Offset} of {record.Partition} is already committed, or was read before a rewind or a rebalance."));
        }

        if (partition is not null)
        {
            Add(consumer, partition, record.Offset.Value + 1);
        }
    }

    public void Add(GroupConsumer consumer, GroupPartition partition, long next)
    {
        if (!_offsets.TryGetValue(partition, out var known))
        {
            _ = enlistment.AddGroupAsync(consumer.Options.Group);
        }

        _offsets[partition] = (consumer, Math.Max(known.Next, next));
    }

    /// <summary>Moves each offset to the consumer's position, past markers and aborted records, which would otherwise count as lag.</summary>
    public void AdvanceOffsets()
    {
        foreach (var (partition, (consumer, _)) in _offsets.ToArray())
        {
            Add(consumer, partition, partition.HandedOut);
        }
    }

    public Task SendAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Task.WhenAll(_offsets.GroupBy(static entry => (entry.Value.Consumer, entry.Key.MemberId), static entry => entry.Key)
            .Select(member => SendOffsetsAsync(member.Key.Consumer, member, cancellationToken))
            .Concat(_acks.Select(entry => SendAcksAsync(entry.Key.Worker, entry.Value, cancellationToken))));
    }

    public void OnCommitted()
    {
        foreach (var (key, records) in _acks)
        {
            key.Worker.Forget(records);
        }

        foreach (var (partition, (_, next)) in _offsets)
        {
            partition.EndTransaction(next);
        }
    }

    public async Task OnAbortedAsync()
    {
        if (AreKeptOnAbort)
        {
            return;
        }

        foreach (var partition in _offsets.Keys)
        {
            partition.EndTransaction(committed: null);
        }

        // A lease that cannot be released expires.
        await Task.WhenAll(_acks.Select(static entry => entry.Key.Worker.ReleaseAsync(entry.Value))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task SendAcksAsync(Worker worker, List<LeasedRecord> records, CancellationToken cancellationToken)
    {
        worker.StopExtending(records);
        var (partition, topicId) = (records[0].Record.Partition, records[0].Record.TopicId);
        var call = new SettleCall([.. records.DistinctBy(static record => (record.Record.Offset, record.Token))], SettleVerb.Ack);
        foreach (var items in new SettleBatch(call.Records.Select((leased, i) => new SettlingRecord(call, i, leased))).ToItems().Chunk(EntriesPerRequestMax))
        {
            var request = new SettleRequest(worker.Subscription, partition.Topic, partition.Partition, access.BrokerTimeoutMs, items)
            {
                TopicId = topicId,
                Transaction = enlistment.Ref,
            };
            await access.AskLeaderAsync<SettleRequest, SettleResponse>(partition, request, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task SendOffsetsAsync(GroupConsumer consumer, IEnumerable<GroupPartition> all, CancellationToken cancellationToken)
    {
        foreach (var partitions in all.Chunk(EntriesPerRequestMax))
        {
            OffsetToCommit[] offsets = [.. partitions.Select(one => new OffsetToCommit(one.Id.Topic, one.Id.Partition, one.Epoch, _offsets[one].Next, string.Empty))];
            var request = new CommitOffsetsRequest(consumer.Options.Group, partitions[0].MemberId, access.BrokerTimeoutMs, offsets) { Transaction = enlistment.Ref };
            var response = await consumer.Coordinator.CallAsync<CommitOffsetsRequest, CommitOffsetsResponse>(request, cancellationToken).ConfigureAwait(false);
            foreach (var (partition, outcome) in partitions.Zip(response.Partitions))
            {
                if (outcome.Error != ErrorCode.None)
                {
                    throw new ClusterLogException(outcome.Error, $"The offset of {partition.Id} was rejected: {ErrorCodes.Describe(outcome.Error)}.");
                }
            }
        }
    }
}
