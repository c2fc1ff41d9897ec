using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Api;

/// <summary>Where a fetch or tail continues, on any broker. Its text is <c>topicId.partition.offset</c> or <c>topicId.all.offset0.offset1...</c>.</summary>
/// <remarks>In a recovered cluster, <c>-clusterId</c> follows the topic id: offsets may be reused.</remarks>
internal sealed class RecordCursor(string topic, Guid topicId, int? partition, List<long> offsets)
{
    /// <summary>Keeps a cursor within the limit of a request line. Larger topics are read by partition.</summary>
    private const int PartitionsMax = 256;
    private const string All = "all";

    /// <summary>The cluster's id if it was ever recovered; otherwise 0.</summary>
    public long RecoveredAs { get; init; }

    private Guid TopicId => topicId;

    /// <summary>Resumes at <paramref name="text"/>, or else starts at <paramref name="from"/>. Fails if the caller may not read now.</summary>
    public static async Task<RecordCursor> OpenAsync(ApiCall call, string topic, int? partition, StartPosition from, string? text)
    {
        var client = call.Client;
        var resumed = string.IsNullOrEmpty(text) ? null : Parse(topic, text, ref partition);
        var (id, partitionCount) = await client.GetTopicAsync(topic, resumed?.TopicId ?? default, call.Aborted);
        var recoveredAs = call.WasRecovered ? client.GetClusterId() : 0;
        resumed?.RequireNoRecoverySince(recoveredAs);
        if (partition is null && partitionCount > PartitionsMax)
        {
            throw new ArgumentException($"Topic '{topic}' has more than {PartitionsMax} partitions. Read one at a time with ?partition=.");
        }

        await CheckAccessAsync(
            client, new(topic, Require.Range(partition ?? 0, 0, int.MaxValue, "partition")), call.Aborted);
        int[] numbers = partition is { } only ? [only] : [.. Enumerable.Range(0, partitionCount)];
        return resumed ?? new(topic, id, partition, await client.FindOffsetsAsync(topic, numbers, from, call.Aborted))
        {
            RecoveredAs = recoveredAs,
        };
    }

    /// <param name="recoveredAs">What <see cref="RecoveredAs"/> is for new cursors.</param>
    public void RequireNoRecoverySince(long recoveredAs)
    {
        if (RecoveredAs != recoveredAs)
        {
            throw new ClusterLogException(
                ErrorCode.TopicRecreated,
                $"The cluster was recovered after this cursor was issued, so its offsets in '{topic}' may hold other "
                + "records. Start again with ?from=.");
        }
    }

    /// <summary>Partitions that were added since start at their first record.</summary>
    public ConsumeOptions ToOptions() => new()
    {
        Topic = topic,
        TopicId = topicId,
        Partitions = partition is { } only ? [only] : null,
        FromOffsets = offsets.Index().ToDictionary(one => partition ?? one.Index, static one => new Offset(one.Item)),
        FetchBytesMax = 256 << 10,
        PartitionFetchBytesMax = 64 << 10,
    };

    public void Advance(RecordJson record)
    {
        var index = partition is null ? record.Partition : 0;
        offsets.AddRange(Enumerable.Repeat(0L, Math.Max(0, index + 1 - offsets.Count)));
        offsets[index] = record.Offset + 1;
    }

    public override string ToString()
    {
        var id = RecoveredAs == 0 ? $"{topicId:N}" : $"{topicId:N}-{RecoveredAs:x16}";
        return $"{id}.{(object?)partition ?? All}.{string.Join('.', offsets)}";
    }

    public static RecordCursor Parse(string topic, string text, ref int? partition)
    {
        if (text.Split('.') is not [var id, var scope, _, ..] parts
            || id.Split('-', 2) is not [var topicText, .. var cluster]
            || !Guid.TryParseExact(topicText, "N", out var topicId)
            || !long.TryParse(
                cluster is [var hex] ? hex : "0",
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var recoveredAs)
            || (scope != All && (parts.Length != 3 || Number(scope) > int.MaxValue)))
        {
            throw Invalid();
        }

        int? own = scope == All ? null : (int)Number(scope);
        partition = (partition ?? own) == own
            ? own
            : throw new ArgumentException(
                $"The cursor is for partition '{PrintableText.Shorten(scope)}', not {partition}.");
        return new(topic, topicId, own, [.. parts[2..].Select(Number)]) { RecoveredAs = recoveredAs };

        static long Number(string digits) => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : throw Invalid();

        static ArgumentException Invalid() => new("cursor and Last-Event-ID must be the 'next' of an earlier fetch, or the id of an event.");
    }

    // The consumer would wait out a quota, and report a denial only after a tail has sent its status.
    public static async Task CheckAccessAsync(ClusterLogClient client, TopicPartition id, CancellationToken aborted)
    {
        if (!await client.RetryAsync(token => Backpressure.SurfaceAsync(client.MayReadAsync(id, token)), aborted))
        {
            throw new ClusterLogException(ErrorCode.AccessDenied, $"The caller needs Read on topic '{id.Topic}'.");
        }
    }
}
