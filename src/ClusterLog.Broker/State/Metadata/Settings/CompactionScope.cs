namespace ClusterLog.Broker.State.Metadata;

/// <summary>Whether a child's record replaces its key's records in the ancestors. The numbers are stored.</summary>
internal enum CompactionScope : byte
{
    /// <summary>The owner has not chosen, so it works like <see cref="Partition"/>.</summary>
    Auto = 0,
    Partition = 1,
    Topic = 2,
}
