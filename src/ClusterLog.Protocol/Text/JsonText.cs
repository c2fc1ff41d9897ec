using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;

namespace ClusterLog.Protocol.Text;

/// <summary>Parses untrusted JSON so that reading its strings later cannot throw.</summary>
internal static class JsonText
{
    public static readonly JsonWriterOptions WriterOptions = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Every text of up to 1 MiB is within its limit on tokens.</summary>
    public static JsonElement? Parse(string text) => Parse(Encoding.UTF8.GetBytes(text), tokensMax: 1 << 20);

    /// <summary>Whether it has more tokens than allowed. Builds no objects.</summary>
    /// <exception cref="JsonException">The part that was read is malformed.</exception>
    public static bool Exceeds(ReadOnlySpan<byte> json, int tokensMax)
    {
        var reader = new Utf8JsonReader(json);
        var tokens = 0;
        while (json.Length > tokensMax && tokens <= tokensMax && reader.Read())
        {
            tokens++;
        }

        return tokens > tokensMax;
    }

    /// <summary>Null if it is malformed, has invalid Unicode or has more tokens than allowed.</summary>
    public static JsonElement? Parse(ReadOnlySpan<byte> json, int tokensMax)
    {
        try
        {
            var reader = new Utf8JsonReader(json);
            while (reader.Read() && --tokensMax >= 0)
            {
                if (reader.ValueIsEscaped && (reader.ValueSpan.IndexOf("\\ud"u8) >= 0 || reader.ValueSpan.IndexOf("\\uD"u8) >= 0))
                {
                    // Throws on half of a surrogate pair.
                    _ = reader.GetString();
                }
            }

            return tokensMax >= 0 && Utf8.IsValid(json) ? JsonElement.Parse(json) : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
