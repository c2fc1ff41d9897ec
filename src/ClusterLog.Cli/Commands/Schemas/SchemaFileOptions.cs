using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Records;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>The parameters that name a schema in a file.</summary>
internal sealed class SchemaFileOptions
{
    private const int CharsMax = 2 << 20;

    public Argument<string> File { get; } = new("FILE")
    {
        Description = "The schema: an .avsc, .proto or .json (JSON Schema) file, or '-' for standard input",
        HelpName = "FILE",
    };

    public Option<SchemaFormat?> Format { get; } =
        SchemaCommand.Word<SchemaFormat>("--format", "FORMAT", "The format, if the file's extension does not tell it");

    public Option<SchemaReference[]?> References { get; } = new("--reference")
    {
        Description = "A registered schema that this one uses. NAME is the Avro type, Protobuf import or JSON Schema "
            + "$ref. Repeatable",
        HelpName = "NAME=SUBJECT[:VERSION]",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = ParseReferences,
    };

    public async Task<SchemaDefinition> ReadAsync(AccountRun run)
    {
        var path = run.Parse.GetRequiredValue(File);
        var format = run.Parse.GetValue(Format) ?? Path.GetExtension(path).ToLowerInvariant() switch
        {
            ".avsc" or ".avro" => SchemaFormat.Avro,
            ".proto" => SchemaFormat.Protobuf,
            ".json" => SchemaFormat.Json,
            _ => throw new UsageException("--format is needed unless FILE ends in .avsc, .proto or .json."),
        };
        using var input = InputFile.Open(path, run.Context.Console);
        var text = await ReadTextAsync(input.Stream, path == "-" ? "The input" : $"'{path}'", run.Cancel);
        return new(format, text) { References = run.Parse.GetValue(References) ?? [] };
    }

    private static async Task<string> ReadTextAsync(Stream input, string name, CancellationToken cancellationToken)
    {
        try
        {
            var utf8 = await InputEncoding.ToUtf8Async(input, isText: true, cancellationToken);
            var strict = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
            using var reader = new StreamReader(utf8, strict, detectEncodingFromByteOrderMarks: false, leaveOpen: true);
            var chars = new char[CharsMax + 1];
            var count = await reader.ReadBlockAsync(chars, cancellationToken).AsTask().WaitAsync(cancellationToken);

            // A checkout on Windows must give the same schema, and so the same id.
            return count <= CharsMax
                ? new string(chars, 0, count).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n')
                : throw new InvalidDataException($"{name} is larger than a schema can be (2 MiB).");
        }
        catch (DecoderFallbackException error)
        {
            throw new InvalidDataException(
                $"{name} is not valid UTF-8 or UTF-16. Convert it (iconv -f WINDOWS-1252 -t UTF-8).", error);
        }
    }

    private static SchemaReference[] ParseReferences(ArgumentResult result)
    {
        if (result.Tokens.FirstOrDefault(static token => SchemaWords.FindReference(token.Value) is null) is { } bad)
        {
            result.AddError(
                $"--reference must be {SchemaWords.ReferenceSyntax}; found '{PrintableText.Shorten(bad.Value)}'.");
            return [];
        }

        return [.. result.Tokens.Select(static token => SchemaWords.FindReference(token.Value)!)];
    }
}
