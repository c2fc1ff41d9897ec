namespace ClusterLog.Aws.Kinesis;

/// <summary>The offsets of one partition between two growths of its topic.</summary>
/// <param name="Generation">How many growths came before it.</param>
/// <param name="Start">Its first offset; negative until the growth has fixed it.</param>
/// <param name="End">The offset after its last; negative likewise, and <see cref="long.MaxValue"/> if open.</param>
internal readonly record struct Shard(int Number, int Generation, int Partition, long Start, long End)
{
    public string Id => ShardMap.IdOf(Number);

    public bool IsOpen => End == long.MaxValue;

    /// <summary>Whether it is known which records belong to it.</summary>
    public bool IsSettled => Start >= 0 && End >= 0;
}
