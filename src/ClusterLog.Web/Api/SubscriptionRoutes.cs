using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Subscription administration.</summary>
internal static class SubscriptionRoutes
{
    private const int PeekBytesMax = 8 << 20;

    public static void Map(IEndpointRouteBuilder api)
    {
        var all = api.MapGroup("/subscriptions").WithTags("Subscriptions");
        all.MapList("", static call => call.Admin.ListSubscriptionsAsync(call.Aborted), static one => one.Name).Named("listSubscriptions", "List subscriptions");
        all.MapPost("", CreateAsync).Named("createSubscription", "Create a subscription");
        var one = all.MapGroup("/{subscription}");
        one.MapGet("", static (ApiCall call, string subscription) => call.Admin.DescribeSubscriptionAsync(subscription, call.Aborted))
            .Named("describeSubscription", "Get a subscription's settings and progress");
        one.MapDelete("", static (ApiCall call, HttpResponse response, string subscription) =>
                Deletions.OfSubscriptionAsync(call, response, subscription, call.Admin.DeleteSubscriptionAsync))
            .Named("deleteSubscription", "Delete a subscription");
        one.MapPatch("/settings", static (ApiCall call, string subscription, Dictionary<string, ScalarText> body) =>
                call.Admin.AlterSubscriptionAsync(
                    subscription, call.Names.Resolve(Require.Settings(body)), call.Aborted))
            .Named("configureSubscription", "Change a subscription's settings");
        one.MapPost("/pause", static (ApiCall call, string subscription) =>
                call.Admin.PauseSubscriptionAsync(subscription, call.Aborted).NoContentAsync())
            .Named("pauseSubscription", "Stop a subscription's delivery");
        one.MapPost("/resume", static (ApiCall call, string subscription) =>
                call.Admin.ResumeSubscriptionAsync(subscription, call.Aborted).NoContentAsync())
            .Named("resumeSubscription", "Resume a subscription's delivery");
        one.MapPost("/seek", static (ApiCall call, string subscription, SeekBody body) => call.Admin.SeekSubscriptionAsync(
                subscription,
                call.Position(body.To.Text),
                new()
                {
                    Topic = call.Names.Resolve(body.Topic),
                    Partition = body.Partition,
                    SkipEarlier = body.SkipEarlier,
                },
                call.Aborted)
                .OnePageAsync())
            .Named("seekSubscription", "Deliver again from a position");
        one.MapGet("/records", PeekAsync).SendsRecords()
            .Named("peek", "Read ready, delayed, inFlight, retrying or parked records without leasing them");
        one.MapGet("/trace/{partition}/{offset}", static (ApiCall call, string subscription, int partition, long offset, string? topic) => (topic is null
                ? call.Admin.TraceRecordAsync(subscription, partition, new(offset), call.Aborted)
                : call.Admin.TraceRecordAsync(
                    subscription, new TopicPartition(call.Names.Resolve(topic), partition), new(offset), call.Aborted))
                .OnePageAsync())
            .Named("traceRecord", "List one record's leases and failures");
        PendingRoutes.Map(one);
    }

    private static async Task<Created> CreateAsync(ApiCall call, NewSubscription body)
    {
        var options = new SubscriptionOptions
        {
            From = call.Position(body.From?.Text ?? "earliest"),
            Settings = call.Names.Translator.ResolveIfKnown(Require.Settings(body.Settings), call.Names.VirtualHost),
        };
        var topic = call.Names.ResolveTopics(body.Topic);
        await call.Admin.CreateSubscriptionAsync(body.Name, topic, options, call.Aborted);
        return TypedResults.Created($"{ApiSetup.Root}/subscriptions/{Uri.EscapeDataString(body.Name)}");
    }

    private static async Task<PeekPage> PeekAsync(
        ApiCall call, string subscription, int? limit, string state = "ready", bool decode = false)
    {
        var options = new PeekOptions
        {
            State = Require.Name<WorkState>(state, nameof(state)),
            RecordsMax = Require.Limit(limit),
        };
        var (peeked, bytes, isTruncated) = (new List<PeekedRecord>(), 0L, false);
        await foreach (var one in call.Admin.PeekEachAsync(subscription, options, call.Aborted))
        {
            if (bytes >= PeekBytesMax)
            {
                isTruncated = true;
                break;
            }

            call.Memory.Take(one.Record.PayloadBytes);
            bytes += one.Record.PayloadBytes;
            peeked.Add(one);
        }

        var records = await call.ToJsonAsync(peeked.ConvertAll(static one => one.Record), decode);
        var items = peeked.Zip(records, static (one, record) =>
            new Peeked(one.State, one.Deliveries, one.Failures, one.At, one.Reason, record));
        return new([.. items], isTruncated);
    }

    /// <param name="IsTruncated">Whether the response's size, rather than the limit, left records out.</param>
    internal sealed record PeekPage(IReadOnlyList<Peeked> Items, bool IsTruncated, string? Next = null);

    internal sealed record NewSubscription(string Name, string Topic, ScalarText? From = null, Dictionary<string, ScalarText>? Settings = null);

    internal sealed record SeekBody(ScalarText To, string? Topic = null, int? Partition = null, bool SkipEarlier = false);

    internal sealed record Peeked(WorkState State, int Deliveries, int Failures, DateTimeOffset? At, string? Reason, RecordJson Record);
}
