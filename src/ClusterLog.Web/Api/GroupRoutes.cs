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
        groups.MapGet("", ListAsync).Named("listGroups", "List consumer groups with their lag");
        groups.MapGet("/{group}", static (ApiCall call, string group) => call.Admin.DescribeGroupAsync(group, call.Aborted))
            .Named("describeGroup", "Get a group's members, offsets and lag");
        groups.MapDelete("/{group}", static (ApiCall call, string group) => call.Admin.DeleteGroupAsync(group, call.Aborted).NoContentAsync())
            .Named("deleteGroup", "Delete a group without members");
        groups.MapPost("/{group}/pause", static async (ApiCall call, string group) =>
                new GroupPause(await call.Admin.PauseGroupAsync(group, call.Aborted)))
            .Named("pauseGroup", "Stop delivery to a group, and wait for its members to release their partitions");
        groups.MapPost("/{group}/resume", static (ApiCall call, string group) =>
                call.Admin.ResumeGroupAsync(group, call.Aborted).NoContentAsync())
            .Named("resumeGroup", "Resume delivery to a group");
        groups.MapPost("/{group}/reset", ResetAsync).Named("resetGroup", "Reset a group's offsets, or preview the change");
    }

    private static async Task<Page<ConsumerGroupSummary>> ListAsync(ApiCall call, int? limit, string? cursor)
    {
        var groups = await call.Admin.ListGroupsAsync(call.Aborted);
        var page = new PageQuery(limit, cursor).Of(groups, static group => group.Name);
        return page with { Items = await call.Admin.MeasureGroupsAsync(page.Items, call.Aborted) };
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

    /// <param name="IsReleased">Whether all members have released their partitions.</param>
    internal sealed record GroupPause(bool IsReleased);

    internal sealed record ResetBody(
        string? Topic = null, int[]? Partitions = null, ScalarText? To = null, long? ShiftBy = null, bool Create = false, bool DryRun = false);
}
