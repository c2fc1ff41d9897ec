namespace ClusterLog.Client;

/// <summary>Selects the offsets that <see cref="Admin.ResetGroupAsync"/> resets, and their new values.</summary>
public sealed record ResetGroupOptions
{
    /// <summary>The topic; null for all in which the group has committed offsets.</summary>
    public string? Topic { get; init; }

    /// <summary>The partitions of <see cref="Topic"/>; null for all.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>
    /// The new position in each partition. An offset must be within each partition's range or just after its last
    /// record. Set exactly one of this and <see cref="ShiftBy"/>.
    /// </summary>
    public StartPosition? To { get; init; }

    /// <summary>
    /// The number of offsets to move forward from the committed offset, or backward if negative, clamped to the
    /// partition's range. Partitions without a committed offset are skipped, or cause an error if listed in
    /// <see cref="Partitions"/>.
    /// </summary>
    public long? ShiftBy { get; init; }

    /// <summary>
    /// Whether to create the group if it does not exist; default false. Requires <see cref="Topic"/> and
    /// <see cref="To"/>.
    /// </summary>
    public bool Create { get; init; }

    /// <summary>Whether to compute the offsets without committing them; default false.</summary>
    public bool DryRun { get; init; }

    internal void Validate()
    {
        if ((To is null) == (ShiftBy is null))
        {
            throw new ArgumentException($"Set exactly one of {nameof(To)} and {nameof(ShiftBy)}.");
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
