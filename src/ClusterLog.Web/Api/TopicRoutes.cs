using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Topic administration.</summary>
internal static class TopicRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var topics = api.MapGroup("/topics").WithTags("Topics");
        topics.MapGet("", ListAsync).Named("listTopics", "List topics with their record counts and sizes");
        topics.MapPost("", CreateAsync).Named("createTopic", "Create a topic");
        topics.MapGet("/{topic}", static (ApiCall call, string topic) => call.Admin.DescribeTopicAsync(topic, call.Aborted))
            .Named("describeTopic", "Get a topic's settings, leaders, offsets and size");
        topics.MapDelete("/{topic}", DeleteAsync)
            .Named("deleteTopic", "Delete a topic; keepSubscriptions lets its subscriptions finish their records");
        topics.MapPatch("/{topic}/config", static (ApiCall call, string topic, Dictionary<string, ScalarText> body) =>
                call.Admin.AlterTopicAsync(topic, Require.Settings(body), call.Aborted))
            .Named("configureTopic", "Change a topic's settings");
        topics.MapPost("/{topic}/resize", ResizeAsync)
            .Named("resizeTopic", "Add partitions or change the replica count");
        topics.MapPost("/{topic}/grow", static (ApiCall call, string topic, GrowBody body) =>
                call.Admin.BeginGrowthAsync(new(topic, body.Partitions, body.Force), call.Aborted))
            .Named("growTopic", "Add partitions in key order; repeat the call until all are open");
        topics.MapPut("/{topic}/demotion", static (ApiCall call, string topic, DemotionBody? body) =>
                call.Admin.DemoteTopicAsync(topic, body?.Reason, call.Aborted).NoContentAsync())
            .Named("demoteTopic", "Make a topic read-only, and stop its queues and retention");
        topics.MapDelete("/{topic}/demotion", static (ApiCall call, string topic) =>
                call.Admin.UndoDemotionAsync(topic, call.Aborted).NoContentAsync())
            .Named("undoDemotion", "Make a demoted topic writable again");
        topics.MapGet("/{topic}/offsets", static (ApiCall call, string topic, string at = "latest") =>
                call.Admin.ListOffsetsAsync(topic, call.Position(at), call.Aborted).OnePageAsync())
            .Named("listOffsets", "Find a position in each partition");
        topics.MapPost("/{topic}/trim", static (ApiCall call, string topic, TrimBody body) =>
                call.Admin.TrimTopicAsync(topic, call.Position(body.Before.Text), body.Partition, call.Aborted).OnePageAsync())
            .Named("trimTopic", "Delete the records before a position");
        topics.MapPut("/{topic}/partitions/{partition}/move", static (ApiCall call, string topic, int partition, MoveBody body) =>
                call.Admin.MovePartitionAsync(new(topic, partition), [.. body.Brokers.Select(static id => new BrokerId(id))], call.Aborted).NoContentAsync())
            .Named("movePartition", "Start moving a partition's replicas");
        topics.MapDelete("/{topic}/partitions/{partition}/move", static (ApiCall call, string topic, int partition) =>
                call.Admin.CancelMoveAsync(new(topic, partition), call.Aborted).NoContentAsync())
            .Named("cancelMove", "Cancel a move");
    }

    private static async Task<Page<TopicSummary>> ListAsync(ApiCall call, int? limit, string? cursor)
    {
        var topics = await call.Admin.ListTopicsAsync(call.Aborted);
        var page = new PageQuery(limit, cursor).Of(topics, static one => one.Name);
        return page with { Items = await call.Admin.MeasureTopicsAsync(page.Items, call.Aborted) };
    }

    private static async Task<Created<TopicDescription>> CreateAsync(ApiCall call, HttpResponse response, NewTopic body)
    {
        var options = new CreateTopicOptions
        {
            Partitions = body.Partitions,
            Replicas = body.Replicas,
            Config = Require.Settings(body.Config),
        };
        var topic = await call.Admin.CreateTopicAsync(body.Name, options, call.Aborted);
        WarnIfEven(response, topic.ReplicaCount);
        return TypedResults.Created($"{ApiSetup.Root}/topics/{Uri.EscapeDataString(body.Name)}", topic);
    }

    private static Task<NoContent> DeleteAsync(
        ApiCall call, HttpResponse response, string topic, bool keepSubscriptions = false) =>
        keepSubscriptions
            ? call.Admin.RetireTopicAsync(topic, call.Aborted).NoContentAsync()
            : Deletions.OfTopicAsync(call, response, topic);

    private static async Task<NoContent> ResizeAsync(ApiCall call, HttpResponse response, string topic, ResizeBody body)
    {
        await (body.Force
            ? call.Admin.ForceResizeTopicAsync(topic, body.Partitions, body.Replicas, call.Aborted)
            : call.Admin.ResizeTopicAsync(topic, body.Partitions, body.Replicas, call.Aborted));
        WarnIfEven(response, body.Replicas ?? 0);
        return TypedResults.NoContent();
    }

    // The form of Kubernetes and Elasticsearch, whose clients show it.
    private static void WarnIfEven(HttpResponse response, int replicas)
    {
        if (ReplicaAdvice.Warning("The topic", replicas) is { } warning)
        {
            response.Headers.Warning = $"299 - \"{warning}\"";
        }
    }

    internal sealed record NewTopic(string Name, int Partitions = 0, int Replicas = 0, Dictionary<string, ScalarText>? Config = null);

    internal sealed record ResizeBody(int? Partitions = null, int? Replicas = null, bool Force = false);

    internal sealed record GrowBody(int Partitions, bool Force = false);

    internal sealed record DemotionBody(string? Reason = null);

    internal sealed record TrimBody(ScalarText Before, int? Partition = null);

    internal sealed record MoveBody(int[] Brokers);
}
