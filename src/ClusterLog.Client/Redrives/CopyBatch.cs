namespace ClusterLog.Client.Redrives;

/// <summary>What became of the letters of one call to <see cref="LetterCopies.ProduceAsync"/>.</summary>
internal sealed class CopyBatch
{
    /// <summary>Their copies are stored, and the subscription will deliver them.</summary>
    public List<LeasedRecord> Copied { get; } = [];

    /// <summary>Their queue has no room for them now.</summary>
    public List<LeasedRecord> Postponed { get; } = [];

    /// <summary>How many cannot be copied, and stay.</summary>
    public int Gone { get; set; }

    /// <summary>An error that ends the run once <see cref="Copied"/> are removed.</summary>
    public ClusterLogException? Failure { get; set; }
}
