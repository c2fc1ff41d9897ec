using System.Text;
using System.Text.Json;

namespace ClusterLog.Web.Api;

/// <summary>Counts a body's tokens before it is bound: the two bytes <c>{}</c> become an object of over 100.</summary>
internal static class JsonTokens
{
    /// <summary>Holds the most records, each with 80 headers.</summary>
    public const int BoundMax = 500_000;

    /// <summary>Includes those inside keys and values, which take 12 bytes each. No body of 4 MiB has more.</summary>
    public const int TotalMax = 4 << 20;

    /// <param name="json">The body, in UTF-8.</param>
    /// <param name="hasPayloads">Whether the fields <c>key</c> and <c>value</c> are kept as JSON.</param>
    /// <exception cref="ArgumentException">It has too many tokens, or is large and malformed.</exception>
    public static void Check(ReadOnlySpan<byte> json, bool hasPayloads)
    {
        try
        {
            if (json.Length > BoundMax && !Fits(json.StartsWith("\uFEFF"u8) ? json[3..] : json, hasPayloads))
            {
                throw new ArgumentException(
                    $"A body has at most {BoundMax} JSON tokens, or {TotalMax} with those inside keys and values.");
            }
        }
        catch (JsonException error)
        {
            throw new ArgumentException($"Invalid JSON body{InputErrors.LocationOf(error)}", error);
        }
    }

    private static bool Fits(ReadOnlySpan<byte> json, bool hasPayloads)
    {
        var reader = new Utf8JsonReader(json);
        var bound = 0;
        var payloadDepth = int.MaxValue;
        for (var total = 1; reader.Read(); total++)
        {
            if (reader.CurrentDepth <= payloadDepth)
            {
                bound++;
                if (hasPayloads && reader.TokenType == JsonTokenType.PropertyName)
                {
                    payloadDepth = IsPayload(reader.ValueSpan) ? reader.CurrentDepth : int.MaxValue;
                }
            }

            if (bound > BoundMax || total > TotalMax)
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsPayload(ReadOnlySpan<byte> name) =>
        Ascii.EqualsIgnoreCase(name, "key"u8) || Ascii.EqualsIgnoreCase(name, "value"u8);
}
