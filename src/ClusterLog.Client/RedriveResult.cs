namespace ClusterLog.Client;

/// <summary>What has come of <see cref="Admin.RedriveAsync"/>.</summary>
/// <param name="Redriven">How many records are to be worked on again.</param>
/// <param name="Gone">
/// How many letters stay where they are since their originals are deleted, or other records have taken their offsets:
/// <see cref="RedriveOptions.Copies"/> is for them. With that, how many stay since their topics are deleted or no
/// longer read by the subscription.
/// </param>
public sealed record RedriveResult(long Redriven, long Gone);
