using System.Text;
using Amazon.SQS.Model;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sqs;

public sealed class QueueTests(AwsCluster aws)
{
    [Fact]
    public async Task CreateAndTag_OnAllBrokersAtOnce_LoseNothing()
    {
        await Task.WhenAll(aws.Sqs.Select(static async (sqs, i) =>
            await sqs.TagQueueAsync(new() { QueueUrl = (await sqs.CreateQueueAsync("raced", Token)).QueueUrl, Tags = new() { [$"tag{i}"] = "x" } }, Token)));

        Assert.Equal(3, (await aws.Sqs[0].ListQueueTagsAsync(new() { QueueUrl = await aws.CreateAsync("raced") }, Token)).Tags.Count);
        await Assert.ThrowsAsync<QueueNameExistsException>(() => aws.CreateAsync("raced", ("DelaySeconds", "1")));
    }

    [Fact]
    public async Task Queue_DeletedAndCreatedAgain_IsEmptyAndRejectsOldHandles()
    {
        var url = await aws.CreateAsync("again");
        await aws.Sqs[2].SendMessageAsync(url, "old", Token);
        var old = (await aws.ReceiveAsync(url, 1))[0];

        await aws.Sqs[0].DeleteQueueAsync(url, Token);
        await Assert.ThrowsAsync<QueueDoesNotExistException>(() => aws.Sqs[1].GetQueueUrlAsync("again", Token));
        await aws.Sqs[2].SendMessageAsync(await aws.CreateAsync("again"), "new", Token);

        Assert.Equal("new", (await aws.ReceiveAsync(url, 1))[0].Body);
        await Assert.ThrowsAsync<ReceiptHandleIsInvalidException>(() => aws.Sqs[1].DeleteMessageAsync(url, old.ReceiptHandle, Token));
    }

    [Fact]
    public async Task List_WhileDeletingEachPage_SkipsNothing()
    {
        string[] urls = [await aws.CreateAsync("paged-a"), await aws.CreateAsync("paged-b")];
        var request = new ListQueuesRequest("paged-") { MaxResults = 1 };
        foreach (var url in urls)
        {
            var page = await aws.Sqs[0].ListQueuesAsync(request, Token);
            Assert.Equal([url], page.QueueUrls);
            await aws.Sqs[0].DeleteQueueAsync(url, Token);
            request.NextToken = page.NextToken;
        }

        Assert.Null(request.NextToken);
    }

    [Theory]
    [InlineData("KmsMasterKeyId", "key", "AWS.SimpleQueueService.UnsupportedOperation")]
    [InlineData("Policy", """{"Statement":[{"Effect":"Deny","Principal":"*","Action":"sqs:*"}]}""", "AWS.SimpleQueueService.UnsupportedOperation")]
    [InlineData("Policy", "{\"Id\":\"\uFFFF\"}", "InvalidParameterValue", Label = "not XML")]
    [InlineData("ContentBasedDeduplication", "true", "InvalidAttributeName")]
    [InlineData("VisibilityTimeout", "43201", "InvalidAttributeValue")]
    [InlineData("RedrivePolicy", """{"deadLetterTargetArn":"arn:aws:sqs:r:0:absent"}""", "InvalidParameterValue")]
    public async Task Create_WithAnAttributeThatCannotBeHonored_Fails(string name, string value, string code) => Assert.Equal(code, await CodeAsync(aws.CreateAsync("refused", (name, value))));

    [Fact]
    public async Task Redrive_AfterMaxReceiveCount_DeadLettersAndAMoveTaskReturnsIt()
    {
        var (url, dead) = (await aws.CreateAsync("failing"), await aws.CreateAsync("failed", ("RedriveAllowPolicy", """{"redrivePermission":"denyAll"}""")));
        Dictionary<string, string> policy = new() { ["RedrivePolicy"] = $$"""{"deadLetterTargetArn":"{{ArnOf(dead)}}","maxReceiveCount":"2"}""" };
        Assert.Equal("InvalidParameterValue", await CodeAsync(aws.Sqs[2].SetQueueAttributesAsync(url, policy, Token)));
        await aws.Sqs[1].SetQueueAttributesAsync(dead, new() { ["RedriveAllowPolicy"] = "" }, Token);
        await aws.Sqs[2].SetQueueAttributesAsync(url, policy, Token);
        var sent = await aws.Sqs[0].SendMessageAsync(url, "poison", Token);

        await aws.Sqs[2].ChangeMessageVisibilityAsync(url, (await aws.ReceiveAsync(url, 1))[0].ReceiptHandle, 0, Token);
        await aws.Sqs[2].ChangeMessageVisibilityAsync(url, (await aws.ReceiveAsync(url, 1))[0].ReceiptHandle, 1, Token);
        await GatewayCluster.UntilAsync(async () => await aws.ReceiveAsync(url, 0) is [] && (await aws.CountAsync(dead)).Visible == 1);

        var letter = (await aws.ReceiveAsync(dead, 1))[0];
        Assert.Equal((sent.MessageId, ArnOf(url), 0), (letter.MessageId, letter.Attributes["DeadLetterQueueSourceArn"], letter.MessageAttributes?.Count ?? 0));
        Assert.Equal([url], (await aws.Sqs[0].ListDeadLetterSourceQueuesAsync(new() { QueueUrl = dead }, Token)).QueueUrls);
        await aws.Sqs[0].ChangeMessageVisibilityAsync(dead, letter.ReceiptHandle, 0, Token);
        await aws.Sqs[0].StartMessageMoveTaskAsync(new() { SourceArn = ArnOf(dead) }, Token);
        Assert.Equal("poison", (await aws.ReceiveAsync(url, 1))[0].Body);
        await UntilTaskAsync(dead, static task => task is { Status: "COMPLETED", ApproximateNumberOfMessagesMoved: 1 });
        Assert.Equal((0, 0, 0), await aws.CountAsync(dead));
    }

    [Fact]
    public async Task MoveTask_FailedOrCancelled_KeepsEveryMessage()
    {
        var (source, target) = (await aws.CreateAsync("move-from"), await aws.CreateAsync("move-to"));
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => aws.Sqs[0].SendMessageBatchAsync(source, [.. "abcdefghij".Select(static c => new SendMessageBatchRequestEntry($"{c}", "x"))], Token)));
        await aws.Sqs[0].StartMessageMoveTaskAsync(new() { SourceArn = ArnOf(source) }, Token);
        await UntilTaskAsync(source, static task => task is { Status: "FAILED", FailureReason: "CouldNotDetermineMessageSource" });

        var slow = new StartMessageMoveTaskRequest { SourceArn = ArnOf(source), DestinationArn = ArnOf(target), MaxNumberOfMessagesPerSecond = 1 };
        var started = await aws.Sqs[0].StartMessageMoveTaskAsync(slow, Token);
        Assert.Equal("InvalidParameterValue", await CodeAsync(aws.Sqs[1].StartMessageMoveTaskAsync(slow, Token)));
        await GatewayCluster.UntilAsync(async () => (await aws.CountAsync(target)).Visible > 0);
        await aws.Sqs[2].CancelMessageMoveTaskAsync(new() { TaskHandle = started.TaskHandle }, Token);

        await UntilTaskAsync(source, static task => task.Status == "CANCELLED");
        await GatewayCluster.UntilAsync(async () => await aws.CountAsync(source) is var left && left.Visible + left.InFlight + (await aws.CountAsync(target)).Visible == 100);
    }

    [Fact]
    public async Task MoveTask_StoredByAnEarlierRelease_IsListedAndFinishes()
    {
        var (source, target) = (await aws.CreateAsync("stored-from"), await aws.CreateAsync("stored-to"));
        await aws.Sqs[0].SendMessageBatchAsync(source, [new("a", "x"), new("b", "y")], Token);
        var value = $$$"""
            {"Name":"stored-from","Attributes":{"Status":"RUNNING","SourceArn":"{{{ArnOf(source)}}}",
            "DestinationArn":"{{{ArnOf(target)}}}","StartedTimestamp":"1","MaxNumberOfMessagesPerSecond":"",
            "ApproximateNumberOfMessagesMoved":"5","ApproximateNumberOfMessagesToMove":"7"},"Tags":{}}
            """;
        var key = new CatalogKey("sqs.move", AclResourceType.Subscription, "stored-from", "9");
        var entry = new CatalogEntry(key, Encoding.UTF8.GetBytes(value)) { OwnerSubscription = key.Resource };

        await aws.Native.Admin.Catalog.ChangeAsync([CatalogChange.Put(entry)], Token);

        await UntilTaskAsync(
            source, static task => task is { Status: "COMPLETED", ApproximateNumberOfMessagesMoved: 7 });
        Assert.Equal((0, 2), ((await aws.CountAsync(source)).Visible, (await aws.CountAsync(target)).Visible));
    }

    private Task UntilTaskAsync(string url, Func<ListMessageMoveTasksResultEntry, bool> condition) =>
        GatewayCluster.UntilAsync(async () => condition((await aws.Sqs[1].ListMessageMoveTasksAsync(new() { SourceArn = ArnOf(url) }, Token)).Results[0]));
}
