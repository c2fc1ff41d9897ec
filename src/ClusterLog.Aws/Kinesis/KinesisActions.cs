using ClusterLog.Aws.Wire;
using static ClusterLog.Aws.ActionRoute;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Every action of Kinesis, with its parameters. Kinesis reserves StreamId, and ignores it too.</summary>
internal sealed class KinesisActions(Subscribing subscribing)
{
    private const string Stream = "StreamName StreamARN StreamId ";
    private const string ByArn = "StreamARN StreamId ";
    private const string Resource = "ResourceARN StreamId ";
    private const string Commitment = "MinimumThroughputBillingCommitment";

    /// <summary>Channels deliver a stream to S3.</summary>
    public static readonly string[] Refused =
        ["CreateChannel", "DeleteChannel", "DescribeChannel", "ListChannels", "UpdateChannel"];

    public Dictionary<string, ActionRoute> Routes { get; } = new()
    {
        ["PutRecord"] = new(Putting.PutAsync, Stream + Putting.Fields + " SequenceNumberForOrdering DryRun"),
        ["PutRecords"] = new(Putting.PutManyAsync, Stream + "Records DryRun"),
        ["GetShardIterator"] = new(
            Getting.GetIteratorAsync, Stream + "ShardId ShardIteratorType StartingSequenceNumber Timestamp DryRun"),
        ["GetRecords"] = new(Getting.GetRecordsAsync, ByArn + "ShardIterator Limit DryRun"),
        ["SubscribeToShard"] = new(
            NoResult(subscribing.SubscribeAsync), "ConsumerARN StreamId ShardId StartingPosition DryRun"),
        ["CreateStream"] = new(
            NoResult(StreamActions.CreateAsync),
            "StreamName ShardCount StreamModeDetails Tags WarmThroughputMiBps MaxRecordSizeInKiB "
            + "RecordDistributionStrategy"),
        ["DeleteStream"] = Synced(NoResult(StreamActions.DeleteAsync), Stream + "EnforceConsumerDeletion"),
        ["DescribeStream"] = Synced(StreamActions.DescribeAsync, Stream + "Limit ExclusiveStartShardId"),
        ["DescribeStreamSummary"] = Synced(StreamActions.DescribeSummaryAsync, Stream),
        ["ListStreams"] = Synced(Local(StreamActions.List), "Limit ExclusiveStartStreamName NextToken"),
        ["DescribeLimits"] = Synced(Local(StreamActions.DescribeLimits), ""),
        ["ListShards"] = Synced(
            ShardActions.ListAsync,
            Stream + "NextToken ExclusiveStartShardId MaxResults StreamCreationTimestamp ShardFilter"),
        ["SplitShard"] = new(NoResult(ShardActions.RefuseReshardingAsync), Stream + "ShardToSplit NewStartingHashKey"),
        ["MergeShards"] = new(
            NoResult(ShardActions.RefuseReshardingAsync), Stream + "ShardToMerge AdjacentShardToMerge"),
        ["UpdateShardCount"] = Synced(ShardActions.UpdateCountAsync, Stream + "TargetShardCount ScalingType"),
        ["IncreaseStreamRetentionPeriod"] = Retention(isIncrease: true),
        ["DecreaseStreamRetentionPeriod"] = Retention(isIncrease: false),
        ["UpdateMaxRecordSize"] = Synced(NoResult(StreamSettings.ChangeRecordSizeAsync), ByArn + "MaxRecordSizeInKiB"),
        ["UpdateStreamMode"] = Capacity("StreamModeDetails", ByArn + "WarmThroughputMiBps"),
        ["UpdateStreamWarmThroughput"] = Capacity("WarmThroughputMiBps", Stream),
        ["UpdateStreamRecordDistributionStrategy"] = Capacity("RecordDistributionStrategy", ByArn),
        ["EnableEnhancedMonitoring"] = Monitoring(isOn: true),
        ["DisableEnhancedMonitoring"] = Monitoring(isOn: false),
        ["StartStreamEncryption"] = Encryption(isOn: true),
        ["StopStreamEncryption"] = Encryption(isOn: false),
        ["AddTagsToStream"] = new(NoResult(TagActions.AddAsync), Stream + "Tags"),
        ["RemoveTagsFromStream"] = new(NoResult(TagActions.RemoveAsync), Stream + "TagKeys"),
        ["ListTagsForStream"] = new(
            static call => TagActions.ListAsync(call, isPaged: true), Stream + "ExclusiveStartTagKey Limit"),
        ["TagResource"] = new(NoResult(TagActions.AddAsync), Resource + "Tags"),
        ["UntagResource"] = new(NoResult(TagActions.RemoveAsync), Resource + "TagKeys"),
        ["ListTagsForResource"] = new(static call => TagActions.ListAsync(call, isPaged: false), Resource),
        ["PutResourcePolicy"] = new(NoResult(TagActions.PutPolicyAsync), Resource + "Policy"),
        ["GetResourcePolicy"] = new(TagActions.GetPolicyAsync, Resource),
        ["DeleteResourcePolicy"] = new(NoResult(TagActions.DeletePolicyAsync), Resource),
        ["RegisterStreamConsumer"] = new(ConsumerActions.RegisterAsync, ByArn + "ConsumerName Tags"),
        ["DeregisterStreamConsumer"] = new(
            NoResult(ConsumerActions.DeregisterAsync), ByArn + "ConsumerName ConsumerARN"),
        ["DescribeStreamConsumer"] = new(ConsumerActions.DescribeAsync, ByArn + "ConsumerName ConsumerARN"),
        ["ListStreamConsumers"] = new(
            ConsumerActions.ListAsync, ByArn + "NextToken MaxResults StreamCreationTimestamp"),
        ["DescribeAccountSettings"] = new(Local(AccountSettings), ""),
        ["UpdateAccountSettings"] = new(Local(AccountSettings), Commitment),
    };

    public ActionRoute? Find(string action) => Refused.Contains(action)
        ? throw KinesisErrors.Validation($"{action} is not supported: ClusterLog has no delivery channels.")
        : Routes.GetValueOrDefault(action);

    /// <summary>For an action that must see topic changes. Catalog updates reach all brokers anyway.</summary>
    private static ActionRoute Synced(Func<AwsCall, Task<Reply?>> handler, string fields) => new(
        async call =>
        {
            // Without a metadata leader, the broker's own copy is the best answer.
            await call.Broker.TrySyncAsync();
            return await handler(call);
        },
        fields);

    private static ActionRoute Retention(bool isIncrease) => Synced(
        NoResult(call => StreamSettings.ChangeRetentionAsync(call, isIncrease)), Stream + "RetentionPeriodHours");

    private static ActionRoute Capacity(string required, string others) =>
        new(call => StreamSettings.ChangeCapacityAsync(call, required), $"{required} {others}");

    private static ActionRoute Monitoring(bool isOn) =>
        new(call => StreamSettings.ChangeMonitoringAsync(call, isOn), Stream + "ShardLevelMetrics");

    private static ActionRoute Encryption(bool isOn) =>
        new(NoResult(call => StreamSettings.ChangeEncryptionAsync(call, isOn)), Stream + "EncryptionType KeyId");

    private static Reply AccountSettings(AwsCall call) =>
        call.Input[Commitment].Only("Status")["Status"].OneOf("ENABLED", "DISABLED") == "ENABLED"
            ? throw KinesisErrors.Validation($"{Commitment} is not supported: ClusterLog has no billing.")
            : new() { [Commitment] = new Reply { ["Status"] = "DISABLED" } };
}
