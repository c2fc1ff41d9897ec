using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Cancels and reschedules delayed records.</summary>
internal static class DelayRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var delayed = api.MapGroup("/topics/{topic}/delayed").WithTags("Records");
        delayed.MapPost("/cancel", CancelAsync).Named("cancelDelayed", "Cancel a delayed record");
        delayed.MapPost("/reschedule", RescheduleAsync)
            .Named("rescheduleDelayed", "Give a delayed record another due time");
    }

    private static async Task<DelayAnswer> CancelAsync(ApiCall call, string topic, CancelBody body)
    {
        var record = RecordOf(topic, body.MessageId, body.Partition, body.Offset);
        return DelayAnswer.Of(await call.Admin.Delays.CancelAsync(record, call.Aborted));
    }

    private static async Task<DelayAnswer> RescheduleAsync(ApiCall call, string topic, RescheduleBody body)
    {
        var record = RecordOf(topic, body.MessageId, body.Partition, body.Offset);
        var deliverAt = NewRecord.TimeOf(body.DeliverAt, "deliverAt");
        if (deliverAt is { } time && body.DelayMs is null)
        {
            return DelayAnswer.Of(await call.Admin.Delays.RescheduleAsync(record, time, call.Aborted));
        }

        if (deliverAt is null && body.DelayMs is { } delayMs)
        {
            var delay = TimeSpan.FromMilliseconds(Require.Range(delayMs, 0, int.MaxValue, "delayMs"));
            return DelayAnswer.Of(await call.Admin.Delays.RescheduleAsync(record, delay, call.Aborted));
        }

        throw new ArgumentException("Give either deliverAt or delayMs.");
    }

    private static DelayedRecord RecordOf(string topic, string? messageId, int? partition, long? offset) =>
        (messageId, partition, offset) switch
        {
            ({ Length: > 0 } id, null, null) => DelayedRecord.WithMessageId(topic, id),
            (null, >= 0 and int number, >= 0 and long at) => DelayedRecord.At(new(topic, number), new(at)),
            _ => throw new ArgumentException("Give either a messageId, or a partition and an offset of 0 or more."),
        };

    /// <param name="MessageId">The id that the sender chose, in place of the partition and the offset.</param>
    internal sealed record CancelBody(string? MessageId = null, int? Partition = null, long? Offset = null);

    /// <param name="MessageId">The id that the sender chose, in place of the partition and the offset.</param>
    /// <param name="DeliverAt">The new due time.</param>
    /// <param name="DelayMs">The new delay, counted from now.</param>
    internal sealed record RescheduleBody(
        string? MessageId = null,
        int? Partition = null,
        long? Offset = null,
        string? DeliverAt = null,
        int? DelayMs = null);

    /// <param name="InTime">Whether the call had its effect.</param>
    /// <param name="Partition">Of the record; null if it was not found.</param>
    /// <param name="Offset">Of the record; null if it was not found.</param>
    internal sealed record DelayAnswer(DelayOutcome Outcome, bool InTime, int? Partition, long? Offset)
    {
        public static DelayAnswer Of(DelayResult result) =>
            new(result.Outcome, result.IsInTime, result.Partition?.Partition, result.Offset?.Value);
    }
}
