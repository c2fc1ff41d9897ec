using System.Text;
using System.Text.Json;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Schemas.Formats.Protobuf;

namespace ClusterLog.Schemas;

/// <summary>Counts tokens before any object is built from them. Parsing takes up to about 400 bytes for each.</summary>
internal static class SchemaTokens
{
    /// <param name="texts">A schema and all that it references.</param>
    /// <exception cref="SchemaException">There are too many tokens, or one is invalid.</exception>
    public static void Check(SchemaFormat format, IEnumerable<string> texts)
    {
        var count = format == SchemaFormat.Protobuf ? texts.Sum(CountProtobuf) : texts.Sum(CountJson);
        var max = format == SchemaFormat.Avro ? SchemaLimits.AvroTokensMax : SchemaLimits.TokensMax;
        if (count > max)
        {
            throw new SchemaException($"With its references it has {count} tokens; the limit is {max}.");
        }
    }

    private static int CountProtobuf(string text) => DescriptorCodec.EstimateTokens(text) ?? Lexer.Count(text);

    private static int CountJson(string text)
    {
        var options = new JsonReaderOptions
        {
            MaxDepth = SchemaLimits.SchemaDepthMax,
            CommentHandling = JsonCommentHandling.Skip,
        };
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text.TrimStart('\uFEFF')), options);
        var count = 0;
        try
        {
            while (reader.Read())
            {
                count++;
            }
        }
        catch (JsonException)
        {
            // The parser gets no further either, and explains why.
        }

        return count;
    }
}
