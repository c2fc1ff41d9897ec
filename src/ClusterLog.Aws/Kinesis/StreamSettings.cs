using System.Globalization;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Changes a stream. Retention and record size are topic settings, and the rest is in the catalog.</summary>
internal static class StreamSettings
{
    private const int RetentionHoursMin = 24;
    private const string Warm = "WarmThroughputMiBps";
    private const string Strategy = "RecordDistributionStrategy";
    private const string Metrics = "ShardLevelMetrics";

    private static readonly string[] MetricNames =
    [
        "IncomingBytes", "IncomingRecords", "OutgoingBytes", "OutgoingRecords", "WriteProvisionedThroughputExceeded",
        "ReadProvisionedThroughputExceeded", "IteratorAgeMilliseconds",
    ];

    public static async Task ChangeRetentionAsync(AwsCall call, bool isIncrease)
    {
        var stream = await DataStream.OfAsync(call);
        call.Authorize(stream.Name, AclOperation.AlterConfigs);
        var hours = call.Input["RetentionPeriodHours"].RequiredNumber(int.MinValue, int.MaxValue);
        var (requested, current) = ($"Requested retention period ({hours} hours)", stream.RetentionHours);
        var problem = hours switch
        {
            < RetentionHoursMin =>
                $"Minimum allowed retention period is {RetentionHoursMin} hours. {requested} is too short.",
            > DataStream.RetentionHoursMax =>
                $"Maximum allowed retention period is {DataStream.RetentionHoursMax} hours. {requested} is too long.",
            _ when hours != current && (hours > current) != isIncrease =>
                $"{requested} for stream {stream.Name} can not be {(isIncrease ? "shorter" : "longer")} than existing "
                + $"retention period ({current} hours). Use {(isIncrease ? "De" : "In")}creaseRetentionPeriod API.",
            _ when !isIncrease && !stream.Topic.AppliesRetention =>
                $"The cleanup setting of topic '{stream.Name}' does not delete records by age.",
            _ => null,
        };
        if (problem is not null)
        {
            throw KinesisErrors.Invalid(problem);
        }

        // An increase never puts a limit on a topic that has none.
        if (!isIncrease || stream.Topic.RetentionMs is not null)
        {
            await AlterTopicAsync(call, stream, TopicSetting.RetentionTime, $"{hours}h");
        }
    }

    public static async Task ChangeRecordSizeAsync(AwsCall call)
    {
        var stream = await DataStream.OfAsync(call);
        call.Authorize(stream.Name, AclOperation.AlterConfigs);
        Require(call.Input["MaxRecordSizeInKiB"]);
        await AlterTopicAsync(call, stream, TopicSetting.MaxRecordBytes, RecordLimitIn(call.Input));
    }

    /// <summary>Changes the mode, the warm throughput or the distribution strategy.</summary>
    /// <param name="required">The parameter that the action needs.</param>
    public static async Task<Reply?> ChangeCapacityAsync(AwsCall call, string required)
    {
        var stream = await DataStream.OfAsync(call, AclOperation.Alter);
        Require(call.Input[required]);
        var attributes = AttributesIn(call.Input, ModeIn(call.Input) ?? stream.Mode, stream.Distribution);
        await stream.Resource.SetAsync(call, attributes);
        return required != Warm ? null : new()
        {
            ["StreamName"] = stream.Name,
            ["StreamARN"] = stream.ArnFor(call),
            ["WarmThroughput"] = WarmThroughputOf(stream.Resource.Definition.With(attributes)),
        };
    }

    public static async Task<Reply?> ChangeMonitoringAsync(AwsCall call, bool isOn)
    {
        var stream = await DataStream.OfAsync(call, AclOperation.Alter);
        var given = call.Input[Metrics].Items().ConvertAll(static item => item.OneOf([.. MetricNames, "ALL"]));
        if (given.Count == 0)
        {
            throw AwsException.Missing(Metrics);
        }

        var before = MetricsOf(stream);
        var after = Array.FindAll(
            MetricNames, name => given.Contains(name) || given.Contains("ALL") ? isOn : before.Contains(name));
        await stream.Resource.SetAsync(call, new() { [Metrics] = string.Join(',', after) });
        return new()
        {
            ["StreamName"] = stream.Name,
            ["StreamARN"] = stream.ArnFor(call),
            ["CurrentShardLevelMetrics"] = before,
            ["DesiredShardLevelMetrics"] = after,
        };
    }

    public static async Task ChangeEncryptionAsync(AwsCall call, bool isOn)
    {
        var stream = await DataStream.OfAsync(call, AclOperation.Alter);
        var (type, key) = (call.Input["EncryptionType"].Required, call.Input["KeyId"].Required);
        if (type != "KMS")
        {
            throw KinesisErrors.Invalid("EncryptionType must be KMS.");
        }

        if (isOn && !await call.Broker.EncryptsAtRestAsync(call.Aborted))
        {
            throw KinesisErrors.Invalid(
                "StartStreamEncryption needs encryption at rest: set Encryption.KeyFile on every broker.");
        }

        await stream.Resource.SetAsync(
            call, new() { ["EncryptionType"] = isOn ? type : "NONE", ["KeyId"] = isOn ? key : "" });
    }

    /// <summary>Null if the request has no StreamModeDetails.</summary>
    public static string? ModeIn(Parameters input) => input["StreamModeDetails"] is { IsPresent: true } details
        ? details.Only("StreamMode")["StreamMode"].OneOf(DataStream.Provisioned, DataStream.OnDemand)
            ?? throw AwsException.Missing("StreamMode")
        : null;

    /// <summary>The mode, and the request's warm throughput and distribution strategy.</summary>
    /// <param name="strategy">Applies if the request has none.</param>
    public static Dictionary<string, string> AttributesIn(Parameters input, string mode, string strategy)
    {
        strategy = input[Strategy].OneOf("AUTO", DataStream.ByPartitionKey) ?? strategy;
        if (strategy != DataStream.ByPartitionKey && mode != DataStream.OnDemand)
        {
            throw KinesisErrors.Invalid($"{Strategy} AUTO needs a stream in {DataStream.OnDemand} mode.");
        }

        Dictionary<string, string> attributes = new() { ["StreamMode"] = mode, [Strategy] = strategy };
        if (input[Warm].Number(0, int.MaxValue) is { } warm)
        {
            attributes[Warm] = $"{warm}";
        }

        return attributes;
    }

    /// <summary>The value of max.record.bytes for the request's MaxRecordSizeInKiB.</summary>
    public static string RecordLimitIn(Parameters input) =>
        $"{((input["MaxRecordSizeInKiB"].Number(1024, 10_240) ?? 1024) * 1024) + DataStream.RecordOverheadBytes}";

    public static Reply? WarmThroughputOf(Definition stream) =>
        long.TryParse(stream.Get(Warm), CultureInfo.InvariantCulture, out var rate)
            ? new() { ["TargetMiBps"] = rate, ["CurrentMiBps"] = rate }
            : null;

    public static string[] MetricsOf(DataStream stream) =>
        stream.Resource.Definition.Get(Metrics).Split(',', StringSplitOptions.RemoveEmptyEntries);

    private static void Require(Parameters value)
    {
        if (!value.IsPresent)
        {
            throw AwsException.Missing(value.Name);
        }
    }

    private static async Task AlterTopicAsync(AwsCall call, DataStream stream, string setting, string value)
    {
        await call.FollowAsync(stream.Name);
        Dictionary<string, string> config = new() { [setting] = value };
        await call.Admin.AlterTopicAsync(stream.Name, config, call.Aborted);
    }
}
