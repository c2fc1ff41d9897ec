using ClusterLog.Protocol.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ClusterLog.Client.Provisioning.Syntax;

/// <summary>Builds nodes from YamlDotNet's events, and resolves aliases and merge keys within the limits.</summary>
internal sealed class YamlReader(Parser parser, string file)
{
    private const string StringTag = "tag:yaml.org,2002:str";

    private readonly Dictionary<AnchorName, Node> _anchors = [];
    private long _aliasedBytes;

    /// <exception cref="SyntaxException">The text is not YAML, or exceeds a limit.</exception>
    public static List<Node> Read(string text, string file)
    {
        var parser = new Parser(new StringReader(text));
        var reader = new YamlReader(parser, file);
        try
        {
            return reader.ReadAll();
        }
        catch (YamlException error)
        {
            throw new SyntaxException(reader.At(error.Start), $"invalid YAML: {Explain(error.Message)}");
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException or OverflowException)
        {
            // The scanner fails this way for some unclosed brackets and invalid escapes.
            throw new SyntaxException(
                reader.At(parser.Current?.End ?? Mark.Empty), "invalid YAML: check the brackets and quotes after this");
        }
    }

    private static string Explain(string reason) => reason + reason switch
    {
        _ when reason.Contains("alias", StringComparison.Ordinal) => " Quote a value that starts with * or &.",
        _ when reason.Contains("expected key", StringComparison.Ordinal)
            || reason.Contains("mapping", StringComparison.OrdinalIgnoreCase)
            || reason.Contains("'-'", StringComparison.Ordinal) =>
            " Check the indentation, and quote a value that contains ': '.",
        _ => string.Empty,
    };

    private List<Node> ReadAll()
    {
        List<Node> documents = [];
        parser.Consume<StreamStart>();
        while (parser.TryConsume<DocumentStart>(out _))
        {
            documents.Add(ReadValue(depth: 0));
            parser.Consume<DocumentEnd>();
        }

        parser.Consume<StreamEnd>();
        return documents;
    }

    private Node ReadValue(int depth)
    {
        if (parser.TryConsume<AnchorAlias>(out var alias))
        {
            return Resolve(alias, depth);
        }

        var start = parser.Consume<NodeEvent>();
        var at = At(start.Start);
        if (!start.Tag.IsEmpty && start.Tag.Value != StringTag)
        {
            throw new SyntaxException(at, "YAML tags are not supported; quote a value that starts with !");
        }

        Node node = start switch
        {
            Scalar scalar => ReadScalar(scalar, at),
            _ when depth >= FileLimits.DepthMax => throw SyntaxException.TooDeep(at),
            SequenceStart => ReadList(at, depth + 1),
            _ => ReadMap(at, depth + 1),
        };
        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor] = node;
        }

        return node;
    }

    private Node Resolve(AnchorAlias alias, int depth)
    {
        var at = At(alias.Start);
        if (!_anchors.TryGetValue(alias.Value, out var node))
        {
            var name = Diagnostics.Quote(alias.Value.Value);
            throw new SyntaxException(at, $"there is no anchor {name} above; quote a value that starts with *");
        }

        _aliasedBytes += node.Size;
        return _aliasedBytes > FileLimits.ExpandedBytesMax
            ? throw new SyntaxException(at, $"aliases expand to over {HumanFormat.Bytes(FileLimits.ExpandedBytesMax)}")
            : depth + node.Depth > FileLimits.DepthMax ? throw SyntaxException.TooDeep(at) : node;
    }

    private static ScalarNode ReadScalar(Scalar scalar, Location at)
    {
        var isPlain = scalar.Style == ScalarStyle.Plain;
        return isPlain && scalar.Value is ['\u201C' or '\u201D' or '\u201E' or '\u2018', ..]
            ? throw new SyntaxException(at, "this value has typographic quotes; replace them with \" or '")
            : new(at, isPlain ? scalar.Value.Trim('\u00A0') : scalar.Value, isQuoted: !isPlain || !scalar.Tag.IsEmpty);
    }

    private ListNode ReadList(Location at, int depth)
    {
        List<Node> items = [];
        while (!parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(ReadValue(depth));
        }

        return new(at, items);
    }

    private MapNode ReadMap(Location at, int depth)
    {
        List<(ScalarNode Key, Node Value)> entries = [];
        List<Node> merged = [];
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var (key, value) = (ReadValue(depth), ReadValue(depth));
            if (key is ScalarNode { Text: "<<", IsQuoted: false })
            {
                merged.AddRange(value is ListNode list ? list.Items : [value]);
                continue;
            }

            var name = key as ScalarNode ?? throw new SyntaxException(
                key.At, "a key must be text; quote a value that starts with { or [");
            entries.Add((name, value));
        }

        // The mapping's own keys win over merged ones, and earlier merged ones over later ones.
        var keys = entries.Select(static entry => entry.Key.Text).ToHashSet();
        foreach (var source in merged)
        {
            var map = source as MapNode ?? throw new SyntaxException(source.At, "only a mapping can be merged with <<");
            entries.AddRange(map.Entries.Where(entry => keys.Add(entry.Key.Text)));
        }

        return new(at, entries);
    }

    private Location At(Mark mark) => new(file, (int)mark.Line, (int)mark.Column);
}
