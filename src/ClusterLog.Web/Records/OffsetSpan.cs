namespace ClusterLog.Web.Records;

/// <summary>The offsets of a partition from Start up to, but not including, End.</summary>
internal readonly record struct OffsetSpan(int Partition, long Start, long End)
{
    public long Length => Math.Max(0, End - Start);
}
