using ClusterLog.Aws;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol.Routing;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Resources;

/// <summary>
/// The lists come from the service models of botocore 1.43.107. Each row is a name, its class and a valid value that
/// is not the default.
/// </summary>
public sealed class ClassificationTests(AwsCluster aws)
{
    private const string Grant =
        """{"Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::111111111111:root"},"Action":"*"}]}""";

    private const string Redrive =
        """{"deadLetterTargetArn":"arn:aws:sqs:r:0:walk-dead.fifo","maxReceiveCount":2}""";

    private static readonly Row[] QueueRows = Rows($$$"""
        DelaySeconds Honored 900
        MaximumMessageSize Honored 1024
        MessageRetentionPeriod Honored 1209600
        ReceiveMessageWaitTimeSeconds Honored 20
        VisibilityTimeout Honored 43200
        RedrivePolicy Honored {{{Redrive}}}
        RedriveAllowPolicy Honored {"redrivePermission":"denyAll"}
        Policy Honored {{{Grant}}}
        FifoQueue Honored true
        ContentBasedDeduplication Honored true
        DeduplicationScope Honored messageGroup
        FifoThroughputLimit Stored perMessageGroupId
        KmsDataKeyReusePeriodSeconds Stored 300
        KmsMasterKeyId StoredIfEncrypted alias/aws/sqs
        SqsManagedSseEnabled StoredIfEncrypted true
        """);

    private static readonly Row[] TopicRows =
    [
        .. Rows($$$$"""
            DeliveryPolicy Honored {"http":{"defaultHealthyRetryPolicy":{"numRetries":9,"numNoDelayRetries":1} }}
            MaximumMessageSize Honored 1048576
            Policy Honored {{{{Grant}}}}
            SignatureVersion Honored 2
            FifoTopic Honored true
            ContentBasedDeduplication Honored true
            FifoThroughputScope Honored MessageGroup
            DisplayName Stored Sales
            TracingConfig Stored Active
            KmsMasterKeyId StoredIfEncrypted alias/aws/sns
            ArchivePolicy Refused {"MessageRetentionPeriod":"30"}
            DataProtectionPolicy Refused {"Name":"mask"}
            """),
        .. "HTTP Firehose Lambda Application SQS".Split(' ').SelectMany(static protocol => Rows($"""
            {protocol}SuccessFeedbackRoleArn Stored arn:aws:iam::0:role/logs
            {protocol}SuccessFeedbackSampleRate Stored 100
            {protocol}FailureFeedbackRoleArn Stored arn:aws:iam::0:role/logs
            """)),
    ];

    private static readonly Row[] SubscriptionRows = Rows("""
        DeliveryPolicy Honored {"throttlePolicy":{"maxReceivesPerSecond":5},"guaranteed":false}
        FilterPolicy Honored {"store":["eu"]}
        FilterPolicyScope Honored MessageBody
        RawMessageDelivery Honored true
        RedrivePolicy Honored {"deadLetterTargetArn":"arn:aws:sqs:r:0:walk-dead.fifo"}
        SubscriptionRoleArn Stored arn:aws:iam::0:role/firehose
        ReplayPolicy Refused {"PointType":"Timestamp"}
        """);

    private static readonly string[] ServedActions = Words("""
        AddPermission CancelMessageMoveTask ChangeMessageVisibility ChangeMessageVisibilityBatch CreateQueue
        DeleteMessage DeleteMessageBatch DeleteQueue GetQueueAttributes GetQueueUrl ListDeadLetterSourceQueues
        ListMessageMoveTasks ListQueueTags ListQueues PurgeQueue ReceiveMessage RemovePermission SendMessage
        SendMessageBatch SetQueueAttributes StartMessageMoveTask TagQueue UntagQueue
        ConfirmSubscription CreateTopic DeleteTopic GetDataProtectionPolicy GetSubscriptionAttributes
        GetTopicAttributes ListSubscriptions ListSubscriptionsByTopic ListTagsForResource ListTopics Publish
        PublishBatch PutDataProtectionPolicy SetSubscriptionAttributes SetTopicAttributes Subscribe TagResource
        Unsubscribe UntagResource
        """);

    private static readonly string[] SmsAndMobileActions = Words("""
        CheckIfPhoneNumberIsOptedOut CreatePlatformApplication CreatePlatformEndpoint CreateSMSSandboxPhoneNumber
        DeleteEndpoint DeletePlatformApplication DeleteSMSSandboxPhoneNumber GetEndpointAttributes
        GetPlatformApplicationAttributes GetSMSAttributes GetSMSSandboxAccountStatus ListEndpointsByPlatformApplication
        ListOriginationNumbers ListPhoneNumbersOptedOut ListPlatformApplications ListSMSSandboxPhoneNumbers
        OptInPhoneNumber SetEndpointAttributes SetPlatformApplicationAttributes SetSMSAttributes
        VerifySMSSandboxPhoneNumber
        """);

    [Fact]
    public async Task Attributes_AllThatAwsDocuments_AreReportedBackOrRefusedByName()
    {
        var (sqs, sns) = (aws.Sqs[0], aws.Sns[0]);
        await aws.CreateAsync("walk-dead.fifo", ("FifoQueue", "true"));
        var url = await aws.CreateAsync("walk.fifo", ("FifoQueue", "true"));
        var created = await sns.CreateTopicAsync(
            new Amazon.SimpleNotificationService.Model.CreateTopicRequest("walk.fifo")
                { Attributes = new() { ["FifoTopic"] = "true" } },
            Token);
        var topic = created.TopicArn;
        var arn = (await sns.SubscribeAsync(topic, "sqs", ArnOf(url), Token)).SubscriptionArn;

        await WalkAsync(
            AwsAttributes.OfQueues,
            QueueRows,
            (name, value) => sqs.SetQueueAttributesAsync(url, new() { [name] = value }, Token),
            async () => (await aws.Sqs[1].GetQueueAttributesAsync(url, ["All"], Token)).Attributes);
        await WalkAsync(
            AwsAttributes.OfTopics,
            TopicRows,
            (name, value) => sns.SetTopicAttributesAsync(topic, name, value, Token),
            async () => (await aws.Sns[1].GetTopicAttributesAsync(topic, Token)).Attributes);
        await WalkAsync(
            AwsAttributes.OfSubscriptions,
            SubscriptionRows,
            (name, value) => sns.SetSubscriptionAttributesAsync(arn, name, value, Token),
            async () => (await aws.Sns[1].GetSubscriptionAttributesAsync(arn, Token)).Attributes);
    }

    [Fact]
    public async Task Actions_AllThatAwsDocuments_AreServedOrRefusedByName()
    {
        Assert.Equal(ServedActions.Order(), aws.Brokers.Services[0].GetRequiredService<Actions>().Names.Order());
        using var http = new HttpClient();
        foreach (var action in SmsAndMobileActions)
        {
            using var response = await http.GetAsync($"{aws.Brokers.AwsUrl()}/?Action={action}", Token);
            Assert.Contains($"The action {action} is not valid", await response.Content.ReadAsStringAsync(Token));
        }
    }

    [Fact]
    public void Page_ListsEveryAttributeThatIsNotHonored()
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!Directory.Exists(Path.Combine(root.FullName, "docs")))
        {
            root = root.Parent!;
        }

        var section = File.ReadAllText(Path.Combine(root.FullName, "docs/protocols/sqs-sns.md"))
            .Split("\n### ")
            .Single(static one => one.StartsWith("Attributes\n", StringComparison.Ordinal));
        foreach (var row in QueueRows.Concat(TopicRows).Concat(SubscriptionRows).Where(one => one.Class != "Honored"))
        {
            // The page names the feedback attributes once for all protocols.
            var suffix = Math.Max(0, row.Name.IndexOf("Feedback", StringComparison.Ordinal) - "Success".Length);
            Assert.Contains(row.Name[suffix..] + "`", section, StringComparison.Ordinal);
        }
    }

    private static async Task WalkAsync(
        IReadOnlyDictionary<string, AwsAttribute> table,
        Row[] rows,
        Func<string, string, Task> set,
        Func<Task<Dictionary<string, string>>> get)
    {
        Assert.Equal(
            rows.Select(static row => $"{row.Name} {row.Class}").Order(),
            table.Select(static one => $"{one.Key} {one.Value.Handling}").Order());

        // This cluster has no encryption at rest.
        var isAccepted = rows.ToLookup(static row => row.Class is "Honored" or "Stored");
        foreach (var row in isAccepted[false])
        {
            var error = await Assert.ThrowsAnyAsync<Amazon.Runtime.AmazonServiceException>(
                () => set(row.Name, row.Value));
            Assert.Contains(row.Name, error.Message, StringComparison.Ordinal);
            await set(row.Name, "");
        }

        foreach (var row in isAccepted[true])
        {
            await set(row.Name, row.Value);
        }

        var reported = await get();
        Assert.All(isAccepted[true], row => Assert.Equal(row.Value, reported.GetValueOrDefault(row.Name)));
    }

    private static string[] Words(string text) => text.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static Row[] Rows(string text) =>
    [
        .. text.Split('\n', StringSplitOptions.TrimEntries)
            .Select(static line => line.Split(' ', 3))
            .Select(static parts => new Row(parts[0], parts[1], parts[2])),
    ];

    private sealed record Row(string Name, string Class, string Value);
}
