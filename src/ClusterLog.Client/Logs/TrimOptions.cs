namespace ClusterLog.Client;

/// <summary>Lets a trim of a <see cref="RecordLog"/> delete fewer records than it could.</summary>
public readonly record struct TrimOptions
{
    /// <summary>
    /// Whether to delete only a multiple of 100 records, unless all are to go; default false. A trim that deletes
    /// nothing writes nothing, so frequent approximate trims are cheap.
    /// </summary>
    public bool IsApproximate { get; init; }

    /// <summary>The maximum number of visible records to delete; default null, for no limit.</summary>
    public long? Limit { get; init; }
}
