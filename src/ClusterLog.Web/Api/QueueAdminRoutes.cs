using ClusterLog.Client;
using ClusterLog.Web.Queues;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Lists, creates, purges and deletes the queues of all protocols.</summary>
internal static class QueueAdminRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var all = api.MapGroup("/queues").WithTags("Queues");
        all.MapGet("", ListAsync)
            .Named("listQueues", "List the queues of all protocols under the names that their users gave them");
        all.MapPost("", CreateAsync).Named("createQueue", "Create a subscription, and its topic unless that exists");
        var one = all.MapGroup("/{subscription}");
        one.MapGet("", static (ApiCall call, string subscription) =>
                call.Admin.Queues.DescribeAsync(subscription, call.Aborted))
            .Named("describeQueue", "Get a queue's names, protocol and depth");
        one.MapDelete("", static (ApiCall call, HttpResponse response, string subscription) =>
                Deletions.OfSubscriptionAsync(call, response, subscription, call.Admin.Queues.DeleteAsync))
            .Named("deleteQueue", "Delete a queue with its bindings, and its topic if it was created with it");
        one.MapDelete("/records", PurgeAsync).Named("purgeQueue", "Discard the records that are not leased");
    }

    private static async Task<Page<QueueSummary>> ListAsync(ApiCall call, int? limit, string? cursor, string? vhost)
    {
        var queues = await call.Admin.Queues.ListAsync(call.Aborted);
        return new PageQuery(limit, cursor).Of(
            queues.Where(queue => vhost is null || queue.VirtualHost == vhost), static queue => queue.StoredName);
    }

    private static async Task<Created> CreateAsync(ApiCall call, NewQueue body)
    {
        var options = new QueueOptions
        {
            Partitions = body.Partitions,
            Replicas = body.Replicas,
            TopicConfig = Require.Settings(body.Config),
            Settings = Require.Settings(body.Settings),
        };
        var virtualHost = body.VirtualHost ?? call.Names.VirtualHost;
        if (virtualHost != (call.Names.VirtualHost ?? virtualHost))
        {
            throw new ArgumentException("virtualHost and the query parameter 'vhost' differ. Give only one.");
        }

        var stored = await QueueCreation.CreateAsync(
            call.Admin, call.Names.Translator, body.Name, virtualHost, options, call.Aborted);
        return TypedResults.Created($"{ApiSetup.Root}/queues/{stored}");
    }

    private static async Task<QueuePurged> PurgeAsync(ApiCall call, string subscription) =>
        new(await call.Admin.Queues.PurgeAsync(subscription, call.Aborted));

    /// <param name="Config">The settings of a new topic.</param>
    /// <param name="Settings">The settings of the subscription.</param>
    internal sealed record NewQueue(
        string Name,
        string? VirtualHost = null,
        int Partitions = 1,
        int Replicas = 0,
        Dictionary<string, ScalarText>? Config = null,
        Dictionary<string, ScalarText>? Settings = null);

    internal sealed record QueuePurged(long Purged);
}
