using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Asks an ancestor's leader for the message ids of a batch.</summary>
/// <param name="ProducerId">The batch's producer, whose own open transaction counts as decided.</param>
/// <param name="Ids">One for each record; the default for none.</param>
[WireRecord]
internal sealed partial record IdRequest(GroupId Group, long SplitOffset, long ProducerId, IReadOnlyList<KeyDigest> Ids)
    : IPeerMessage<IdRequest>;

/// <param name="IsKnown">False if the broker does not lead, is loading the ids, or has an undecided original.</param>
/// <param name="AreExpired">Whether no id from before the split counts, now or later.</param>
[WireRecord]
internal sealed partial record IdResponse(bool IsKnown, bool AreExpired, IReadOnlyList<OriginalRecord> Originals)
    : IPeerMessage<IdResponse>
{
    public static IdResponse Unknown { get; } = new(IsKnown: false, AreExpired: false, []);
}

/// <summary>Answers an <see cref="IdRequest"/> on the ancestor's shard.</summary>
internal sealed class IdRequestWork(IdRequest request) : IMessageIdWork
{
    private readonly TaskCompletionSource<IdResponse> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<IdResponse> Answer => _answer.Task;

    public KeyDigest[] MessageIds { get; } = [.. request.Ids];

    public MessageIdLookup? Lookup { get; set; }

    public MessageIdPlace?[] Archived { get; set; } = [];

    public void Run(Shard shard)
    {
        Lookup?.Index.OnAnswered();
        if (shard.Find(request.Group) is not { IsReadyToServe: true, Machine: Partition parent } replica
            || parent.HighWatermark < Math.Min(request.SplitOffset, replica.Log.NextOffset))
        {
            Abandon();
            return;
        }

        shard.Touch(replica);
        if (parent.ExistingMessageIds is not { Span.IsEmpty: false } index || index.Span.From >= request.SplitOffset)
        {
            _answer.TrySetResult(new(IsKnown: true, AreExpired: true, []));
        }
        else if (index.IsLookedUp(this))
        {
            _answer.TrySetResult(index.IsWhole ? Find(parent, index) : IdResponse.Unknown);
        }
    }

    public void Abandon() => _answer.TrySetResult(IdResponse.Unknown);

    private IdResponse Find(Partition parent, MessageIdIndex index)
    {
        List<OriginalRecord> originals = [];
        for (var i = 0; i < MessageIds.Length; i++)
        {
            // Behind the split, the parent is a partition like any other.
            var found = MessageIds[i] == default ? null : index.Find(MessageIds[i], Archived.ElementAtOrDefault(i));
            if (found is not { } offset || offset >= request.SplitOffset)
            {
                continue;
            }

            if (parent.Transactions?.IsUndecided(offset, request.ProducerId, parent.HighWatermark) == true)
            {
                return IdResponse.Unknown;
            }

            originals.Add(new(i, parent.Address.Partition, offset));
        }

        return new(IsKnown: true, AreExpired: false, originals);
    }
}
