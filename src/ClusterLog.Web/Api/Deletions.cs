using ClusterLog.Client.Administration;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterLog.Web.Api;

/// <summary>Deletes a subscription or topic, and says in a Warning header what was discarded.</summary>
internal static class Deletions
{
    public static async Task<NoContent> OfSubscriptionAsync(
        ApiCall call, HttpResponse response, string name, Func<string, CancellationToken, Task> delete)
    {
        var notice = await DeletionNotice.ForSubscriptionAsync(
            token => call.Admin.DescribeSubscriptionAsync(name, token),
            call.Admin.ListBrokersAsync,
            call.Time,
            call.Aborted);
        await delete(name, call.Aborted);
        return Report(response, notice);
    }

    public static async Task<NoContent> OfTopicAsync(ApiCall call, HttpResponse response, string name)
    {
        var notice = await DeletionNotice.ForTopicAsync(
            name, call.Admin.ListSubscriptionsAsync, call.Time, call.Aborted);
        await call.Admin.DeleteTopicAsync(name, call.Aborted);
        return Report(response, notice);
    }

    private static NoContent Report(HttpResponse response, string? notice)
    {
        if (notice is not null)
        {
            response.Headers.Warning = $"299 - \"{notice}\"";
        }

        return TypedResults.NoContent();
    }
}
