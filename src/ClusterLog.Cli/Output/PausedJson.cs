namespace ClusterLog.Cli.Output;

/// <summary>What the `pause` and `resume` commands write.</summary>
internal sealed record PausedJson(string Name, bool IsPaused);

/// <summary>What `group pause` writes.</summary>
internal sealed record GroupPausedJson(string Name, bool IsPaused, bool IsReleased);
