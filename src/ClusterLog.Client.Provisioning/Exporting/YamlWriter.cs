using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ClusterLog.Client.Provisioning.Exporting;

/// <summary>Writes a document as YAML that any parser reads back with the same types. Pure.</summary>
internal static partial class YamlWriter
{
    public static string Write(JsonObject document)
    {
        var text = new StringWriter();
        var settings = EmitterSettings.Default.WithIndentedSequences().WithBestWidth(int.MaxValue).WithNewLine("\n");
        var emitter = new Emitter(text, settings);
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Write(emitter, document);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private static void Write(Emitter emitter, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject map:
                emitter.Emit(new MappingStart());
                foreach (var (key, value) in map)
                {
                    emitter.Emit(ToScalar(key));
                    Write(emitter, value);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonArray list:
                var style = list.All(static item => item is JsonValue) ? SequenceStyle.Flow : SequenceStyle.Block;
                emitter.Emit(new SequenceStart(default, default, isImplicit: true, style));
                list.ToList().ForEach(item => Write(emitter, item));
                emitter.Emit(new SequenceEnd());
                break;
            default:
                emitter.Emit(node?.GetValueKind() == JsonValueKind.String
                    ? ToScalar(node.GetValue<string>())
                    : new Scalar(node?.ToJsonString() ?? "null"));
                break;
        }
    }

    private static Scalar ToScalar(string text)
    {
        // Single quotes keep JSON policies readable. Only double quotes can escape control characters.
        var style = Word().IsMatch(text) && !Keyword().IsMatch(text) ? ScalarStyle.Plain
            : text.Contains('"') && text.All(static c => c is >= ' ' and <= '~') ? ScalarStyle.SingleQuoted
            : ScalarStyle.DoubleQuoted;
        return new(default, default, text, style, isPlainImplicit: true, isQuotedImplicit: true);
    }

    [GeneratedRegex(@"^([A-Za-z]([\w.*#-]|:\w)*|[1-9][0-9]*[A-Za-z]+)\z")]
    private static partial Regex Word();

    [GeneratedRegex(@"^(true|false|yes|no|y|n|on|off|null)\z", RegexOptions.IgnoreCase)]
    private static partial Regex Keyword();
}
