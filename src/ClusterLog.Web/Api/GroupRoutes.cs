using ClusterLog.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Consumer group administration.</summary>
internal static class GroupRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var groups = api.MapGroup("/groups").WithTags("Groups");
        groups.MapList("", static call => call.Admin.ListGroupsAsync(call.Aborted), static one => one.Name).Named("listGroups", "List consumer groups");
        groups.MapGet("/{group}", static (ApiCall call, string group) => call.Admin.DescribeGroupAsync(group, call.Aborted))
            .Named("describeGroup", "Get a group's members, offsets and lag");
        groups.MapDelete("/{group}", static (ApiCall call, string group) => call.Admin.DeleteGroupAsync(group, call.Aborted).NoContentAsync())
            .Named("deleteGroup", "Delete a group without members");
        groups.MapPost("/{group}/reset", ResetAsync).Named("resetGroup", "Reset a group's offsets, or preview the change");
    }

    private static Task<GroupOffsetChanges> ResetAsync(ApiCall call, string group, ResetBody body) => call.Admin.ResetGroupAsync(
        group,
        new()
        {
            Topic = call.Names.Resolve(body.Topic),
            Partitions = body.Partitions,
            To = body.To is { } to ? call.Position(to.Text) : null,
            ShiftBy = body.ShiftBy,
            Create = body.Create,
            DryRun = body.DryRun,
        },
        call.Aborted);

    internal sealed record ResetBody(
        string? Topic = null, int[]? Partitions = null, ScalarText? To = null, long? ShiftBy = null, bool Create = false, bool DryRun = false);
}
