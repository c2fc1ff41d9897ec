using System.IO.Enumeration;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using Grant = ClusterLog.Protocol.Messages.AssignedPartition;

namespace ClusterLog.Client.Tests.Support;

/// <summary>
/// One consumer group as its coordinator has it, by the rules of docs/reference/protocol/groups.md: a partition is granted only when its last owner
/// reported to be without it, has left, or was taken for dead. Sessions end when a test says so. Guarded by the cluster's gate.
/// </summary>
internal sealed partial class FakeGroup(FakeCluster cluster)
{
    private readonly Dictionary<TopicPartition, Share> _shares = [];
    private readonly HashSet<string> _gone = [];
    private long _epoch = 10;

    /// <summary>In the order in which they joined.</summary>
    public List<FakeMember> Members { get; } = [];

    /// <summary>Every offset that was taken, in order.</summary>
    public List<(string Member, TopicPartition Partition, long Offset)> Commits { get; } = [];

    /// <summary>Members that have said themselves that they leave.</summary>
    public List<string> Left { get; } = [];

    /// <summary>Heartbeats that have waited for their whole interval.</summary>
    public int Heartbeats { get; private set; }

    /// <summary>Drops all grants and offsets, as when the topics are deleted.</summary>
    public void ForgetTopics() => _shares.Clear();

    public long OffsetOf(TopicPartition partition) => _shares.GetValueOrDefault(partition)?.Offset ?? -1;

    public string? OwnerOf(TopicPartition partition) => _shares.GetValueOrDefault(partition)?.Owner?.Id;

    /// <summary>The member's answer: an error, or what it has, if that is not what it knows already.</summary>
    public (ErrorCode Error, GroupHeartbeatResponse? Response) Beat(GroupHeartbeatRequest request, bool isOver)
    {
        var member = Members.Find(known => known.Id == request.MemberId);
        if (member is null)
        {
            if (request.MemberEpoch != 0 || _gone.Contains(request.MemberId))
            {
                return (request.InstanceId.Length > 0 && Members.Exists(known => known.InstanceId == request.InstanceId)
                    ? ErrorCode.InstanceReplaced
                    : ErrorCode.UnknownMember, null);
            }

            member = Join(request);
        }

        var owned = request.Owned.SelectMany(static topic => topic.Partitions.Select(number => new TopicPartition(topic.Topic, number))).ToHashSet();
        foreach (var (id, share) in _shares)
        {
            if (share.Owner == member && share.RevokedAt > 0 && request.MemberEpoch >= share.RevokedAt && !owned.Contains(id))
            {
                (share.Owner, share.RevokedAt) = (null, 0);
            }
        }

        Plan();
        if (isOver)
        {
            Heartbeats++;
            cluster.SignalChange();
        }

        return member.Epoch == request.MemberEpoch && !isOver
            ? (ErrorCode.None, null)
            : (ErrorCode.None, new GroupHeartbeatResponse(member.Epoch, [.. _shares
                .Where(pair => pair.Value.Owner == member && pair.Value.RevokedAt == 0)
                .Select(pair => new Grant(pair.Key.Topic, pair.Key.Partition, pair.Value.GrantedAt, pair.Value.Offset)
                {
                    TopicId = cluster.TopicIds.GetValueOrDefault(pair.Key.Topic),
                })]));
    }

    public void Leave(string memberId)
    {
        Left.Add(memberId);
        Remove(memberId);
    }

    /// <summary>The member's session has ended, or somebody has taken its place.</summary>
    public void Remove(string memberId)
    {
        // Also of one whose request to join is still on its way: no session would ever end for it here.
        _gone.Add(memberId);
        if (Members.Find(known => known.Id == memberId) is { } member)
        {
            Members.Remove(member);
            foreach (var share in _shares.Values.Where(share => share.Owner == member))
            {
                (share.Owner, share.RevokedAt) = (null, 0);
            }

            Plan();
        }
    }

    public (ErrorCode Error, CommitOffsetsResponse? Response) Commit(CommitOffsetsRequest request)
    {
        if (request.MemberId.Length == 0)
        {
            return SetOffsets(request.Offsets);
        }

        var member = Members.Find(known => known.Id == request.MemberId);
        return member is null
            ? (ErrorCode.UnknownMember, null)
            : (ErrorCode.None, new CommitOffsetsResponse([.. request.Offsets.Select(
                offset => new OffsetOutcome(offset.Topic, offset.Partition, Keep(member, offset)))]));
    }

    private ErrorCode Keep(FakeMember member, OffsetToCommit offset)
    {
        var id = new TopicPartition(offset.Topic, offset.Partition);
        if (!_shares.TryGetValue(id, out var share) || share.Owner != member || share.GrantedAt != offset.Epoch)
        {
            return ErrorCode.StaleEpoch;
        }

        share.Offset = offset.Offset;
        Commits.Add((member.Id, id, offset.Offset));
        return ErrorCode.None;
    }

    private FakeMember Join(GroupHeartbeatRequest request)
    {
        if (request.InstanceId.Length > 0 && Members.Find(known => known.InstanceId == request.InstanceId) is { } earlier)
        {
            Remove(earlier.Id);
        }

        var member = new FakeMember(request.MemberId, request.InstanceId, request.Topics, request.Pattern) { Epoch = ++_epoch };
        Members.Add(member);
        cluster.SignalChange();
        return member;
    }

    /// <summary>Each member has as many partitions as any other, within one, and keeps what it has as far as that allows.</summary>
    private void Plan()
    {
        TopicPartition[] all = [.. cluster.Topics.Where(topic => Members.Exists(member => member.Wants(topic.Key)))
            .SelectMany(static topic => topic.Value.Select((_, number) => new TopicPartition(topic.Key, number))).Order()];
        var room = Members.Select((member, i) => (member, Count: (all.Length / Members.Count) + (i < all.Length % Members.Count ? 1 : 0)))
            .ToDictionary(static pair => pair.member, static pair => pair.Count);
        var targets = new Dictionary<TopicPartition, FakeMember>();
        foreach (var id in all)
        {
            if (_shares.GetValueOrDefault(id)?.Owner is { } owner && room.GetValueOrDefault(owner) > 0)
            {
                room[owner]--;
                targets.Add(id, owner);
            }
        }

        foreach (var id in all.Where(id => !targets.ContainsKey(id)))
        {
            var free = Members.First(member => room[member] > 0);
            room[free]--;
            targets.Add(id, free);
        }

        var before = _epoch;
        foreach (var (id, target) in targets)
        {
            Advance(_shares.TryGetValue(id, out var share) ? share : _shares[id] = new Share(), target);
        }

        if (_epoch != before)
        {
            cluster.SignalChange();
        }
    }

    private void Advance(Share share, FakeMember target)
    {
        if (share.Owner is null)
        {
            (share.Owner, share.GrantedAt) = (target, target.Epoch = ++_epoch);
        }
        else if (share.Owner != target && share.RevokedAt == 0)
        {
            share.RevokedAt = share.Owner.Epoch = ++_epoch;
        }
    }

    /// <summary>A member, and the epoch of what it has.</summary>
    internal sealed record FakeMember(string Id, string InstanceId, IReadOnlyList<string> Topics, string Pattern)
    {
        public long Epoch { get; set; }

        public bool Wants(string topic) =>
            Topics.Contains(topic) || (Pattern.Length > 0 && FileSystemName.MatchesSimpleExpression(Pattern, topic, ignoreCase: false));
    }

    private sealed class Share
    {
        public FakeMember? Owner { get; set; }

        public long GrantedAt { get; set; }

        public long RevokedAt { get; set; }

        public long Offset { get; set; } = -1;

        public string Metadata { get; set; } = "";
    }
}
