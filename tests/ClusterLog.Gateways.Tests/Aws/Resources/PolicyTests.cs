using System.Text.Json.Nodes;
using ClusterLog.Aws.Sqs;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol.Routing;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Resources;

/// <summary>The policies have single quotes for double ones.</summary>
public sealed class PolicyTests(AwsCluster aws)
{
    private const string Allow = "'Effect':'Allow','Action':'sqs:SendMessage','Principal':";
    private const string FromSns = Allow + "{'Service':'sns.amazonaws.com'}";
    private const string When = FromSns + ",'Condition':{";
    private const string Sales = "{'aws:SourceArn':'arn:aws:sns:r:0:sales'}";
    private const string DenyPlaintext = "'Effect':'Deny','Condition':{'Bool':{'aws:SecureTransport':'false'}}";

    private const string Delivery = "{'http':{'defaultHealthyRetryPolicy':{'numRetries':9,'maxDelayTarget':60},"
        + "'defaultRequestPolicy':{'headerContentType':'application/json'},'disableSubscriptionOverrides':false}}";

    [Theory]
    [InlineData(FromSns, "*", true)]
    [InlineData(Allow + "'*','Condition':{'ArnLike':" + Sales + "}", "sales", true)]
    [InlineData(FromSns + ",'Condition':{'ForAllValues:ArnEquals':" + Sales + "}", "sales", false)]
    [InlineData(When + "'ArnEquals':" + Sales + ",'StringEquals':{'aws:SourceAccount':'0'}}", "sales", false)]
    [InlineData(When + "'ArnNotEquals':" + Sales + "}", "salt other", false)]
    [InlineData(When + "'ArnNotLikeIfExists':{'aws:SourceArn':['arn:aws:sns:*:*:s*']}}", "other", false)]
    [InlineData(When + "'ArnLike':{'aws:SourceArn':'arn:aws:sns:r:0:s*'},'ArnNotLike':" + Sales + "}", "salt", false)]
    [InlineData(When + "'ArnLike':{'aws:SourceArn':'arn:aws:sns:r:0:sal?'}}", "salt", false)]
    [InlineData(Allow + "'*','Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}}", "", false)]
    [InlineData(Allow + "'*','Condition':{'ArnLike':{'aws:SourceArn':'arn:aws:s3:::bucket'}}", "*", false)]
    [InlineData(Allow + "{'AWS':'1'}},{" + FromSns + ",'Condition':{'ArnLike':" + Sales + "}", "sales", false)]
    [InlineData(DenyPlaintext, "*", false)]
    public void Parse_Statements_AllowTheirTopics(string statements, string allowed, bool isLegacy)
    {
        var json = PolicyOf(statements);
        string[] topics = ["sales", "salt", "other"];

        var found = topics.Where(AwsAccessPolicy.ParseForQueue(json).AllowsTopic);

        Assert.Equal(allowed == "*" ? "sales salt other" : allowed, string.Join(' ', found));
        Assert.Equal(isLegacy, LegacyPolicy.IsReadable(json));
    }

    [Theory]
    [InlineData("'Effect':'Deny','Principal':'*','Action':'sqs:DeleteQueue'")]
    [InlineData("'Effect':'Deny','Condition':{'Bool':{'aws:SecureTransport':'true'}}")]
    [InlineData("'Effect':'Deny','Condition':{'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}}")]
    public void Parse_DenialThatCannotBeEnforced_IsRefused(string statement) =>
        Assert.Throws<AwsRefusalException>(() => AwsAccessPolicy.Parse(PolicyOf(statement)));

    [Theory]
    [InlineData("'ArnEquals':" + Sales + ",'StringEquals':{'a':'0'}")]
    [InlineData("'DateLessThan':{'aws:CurrentTime':'2020-01-01T00:00:00Z'}")]
    [InlineData("'StringNotEquals':{'aws:SourceAccount':'0'}")]
    [InlineData("'StringNotLike':{'aws:SourceArn':'*sales'}")]
    [InlineData("'Null':{'aws:SourceArn':'true'}")]
    public void Parse_ConditionThatCannotBeEvaluated_IsRefusedOnQueuesAndAllowsNoTopic(string condition)
    {
        var json = PolicyOf(When + condition + "}");

        Assert.Throws<AwsRefusalException>(() => AwsAccessPolicy.ParseForQueue(json));
        Assert.False(AwsAccessPolicy.Parse(json).AllowsTopic("sales"));
    }

    [Fact]
    public void Of_TopicAndSubscription_TakesEachPartFromTheSubscriptionIfItMay()
    {
        var (topic, own) = (Json(Delivery), Json("{'healthyRetryPolicy':{'numRetries':1,'numNoDelayRetries':1}}"));

        Assert.Equal(new(1, 20, 20, "application/json"), SnsDeliveryPolicy.Of(topic, own));
        Assert.Equal(new(9, 20, 60, "application/json"), SnsDeliveryPolicy.Of(topic.Replace("false", "true"), own));
    }

    [Fact]
    public void Parse_AnyValueReplaced_SucceedsOrThrowsFormatException()
    {
        string[] values = ["null", "1e99", "true", "''", "'x'", "[]", "[[]]", "[null]", "{}", "{'a':{}}"];
        var access = PolicyOf(DenyPlaintext + "},{" + FromSns + ",'Condition':{'ArnLike':" + Sales + "}");
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var root = JsonNode.Parse(seed % 2 == 0 ? access : Json(Delivery))!;
            var nodes = Descendants(root).ToList();
            nodes[random.Next(nodes.Count)].ReplaceWith(JsonNode.Parse(Json(values[random.Next(values.Length)])));
            var rule = AwsAttributes.OfTopics[seed % 2 == 0 ? "Policy" : "DeliveryPolicy"];

            var error = Record.Exception(() => rule.Normalize(root.ToJsonString()));

            Assert.True(error is null or FormatException, $"Seed {seed}: {error}");
        }

        static IEnumerable<JsonNode> Descendants(JsonNode node) =>
            ((node as JsonObject)?.Select(static one => one.Value) ?? node as JsonArray ?? [])
            .SelectMany(static child => Descendants(child!).Append(child!));
    }

    [Fact]
    public async Task Policy_DenyingPlaintext_StopsMessagesUntilItIsRemoved()
    {
        var url = await aws.CreateAsync("tls-only", ("Policy", PolicyOf(DenyPlaintext)));
        var topic = (await aws.Sns[0].CreateTopicAsync("tls-only", Token)).TopicArn;
        await aws.Sns[0].SetTopicAttributesAsync(topic, "Policy", PolicyOf(DenyPlaintext), Token);

        Assert.Equal("AccessDenied", await CodeAsync(aws.Sqs[0].SendMessageAsync(url, "x", Token)));
        Assert.Equal("AccessDenied", await CodeAsync(aws.Sqs[0].ReceiveMessageAsync(url, Token)));
        Assert.Equal("AuthorizationError", await CodeAsync(aws.Sns[0].PublishAsync(topic, "x", Token)));
        await aws.Sqs[0].SetQueueAttributesAsync(url, new() { ["Policy"] = "" }, Token);
        await aws.Sqs[0].SendMessageAsync(url, "x", Token);
    }

    [Fact]
    public async Task Permissions_AddedAndRemoved_EditThePolicy()
    {
        var (sqs, sns, url) = (aws.Sqs[0], aws.Sns[0], await aws.CreateAsync("permitted"));
        var topic = (await sns.CreateTopicAsync("permitted", Token)).TopicArn;

        await sqs.AddPermissionAsync(url, "partner", ["111111111111"], ["SendMessage"], Token);
        await sns.AddPermissionAsync(topic, "partner", ["111111111111"], ["Publish"], Token);

        var policy = JsonNode.Parse((await sns.GetTopicAttributesAsync(topic, Token)).Attributes["Policy"])!;
        var labels = policy["Statement"]!.AsArray().Select(static one => $"{one!["Sid"]}");
        Assert.Equal(["__default_statement_ID", "partner"], labels);
        Assert.Contains("SQS:SendMessage", (await sqs.GetQueueAttributesAsync(url, ["Policy"], Token)).Policy);
        await sqs.RemovePermissionAsync(url, "partner", Token);
        Assert.DoesNotContain("Policy", (await sqs.GetQueueAttributesAsync(url, ["All"], Token)).Attributes.Keys);
    }

    [Fact]
    public async Task AddPermission_WithAnActionThatCannotBeShared_IsRefusedAndChangesNothing()
    {
        var (sqs, sns, url) = (aws.Sqs[0], aws.Sns[0], await aws.CreateAsync("unshared"));
        var topic = (await sns.CreateTopicAsync("unshared", Token)).TopicArn;

        var ofQueue = sqs.AddPermissionAsync(url, "partner", ["1"], ["SendMessage", "RemovePermission"], Token);
        var ofTopic = sns.AddPermissionAsync(topic, "partner", ["1"], ["SendMessage"], Token);

        Assert.Equal("InvalidParameterValue", await CodeAsync(ofQueue));
        Assert.Equal("InvalidParameter", await CodeAsync(ofTopic));
        Assert.DoesNotContain("Policy", (await sqs.GetQueueAttributesAsync(url, ["All"], Token)).Attributes.Keys);
    }

    private static string Json(string text) => text.Replace('\'', '"');

    private static string PolicyOf(string statements) => Json("{'Statement':[{" + statements + "}]}");
}
