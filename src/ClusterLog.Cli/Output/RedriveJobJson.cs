using System.Text.Json;
using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>A redrive job, as `dlq redrive --detach` writes it.</summary>
internal sealed record RedriveJobJson(
    string Name,
    long Id,
    string State,
    long Total,
    long Redriven,
    long Gone,
    long Held,
    double? Rate,
    string User,
    DateTimeOffset StartedAt,
    string? Failure)
{
    public static RedriveJobJson From(RedriveJob job) => new(
        job.Subscription,
        job.Id,
        JsonNamingPolicy.CamelCase.ConvertName(job.State.ToString()),
        job.Total,
        job.Redriven,
        job.Gone,
        job.Held,
        job.Rate,
        job.User,
        job.StartedAt,
        job.Failure);
}

/// <summary>What `dlq jobs` and `dlq cancel` write.</summary>
internal sealed record RedriveJobListJson(IReadOnlyList<RedriveJobJson> Jobs);
