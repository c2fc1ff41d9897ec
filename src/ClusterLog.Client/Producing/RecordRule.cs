using System.Globalization;
using System.Text.RegularExpressions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Client.Producing;

/// <summary>A rule about single records for which a broker has refused a whole batch.</summary>
internal sealed partial record RecordRule(int BytesMax = int.MaxValue, bool NeedsKey = false, bool ForbidsDelivery = false)
{
    public long TimestampMin { get; init; } = long.MinValue;

    public long TimestampMax { get; init; } = long.MaxValue;

    /// <summary>The records that the broker has named, for a rule that only it can check.</summary>
    public IReadOnlyList<SchemaViolation> Violations { get; init; } = [];

    /// <summary>The rule behind a refusal; null if it is not about single records.</summary>
    public static RecordRule? Of(ClusterLogException error) => error.Code switch
    {
        ErrorCode.SchemaViolation => new() { Violations = error.Violations },
        ErrorCode.KeyRequired => new(NeedsKey: true),
        _ when error.Limits is { } limits => new(limits.BytesMax, ForbidsDelivery: limits.ForbidsDelivery)
        {
            TimestampMin = limits.TimestampMin,
            TimestampMax = limits.TimestampMax,
        },

        // Brokers up to 0.3.0 state the limit only in the message.
        ErrorCode.InvalidBatch when error.Message.Contains("the topic is compacted", StringComparison.Ordinal) => new(ForbidsDelivery: true),
        ErrorCode.InvalidBatch when TimestampRange().Match(error.Message) is { Success: true, Groups: var range }
            && long.TryParse(range[1].ValueSpan, CultureInfo.InvariantCulture, out var from)
            && long.TryParse(range[2].ValueSpan, CultureInfo.InvariantCulture, out var to) =>
            new() { TimestampMin = from, TimestampMax = to },
        ErrorCode.RecordTooLarge or ErrorCode.FrameTooLarge
            when int.TryParse(SizeLimit().Match(error.Message).Groups[1].ValueSpan, CultureInfo.InvariantCulture, out var max) => new(max),
        _ => null,
    };

    public bool IsBrokenBy(in BatchRecord record, int index, int encodedBytes) =>
        encodedBytes > BytesMax || (NeedsKey && record.Key is null) || (ForbidsDelivery && !record.Delivery.IsNone)
        || record.Timestamp < TimestampMin || record.Timestamp > TimestampMax
        || Violations.Any(one => index >= one.First && index - one.First < one.Count);

    /// <summary>An error with its own reason for each named record, in order.</summary>
    /// <param name="recordsMax">The size of the batch.</param>
    public ClusterLogException[] ListErrors(int recordsMax) =>
    [
        .. Violations
            .SelectMany(static one => Enumerable.Repeat(one.Reason, Math.Max(0, one.Count)))
            .Take(recordsMax)
            .Select(static reason => new ClusterLogException(ErrorCode.SchemaViolation, reason)),
    ];

    [GeneratedRegex("has at most ([0-9]+) bytes")]
    private static partial Regex SizeLimit();

    [GeneratedRegex("timestamp must be from (-?[0-9]+) to (-?[0-9]+)")]
    private static partial Regex TimestampRange();
}
