namespace ClusterLog.Client;

/// <summary>Which offsets of a consumer group to set, and to what; see <see cref="Admin.ResetGroupAsync"/>.</summary>
public sealed record ResetGroupOptions
{
    /// <summary>The topic; null for all in which the group has committed offsets.</summary>
    public string? Topic { get; init; }

    /// <summary>The partitions of <see cref="Topic"/>; null for all.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>
    /// Where the group is to go on, in each partition. An offset must be one that each of them holds, or the one after its
    /// last. This or <see cref="ShiftBy"/> is needed.
    /// </summary>
    public StartPosition? To { get; init; }

    /// <summary>
    /// By how many offsets to go on, or back if negative, from where the group is; as far as the partition goes. Partitions
    /// in which the group has committed nothing are left out, and are an error in <see cref="Partitions"/>.
    /// </summary>
    public long? ShiftBy { get; init; }

    /// <summary>Whether to make the group if there is none; default false. With <see cref="Topic"/> and <see cref="To"/>.</summary>
    public bool Create { get; init; }

    /// <summary>Whether to only compute, and change nothing; default false.</summary>
    public bool DryRun { get; init; }

    internal void Validate()
    {
        if ((To is null) == (ShiftBy is null))
        {
            throw new ArgumentException($"Either {nameof(To)} or {nameof(ShiftBy)} is needed, and not both.");
        }

        if (Create && (Topic is null || To is null))
        {
            throw new ArgumentException($"{nameof(Create)} needs a {nameof(Topic)} and {nameof(To)}: a new group has no offsets.");
        }

        if (Partitions is not null && (Topic is null || Partitions.Count == 0))
        {
            throw new ArgumentException($"{nameof(Partitions)} must name partitions of a {nameof(Topic)}, or be null for all.");
        }
    }
}
