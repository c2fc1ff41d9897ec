using System.Text.Json.Nodes;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Resources;

/// <summary>
/// AddPermission and RemovePermission, which edit the Allow statements of a policy. Like any Allow statement, they
/// give no access.
/// </summary>
internal static class Permissions
{
    private const int LabelLengthMax = 80;

    /// <summary>The SQS actions that an owner can share. A batch action is covered by its single form.</summary>
    private static readonly string[] QueueActions =
    [
        "*", "ChangeMessageVisibility", "DeleteMessage", "GetQueueAttributes", "GetQueueUrl",
        "ListDeadLetterSourceQueues", "PurgeQueue", "ReceiveMessage", "SendMessage",
    ];

    private static readonly string[] TopicActions =
    [
        "AddPermission", "DeleteTopic", "GetDataProtectionPolicy", "GetTopicAttributes", "ListSubscriptionsByTopic",
        "ListTagsForResource", "Publish", "PutDataProtectionPolicy", "Receive", "RemovePermission",
        "SetTopicAttributes", "Subscribe",
    ];

    /// <summary>Returns the policy after the request's change; empty if no statement is left.</summary>
    /// <param name="call">An AddPermission or RemovePermission request.</param>
    /// <param name="json">The policy before it.</param>
    /// <param name="arn">The queue or topic.</param>
    public static string Apply(AwsCall call, string json, string arn)
    {
        var label = call.Input["Label"].Required;
        var policy = Parse(json, arn);
        var statements = policy["Statement"] switch
        {
            JsonArray list => list,
            JsonObject single => [single.DeepClone()],
            _ => [],
        };
        var existing = statements.FirstOrDefault(one => one is JsonObject && $"{one["Sid"]}" == label);
        if (call.Request.Action == "AddPermission")
        {
            statements.Add(existing is null ? StatementOf(call, label, arn) : throw Exists(call, label));
        }
        else if (existing is not null)
        {
            statements.Remove(existing);
        }
        else if (!call.Request.IsSns)
        {
            throw AwsException.Invalid("Label", label, "can't find label on existing policy.");
        }

        policy["Statement"] = statements.DeepClone();
        return statements.Count == 0 ? "" : policy.ToJsonString(new() { Encoder = JsonText.WriterOptions.Encoder });
    }

    private static JsonObject Parse(string json, string arn)
    {
        try
        {
            return json.Length == 0
                ? new() { ["Version"] = "2012-10-17", ["Id"] = arn + "/SQSDefaultPolicy" }
                : JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false })!.AsObject();
        }
        catch (System.Text.Json.JsonException)
        {
            throw AwsException.Invalid("The stored Policy has a repeated name. Set it again first.");
        }
    }

    private static AwsException Exists(AwsCall call, string label) => call.Request.IsSns
        ? AwsException.Invalid("Statement already exists")
        : AwsException.Invalid("Label", label, "Already exists.");

    private static JsonObject StatementOf(AwsCall call, string label, string arn)
    {
        var isSns = call.Request.IsSns;
        var accounts = call.Input[isSns ? "AWSAccountId" : "AWSAccountIds"].Texts();

        // SQS's query protocol calls the list ActionName.N.
        var nameInSqs = call.Input["ActionNames"].IsPresent ? "ActionNames" : "Actions";
        var actions = call.Input[isSns ? "ActionName" : nameInSqs];
        if (!MessageText.IsName(label, LabelLengthMax))
        {
            throw AwsException.Invalid("Label", label, "Must have 1 to 80 letters, digits, hyphens or underscores.");
        }

        if (actions.Items().Count == 0)
        {
            throw AwsException.Missing(actions.Name);
        }

        if (accounts.Count == 0)
        {
            throw AwsException.Invalid("PrincipalId", "[]", "Unable to verify.");
        }

        actions.Texts().ForEach(name => CheckAction(name, isSns));
        return new()
        {
            ["Sid"] = label,
            ["Effect"] = "Allow",
            ["Principal"] = new JsonObject { ["AWS"] = OneOrMany(accounts, static id => $"arn:aws:iam::{id}:root") },
            ["Action"] = OneOrMany(actions.Texts(), name => (isSns ? "SNS:" : "SQS:") + name),
            ["Resource"] = arn,
        };
    }

    private static void CheckAction(string name, bool isSns)
    {
        if (isSns && !TopicActions.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            throw AwsException.Invalid("Policy statement action out of service scope!");
        }

        if (!isSns && !QueueActions.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            throw AwsException.Invalid(
                "ActionName", $"SQS:{name}", "Only the queue owner is allowed to invoke this action.");
        }
    }

    private static JsonNode OneOrMany(List<string> values, Func<string, string> format) => values is [var one]
        ? JsonValue.Create(format(one))
        : new JsonArray([.. values.Select(value => JsonValue.Create(format(value)))]);
}
