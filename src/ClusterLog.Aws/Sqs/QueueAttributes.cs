using ClusterLog.Aws.Resources;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Aws.Sqs;

/// <summary>Reads the attributes that a client sets on a queue. <see cref="AwsAttributes"/> lists them.</summary>
internal static class QueueAttributes
{
    public const int MessageBytesMax = AwsAttributes.MessageBytesMax;
    public const int VisibilitySecondsMax = AwsAttributes.VisibilitySecondsMax;
    public const int DelaySecondsMax = AwsAttributes.DelaySecondsMax;
    public const int WaitSecondsMax = AwsAttributes.WaitSecondsMax;

    public static IEnumerable<string> Names => AwsAttributes.OfQueues.Keys;

    /// <summary>Empty for an attribute that is not reported.</summary>
    public static string Default(string name, bool isFifo) =>
        AwsAttributes.OfQueues[name] is var attribute && (isFifo || !attribute.IsFifoOnly) ? attribute.Default : "";

    public static async Task<Dictionary<string, string>> ReadAsync(
        AwsCall call, Dictionary<string, string> given, bool isFifo)
    {
        var attributes = await AttributeReader.ReadAsync(call, AwsAttributes.OfQueues, given, isFifo);
        if (attributes.TryGetValue("RedrivePolicy", out var redrive))
        {
            attributes["RedrivePolicy"] = RedrivePolicy.Parse(redrive)?.ToJson() ?? "";
        }

        SourcePolicy.ForRedrive(attributes.GetValueOrDefault("RedriveAllowPolicy", ""));
        if (!call.Broker.HasCompatibility && !LegacyPolicy.IsReadable(attributes.GetValueOrDefault("Policy", "")))
        {
            throw call.NeedsUpgrade("A Policy that does more than allow SNS topics to send");
        }

        return attributes;
    }
}
