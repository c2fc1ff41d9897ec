namespace ClusterLog.Client.Provisioning;

/// <summary>Options for <see cref="ClusterDefinition.ApplyAsync"/>.</summary>
public sealed record ApplyOptions
{
    /// <summary>Whether to only report the changes, without making them. Default: false.</summary>
    public bool DryRun { get; init; }

    /// <summary>
    /// Lowers higher replica counts to this one, so that a definition for production fits a small cluster. Default: 0,
    /// for no limit.
    /// </summary>
    public int ReplicasMax { get; init; }

    /// <summary>Null deletes nothing. Otherwise undeclared resources whose names start with this are deleted.</summary>
    internal string? PrunePrefix { get; init; }
}
