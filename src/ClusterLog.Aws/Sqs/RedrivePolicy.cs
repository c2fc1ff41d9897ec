using System.Text.Json;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>The queue that takes a message after too many receives.</summary>
internal sealed record RedrivePolicy(string TargetArn, string Target, int ReceivesMax)
{
    /// <summary>Null for an empty policy.</summary>
    public static RedrivePolicy? Parse(string json)
    {
        if (json is "" or "{}")
        {
            return null;
        }

        var policy = Parameters.FromJson("RedrivePolicy", json).Only("deadLetterTargetArn", "maxReceiveCount");
        return new(policy["deadLetterTargetArn"].Required, Arn.QueueName(policy["deadLetterTargetArn"]), policy["maxReceiveCount"].Number(1, 1000) ?? 10);
    }

    /// <summary>The topic of a dead-letter queue that the queue or SNS topic <paramref name="source"/> may use.</summary>
    public static string FindTarget(AwsCall call, string name, string source, bool isOfQueue)
    {
        var target = Queue.Find(call, name, AclOperation.Write);
        var problem = target is null ? "does not exist"
            : name is "none" or "default" ? "has a name that subscription settings reserve"
            : target.IsFifo != Queue.IsFifoName(source) ? "must be the same type of queue as the source"
            : !(isOfQueue
                ? name != source && SourcePolicy.ForRedrive(target["RedriveAllowPolicy"]).Allows(source)
                : target.Policy.AllowsTopic(source))
                ? "does not allow this source"
            : null;
        return problem is null ? target!.Topic : throw AwsException.Invalid("RedrivePolicy", name, $"Dead letter target {problem}.");
    }

    /// <summary>As SQS reports it, without spaces. Terraform shows any other form as a change.</summary>
    public string ToReportedJson() =>
        $$"""{"deadLetterTargetArn":{{JsonSerializer.Serialize(TargetArn)}},"maxReceiveCount":{{ReceivesMax}}}""";

    /// <summary>The stored form, which CreateQueue compares.</summary>
    public string ToJson() => $$"""{"deadLetterTargetArn": {{JsonSerializer.Serialize(TargetArn)}}, "maxReceiveCount": {{ReceivesMax}}}""";
}
