using System.Globalization;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Which shards a ListShards request wants. Its text is part of a page token.</summary>
/// <param name="After">The id after which the listing starts.</param>
/// <param name="Time">Unix milliseconds, for the types that have a timestamp.</param>
internal sealed record ShardQuery(string After, string Type, long Time)
{
    private const string Everything = "FROM_TRIM_HORIZON";

    private static readonly string[] Types =
        ["AFTER_SHARD_ID", "AT_TRIM_HORIZON", Everything, "AT_LATEST", "AT_TIMESTAMP", "FROM_TIMESTAMP"];

    private bool HasTime => Type is "AT_TIMESTAMP" or "FROM_TIMESTAMP";

    public static ShardQuery In(AwsCall call)
    {
        var given = call.Input["ShardFilter"].Only("Type", "ShardId", "Timestamp");
        var type = given["Type"].OneOf(Types)
            ?? (given.IsPresent ? throw AwsException.Missing("ShardFilter.Type") : Everything);
        var after = type == "AFTER_SHARD_ID"
            ? given["ShardId"].Text ?? throw KinesisErrors.Invalid("AFTER_SHARD_ID needs a ShardId.")
            : call.Input["ExclusiveStartShardId"].Text ?? "";
        var filter = new ShardQuery(after, type, Time: 0);
        return filter.HasTime ? filter with { Time = given["Timestamp"].Milliseconds(call.Request) } : filter;
    }

    /// <summary>Null if it is malformed.</summary>
    public static ShardQuery? Parse(string text) => text.Split('/') switch
    {
        [var after] => new(after, Everything, Time: 0),
        [var after, var type, var digits] when Types.Contains(type)
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var time)
            && time <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() => new(after, type, time),
        _ => null,
    };

    /// <summary>Closed shards never expire, so a reader at the trim horizon starts with the first generation.</summary>
    public async Task<IEnumerable<Shard>> SelectAsync(AwsCall call, DataStream stream)
    {
        var shards = stream.Shards;
        if (!HasTime || shards.Count == shards.OpenCount)
        {
            return shards.All.Where(shard => Type switch
            {
                "AT_LATEST" => shard.IsOpen,
                "AT_TRIM_HORIZON" => shards.ParentOf(shard) is null,
                _ => true,
            });
        }

        int[] parents = [.. shards.All.Where(static one => !one.IsOpen).Select(static one => one.Partition).Distinct()];
        var start = StartPosition.AtTimestamp(DateTimeOffset.FromUnixTimeMilliseconds(Time));
        await stream.FollowAsync(call);
        var offsets = await call.Lease.Client.FindOffsetsAsync(stream.Name, parents, start, call.Aborted);
        var from = shards.All.Where(shard => !IsPast(shard));
        return Type == "FROM_TIMESTAMP"
            ? from
            : from.Where(shard => shards.ParentOf(shard) is not { } parent || IsPast(parent));

        // A shard is past if neither it nor an ancestor has a record from that time on.
        bool IsPast(Shard shard) =>
            shard is { IsOpen: false, IsSettled: true }
            && offsets[shard.Partition] >= shard.End
            && (shards.ParentOf(shard) is not { } parent || IsPast(parent));
    }

    public override string ToString() => Type is Everything or "AFTER_SHARD_ID"
        ? After
        : string.Create(CultureInfo.InvariantCulture, $"{After}/{Type}/{Time}");
}
