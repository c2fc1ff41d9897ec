using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Ui.Routing;

/// <summary>Parses a form field that holds a JSON object.</summary>
internal static class JsonInput
{
    private const int LengthMax = 32 << 10;

    /// <summary>An empty field is an empty object.</summary>
    /// <exception cref="FormatException">The text is no JSON object, or is too long.</exception>
    public static Dictionary<string, JsonNode?> Fields(string label, string text)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            return [];
        }

        if (text.Length > LengthMax || JsonText.Parse(text) is not { ValueKind: JsonValueKind.Object } json)
        {
            throw new FormatException(
                $$"""{{label}} must be a JSON object of up to {{LengthMax}} characters, such as {"region": "eu"}.""");
        }

        return json.EnumerateObject()
            .GroupBy(static field => field.Name)
            .ToDictionary(static same => same.Key, static same => JsonNode.Parse(same.Last().Value.GetRawText()));
    }
}
