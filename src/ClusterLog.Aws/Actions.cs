using ClusterLog.Aws.Kinesis;
using ClusterLog.Aws.Sns;
using ClusterLog.Aws.Sqs;
using ClusterLog.Aws.Wire;
using static ClusterLog.Aws.ActionRoute;
using Handler = System.Func<ClusterLog.Aws.AwsCall, System.Threading.Tasks.Task<ClusterLog.Aws.Wire.Reply?>>;

namespace ClusterLog.Aws;

/// <summary>The supported actions and their parameters. Everything else is rejected before it has an effect.</summary>
internal sealed class Actions(
    Sending sending,
    Receiving receiving,
    Publishing publishing,
    SubscriptionActions subscriptions,
    KinesisActions kinesis)
{
    private readonly Dictionary<string, ActionRoute> _sqs = new()
    {
        ["CreateQueue"] = new(QueueActions.CreateAsync, "QueueName Attributes tags Tags"),
        ["GetQueueUrl"] = new(Local(QueueActions.GetUrl), "QueueName QueueOwnerAWSAccountId"),
        ["ListQueues"] = new(Local(QueueActions.List), "QueueNamePrefix MaxResults NextToken"),
        ["ListDeadLetterSourceQueues"] = new(Local(QueueActions.ListSources), "QueueUrl MaxResults NextToken"),
        ["GetQueueAttributes"] = new(QueueActions.GetAttributesAsync, "QueueUrl AttributeNames"),
        ["SetQueueAttributes"] = new(NoResult(QueueActions.SetAttributesAsync), "QueueUrl Attributes"),
        ["DeleteQueue"] = new(NoResult(QueueActions.DeleteAsync), "QueueUrl"),
        ["PurgeQueue"] = new(NoResult(QueueActions.PurgeAsync), "QueueUrl"),
        ["ListQueueTags"] = new(Local(QueueActions.ListTags), "QueueUrl"),
        ["TagQueue"] = new(NoResult(QueueActions.TagAsync), "QueueUrl Tags"),
        ["UntagQueue"] = new(NoResult(QueueActions.UntagAsync), "QueueUrl TagKeys"),
        ["AddPermission"] = new(
            NoResult(QueueActions.ChangePermissionAsync), "QueueUrl Label AWSAccountIds Actions ActionNames"),
        ["RemovePermission"] = new(NoResult(QueueActions.ChangePermissionAsync), "QueueUrl Label"),
        ["SendMessage"] = new(sending.SendAsync, "QueueUrl " + Sending.Fields),
        ["SendMessageBatch"] = new(sending.SendBatchAsync, "QueueUrl Entries"),
        ["ReceiveMessage"] = new(
            receiving.ReceiveAsync,
            "QueueUrl MaxNumberOfMessages VisibilityTimeout WaitTimeSeconds AttributeNames MessageSystemAttributeNames MessageAttributeNames ReceiveRequestAttemptId"),
        ["DeleteMessage"] = new(NoResult(Settling.SettleAsync), "QueueUrl ReceiptHandle"),
        ["DeleteMessageBatch"] = new(Settling.SettleBatchAsync, "QueueUrl Entries"),
        ["ChangeMessageVisibility"] = new(NoResult(Settling.SettleAsync), "QueueUrl ReceiptHandle VisibilityTimeout"),
        ["ChangeMessageVisibilityBatch"] = new(Settling.SettleBatchAsync, "QueueUrl Entries"),
        ["StartMessageMoveTask"] = new(MoveTask.StartAsync, "SourceArn DestinationArn " + MoveTask.Rate),
        ["CancelMessageMoveTask"] = new(MoveTask.CancelAsync, "TaskHandle"),
        ["ListMessageMoveTasks"] = new(Local(MoveTask.List), "SourceArn MaxResults"),
    };

    private readonly Dictionary<string, ActionRoute> _sns = new()
    {
        ["CreateTopic"] = new(TopicActions.CreateAsync, "Name Attributes Tags DataProtectionPolicy"),
        ["DeleteTopic"] = new(NoResult(TopicActions.DeleteAsync), "TopicArn"),
        ["ListTopics"] = new(Local(TopicActions.List), "NextToken"),
        ["GetTopicAttributes"] = new(Local(TopicActions.GetAttributes), "TopicArn"),
        ["SetTopicAttributes"] = new(NoResult(TopicActions.SetAttributesAsync), "TopicArn AttributeName AttributeValue"),
        ["ListTagsForResource"] = new(Local(TopicActions.ListTags), "ResourceArn"),
        ["TagResource"] = new(TopicActions.ChangeTagsAsync, "ResourceArn Tags"),
        ["UntagResource"] = new(TopicActions.ChangeTagsAsync, "ResourceArn TagKeys"),
        ["AddPermission"] = new(NoResult(TopicActions.ChangePermissionAsync), "TopicArn Label AWSAccountId ActionName"),
        ["RemovePermission"] = new(NoResult(TopicActions.ChangePermissionAsync), "TopicArn Label"),
        ["GetDataProtectionPolicy"] = new(Local(TopicActions.GetDataProtection), "ResourceArn"),
        ["PutDataProtectionPolicy"] = new(
            NoResult(TopicActions.PutDataProtectionAsync), "ResourceArn DataProtectionPolicy"),
        ["Subscribe"] = new(subscriptions.SubscribeAsync, "TopicArn Protocol Endpoint Attributes ReturnSubscriptionArn"),
        ["ConfirmSubscription"] = new(SubscriptionActions.ConfirmAsync, "TopicArn Token AuthenticateOnUnsubscribe"),
        ["Unsubscribe"] = new(NoResult(SubscriptionActions.UnsubscribeAsync), "SubscriptionArn"),
        ["ListSubscriptions"] = new(Local(SubscriptionActions.List), "NextToken"),
        ["ListSubscriptionsByTopic"] = new(Local(SubscriptionActions.List), "TopicArn NextToken"),
        ["GetSubscriptionAttributes"] = new(Local(SubscriptionActions.GetAttributes), "SubscriptionArn"),
        ["SetSubscriptionAttributes"] = new(NoResult(SubscriptionActions.SetAttributesAsync), "SubscriptionArn AttributeName AttributeValue"),
        ["Publish"] = new(publishing.PublishAsync, "TopicArn TargetArn " + Publishing.Fields),
        ["PublishBatch"] = new(publishing.PublishBatchAsync, "TopicArn PublishBatchRequestEntries"),
    };

    /// <summary>The actions of SQS and SNS.</summary>
    public IEnumerable<string> Names => _sqs.Keys.Union(_sns.Keys);

    /// <summary>For an action that both services have, only the request's Version tells them apart.</summary>
    public bool IsSns(string action) => _sns.ContainsKey(action) && !_sqs.ContainsKey(action);

    /// <summary>The action's name in metrics, which a caller cannot choose freely.</summary>
    public string KinesisLabelOf(string action) => kinesis.Routes.ContainsKey(action) ? action : "unknown";

    public Handler Find(AwsRequest request)
    {
        var found = request.IsKinesis
            ? kinesis.Find(request.Action)
            : (request.IsSns ? _sns : _sqs).GetValueOrDefault(request.Action);
        var route = found ?? throw AwsRequest.UnknownAction(request.Action);

        // An SDK sends an unknown parameter only if AWS has added it, and then AWS does not ignore it.
        request.Input.Only(route.Fields);
        return route.Handler;
    }
}
