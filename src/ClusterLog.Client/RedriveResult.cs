namespace ClusterLog.Client;

/// <summary>What has come of <see cref="Admin.RedriveAsync"/>.</summary>
/// <param name="Redriven">How many records are to be worked on again.</param>
/// <param name="Gone">
/// How many letters stay where they are since retention has deleted their originals: <see cref="RedriveOptions.Copies"/> is for them.
/// With that, how many stay since their topics are deleted.
/// </param>
public sealed record RedriveResult(long Redriven, long Gone);
