using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Protocol.Redrives;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using LetterTrail = ClusterLog.Protocol.Batches.LetterTrail;

namespace ClusterLog.Web.Api;

/// <summary>Dead letters. Brokers write a subscription's to one partition, so an offset identifies one.</summary>
internal static class DeadLetterRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var all = api.MapGroup("").WithTags("Dead letters");
        all.MapList("/dead-letters", static call => call.Admin.ListDeadLettersAsync(call.Aborted), static one => one.Subscription)
            .Named("countDeadLetters", "Count each subscription's dead letters");
        var letters = all.MapGroup("/subscriptions/{subscription}/dead-letters");
        letters.MapGet("", ListAsync).SendsRecords().Named("listDeadLetters", "Read dead letters");
        RedriveRoutes.Map(letters);
        letters.MapDelete("", PurgeAsync)
            .Named("purgeDeadLetters", "Discard all dead letters");
        GroupLetterRoutes.Map(all);
    }

    public static async Task<Page<RecordJson>> ListAsync(
        ApiCall call, string subscription, int? limit, string? cursor, bool decode = false)
    {
        List<RecordJson> records = [];
        var (topic, offset) = ParseCursor(cursor ?? "0");
        var source = call.Read(
            token => call.Admin.ReadDeadLettersFromAsync(subscription, topic, offset, token), decode, call.Aborted);
        var hasMore = await RecordJson.FillAsync(call, records, source, Require.Limit(limit));
        return new(records, hasMore ? CursorAfter(subscription, records[^1].Source) : null);
    }

    private static string CursorAfter(string source, ConsumedRecord letter)
    {
        if (GroupLetters.GroupOf(source) is not null)
        {
            return $"{letter.Partition}:{letter.Offset.Value + 1}";
        }

        // Only letters that passed an exchange can be outside the subscription's dead-letter topic.
        var isRouted = letter.Headers.Any(static header => header.Name == LetterTrail.Header);
        return isRouted ? $"{letter.Topic}:{letter.Offset.Value + 1}" : $"{letter.Offset.Value + 1}";
    }

    public static async Task<PurgeResult> PurgeAsync(ApiCall call, string subscription) => new(
        await call.Admin.PurgeDeadLettersAsync(subscription, call.Aborted),
        await call.Admin.CountHeldLettersAsync(subscription, call.Aborted));

    private static (string? Topic, long Offset) ParseCursor(string cursor)
    {
        var colon = cursor.LastIndexOf(':');
        return long.TryParse(cursor.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var offset)
            ? (colon < 0 ? null : cursor[..colon], Math.Max(0, offset))
            : throw new ArgumentException("'cursor' must be the 'next' of an earlier page.");
    }

    /// <param name="Held">How many letters stay because a consumer of the dead-letter queue holds them.</param>
    internal sealed record PurgeResult(long Purged, long Held);
}
