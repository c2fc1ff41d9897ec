using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Redrives: one that the caller waits for, and jobs that it follows.</summary>
internal static class RedriveRoutes
{
    /// <param name="letters">The routes below a subscription's dead letters.</param>
    public static void Map(IEndpointRouteBuilder letters)
    {
        letters.MapPost("/redrive", RedriveAsync)
            .Named("redrive", "Deliver dead letters again and wait: all, or by offset or exact reason");
        var jobs = letters.MapGroup("/redrives");
        jobs.MapPost("", static (ApiCall call, string subscription, RedriveJobBody body) =>
                call.Admin.Redrives.StartAsync(subscription, body.ToOptions(), call.Aborted))
            .Named("startRedrive", "Start a redrive job without waiting for it");
        jobs.MapGet("", static (ApiCall call, string subscription) =>
                call.Admin.Redrives.ListAsync(subscription, call.Aborted).OnePageAsync())
            .Named("listRedrives", "List active and recent redrive jobs, newest first");
        jobs.MapGet("/{job}", static (ApiCall call, string subscription, long job) =>
                call.Admin.Redrives.GetAsync(subscription, job, call.Aborted))
            .Named("describeRedrive", "Read a redrive job's progress");
        jobs.MapDelete("/{job}", static (ApiCall call, string subscription, long job) =>
                call.Admin.Redrives.CancelAsync(subscription, job, call.Aborted))
            .Named("cancelRedrive", "Cancel a redrive job after its current batch");
    }

    public static async Task<RedriveResult> RedriveAsync(ApiCall call, string subscription, RedriveBody body)
    {
        var options = new RedriveJobBody(body.Reason, body.Limit, body.Copies, body.Rate).ToOptions();
        if (body.Offsets is null)
        {
            return await call.Admin.RedriveAsync(subscription, options with { OutlivesCaller = true }, call.Aborted);
        }

        var offsets = Require.Items(body.Offsets, "offsets").ToHashSet();
        var topic = call.Names.Resolve(body.Topic);
        SortedSet<long> missing = [.. offsets];
        options = options with { Where = IsNamed, RecordsMax = body.Limit ?? offsets.Count };
        var result = await call.Admin.RedriveAsync(subscription, options, call.Aborted);

        // A run that stopped at its limit has not seen all letters.
        return missing.Count == 0 || result.Redriven >= options.RecordsMax
            ? result
            : throw new ClusterLogException(
                ErrorCode.OffsetOutOfRange,
                $"No dead letter of '{subscription}' was found at these offsets: {string.Join(", ", missing)}. "
                + "They do not exist, were already redriven or purged, or another client is holding them. "
                + $"Of the others, {result.Redriven} were redriven and {result.Gone} have no original.");

        bool IsNamed(ConsumedRecord letter)
        {
            var isNamed = (topic is null || letter.Topic == topic) && letter.Partition.Partition == body.Partition
                && offsets.Contains(letter.Offset.Value);
            if (isNamed)
            {
                missing.Remove(letter.Offset.Value);
            }

            return isNamed;
        }
    }

    /// <param name="Topic">Which topic the offsets are of, if the letters wait in several.</param>
    /// <param name="Partition">Which partition the offsets are of, if a group's letters are in several.</param>
    internal sealed record RedriveBody(
        long[]? Offsets = null,
        string? Reason = null,
        long? Limit = null,
        bool Copies = false,
        double? Rate = null,
        string? Topic = null,
        int Partition = 0);

    internal sealed record RedriveJobBody(
        string? Reason = null, long? Limit = null, bool Copies = false, double? Rate = null)
    {
        public RedriveOptions ToOptions() => new()
        {
            Headers = Reason is null ? [] : new Dictionary<string, string> { [LetterHeaders.Reason] = Reason },
            RecordsMax = Limit is < 1
                ? throw new ArgumentException($"limit must be at least 1; found {Limit}.")
                : Limit ?? long.MaxValue,
            Copies = Copies,
            Rate = Rate is <= 0 ? throw new ArgumentException($"rate must be greater than 0; found {Rate}.") : Rate,
        };
    }
}
