using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// What a broker with a full disk tells its peers. The answer says where the peer's logs start, for the groups that it
/// leads and in which the sender is behind. A reader skips trailing fields.
/// <code>
/// request   [20, space, [group ...]]
/// response  [[group, index, group, index ...]]
/// </code>
/// </summary>
/// <param name="Space">The state of the sender's fullest data directory.</param>
/// <param name="GroupsWithSpace">The groups in its other directories, if those are not full.</param>
[WireRecord]
internal sealed partial record DiskReport(
    [WireCodec(typeof(DiskReport), Read = "ReadSpace", Write = "WriteSpace")] DiskSpace Space,
    [WireCodec(typeof(DiskReport), Read = "ReadGroups", Write = "WriteGroups")] IReadOnlySet<GroupId> GroupsWithSpace)
    : IPeerMessage<DiskReport>
{
    public static readonly PeerCall<DiskReport, LogStarts> Call = new(20)
    {
        AcceptsResponse = static response => response.GroupsAndIndexes.Count % 2 == 0,
    };

    // A later release may know worse states.
    public static DiskSpace ReadSpace(ref WireReader reader) =>
        (DiskSpace)Math.Min(reader.ReadUInt64(), (ulong)DiskSpace.Exhausted);

    public static void WriteSpace(ref WireWriter writer, DiskSpace space) => writer.Write((int)space);

    public static IReadOnlySet<GroupId> ReadGroups(ref WireReader reader) =>
        WireList.ReadLongs(ref reader).Select(static id => new GroupId((ulong)id)).ToHashSet();

    public static void WriteGroups(ref WireWriter writer, IReadOnlySet<GroupId> groups) =>
        WireList.WriteLongs(ref writer, [.. groups.Select(static group => (long)group.Value)]);
}

[WireRecord]
internal sealed partial record LogStarts(IReadOnlyList<ulong> GroupsAndIndexes) : IPeerMessage<LogStarts>
{
    public static LogStarts Of(IEnumerable<(GroupId Group, LogIndex Start)> starts) =>
        new([.. starts.SelectMany(static one => new[] { one.Group.Value, one.Start.Value })]);

    public IEnumerable<(GroupId Group, LogIndex Start)> ToPairs() =>
        GroupsAndIndexes.Chunk(2).Select(static pair => (new GroupId(pair[0]), new LogIndex(pair[1])));
}
