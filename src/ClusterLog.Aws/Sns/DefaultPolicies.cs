using System.Text;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Aws.Sns;

/// <summary>The policies that SNS reports although no client has set them. Terraform fails without the first.</summary>
internal static class DefaultPolicies
{
    private static readonly string[] OwnerActions =
    [
        "SNS:GetTopicAttributes", "SNS:SetTopicAttributes", "SNS:AddPermission", "SNS:RemovePermission",
        "SNS:DeleteTopic", "SNS:Subscribe", "SNS:ListSubscriptionsByTopic", "SNS:Publish",
    ];

    /// <summary>The topic's policy, or SNS's default.</summary>
    public static string AccessOf(AwsCall call, Topic topic)
    {
        if (topic["Policy"] is [_, ..] stored)
        {
            return stored;
        }

        var statement = new Reply
        {
            ["Sid"] = "__default_statement_ID",
            ["Effect"] = "Allow",
            ["Principal"] = new Reply { ["AWS"] = "*" },
            ["Action"] = OwnerActions,
            ["Resource"] = call.Arn("sns", topic.Name),
            ["Condition"] = new Reply { ["StringEquals"] = new Reply { ["AWS:SourceOwner"] = call.Names.AccountId } },
        };
        Reply[] statements = [statement];
        return Text(new() { ["Version"] = "2008-10-17", ["Id"] = "__default_policy_ID", ["Statement"] = statements });
    }

    public static string EffectiveDeliveryOf(Topic topic)
    {
        var policy = SnsDeliveryPolicy.Of(topic["DeliveryPolicy"], "");
        var http = new Reply
        {
            ["defaultHealthyRetryPolicy"] = RetriesOf(policy),
            ["disableSubscriptionOverrides"] =
                PolicyJson.Parse("", topic["DeliveryPolicy"])["http"]["disableSubscriptionOverrides"].IsTrue,
            ["defaultRequestPolicy"] = RequestOf(policy),
        };
        return Text(new() { ["http"] = http });
    }

    public static string EffectiveDeliveryOf(SnsDeliveryPolicy policy) =>
        Text(new() { ["healthyRetryPolicy"] = RetriesOf(policy), ["requestPolicy"] = RequestOf(policy) });

    private static Reply RetriesOf(SnsDeliveryPolicy policy) => new()
    {
        ["minDelayTarget"] = (long)policy.DelaySecondsMin,
        ["maxDelayTarget"] = (long)policy.DelaySecondsMax,
        ["numRetries"] = (long)policy.Retries,
        ["numNoDelayRetries"] = 0L,
        ["numMinDelayRetries"] = 0L,
        ["numMaxDelayRetries"] = 0L,
        ["backoffFunction"] = policy.DelaySecondsMin == policy.DelaySecondsMax ? "linear" : "exponential",
    };

    private static Reply RequestOf(SnsDeliveryPolicy policy) =>
        new() { ["headerContentType"] = policy.ContentType ?? SnsDeliveryPolicy.DefaultContentType };

    private static string Text(Reply json) => Encoding.UTF8.GetString(json.ToJson().Span);
}
