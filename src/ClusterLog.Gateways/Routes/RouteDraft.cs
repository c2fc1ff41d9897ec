using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Gateways.Routes;

/// <summary>A native client's message, before a front end has checked it.</summary>
/// <param name="Source">The exchange or SNS topic.</param>
/// <param name="Headers">Should be a JSON object.</param>
internal sealed record RouteDraft(
    string Source,
    ReadOnlyMemory<byte> Headers,
    IReadOnlyList<KeyValuePair<string, string>> Properties,
    ReadOnlyMemory<byte> Body)
{
    /// <summary>Fails for an unknown name, so that a mistyped property is not lost.</summary>
    public JsonObject ReadProperties(IReadOnlyCollection<string> names)
    {
        var json = new JsonObject();
        foreach (var (name, value) in Properties)
        {
            if (!names.Contains(name))
            {
                throw new ClusterLogException(
                    ErrorCode.InvalidArgument,
                    $"Unknown property '{PrintableText.Shorten(name)}'. Expected {string.Join(", ", names)}.");
            }

            json[name] = value;
        }

        return json;
    }
}
