using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Metadata;

/// <summary>Explains the error code of a topic in a metadata response, which carries no message.</summary>
internal static class TopicErrors
{
    public static ClusterLogException Of(string name, ErrorCode code) => new(code, code switch
    {
        ErrorCode.UnknownTopic => $"Topic '{PrintableText.Shorten(name)}' does not exist.",
        ErrorCode.AccessDenied when name == "__audit" =>
            "Access is denied: reading the audit log needs Read on topic '__audit' and Describe on the cluster.",
        ErrorCode.AccessDenied =>
            $"Access is denied: the user needs at least Describe on topic '{PrintableText.Shorten(name)}'.",
        _ => $"Topic '{PrintableText.Shorten(name)}' cannot be used: {ErrorCodes.Describe(code)}.",
    });
}
