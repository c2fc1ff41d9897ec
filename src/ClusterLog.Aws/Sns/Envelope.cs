using System.Globalization;
using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Sns;

/// <summary>The fields that the JSON of notifications and confirmation requests have in common.</summary>
internal static class Envelope
{
    public static Reply Start(AwsCall call, Topic topic, string type, string id) => new()
    {
        ["Type"] = type,
        ["MessageId"] = id,
        ["TopicArn"] = call.Arn("sns", topic.Name),
        ["Timestamp"] = call.Now.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
    };

    /// <summary>Adds the signature of the fields that the envelope has so far.</summary>
    public static void Sign(Reply envelope, AwsCall call, Topic topic, SigningKey key)
    {
        var version = topic["SignatureVersion"];
        envelope["SignatureVersion"] = version;
        envelope["Signature"] = key.Sign(envelope, version);
        envelope["SigningCertURL"] = SigningCertificates.UrlOf(call.Names, key);
    }
}
