using ClusterLog.Broker.State.Groups;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>One life of a member as the protocol asks it to be, over a network that loses, delays and reorders what it says and hears.</summary>
internal sealed class ModelMember(string id, string instance)
{
    private long _epoch;

    public string Id => id;

    public string Instance => instance;

    /// <summary>What it was told to consume and has not finished yet, with the epochs of the grants.</summary>
    public Dictionary<(string Topic, int Partition), long> Consuming { get; } = [];

    /// <summary>What it is to let go of.</summary>
    public HashSet<(string Topic, int Partition)> Finishing { get; } = [];

    /// <summary>It is silent from now on, or was told to stop; what it still does is its own affair.</summary>
    public bool IsGone { get; set; }

    public Heartbeat Beat(MemberInfo info) => new("g", info, _epoch, [.. Consuming.Keys
        .GroupBy(static owned => owned.Topic)
        .Select(static topic => new TopicPartitions(topic.Key, [.. topic.Select(static owned => owned.Partition)]))], 0);

    /// <summary>Acts on an answer, unless it has acted on a later one.</summary>
    public void Hear(MemberAssignment answer)
    {
        if (answer.MemberEpoch <= _epoch)
        {
            return;
        }

        _epoch = answer.MemberEpoch;
        var assigned = answer.Assignment.ToDictionary(static granted => (granted.Topic, granted.Partition), static granted => granted.Epoch);
        Finishing.UnionWith(Consuming.Keys.Where(owned => !assigned.ContainsKey(owned)));
        foreach (var (partition, epoch) in assigned)
        {
            // One that it had not finished with and gets again is granted anew only after it has said so.
            Consuming[partition] = epoch;
            Finishing.Remove(partition);
        }
    }

    public void Finish((string Topic, int Partition) partition)
    {
        Finishing.Remove(partition);
        Consuming.Remove(partition);
    }
}
