using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using static ClusterLog.Client.DeadLetters;

namespace ClusterLog.Web.Api;

/// <summary>
/// The routes of <see cref="DeadLetterRoutes"/> and <see cref="RedriveRoutes"/>, for consumer groups.
/// </summary>
internal static class GroupLetterRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapList(
                "/dead-letters/groups",
                static call => call.Admin.ListGroupDeadLettersAsync(call.Aborted),
                static summary => summary.Group)
            .Named("countGroupDeadLetters", "Count each group's dead letters");
        var letters = api.MapGroup("/groups/{group}/dead-letters");
        letters.MapGet("", static (ApiCall call, string group, int? limit, string? cursor, bool decode = false) =>
                DeadLetterRoutes.ListAsync(call, OfGroup(group), limit, cursor, decode))
            .SendsRecords().Named("listGroupDeadLetters", "Read a group's dead letters");
        letters.MapDelete("", static (ApiCall call, string group) => DeadLetterRoutes.PurgeAsync(call, OfGroup(group)))
            .Named("purgeGroupDeadLetters", "Discard all dead letters of a group");
        letters.MapPost("/redrive", static (ApiCall call, string group, RedriveRoutes.RedriveBody body) =>
                RedriveRoutes.RedriveAsync(call, OfGroup(group), body))
            .Named("redriveGroup", "Deliver dead letters again to their group only, and wait");

        var jobs = letters.MapGroup("/redrives");
        jobs.MapPost("", static (ApiCall call, string group, RedriveRoutes.RedriveJobBody body) =>
                call.Admin.Redrives.StartAsync(OfGroup(group), body.ToOptions(), call.Aborted))
            .Named("startGroupRedrive", "Start a group's redrive job without waiting for it");
        jobs.MapGet("", static (ApiCall call, string group) =>
                call.Admin.Redrives.ListAsync(OfGroup(group), call.Aborted).OnePageAsync())
            .Named("listGroupRedrives", "List a group's active and recent redrive jobs, newest first");
        jobs.MapGet("/{job}", static (ApiCall call, string group, long job) =>
                call.Admin.Redrives.GetAsync(OfGroup(group), job, call.Aborted))
            .Named("describeGroupRedrive", "Read the progress of a group's redrive job");
        jobs.MapDelete("/{job}", static (ApiCall call, string group, long job) =>
                call.Admin.Redrives.CancelAsync(OfGroup(group), job, call.Aborted))
            .Named("cancelGroupRedrive", "Cancel a group's redrive job after its current batch");
    }
}
