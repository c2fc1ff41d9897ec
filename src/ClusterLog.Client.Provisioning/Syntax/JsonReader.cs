using System.Text;
using System.Text.Json;

namespace ClusterLog.Client.Provisioning.Syntax;

/// <summary>Reads JSON documents with comments and trailing commas, and records where each value is.</summary>
internal sealed class JsonReader(byte[] bytes, string file)
{
    private static readonly JsonReaderOptions Options = new()
    {
        AllowMultipleValues = true,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    private Location _at = new(file, 1, 1);
    private int _offset;

    /// <exception cref="SyntaxException">The text is not JSON.</exception>
    public static List<Node> Read(string text, string file) =>
        new JsonReader(Encoding.UTF8.GetBytes(text), file).ReadAll();

    private List<Node> ReadAll()
    {
        var reader = new Utf8JsonReader(bytes, Options);
        List<Node> documents = [];
        try
        {
            while (reader.Read())
            {
                documents.Add(ReadValue(ref reader));
            }

            return documents;
        }
        catch (JsonException error)
        {
            var at = new Location(file, (int)(error.LineNumber ?? 0) + 1, (int)(error.BytePositionInLine ?? 0) + 1);
            var reason = error.Message.StartsWith("Expected depth", StringComparison.Ordinal)
                ? "the file ends before every { and [ is closed"
                : error.Message.Split(" LineNumber:")[0];
            throw new SyntaxException(at, $"invalid JSON: {reason}");
        }
        catch (InvalidOperationException)
        {
            throw new SyntaxException(_at, @"invalid JSON: a \u escape is half of a surrogate pair");
        }
    }

    private Node ReadValue(ref Utf8JsonReader reader)
    {
        var at = MoveTo((int)reader.TokenStartIndex);
        switch (reader.TokenType)
        {
            case JsonTokenType.StartArray or JsonTokenType.StartObject when reader.CurrentDepth >= FileLimits.DepthMax:
                throw SyntaxException.TooDeep(at);
            case JsonTokenType.StartArray:
                List<Node> items = [];
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    items.Add(ReadValue(ref reader));
                }

                return new ListNode(at, items);
            case JsonTokenType.StartObject:
                List<(ScalarNode, Node)> entries = [];
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    var key = (ScalarNode)ReadValue(ref reader);
                    reader.Read();
                    entries.Add((key, ReadValue(ref reader)));
                }

                return new MapNode(at, entries);
            case JsonTokenType.String or JsonTokenType.PropertyName:
                return new ScalarNode(at, reader.GetString()!, isQuoted: true);
            default:
                return new ScalarNode(at, Encoding.UTF8.GetString(reader.ValueSpan), isQuoted: false);
        }
    }

    private Location MoveTo(int offset)
    {
        var passed = bytes.AsSpan(_offset..offset);
        var lineStart = passed.LastIndexOf((byte)'\n') + 1;
        var column = (lineStart == 0 ? _at.Column : 1) + Encoding.UTF8.GetCharCount(passed[lineStart..]);
        (_at, _offset) = (new(file, _at.Line + passed.Count((byte)'\n'), column), offset);
        return _at;
    }
}
