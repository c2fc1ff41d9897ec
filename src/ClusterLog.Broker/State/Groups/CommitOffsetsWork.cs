using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Keeps how far a group has come.</summary>
internal sealed class CommitOffsetsWork(PartitionInfo coordinator, string groupName, string memberId, IReadOnlyList<OffsetToCommit> wanted)
    : GroupWork<IReadOnlyList<OffsetOutcome>>(coordinator)
{
    private ErrorCode[] _outcomes = [];

    /// <inheritdoc cref="GroupCommand.Transaction"/>
    public ProducerEpoch? Transaction { get; init; }

    public override void ServeBy(GroupCoordinator machine)
    {
        var group = machine.Find(groupName);
        if (group is null && !TopicName.IsValid(groupName))
        {
            Refuse(GroupTable.InvalidName(groupName));
            return;
        }

        _outcomes = new ErrorCode[wanted.Count];
        var offsets = ImmutableArray.CreateBuilder<CommittedOffset>(_outcomes.Length);
        for (var i = 0; i < _outcomes.Length; i++)
        {
            var asked = wanted[i];
            (_outcomes[i], var createdAt) = Find(asked, group, machine.Metadata);
            if (_outcomes[i] == ErrorCode.None)
            {
                offsets.Add(new CommittedOffset(
                    asked.Topic, createdAt, asked.Partition, asked.Epoch, asked.Offset, asked.Metadata));
            }
        }

        machine.Propose(
            this, new CommitCommand(groupName, memberId, machine.UnixNow, machine.Limits, offsets.ToImmutable()) { Transaction = Transaction });
    }

    /// <summary>
    /// Which topic is meant. What a member consumes the group knows; the metadata here may be a moment behind that.
    /// </summary>
    private (ErrorCode Error, long CreatedAt) Find(OffsetToCommit asked, ConsumerGroup? group, MetadataSnapshot snapshot)
    {
        if (memberId.Length > 0 && group?.FindPartition(asked.Topic, asked.Partition) is { } known)
        {
            return (ErrorCode.None, known.Topic.CreatedAt);
        }

        return !snapshot.Topics.TryGetValue(asked.Topic, out var topic) || topic.IsInternal ? (ErrorCode.UnknownTopic, 0)
            : !topic.Matches(asked.TopicId) ? (ErrorCode.TopicIdMismatch, 0)
            : (uint)asked.Partition >= (uint)topic.Partitions.Length ? (ErrorCode.UnknownPartition, 0)
            : (ErrorCode.None, (long)topic.CreatedAt.Value);
    }

    protected override IReadOnlyList<OffsetOutcome> ToAnswer(GroupResult result)
    {
        var next = 0;
        return [.. wanted.Select((asked, i) => new OffsetOutcome(
            asked.Topic,
            asked.Partition,
            _outcomes[i] == ErrorCode.None ? result.Partitions[next++] : _outcomes[i]))];
    }
}
