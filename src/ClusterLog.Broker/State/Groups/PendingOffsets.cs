using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>The offsets that an open transaction will commit, in order: <c>[group, at, [offset ...], ...]</c>. Replicated.</summary>
internal sealed class PendingOffsets : IPendingWork
{
    public List<CommitCommand> Commits { get; } = [];

    public long SizeBytes { get; private set; }

    public bool IsEmpty => Commits.Count == 0;

    public static long SizeOf(CommitCommand commit) => GroupSizes.Group + GroupSizes.Of(commit.Group)
        + commit.Offsets.Sum(static offset => (long)GroupSizes.Partition + GroupSizes.Of(offset.Topic) + GroupSizes.Of(offset.Note));

    public void Add(CommitCommand commit)
    {
        Commits.Add(commit);
        SizeBytes += SizeOf(commit);
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(3 * Commits.Count);
        foreach (var commit in Commits)
        {
            writer.Write(commit.Group);
            writer.Write(commit.At);
            writer.WriteArrayHeader(commit.Offsets.Length);
            foreach (var offset in commit.Offsets)
            {
                CommittedOffset.Write(ref writer, offset);
            }
        }
    }

    public void Read(ref WireReader reader)
    {
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 3)
        {
            var (group, at) = (reader.ReadString(), reader.ReadInt64());
            var offsets = WireList.ReadImmutable(ref reader, CommittedOffset.Read);
            Add(new(group, string.Empty, at, new(0, 0, 0, 0), offsets));
        }
    }
}
