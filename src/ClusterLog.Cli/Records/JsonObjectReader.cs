using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace ClusterLog.Cli.Records;

/// <summary>
/// Reads JSON objects one at a time, however they are laid out: one per line, pretty-printed, or in arrays.
/// Bad input throws <see cref="FormatException"/>.
/// </summary>
internal sealed class JsonObjectReader(LineReader input)
{
    private static readonly JsonReaderOptions Options = new() { AllowTrailingCommas = true };

    private bool _isInArray;

    // An incomplete object is parsed again only after a newline or once it has doubled. Parsing it after every read of
    // a pipe would take quadratic time.
    private int _incompleteBytes;

    /// <summary>The line, counted from 1, where the latest object starts or its syntax error is.</summary>
    public long Line { get; private set; }

    /// <summary>The next buffered object, which the caller disposes; null when more input is needed.</summary>
    public JsonDocument? Read()
    {
        SkipSeparators();
        Line = input.Lines + 1;
        var bytes = input.Buffered;
        var needsMore = InputEncoding.Utf8Mark.StartsWith(bytes)
            || (bytes.Length < 2 * _incompleteBytes && !bytes[_incompleteBytes..].Contains((byte)'\n'));
        if (bytes.IsEmpty || (needsMore && !input.HasEnded))
        {
            return null;
        }

        return bytes[0] == '{' ? Parse(bytes) : throw new FormatException("expected a JSON object, which starts with '{'");
    }

    /// <summary>Buffers more input; false at its end.</summary>
    public async ValueTask<bool> FillAsync(CancellationToken cancellationToken)
    {
        var hasMore = await input.FillAsync(cancellationToken);
        return hasMore || !_isInArray ? hasMore : throw new FormatException("the input ends inside a JSON array");
    }

    private void SkipSeparators()
    {
        while (input.Buffered is [var next, ..] bytes)
        {
            if (bytes.StartsWith(InputEncoding.Utf8Mark))
            {
                input.Skip(InputEncoding.Utf8Mark.Length);
                continue;
            }

            if (next == (_isInArray ? ']' : '['))
            {
                _isInArray = !_isInArray;
            }
            else if (!" \t\r\n,"u8.Contains(next))
            {
                return;
            }

            input.Skip(1);
        }
    }

    private JsonDocument? Parse(ReadOnlySpan<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes, isFinalBlock: false, new JsonReaderState(Options));
        JsonDocument? document;
        try
        {
            if (!JsonDocument.TryParseValue(ref reader, out document))
            {
                _incompleteBytes = bytes.Length;
                return input.HasEnded ? throw new FormatException("the input ends inside a JSON object") : null;
            }
        }
        catch (JsonException error)
        {
            // The library's position counts from 0, and from the start of this object.
            var start = error.LineNumber > 0 ? $" in the object that starts on line {Line}" : string.Empty;
            Line += error.LineNumber ?? 0;
            throw new FormatException($"invalid JSON{start} at '{TextAt(bytes, error)}'", error);
        }

        var length = (int)reader.BytesConsumed;
        if (!Utf8.IsValid(bytes[..length]))
        {
            document.Dispose();
            throw new FormatException("it is not valid UTF-8. Convert the input (iconv -f WINDOWS-1252 -t UTF-8)");
        }

        _incompleteBytes = 0;
        input.Skip(length);
        return document;
    }

    /// <summary>The rest of the line from the position of the error.</summary>
    private static string TextAt(ReadOnlySpan<byte> bytes, JsonException error)
    {
        for (var line = 0; line < error.LineNumber; line++)
        {
            bytes = bytes[(bytes.IndexOf((byte)'\n') + 1)..];
        }

        bytes = bytes[(int)Math.Min(error.BytePositionInLine ?? 0, bytes.Length)..];
        var end = bytes.IndexOfAny("\r\n"u8);
        return JsonFields.Shorten(Encoding.UTF8.GetString(end < 0 ? bytes : bytes[..end]));
    }
}
