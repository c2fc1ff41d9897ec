using ClusterLog.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Snapshots of subscriptions.</summary>
internal static class SnapshotRoutes
{
    private const long LifetimeMsMax = 36_500 * TimeSpan.MillisecondsPerDay;

    public static void Map(IEndpointRouteBuilder api)
    {
        var all = api.MapGroup("/snapshots").WithTags("Snapshots");
        all.MapList("", static call => call.Admin.Snapshots.ListAsync(call.Aborted), static one => one.Name)
            .Named("listSnapshots", "List snapshots");
        all.MapPost("", CreateAsync)
            .Named("createSnapshot", "Keep a subscription's unfinished records, and all later ones");
        all.MapPost("/{snapshot}/seek", static (ApiCall call, string snapshot, SnapshotTarget body) =>
                call.Admin.Snapshots.SeekAsync(call.Names.Resolve(body.Subscription), snapshot, call.Aborted)
                    .NoContentAsync())
            .Named("seekToSnapshot", "Deliver a snapshot's records to a subscription, and mark all others as done");
        all.MapDelete("/{snapshot}", static (ApiCall call, string snapshot) =>
                call.Admin.Snapshots.DeleteAsync(snapshot, call.Aborted).NoContentAsync())
            .Named("deleteSnapshot", "Delete a snapshot");
    }

    private static async Task<Created<SnapshotDescription>> CreateAsync(ApiCall call, NewSnapshot body)
    {
        TimeSpan? lifetime = body.LifetimeMs switch
        {
            null => null,
            > 0 and <= LifetimeMsMax and var ms => TimeSpan.FromMilliseconds(ms),
            var ms => throw new ArgumentException($"lifetimeMs must be 1 to {LifetimeMsMax}; found {ms}."),
        };
        var taken = await call.Admin.Snapshots.CreateAsync(
            body.Name, call.Names.Resolve(body.Subscription), lifetime, call.Aborted);
        return TypedResults.Created($"{ApiSetup.Root}/snapshots/{Uri.EscapeDataString(body.Name)}", taken);
    }

    /// <param name="LifetimeMs">How long the snapshot is kept; by default 7 days.</param>
    internal sealed record NewSnapshot(string Name, string Subscription, long? LifetimeMs = null);

    internal sealed record SnapshotTarget(string Subscription);
}
