using System.CommandLine;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Cli.Commands;

/// <summary>The options that choose schemas for JSON keys and values.</summary>
internal sealed class EncodeOptions
{
    private readonly Part _key = new("key");
    private readonly Part _value = new("value");

    private readonly Option<bool> _encode = new("--encode")
    {
        Description = "Encode JSON values with the latest schema of the subject TOPIC-value",
    };

    public IEnumerable<Option> All => [_encode, .. _value.All, .. _key.All];

    public IEnumerable<Option> OfKeys => _key.All;

    /// <summary>Null if keys are sent as they are.</summary>
    public SchemaChoice? Key(ParseResult parse, string topic) =>
        _key.Read(parse, topic + TopicSubjects.KeySuffix, isWanted: false);

    /// <summary>Null if values are sent as they are.</summary>
    public SchemaChoice? Value(ParseResult parse, string topic) =>
        _value.Read(parse, topic + TopicSubjects.ValueSuffix, parse.GetValue(_encode));

    private sealed class Part(string name)
    {
        private readonly Option<string?> _subject =
            Options.Text($"--{name}-subject", "SUBJECT", $"Encode JSON {name}s with a schema of this subject");

        private readonly Option<int?> _version = Options.Integer(
            $"--{name}-version", $"Encode {name}s with this version, by default of TOPIC-{name}", 1);

        private readonly Option<string?> _message = Options.Text(
            $"--{name}-message", "NAME", $"Encode {name}s as this Protobuf message. Default: the schema's first");

        public Option[] All => [_subject, _version, _message];

        public SchemaChoice? Read(ParseResult parse, string defaultSubject, bool isWanted) =>
            isWanted || All.Any(option => parse.GetResult(option) is not null)
                ? new(parse.GetValue(_subject) ?? defaultSubject, parse.GetValue(_version), parse.GetValue(_message))
                : null;
    }
}
