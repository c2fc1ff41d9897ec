namespace ClusterLog.Broker.State.Schemas;

/// <summary>One version of a subject.</summary>
/// <param name="IsDeleted">Soft-deleted: hidden, but its schema still resolves.</param>
internal sealed record StoredVersion(string Subject, int Number, StoredSchema Schema, bool IsDeleted = false)
{
    public VersionKey Key => new(Subject, Number);
}

/// <summary>Identifies a version. Ordered by subject, then by number.</summary>
internal readonly record struct VersionKey(string Subject, int Number) : IComparable<VersionKey>
{
    public int CompareTo(VersionKey other) =>
        string.CompareOrdinal(Subject, other.Subject) is not 0 and var order ? order : Number.CompareTo(other.Number);
}
