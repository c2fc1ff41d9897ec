using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>
/// A coordinator's state machine without anything around it: commands go through their bytes to two replicas, of which the second is
/// replaced by its captured state before each.
/// </summary>
internal sealed class GroupScript
{
    private GroupTable _other = new();

    public GroupTable Table { get; } = new();

    public TestTopics Topics { get; } = new();

    /// <summary>The last entry.</summary>
    public long Index { get; private set; } = 1;

    /// <summary>Now, in Unix milliseconds.</summary>
    public long Now { get; set; } = 1_000;

    public GroupLimits Limits { get; set; } = new(100, 100, 10_000, 1 << 20);

    public ConsumerGroup Group => Table.Groups["g"];

    public GroupResult Apply(GroupCommand command)
    {
        var bytes = GroupCommandCodec.Encode(command);
        Index++;
        var results = new[] { Table, _other }.Select(replica =>
        {
            var read = GroupCommandCodec.Decode(bytes, out var error);
            Assert.True(read is not null, error);
            return replica.Apply(Index, read);
        }).ToArray();
        Assert.Equal((results[0].Error, results[0].Message, results[0].HasChanged), (results[1].Error, results[1].Message, results[1].HasChanged));
        var state = GroupTableCodec.Encode(Table);
        Assert.True(state.Span.SequenceEqual(GroupTableCodec.Encode(_other).Span), $"After entry {Index}, {command}, two replicas differ.");
        Assert.InRange(state.Length, 0, Table.SizeBytes + 100);
        _other = GroupTableCodec.Decode(state);
        Assert.Equal((Table.SizeBytes, Table.MemberCount), (_other.SizeBytes, _other.MemberCount));
        return results[0];
    }

    public GroupResult Join(string id, string topics = "t", string instance = "", string pattern = "", string rack = "") => Apply(
        new JoinCommand("g", new MemberInfo(id, instance, "c", "h", rack, 10_000, Subscription.Of(Split(topics), pattern)), Now, Limits));

    public GroupResult Leave(params string[] ids) => Apply(new LeaveCommand("g", [.. ids], IsExpired: false, Now));

    /// <summary>The plan that the leader would propose.</summary>
    public PlanCommand? MakePlan(string group = "g") => GroupPlan.Make(Table.Groups[group], Topics.Snapshot, new PlanRoom(10_000, 1 << 20), out _);

    public void Plan()
    {
        if (MakePlan() is { } plan)
        {
            Apply(plan);
        }

        Assert.Null(MakePlan());
    }

    /// <summary>A heartbeat of a member that has seen its assignment as of an epoch, and consumes this, such as "t/0 t/2".</summary>
    public void Beat(string id, long epoch, string owned)
    {
        var member = Group.Members[id];
        var partitions = Split(owned).Select(static text => text.Split('/')).Select(static parts => (parts[0], int.Parse(parts[1]))).ToHashSet();
        var heartbeat = new Heartbeat("g", member.Info, epoch, [], 0);
        Apply(new ReleaseCommand(
            "g",
            [.. member.Held.Where(held => heartbeat.IsWithout(held, partitions)).Select(static held =>
                (held.Topic.Name, held.Number, held.GrantedAt))]));
    }

    /// <summary>The member has seen everything, and consumes what it may.</summary>
    public void Obey(string id) => Beat(id, Group.Members[id].Epoch, Assigned(id));

    /// <summary>What a member may consume, in order.</summary>
    public string Assigned(string id) => string.Join(' ', AnswerOf(id).Assignment.Select(static granted => $"{granted.Topic}/{granted.Partition}"));

    public MemberAssignment AnswerOf(string id) => GroupDescription.AssignmentOf(Group.Members[id]);

    public AssignedPartition Grant(string id, int partition) =>
        AnswerOf(id).Assignment.Single(granted => granted.Partition == partition);

    /// <summary>Commits an offset of topic t, under the member's grant unless another epoch is given.</summary>
    public ErrorCode Commit(string id, int partition, long offset, long? epoch = null, string note = "")
    {
        var createdAt = (long)Topics.Snapshot.Topics["t"].CreatedAt.Value;
        var committed = new CommittedOffset(
            "t", createdAt, partition, epoch ?? (id.Length == 0 ? 0 : Grant(id, partition).Epoch), offset, note);
        var result = Apply(new CommitCommand("g", id, Now, Limits, [committed]));
        return result.Error == ErrorCode.None ? Assert.Single(result.Partitions) : result.Error;
    }

    private static string[] Split(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
